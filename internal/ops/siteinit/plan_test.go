package siteinit

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

var today = time.Date(2030, 1, 2, 0, 0, 0, 0, time.UTC)

// testHost is a root folder with one queue manager of IBM MQ.
type testHost struct {
	*testing.T
	root, qmgr string
	// facts changes what init finds on the host.
	facts func(*Host)
}

func newTestHost(t *testing.T, qmgr string) testHost {
	t.Helper()
	return testHost{T: t, root: t.TempDir(), qmgr: qmgr}
}

func (h testHost) path(name string) string { return filepath.Join(h.root, SystemDir, name) }

func (h testHost) read(name string) string {
	text, _ := os.ReadFile(h.path(name))
	return string(text)
}

func (h testHost) write(name, text string) {
	if err := errors.Join(makeDir(h.path("")), os.WriteFile(h.path(name), []byte(text), 0o644)); err != nil {
		h.Fatal(err)
	}
}

func (h testHost) host() *Host {
	host := &Host{Place: Place{Root: h.root, Dir: h.path("")}, Name: "mq1", Read: readIfExists, UID: -1, GID: -1, QMgrs: []QMgr{{
		Name: h.qmgr, Daemon: Daemon{QMgr: h.qmgr, Connect: "mqi"}, RunMQSC: asMQM("runmqsc"), Clusters: []string{"C1"},
		HasLock: h.read(stateFile) != "", Records: []Record{
			{QMgr: "QM1", Hosts: []string{"mq1"}},
			{QMgr: "QM2", Hosts: []string{"mq2a", "mq2b"}},
			{QMgr: "QM3", Hosts: []string{"mq2b"}, QMID: "QM3_2020-01-01_00.00.00", Cluster: "C1"},
		},
	}}}
	if h.facts != nil {
		h.facts(host)
	}
	if err := host.loadState(); err != nil {
		h.Fatal(err)
	}
	return host
}

func (h testHost) plan(r Request) (*Plan, error) {
	if r.Bundle = filepath.Join(h.root, "site.tar"); r.Now.IsZero() {
		r.Now = today
	}
	r.passwordCost = bcrypt.MinCost
	return NewPlan(h.host(), &r)
}

