package notify

import (
	"errors"
	"fmt"
	"mime"
	"net/http"
	"net/url"
	"strings"

	"github.com/prometheus/common/config"

	"github.com/situationd/situationd/internal/config/httpconfig"
	"github.com/situationd/situationd/internal/util/redact"
)

// maxRedirects limits the redirects of one POST.
const maxRedirects = 10

// NewClient returns the HTTP client for an Alertmanager or a webhook.
func NewClient(cfg *config.HTTPClientConfig, name string) (*http.Client, error) {
	client, err := httpconfig.NewClient(*cfg, name, config.WithUserAgent("situationd"))
	if err != nil {
		return nil, err
	}
	if cfg.FollowRedirects {
		client.CheckRedirect = repost
	}
	return client, nil
}

// repost follows a redirect with the original method and body. After 301, 302 and 303, net/http would
// send a GET as browsers do, and the body would be lost.
func repost(req *http.Request, via []*http.Request) error {
	first := via[0]
	switch {
	case len(via) > maxRedirects:
		return fmt.Errorf("the request was redirected %d times", maxRedirects)
	case req.URL.Scheme == "http" && via[len(via)-1].URL.Scheme == "https":
		return fmt.Errorf("the request is redirected from https to %s", redactedURL(req.URL))
	case !strings.EqualFold(req.URL.Hostname(), first.URL.Hostname()): // such as that of a login page
		return fmt.Errorf("the request is redirected to another host, %s; if that host should get the request, write it in the key url", req.URL.Hostname())
	case req.Method == first.Method: // after 307 and 308, net/http repeats the POST itself
		return nil
	case first.GetBody == nil:
		return errors.New("the request is redirected, and its body cannot be sent again")
	}
	body, err := first.GetBody()
	if err != nil {
		return err
	}
	req.Method = first.Method
	req.Body = body
	req.GetBody = first.GetBody
	req.ContentLength = first.ContentLength
	req.Header.Set("Content-Type", first.Header.Get("Content-Type"))
	return nil
}

// checkAccepted returns an error unless the server accepted the POST. A redirect that ends on an HTML
// page, such as a login, does not count.
func checkAccepted(resp *http.Response) error {
	if resp.StatusCode/100 == 3 {
		if to, err := resp.Location(); err == nil {
			return fmt.Errorf("%s to %s", resp.Status, redactedURL(to))
		}
	}
	if resp.StatusCode/100 != 2 {
		return errors.New(resp.Status)
	}
	mediaType, _, err := mime.ParseMediaType(resp.Header.Get("Content-Type"))
	if redirected := resp.Request != nil && resp.Request.Response != nil; redirected && err == nil && mediaType == "text/html" {
		return fmt.Errorf("the request was redirected to %s, which answers with a web page", redactedURL(resp.Request.URL))
	}
	return nil
}

// checkAlertsAccepted is checkAccepted for an Alertmanager. Unlike a webhook, its API never answers with a page.
func checkAlertsAccepted(resp *http.Response) error {
	if err := checkAccepted(resp); err != nil {
		return err
	}
	if httpconfig.IsPage(resp) {
		return errors.New("the answer is an HTML page, such as a login form, and does not come from an Alertmanager")
	}
	return nil
}

// redactedURL returns a URL without the parts that may contain secrets.
func redactedURL(u *url.URL) string {
	return redact.Address((&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}).String())
}
