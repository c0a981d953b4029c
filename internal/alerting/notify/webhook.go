package notify

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/config"

	"github.com/situationd/situationd/internal/config/httpconfig"
	"github.com/situationd/situationd/internal/util/redact"
)

// webhookTimeout limits a POST. The attempt's own deadline is usually shorter.
const webhookTimeout = 10 * time.Minute

// maxQuotedResponse limits how much of a response an error quotes.
const maxQuotedResponse = 2048

// Webhooks posts notices over HTTP. It implements actions.Hooks.
type Webhooks struct {
	client  *http.Client
	servers []webhookServer // longest path first
}

type webhookServer struct {
	url    *url.URL
	client *http.Client
}

// WebhookServer contains the HTTP settings for all webhooks whose address starts with URL.
type WebhookServer struct {
	URL  string
	HTTP config.HTTPClientConfig
}

// NewWebhooks returns a Webhooks that connects directly, as alerts do, and uses the environment's proxy
// only if that fails. It follows no redirects, so only the address in the rule gets the notice.
func NewWebhooks() *Webhooks {
	return &Webhooks{client: &http.Client{
		Transport:     httpconfig.DirectOrProxy(http.ProxyFromEnvironment),
		Timeout:       webhookTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// NewWebhooksFor returns a Webhooks that uses the given settings for the given servers, and no proxy
// for all others.
func NewWebhooksFor(servers []WebhookServer) (*Webhooks, error) {
	plain := config.DefaultHTTPClientConfig
	plain.FollowRedirects = false
	client, err := NewClient(&plain, "webhook")
	if err != nil {
		return nil, err
	}
	client.Timeout = webhookTimeout
	w := &Webhooks{client: client}
	for i := range servers {
		server := webhookServer{}
		if server.url, err = url.Parse(servers[i].URL); err != nil {
			return nil, fmt.Errorf("webhooks[%d]: %w", i, redact.Error(err, servers[i].URL))
		}
		if server.client, err = NewClient(&servers[i].HTTP, "webhook"); err != nil {
			return nil, fmt.Errorf("webhooks[%d]: %w", i, err)
		}
		server.client.Timeout = webhookTimeout
		w.servers = append(w.servers, server)
	}
	slices.SortStableFunc(w.servers, func(a, b webhookServer) int { return cmp.Compare(len(b.url.Path), len(a.url.Path)) })
	return w, nil
}

// clientFor returns the client for an address.
func (w *Webhooks) clientFor(address *url.URL) *http.Client {
	for _, s := range w.servers {
		if s.covers(address) {
			return s.client
		}
	}
	return w.client
}

// covers reports whether an address starts with the server's URL. It compares whole path segments, so
// that one server's credentials never reach another.
func (s *webhookServer) covers(address *url.URL) bool {
	if !strings.EqualFold(s.url.Scheme, address.Scheme) || !strings.EqualFold(s.url.Hostname(), address.Hostname()) || port(s.url) != port(address) {
		return false
	}
	rest, ok := strings.CutPrefix(address.Path, strings.TrimSuffix(s.url.Path, "/"))
	return ok && (rest == "" || rest[0] == '/')
}

func port(u *url.URL) string {
	if p := u.Port(); p != "" || !strings.EqualFold(u.Scheme, "https") {
		return cmp.Or(p, "80")
	}
	return "443"
}

// Post sends the body to the address. Any status other than 2xx is an error. Its text has none of the
// address's secrets.
func (w *Webhooks) Post(ctx context.Context, address, id string, body []byte) error {
	return redact.Error(w.post(ctx, address, id, body), address)
}

func (w *Webhooks) post(ctx context.Context, address, id string, body []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("webhook: %w", err)
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "situationd")
	req.Header.Set("Idempotency-Key", id)
	resp, err := w.clientFor(req.URL).Do(req)
	if err != nil {
		return fmt.Errorf("webhook: %w", err)
	}
	defer resp.Body.Close()
	detail, err := io.ReadAll(io.LimitReader(resp.Body, maxQuotedResponse))
	problem := checkAccepted(resp)
	if problem == nil {
		return nil
	}
	if text := strings.TrimSpace(strings.ToValidUTF8(string(detail), "?")); err == nil && text != "" {
		return fmt.Errorf("webhook: %w: %s", problem, text)
	}
	return fmt.Errorf("webhook: %w", problem)
}
