package siteinit

import (
	"os"
	"strings"
	"testing"
)

func TestPrometheusConfig_SplitsEachAddress(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"http://[::1]:9093/":            `["[::1]:9093"]}] scrape_configs:`,
		"https://monitor/alertmanager/": `["monitor"]}] scheme: https path_prefix: "/alertmanager" `,
		"http://monitor/x7Gq91LmZp04Kd": `path_prefix: /PATH `,
	} {
		if got := strings.Join(strings.Fields(PrometheusConfig([]string{address})), " "); !strings.Contains(got, want) {
			t.Errorf("%s: %s lacks %s", address, got, want)
		}
	}
}

func TestPrometheusConfig_IsInTheManual(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/paging.md")
	if want := PrometheusConfig([]string{"http://alerts:9093"}); err != nil || !strings.Contains(string(page), want) {
		t.Errorf("the page lacks (%v):\n%s", err, want)
	}
}
