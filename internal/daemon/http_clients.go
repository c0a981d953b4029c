package daemon

import (
	"net/http"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/config"
)

// transport returns a test's replacement for the network, or nil. o may be nil.
func (o *Outside) transport() http.RoundTripper {
	if o != nil {
		return o.HTTP
	}
	return nil
}

// newWebhookClient returns the client for webhook actions. If the configuration file lacks the key webhooks, the
// client falls back to the proxy of the environment, so that older configuration files keep working.
func newWebhookClient(cfg *config.Config) (actions.Hooks, error) {
	if cfg.Webhooks == nil {
		return notify.NewWebhooks(), nil
	}
	var servers []notify.WebhookServer
	for _, e := range cfg.Webhooks {
		servers = append(servers, notify.WebhookServer{URL: e.URL, HTTP: e.HTTP})
	}
	return notify.NewWebhooksFor(servers)
}
