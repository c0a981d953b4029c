// Package notify sends alerts to Alertmanagers, and notices to webhooks.
//
// A Notifier gets the open alerts from its Source. It sends each alert to every Alertmanager
// repeatedly while the alert is open, and reports when it is resolved. Webhooks posts single
// documents. Both use Prometheus's client configuration for credentials, TLS and proxies.
//
// Notifier.Run starts one goroutine for each Alertmanager and waits for them.
package notify
