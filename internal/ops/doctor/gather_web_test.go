package doctor

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
)

func TestCheckProxyLogin(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		proxy *config.Proxy
		users string
		want  apitype.CheckState
	}{
		{nil, "admin peer prometheus", ""},
		{&config.Proxy{}, "", ""},
		{&config.Proxy{}, "admin peer prometheus", apitype.CheckWarning},
		{&config.Proxy{}, "admin nginx peer prometheus", apitype.CheckNote},
	} {
		var report Report
		checkProxyLogin(&report, &config.HTTP{Operators: []string{"admin"}, Proxy: c.proxy}, strings.Fields(c.users))
		var got apitype.CheckState
		for _, f := range report.Findings {
			got += f.State
		}
		if got != c.want {
			t.Errorf("proxy %v, users %q: %v, want %q", c.proxy, c.users, report.Findings, c.want)
		}
	}
}
