package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/situationd/situationd/internal/util/safejson"
	"github.com/situationd/situationd/internal/util/wording"
)

// proxyError is the failure of a request that went to a proxy.
type proxyError string

func (e proxyError) Error() string { return string(e) }

// proxyNamer is a transport whose failures name the proxy, so that nobody searches for the fault at the daemon.
type proxyNamer struct {
	next      http.RoundTripper
	proxyFor  func(*http.Request) (*url.URL, error)
	exemption string // the setting that lists the hosts which need no proxy
}

// proxyOf returns the proxy for an address without its login, or "".
func (t proxyNamer) proxyOf(address *url.URL) string {
	proxy, err := t.proxyFor(&http.Request{URL: address})
	if err != nil || proxy == nil {
		return ""
	}
	return proxy.Scheme + "://" + proxy.Host
}

func (t proxyNamer) RoundTrip(req *http.Request) (*http.Response, error) {
	answer, err := t.next.RoundTrip(req)
	proxy := t.proxyOf(req.URL)
	if proxy == "" || req.Context().Err() != nil {
		return answer, err
	}
	if err == nil {
		if !isProxyRefusal(req, answer) {
			return answer, nil
		}
		_ = answer.Body.Close() // nothing was read
		err = fmt.Errorf("it answers %d %s", answer.StatusCode, http.StatusText(answer.StatusCode))
	}
	return nil, proxyError(fmt.Sprintf("cannot reach %s through the proxy %s: %s; if the daemon needs no proxy, add %s to %s",
		req.URL.Host, proxy, wording.Plain(err.Error(), safejson.MaxText), req.URL.Hostname(), t.exemption))
}

func (t proxyNamer) CloseIdleConnections() {
	(&http.Client{Transport: t.next}).CloseIdleConnections()
}

// isProxyRefusal reports whether an answer is a failure that a daemon does not send. A daemon's own failures are JSON,
// or plain text below /-/.
func isProxyRefusal(req *http.Request, answer *http.Response) bool {
	own := "application/json"
	if strings.Contains(req.URL.Path, "/-/") {
		own = "text/plain"
	}
	switch answer.StatusCode {
	case http.StatusProxyAuthRequired, http.StatusBadGateway, http.StatusGatewayTimeout:
		return true
	case http.StatusForbidden, http.StatusServiceUnavailable:
		return !strings.HasPrefix(answer.Header.Get("Content-Type"), own)
	}
	return false
}
