package siteinit

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/situationd/situationd/internal/util/redact"
)

// The shipped files for Prometheus and Alertmanager.
const (
	PrometheusRules    = "prometheus.rules.yml"
	AlertmanagerRoutes = "alertmanager.yml"
)

// scrapeConfigs has the job whose name the shipped rules expect.
const scrapeConfigs = `scrape_configs:
  - job_name: situationd
    scheme: https
    file_sd_configs: [{files: [members.yaml]}]
    basic_auth: {username: prometheus, password_file: prometheus.password}
    tls_config: {ca_file: ca.pem}
`

// Alertmanagers returns the site's Alertmanagers once the plan is applied.
func (p *Plan) Alertmanagers() []string { return p.next.Site.Alertmanagers }

// PrometheusConfig returns the keys of prometheus.yml with which a lost host pages.
func PrometheusConfig(alertmanagers []string) string {
	var b strings.Builder
	b.WriteString("rule_files: [" + PrometheusRules + "]\nalerting:\n  alertmanagers:\n")
	for _, address := range alertmanagers {
		b.WriteString(alertmanagerItem(address))
	}
	return b.String() + scrapeConfigs
}

func alertmanagerItem(address string) string {
	u, err := url.Parse(address)
	if err != nil { // CheckAlertmanager has accepted it
		return ""
	}
	item := fmt.Sprintf("    - static_configs: [{targets: [%q]}]\n", u.Host)
	if u.Scheme != "http" {
		item += "      scheme: " + u.Scheme + "\n"
	}
	switch prefix := strings.TrimSuffix(u.Path, "/"); {
	case prefix == "":
	case strings.Contains(redact.Address(address), u.Host+prefix):
		item += fmt.Sprintf("      path_prefix: %q\n", prefix)
	default:
		item += "      path_prefix: /PATH # write that of --alertmanager; it may hold a secret\n"
	}
	return item
}
