package clusterfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// verdict returns "fails", "warns" or "", with the text of a finding.
func verdict(s *webconfig.Shortfall) string {
	switch {
	case s == nil:
		return ""
	case s.CutsSite:
		return "fails: " + s.String()
	}
	return "warns: " + s.String()
}

// hasAll reports whether a text has all parts of want, which | separates. A blank want needs a blank text.
func hasAll(text, want string) bool {
	for part := range strings.SplitSeq(want, "|") {
		if !strings.Contains(text, part) {
			return false
		}
	}
	return (text == "") == (want == "")
}

func twoHosts(t *testing.T, key, first, second string) *File {
	return parsed(t, "version: 1\ncluster: C1\n"+key+"\nmembers:\n  - {name: QM1, listen: '"+first+":1414', repository: full}\n  - {name: QM2, listen: '"+second+":1415'}\n")
}

func TestShortfall_OfAFile(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ key, first, second, want string }{
		{"", "198.51.100.1", "198.51.100.2", "fails|refuses 198.51.100.2|tls: required|tls: off"},
		{"", "198.51.100.1", "198.51.100.1", "warns"},
		{"", "127.0.0.1", "127.0.0.2", ""},
		{"tls: off", "198.51.100.1", "198.51.100.2", ""},
		{"tls: optional", "198.51.100.1", "198.51.100.2", ""},
	} {
		f := twoHosts(t, c.key, c.first, c.second)
		if got := verdict(f.Shortfall()); !hasAll(got, c.want) || yamlfile.HasErrors(f.Check(time.Now())) != strings.HasPrefix(c.want, "fails") {
			t.Errorf("%+v: %q, and check has %v", c, got, f.Check(time.Now()))
		}
	}
}

func TestShortfall_OfAHostedQueueManager(t *testing.T) {
	t.Parallel()
	const (
		receiver = "DEFINE CHANNEL(IN) CHLTYPE(RCVR)\n"
		sender   = "DEFINE CHANNEL(OUT) CHLTYPE(SDR) CONNAME('198.51.100.2(1414)') XMITQ(X)"
		secured  = "DEFINE CHANNEL(SAFE) CHLTYPE(RCVR) SSLCIPH(ANY)\n"
	)
	for _, c := range []struct{ listen, script, peer, want string }{
		{":1414", receiver + sender, "", "fails|198.51.100.2|SSLCIPH|under hosted"},
		{":1414", receiver, "http://198.51.100.3:9420", "fails|198.51.100.3"},
		{":1414", receiver, "http://localhost:9421", "warns"},
		{":1414", sender, "", "warns"},
		{":1414", secured + sender, "", ""},
		{":1414", secured + receiver + sender, "", "fails|such as IN"},
		{":1414", secured + receiver + sender + " SSLCIPH(ANY)", "http://198.51.100.3:9420", "warns"},
		{"127.0.0.1:1414", receiver + sender, "", ""},
		{"", receiver + sender, "", ""},
	} {
		script := filepath.Join(t.TempDir(), "qm.mqsc")
		if err := os.WriteFile(script, []byte(c.script), 0o600); err != nil {
			t.Fatal(err)
		}
		cfg := &config.Config{Peers: []config.Endpoint{{URL: c.peer}}}
		cfg.QueueManager = config.QueueManager{Name: "QM1", Connect: config.Hosted, Hosted: config.HostedOptions{Listen: c.listen, MQSC: []string{script}}}
		if got := verdict(HostedShortfall(cfg)); !hasAll(got, c.want) {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestShortfall_OfARunningQueueManager(t *testing.T) {
	t.Parallel()
	// The texts of release 0.12.0.
	const (
		advice    = "give the channels TLS, with tls in a cluster file or with SSLCIPH; on a closed network, set tls: off (for strmqm, --tls off)"
		idle      = "the listener of QM1 on 198.51.100.1:1414 has no TLS, so it refuses the hosts that the site does not name; " + advice
		byAddress = "QM1 admits the channel IN from 198.51.100.7 by its address, without a TLS certificate; " + advice
		localUser = "QM1 has refused 'QM9' at 127.0.0.1: the user nobody may not open qm.sock; add that user to the group mq, or use a login, which for a channel is a TLS certificate"
	)
	cfg := &config.Config{}
	cfg.QueueManager = config.QueueManager{Name: "QM1", Connect: config.Local}
	without, with := twoHosts(t, "", "localhost", "198.51.100.2"), twoHosts(t, "tls: off", "localhost", "198.51.100.2")
	for _, c := range []struct {
		name, setting, refusal, partner, cipher, keys string
		file                                          *File
		want                                          string
	}{
		{name: "strmqm", partner: "198.51.100.2", want: "fails|refuses 198.51.100.2;|--tls off|qmgr-QM1.env"},
		{name: "SSLCIPH", cipher: "ANY", keys: "ssl", partner: "198.51.100.2"},
		{name: "SSLCIPH without keys", cipher: "ANY", partner: "198.51.100.2", want: "fails|SSLKEYR"},
		{name: "strmqm --tls off", setting: "OFF", partner: "198.51.100.2"},
		{name: "a stranger's call", refusal: "QM1 has refused 'QM9' at 198.51.100.9: another host needs a TLS certificate", want: "warns"},
		{name: "a partner on this host", partner: "localhost", want: "warns"},
		{name: "0.12.0", setting: "OFF", refusal: idle, partner: "198.51.100.2", want: "fails|after its next start|--tls off"},
		{name: "0.12.0 after a local user", setting: "OFF", refusal: localUser, partner: "198.51.100.2", want: "fails"},
		{name: "0.12.0 with a one-way channel", setting: "OFF", refusal: byAddress, want: "fails|198.51.100.7"},
		{name: "a member", file: without, want: "fails|198.51.100.2|tls: optional|restart each member"},
		{name: "a member whose file has lost the key", setting: "OFF", file: without, want: "fails|after its next start"},
		{name: "a member that awaits its restart", file: with, want: "fails|restart it from"},
		{name: "0.12.0 with a prepared file", setting: "OFF", refusal: byAddress, file: with},
	} {
		rows := map[string][]Row{
			"QMGR":     {{"SSLKEYR": c.keys}},
			"LSSTATUS": {{"IPADDR": "198.51.100.1"}},
			"CHANNEL":  {{"CHANNEL": "TO.QM1", "CHLTYPE": "CLUSRCVR", "SSLCIPH": c.cipher, "CONNAME": "198.51.100.100(1414)"}},
			"CLUSQMGR": {{"CLUSQMGR": "QM1", "CONNAME": "198.51.100.100(1414)"}, {"CLUSQMGR": "QM2", "CONNAME": c.partner}},
		}
		w := &Watched{file: c.file}
		got := verdict(w.Shortfall(cfg, Row{"CHLTLS": c.setting, "TLSERR": c.refusal}, func(noun string) []Row { return rows[noun] }))
		if !hasAll(got, c.want) {
			t.Errorf("%s: %q", c.name, got)
		}
	}
}
