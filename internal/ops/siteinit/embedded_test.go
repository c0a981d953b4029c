package siteinit

import (
	"crypto/x509"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/ops/clusterfile"
)

// newEmbeddedHost returns the host of QM1, whose listener has an address and whose daemon a name.
func newEmbeddedHost(t *testing.T) testHost {
	t.Helper()
	h := newTestHost(t, "QM1")
	h.write(clusterfile.Name, "version: 1\ncluster: C1\ntls: required\nmembers:\n"+
		"  - {name: QM1, listen: '192.0.2.1:1414', repository: full}\n")
	h.facts = func(host *Host) {
		host.Data = filepath.Join(host.Root, systemData)
		host.QMgrs = []QMgr{{Name: "QM1", Daemon: host.newDaemon("QM1", "local")}}
		if err := host.readClusterFile(); err != nil {
			t.Fatal(err)
		}
	}
	h.init(Request{Members: []Member{{QMgr: "QM1", Hosts: []string{"mq1"}}}})
	return h
}

func withListenAddress(c *x509.Certificate) { c.IPAddresses = []net.IP{net.ParseIP("192.0.2.1")} }

func TestPlan_RefusesACertificateWithoutTheHostOfListen(t *testing.T) {
	t.Parallel()
	const refusal = "lacks the name 192.0.2.1 (the host of QM1's listen address in cluster.yaml"
	h, ca := newEmbeddedHost(t), newTestCA(t)
	h.init(Request{CAs: ca.roots()})
	h.refuses(Request{Certificate: ca.pair("mq1")}, refusal)
	h.refuses(Request{Certificate: ca.pair("other")}, refusal) // --member would not help
	h.refuses(Request{Certificate: ca.pair("other", withListenAddress)}, "--member")
	h.init(Request{Certificate: ca.pair("mq1", withListenAddress)})
	acceptsMembers(h, today)

	cert, key := ca.issue("mq1")
	h.write("member.pem", cert+ca.intermediate+key)
	h.refuses(Request{}, refusal)
	h.edit(clusterfile.Name, "tls: required", "tls: off")
	h.init(Request{Certificate: ca.pair("mq1")})
}

func TestPlan_NamesTheProgramsWhenACAIsNew(t *testing.T) {
	t.Parallel()
	namesPrograms := func(p *Plan) bool { return strings.Contains(strings.Join(p.Notes, "\n"), "AMQP programs") }
	h, ibm, ca := newEmbeddedHost(t), newTestHost(t, "QM1"), newTestCA(t)
	h.prints(h.init(Request{CAs: ca.roots()}), "programs the new ca.pem before a member gets")
	if p := h.init(Request{Certificate: ca.pair("mq1", withListenAddress), CAOnly: true}); namesPrograms(p) {
		t.Errorf("no CA is new, and the notes are %q", p.Notes)
	}
	ibm.init(Request{})
	if p := ibm.init(Request{CAs: ca.roots()}); namesPrograms(p) {
		t.Errorf("the notes on IBM MQ are %q", p.Notes)
	}

	h = newEmbeddedHost(t)
	if err := os.Remove(h.path(stateFile)); err != nil {
		t.Fatal(err)
	}
	h.prints(h.init(Request{Force: true}), "programs the new ca.pem now")
}

func TestPlan_WritesAnAddressAsTheLastDNSNameToo(t *testing.T) {
	t.Parallel()
	h := newEmbeddedHost(t)
	h.init(Request{CertNames: []CertNames{{Names: []string{"192.0.2.1", "2001:db8::1"}}}})
	certs, err := parseCertificates([]byte(h.read("member.pem")))
	if err != nil {
		t.Fatal(err)
	}
	if got := certs[0].DNSNames; !slices.Equal(got, []string{"mq1", "192.0.2.1"}) || len(certs[0].IPAddresses) != 2 {
		t.Errorf("the certificate has the names %q and the addresses %v", got, certs[0].IPAddresses)
	}
}

func TestPlan_EnablesTheUnitOfARestoredMember(t *testing.T) {
	t.Parallel()
	const link = "etc/systemd/system/multi-user.target.wants/situationd-cluster@QM1.service"
	h := newEmbeddedHost(t)
	facts := h.facts
	for _, tc := range []struct {
		name, file, silent string
		isActive, want     bool
	}{
		{name: "restored", file: "other", silent: "does not run", want: true},
		{name: "started with its unit", file: "other", isActive: true, want: true},
		{name: "started in another way", file: "other"},
		{name: "stopped on purpose", file: link, silent: "does not run"},
	} {
		h.facts = func(host *Host) {
			facts(host)
			host.QMgrs[0].Silent = tc.silent
			root := fstest.MapFS{"run/systemd/system": {Mode: fs.ModeDir}, tc.file: {}}
			host.readMemberUnits(root, func(string) bool { return tc.isActive })
		}
		steps := h.init(Request{}).Steps
		enables := func(s Step) bool { return s.String() == "systemctl enable --now situationd-cluster@QM1" }
		if slices.ContainsFunc(steps, enables) != tc.want {
			t.Errorf("%s: the steps are %v", tc.name, steps)
		}
	}
}

func TestExpiring_NamesAllUsersOfTheMembersCertificate(t *testing.T) {
	t.Parallel()
	h := newEmbeddedHost(t)
	cfg := &config.Config{Path: h.path("situationd.yaml"), QueueManager: config.QueueManager{Name: "QM1", Connect: config.Local}}
	port, err := webconfig.Open(webconfig.Options{Path: h.path("web.yaml")})
	if err != nil {
		t.Fatal(err)
	}
	want := func(now time.Time, count int, end string) {
		t.Helper()
		got := clusterfile.Watch(cfg, filepath.Join(h.root, systemData), now).Expiring(port, now)
		if len(got) != count || !strings.HasSuffix(strings.Join(got, "\n"), end) {
			t.Errorf("got %q, want %d that end with %q", got, count, end)
		}
	}
	late := today.AddDate(memberYears, 0, -7)
	want(today, 0, "")
	want(late, 1, "; the channels of QM1 depend on it too")
	h.write("amqp.yaml", h.read("web.yaml"))
	h.edit(clusterfile.Name, "name: QM1,", "name: QM1, amqp: ':5671', amqp_config: amqp.yaml,")
	want(late, 1, "; the channels and the AMQP programs of QM1 depend on it too")
	h.edit(clusterfile.Name, "tls: required", "tls: off")
	want(late, 1, "; the AMQP programs of QM1 depend on it too")
}