func TestPlan_HashesPasswordsWithTheDefaultCost(t *testing.T) {
	t.Parallel()
	state, err := nextState(newTestHost(t, "QM1").host(), &Request{Now: today}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if cost, err := bcrypt.Cost([]byte(state.Site.Hashes[Admin])); cost != bcrypt.DefaultCost {
		t.Errorf("the cost is %d: %v", cost, err)
	}
}

func (h testHost) init(r Request) *Plan {
	h.Helper()
	p, err := h.plan(r)
	if err == nil && !p.Empty() {
		err = p.Apply(h.Context(), nil)
	}
	if err != nil {
		h.Fatal(err)
	}
	return p
}

func (h testHost) refuses(r Request, want string) {
	h.Helper()
	if _, err := h.plan(r); err == nil || !strings.Contains(err.Error(), want) {
		h.Errorf("got %v, want an error with %q", err, want)
	}
}

func (h testHost) edit(name, old, replacement string) {
	h.Helper()
	h.has(name, old)
	h.write(name, strings.ReplaceAll(h.read(name), old, replacement))
}

func (h testHost) has(name string, texts ...string) {
	h.Helper()
	for _, text := range texts {
		if !strings.Contains(h.read(name), text) {
			h.Errorf("%s lacks %q:\n%s", name, text, h.read(name))
		}
	}
}

// prints checks the changes, notes and steps of a plan.
func (h testHost) prints(p *Plan, texts ...string) {
	h.Helper()
	lines := slices.Concat(p.Changes, p.Notes)
	for _, s := range p.Steps {
		lines = append(lines, s.String())
	}
	for _, text := range texts {
		if all := strings.Join(lines, "\n"); !strings.Contains(all, text) {
			h.Errorf("the plan lacks %q:\n%s", text, all)
		}
	}
}

func (h testHost) isUpToDate(r Request) {
	h.Helper()
	if p := h.init(r); !p.Empty() || len(p.Steps) > 0 {
		h.Errorf("a repeated run writes %d files, and has the steps %v", len(p.Writes), p.Steps)
	}
}

func (h testHost) bundle() *Site {
	site, err := ReadBundle(filepath.Join(h.root, "site.tar"))
	if err != nil {
		h.Fatal(err)
	}
	return site
}

// someSite is made once, because bcrypt is slow.
var someSite = sync.OnceValue(func() *Site {
	s, err := change(&Host{Name: "mq1"}, &Request{Now: today, Members: []Member{{QMgr: "QM1", Hosts: []string{"mq1"}}, {QMgr: "QM2", Hosts: []string{"mq2"}}}}, nil)
	if err != nil {
		panic(err)
	}
	return &s.Site
})

func TestPlan_SecretsStayWhereTheyBelong(t *testing.T) {
	t.Parallel()
	first, second := newTestHost(t, "QM1"), newTestHost(t, "QM2")
	first.write("member.pem.new", "the leftover of a crash, which everybody can read")
	p := first.init(Request{})
	second.init(Request{From: first.bundle()})
	for name, want := range map[string]fs.FileMode{
		"../../site.tar": 0o600, stateFile: 0o600, historyFile: 0o600, "member.pem": 0o600, "admin.password": 0o600, "admin.yaml": 0o600,
		"prometheus.password": 0o600, "peer.password": 0o640, "web.yaml": 0o640, "situationd.yaml": 0o640, "rules.yaml": 0o640, "survey.yaml": 0o640,
	} {
		if info, err := os.Stat(first.path(name)); err != nil || info.Mode() != want {
			t.Errorf("%s: %v, %v; want the mode %v", name, info, err, want)
		}
	}
	line := func(pem string) string { lines := strings.Split(pem, "\n"); return lines[len(lines)-4] } // of the last block
	a := p.next.Authority
	private := []string{line(a.Key), a.Passwords[Admin], a.Passwords[Prometheus]}
	texts := map[string]string{}
	entries, _ := os.ReadDir(second.path(""))
	for _, e := range entries {
		texts[e.Name()] = second.read(e.Name())
	}
	for name, text := range texts {
		if slices.ContainsFunc(append(private, line(first.read("member.pem"))), func(secret string) bool { return strings.Contains(text, secret) }) {
			t.Errorf("%s of the second host has a secret of the first", name)
		}
	}
	if slices.ContainsFunc(private, func(secret string) bool { return strings.Contains(first.read("../../site.tar"), secret) }) {
		t.Error("the bundle has a secret of the first host")
	}
	if want := `["mq2a:9420", "mq2b:9420"], labels: {__qmgr: "QM2"}}` + "\n" + `- {targets: ["mq2b:9421"]`; !strings.Contains(texts["members.yaml"], want) {
		t.Errorf("members.yaml lacks %s:\n%s", want, texts["members.yaml"])
	}

	mixed, err := first.plan(Request{Members: []Member{{QMgr: "QM3", Hosts: []string{"localhost"}}}})
	if err != nil || !strings.Contains(strings.Join(mixed.Notes, ""), "cannot reach QM3") {
		t.Errorf("no note on a loopback address: %v", err)
	}

	old := first.bundle()
	first.init(Request{Renew: true, Without: []string{"QM3"}})
	second.init(Request{From: first.bundle()})
	if second.read("member.pem") == texts["member.pem"] || strings.Contains(second.read("members.yaml"), "QM3") {
		t.Error("the second host lacks the renewal or the removal")
	}
	password := first.read("peer.password")
	if password == old.PeerPassword+"\n" || second.read("peer.password") != password {
		t.Error("the removed member's password of peer is still in use")
	}
	if first.init(Request{Without: []string{"QM3"}}); first.read("peer.password") != password {
		t.Error("--without changes the password again, although QM3 never had the new one")
	}
	second.refuses(Request{From: old}, "the bundle is older")
	second.refuses(Request{From: someSite()}, "the bundle belongs to another site")
	second.refuses(Request{Renew: true}, "only the first host, mq1,")
	second.refuses(Request{Now: today.AddDate(3, 0, 0)}, "run init --renew on mq1")
	first.refuses(Request{From: old}, "this is the first host")
	if first.init(Request{From: someSite(), Force: true}); first.read("admin.yaml") != "" || !strings.Contains(first.read(stateFile+".bak"), line(a.Key)) {
		t.Error("a first host that joins another site keeps its login, or loses its authority")
	}
}

func TestPlan_ReplacesOnlyUneditedFiles(t *testing.T) {
	t.Parallel()
	h, site := newTestHost(t, "QM2"), someSite().clone()
	for _, name := range []string{"situationd.yaml", "members.yaml", "peer.password", "web.yaml"} {
		text, _ := packaged("etc/" + name)
		h.write(name, text)
	}
	h.write("rules.yaml", "mine")
	h.write("client.yaml", "mine")
	h.refuses(Request{From: &site}, h.path("client.yaml")+" was edited")
	p := h.init(Request{From: &site, Force: true})
	if h.read("client.yaml.bak") != "mine" || h.read("rules.yaml") != "mine" || h.read("web.yaml.bak") != "" || !strings.Contains(p.Notes[0], "will act") {
		t.Errorf("--force lost a file, or copied an unedited one; notes: %q", p.Notes)
	}

	const alice = "  alice: hash\n"
	web := h.read("web.yaml")
	h.write("web.yaml", web+"  \xa3\xf3d\x9f: hash\n") // Windows-1250
	h.refuses(Request{From: &site}, "save it as UTF-8")
	h.write("web.yaml", web+alice)
	h.write("situationd.yaml", "mine")
	if p := h.init(Request{From: &site}); !p.Empty() {
		t.Errorf("a second run writes %v", p.Writes)
	}
	site.Serial++
	site.Hashes[Admin] = site.Hashes[Peer]
	h.init(Request{From: &site})
	if web := h.read("web.yaml"); !strings.HasSuffix(web, alice) || strings.Count(web, site.Hashes[Peer]) != 2 || h.read("situationd.yaml") != "mine" {
		t.Errorf("a new password is missing, or has undone an edit:\n%s", web)
	}
	site.Serial++
	site.Alertmanagers = []string{"http://alerts:9093"}
	h.refuses(Request{From: &site}, "situationd.yaml was edited")
	h.refuses(Request{From: &site}, "cannot edit the YAML in "+h.path("situationd.yaml"))
}

func TestPlan_ChangesOnlyWhatItMust(t *testing.T) {
	t.Parallel()
	h := newTestHost(t, "QM1")
	h.init(Request{})
	h.edit("members.yaml", "labels: {", "labels: {site: zurich, ")
	h.edit("situationd.yaml", "observe: false", "observe: true")
	h.write("client.yaml", h.read("client.yaml")+"# mine\n")
	if err := os.Chmod(h.path("members.yaml"), 0o640); err != nil {
		t.Fatal(err)
	}

	// The first attempt ends after the state, so the second one has to find the change by itself.
	p, err := h.plan(Request{Members: []Member{{QMgr: "QM4", Hosts: []string{"mq4"}}}, Alertmanagers: []string{"http://alerts:9093"}})
	if err != nil || p.Apply(endsAfter{t.Context(), new(2)}, nil) == nil {
		t.Fatalf("no interrupt: %v", err)
	}
	h.init(Request{})
	h.has("members.yaml", `{site: zurich, __qmgr: "QM3"}`, `["mq4:9420"]`)
	h.has("situationd.yaml", "observe: true", "http://alerts:9093")
	if info, err := os.Stat(h.path("members.yaml")); err != nil || info.Mode() != 0o640 {
		t.Errorf("members.yaml has lost its mode: %v, %v", info, err)
	}
	h.isUpToDate(Request{Force: true})

	h.edit("members.yaml", "mq4:9420", "mine:9420")
	h.write("web.yaml", "[")
	move := Request{Members: []Member{{QMgr: "QM4", Hosts: []string{"mq5"}}}}
	_, err = h.plan(move)
	var refused *RefusedError
	if !errors.As(err, &refused) || !slices.Equal(refused.Paths, []string{h.path("members.yaml"), h.path("web.yaml")}) {
		t.Fatalf("got %v", err)
	}
	move.Force = true
	for _, w := range h.init(move).Writes {
		if !strings.Contains(refused.Error(), w.Path) {
			t.Errorf("--force replaces %s, but the refusal was: %v", w.Path, refused)
		}
	}
	h.has("members.yaml", `{site: zurich, __qmgr: "QM3"}`, "mq5:9420")
	h.has("members.yaml.bak", "mine:9420")
	h.has("client.yaml", "# mine")
	h.refuses(Request{From: someSite()}, "--force replaces "+h.path("ca.pem"))
}

// A context that ends after some calls of Err stands for an interrupt before each file.
type endsAfter struct {
	context.Context //nolint:containedctx // it is one
	calls           *int
}

func (c endsAfter) Err() error {
	if *c.calls--; *c.calls < 0 {
		return context.Canceled
	}
	return nil
}

func TestPlan_ContinuesAfterAnInterruptAtEachStep(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	request := Request{From: someSite()}
	whole := newTestHost(t, "QM2")
	want := whole.init(request)
	for n := range len(want.Writes) + 3 {
		h := newTestHost(t, "QM2")
		p, err := h.plan(request)
		if err != nil {
			t.Fatal(err)
		}
		p.Steps = []Step{{Command: []string{"fails"}}}
		if err := p.Apply(endsAfter{t.Context(), new(n)}, func(context.Context, Step) error { return context.Canceled }); err == nil {
			t.Fatalf("no interrupt after %d files", n)
		}
		again := h.init(request)
		for _, command := range []string{"usermod -aG mqm situationd", "systemctl restart situationd", "chown situationd: " + h.path("member.pem")} {
			if !slices.ContainsFunc(again.Steps, func(s Step) bool { return s.String() == command }) {
				t.Errorf("after %d files, the next run leaves out %s", n, command)
			}
		}
		for name := range maps.Keys(want.next.Written) {
			if h.read(name) != whole.read(name) || h.read(stateFile)+h.read(historyFile) != whole.read(stateFile)+whole.read(historyFile) {
				t.Errorf("after %d files, the next run leaves a wrong %s or state", n, name)
			}
		}
	}
}

func TestPlan_RefusesAStateThatChangedMeanwhile(t *testing.T) {
	t.Parallel()
	h := newTestHost(t, "QM2")
	late, _ := h.plan(Request{From: someSite()})
	h.init(Request{From: someSite()})
	if err := late.Apply(t.Context(), nil); err == nil || !strings.Contains(err.Error(), "another init") {
		t.Errorf("got %v", err)
	}
}

// The plan for the system's place is made from files in memory, and is never applied.
func TestPlan_RunsOnlyTheStepsThatTheSystemLacks(t *testing.T) {
	t.Parallel()
	files := map[string][]byte{}
	h := newTestHost(t, "QM2").host()
	h.Place, h.Systemd = Place{Dir: SystemDir, Data: systemData}, true
	h.Read = func(path string) ([]byte, error) { return files[path], nil }
	site := someSite().clone()
	check := func(want ...string) {
		t.Helper()
		p, err := NewPlan(h, &Request{From: &site, Now: today})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, s := range p.Steps {
			if !s.Manual {
				got = append(got, s.String())
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("the steps are %q, want %q", got, want)
		}
		for _, w := range p.Writes {
			files[w.Path] = w.data
		}
		h.State, h.History, h.Group = p.next.shared(), p.next.history(), InGroup
	}
	start := []string{"systemctl daemon-reload", "systemctl enable situationd", "systemctl restart situationd"}
	check(append([]string{
		"usermod -aG mqm situationd", `printf '%s\n' 'REFRESH SECURITY TYPE(AUTHSERV)' 'DEFINE QLOCAL(SITD.DAEMON)' | runuser -u mqm -- runmqsc QM2`,
	}, start...)...)
	if files["/etc/systemd/system/situationd.service.d/ibm-mq.conf"] == nil {
		t.Error("the drop-in is missing")
	}
	h.QMgrs[0].HasLock = true
	check(start...)
	h.Running = map[string]bool{"situationd": true}
	site.PeerPassword = "another"
	check()
	h.Unreadable = func(path string) bool { return filepath.Base(path) == "member.pem" }
	check(append([]string{"chown situationd: /etc/situationd/member.pem", "chmod 600 /etc/situationd/member.pem"}, start...)...)
	h.Unreadable = nil
	site.Serial++
	site.Alertmanagers = []string{"http://alerts:9093"}
	check(start...)
}

func TestRun_SendsMQSCAndReportsARefusal(t *testing.T) {
	t.Parallel()
	sent := filepath.Join(t.TempDir(), "sent")
	// The runner sends a DISPLAY QMGR before each command, and runmqsc repeats each command before its reply.
	const echo = `read -r a; read -r b; echo "$b $*" >>"$0"
		printf '     1 : %s\nAMQ8408I: Display Queue Manager details.\n   QMNAME(QM1)\n     2 : %s\n' "$a" "$b"; `
	step := func(reply string) Step {
		return Step{
			Command: []string{"sh", "-c", echo + reply, sent, "QM1"},
			MQSC:    []string{"REFRESH SECURITY TYPE(AUTHSERV)", "DEFINE QLOCAL(SITD.DAEMON)"},
		}
	}
	const end = `printf '2 MQSC commands read.\nNo commands have a syntax error.\n%s\n' `
	err := Run(t.Context(), step(`echo 'AMQ8006I: IBM MQ queue created.'; `+end+`'All valid MQSC commands were processed.'`))
	if text, _ := os.ReadFile(sent); err != nil || string(text) != "REFRESH SECURITY TYPE(AUTHSERV) -e QM1\nDEFINE QLOCAL(SITD.DAEMON) -e QM1\n" {
		t.Errorf("runmqsc got %q: %v", text, err)
	}
	err = Run(t.Context(), step(`echo 'AMQ8135E: Not authorized.'; `+end+`'One valid MQSC command could not be processed.'; exit 10`))
	if err == nil || !strings.Contains(err.Error(), "AMQ8135E") {
		t.Errorf("a refusal gives %v", err)
	}
}

func TestParseBundle_RefusesWhatInitDidNotWrite(t *testing.T) {
	t.Parallel()
	good, err := someSite().bundle()
	if _, parseErr := parseBundle(good); err != nil || parseErr != nil {
		t.Fatal(err, parseErr)
	}
	for n := range good {
		if _, err := parseBundle(good[:n]); err == nil {
			t.Fatalf("the first %d of %d bytes pass", n, len(good))
		}
	}
	with := func(h tar.Header) []byte {
		var b bytes.Buffer
		if err := tar.NewWriter(&b).WriteHeader(&h); err != nil {
			t.Fatal(err)
		}
		return append(b.Bytes(), good...)
	}
	changed := func(change func(*Site)) []byte {
		s := someSite().clone()
		change(&s)
		data, _ := s.bundle()
		return data
	}
	for want, data := range map[string][]byte{
		`the entry "../site.json"`: with(tar.Header{Name: "../site.json"}),
		`the entry "/site.json"`:   with(tar.Header{Name: "/site.json"}),
		`the entry "site.json"`:    with(tar.Header{Name: siteEntry}),
		"is a link":                with(tar.Header{Name: siteEntry, Typeflag: tar.TypeSymlink, Linkname: "other"}),
		"longer than 16 MiB":       with(tar.Header{Name: siteEntry, Size: 1 << 40}),
		"damaged":                  bytes.Replace(good, []byte("mq2"), []byte("mq3"), 1),
		"a newer release":          changed(func(s *Site) { s.Format++ }),
		"no login for admin":       changed(func(s *Site) { s.Hashes[Admin] = "" }),
		"not the name or address":  changed(func(s *Site) { s.Members[0].Hosts = []string{"a\nb"} }),
	} {
		if _, err := parseBundle(data); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %s", err, want)
		}
	}
}
