package alertlabel

import (
	"cmp"
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, value, want string }{
		{"team", "mq", ""},
		{"_env2", "Zürich, Halle 2", ""},
		{"team", strings.Repeat("ü", MaxValueLength), ""},
		{"team", strings.Repeat("x", MaxValueLength+1), "longer than 200 characters"},
		{"cost-center", "1", `"cost-center" is not a valid label name`},
		{"2nd", "1", "not a valid label name"},
		{"__address__", "1", "not a valid label name"},
		{"team\n", "1", "not a valid label name"},
		{"", "1", "not a valid label name"},
		{"severity", "critical", "reserved for situationd and Prometheus; choose another name, such as site_severity"},
		{"peer_qmgr", "QM1", "reserved"},
		{"instance", "mq1", "reserved"},
		{"team", " ", "has no value"},
		{"team", "a\nb", "not one line of text"},
		{"team", "\xff", "not one line of text"},
	} {
		got := ""
		if p := cmp.Or(CheckSiteName(c.name), CheckValue(c.name, c.value)); p != nil {
			got = p.Error()
		}
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%q: %q: got %q, want %q", c.name, c.value, got, c.want)
		}
	}
}
