package siteinit

import (
	"fmt"
	"strings"
	"testing"
)

func TestReadClusterFile_FindsThisHostsMembers(t *testing.T) {
	t.Parallel()
	const members = "members:\n" +
		"  - {name: QM1, listen: 'mq1:1414', repository: full}\n" +
		"  - {name: QM2, listen: '198.51.100.2:1414'}\n" +
		"  - {name: QM3, listen: '198.51.100.1:1415'}\n"
	qm1 := QMgr{Name: "QM1", Daemon: Daemon{Connect: "local"}}
	for _, tc := range []struct {
		name, key, mq1 string
		existing       []QMgr
		want           string
	}{
		{"a new host without tls", "", "198.51.100.1", nil, "no TLS, and tls: off is not set"},
		{"a new host", "tls: off\n", "198.51.100.1", nil, "[QM1 QM3]"},
		{"a host with a member", "tls: off\n", "198.51.100.1", []QMgr{qm1}, "[QM1]"},
		{"its second member needs a certificate", "tls: required\n", "198.51.100.1", []QMgr{qm1}, "[QM1 QM3]"},
		{"Debian's name for itself", "tls: off\n", "127.0.1.1", nil, "mq1 resolves to a loopback address"},
		{"a wrong file", "tls: yes\n", "198.51.100.1", nil, "cluster.yaml:3"},
	} {
		folder := newTestHost(t, "")
		folder.write("cluster.yaml", "version: 1\ncluster: C1\n"+tc.key+members)
		lookup := func(name string) []string { return map[string][]string{"mq1": {tc.mq1}}[name] }
		h := &Host{Place: Place{Dir: folder.path("")}, Addresses: []string{"198.51.100.1"}, Lookup: lookup, QMgrs: tc.existing}
		err := h.readClusterFile()
		var names []string
		for _, q := range h.QMgrs {
			names = append(names, q.Name)
		}
		if got := fmt.Sprint(names, err); !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s", tc.name, got, tc.want)
		}
		if known := h.known(nil); err == nil && len(known) != 3 {
			t.Errorf("%s: the site has %v", tc.name, known)
		}
	}
}
