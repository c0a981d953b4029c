package cli

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/situationd/situationd/internal/cli/cmdutil"
)

// mockSite is a members file with mock daemons, which record the changes that they receive.
type mockSite struct {
	t    *testing.T
	file string

	mu    sync.Mutex
	posts []string
}

// mockHost is one daemon. It answers every GET with the JSON of a healthy daemon, overridden by the keys in get.
// It answers every POST with the status in code (200 if 0) and the body in post.
type mockHost struct {
	name, get, post string
	code            int
}

const (
	isStandby   = `,"standby":true`
	isOld       = `,"protocol":5`
	heldHere    = `{"queue":"*"}`
	heldForAll  = `{"queue":"*","shared":true}`
	anotherName = `,"qmgr":"OTHER"`
)

func newMockSite(t *testing.T, members ...[]mockHost) *mockSite {
	t.Helper()
	s := &mockSite{t: t, file: filepath.Join(t.TempDir(), "members.yaml")}
	text := ""
	for i, hosts := range members {
		qmgr, targets := fmt.Sprint("QM", i+1), ""
		for _, h := range hosts {
			server := httptest.NewServer(s.handler(qmgr, h))
			t.Cleanup(server.Close)
			targets += fmt.Sprintf("%q,", server.Listener.Addr())
		}
		text += fmt.Sprintf("- {targets: [%s], labels: {__qmgr: %s}}\n", targets, qmgr)
	}
	s.write("members.yaml", text)
	return s
}

func (s *mockSite) write(name, text string) string {
	path := filepath.Join(filepath.Dir(s.file), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
	return path
}

func (s *mockSite) handler(qmgr string, h mockHost) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			fmt.Fprintf(w, `{"protocol":6,"qmgr":%q,"ready":true,"attention":{},"lowered":[]%s}`, qmgr, h.get)
			return
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.posts = append(s.posts, h.name)
		w.WriteHeader(max(h.code, http.StatusOK))
		fmt.Fprint(w, h.post)
	}
}

// want runs a command with --members, and checks its exit code and the patterns in its output.
func (s *mockSite) want(command string, code int, patterns ...string) string {
	s.t.Helper()
	got := call(s.t, s.t.TempDir(), append(strings.Fields(command), "--members", s.file)...)
	output := got.stdout + got.stderr
	if got.code != code {
		s.t.Errorf("%s: exit code %d, want %d\n%s", command, got.code, code, output)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).MatchString(output) {
			s.t.Errorf("%s: no match for %s in\n%s", command, pattern, output)
		}
	}
	return output
}

func (s *mockSite) wantPosts(want string) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if got := strings.Join(s.posts, " "); got != want {
		s.t.Errorf("changes went to %q, want %q", got, want)
	}
}

func TestMembers_HoldReachesEveryDaemonThatCouldAct(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		hosts         []mockHost
		posts, output string
		code          int
	}{
		"a standby reads the record":         {[]mockHost{{"b", isStandby, heldHere, 0}, {"a", "", heldForAll, 0}}, "a", `\Aheld on 1 of 1 queue manager\n\z`, 0},
		"there is no record":                 {[]mockHost{{"b", isStandby, heldHere, 0}, {"a", "", heldHere, 0}}, "a b", `^held on 1 of 1`, 0},
		"a release before 0.10.0":            {[]mockHost{{"a", isOld, heldHere, 0}}, "", `^not held: QM1 .*older than 0.10.0.*upgrade that daemon`, 4},
		"two daemons act":                    {[]mockHost{{"a", "", heldForAll, 0}, {"b", "", heldForAll, 0}}, "a b", `^held on 1 of 1`, 0},
		"one daemon fails, with a record":    {[]mockHost{{"a", "", heldForAll, 0}, {"b", anotherName, "", 0}}, "a", `^note: QM1: .*answers as OTHER`, 0},
		"one daemon fails, without a record": {[]mockHost{{"a", "", heldHere, 0}, {"b", anotherName, "", 0}}, "a", `^not held: QM1 \(.*only the other daemon has the hold$`, 4},
		"only a standby":                     {[]mockHost{{"b", isStandby, heldHere, 0}}, "b", `^not held: QM1 \(.*only the daemon on the standby host answers`, 4},
		"the daemon has the wrong name":      {[]mockHost{{"a", anotherName, heldHere, 0}}, "", `^held on 0 of 1`, 4},
		"the user is not an operator":        {[]mockHost{{"a", "", `{"error":"peer may not"}`, 403}}, "a", `\): peer may not$`, 5},
		"no confirmation":                    {[]mockHost{{"a", "", `{}`, 0}}, "a", `does not confirm`, 1},
		"the answer is a web page":           {[]mockHost{{"a", "", `<html>`, 0}}, "a", `web page.*unknown whether`, 4},
		"an unknown key":                     {[]mockHost{{"a", "", `{"error":"invalid request","unknown_key":"allow_restore"}`, 400}}, "a", `^not held: .*does not know --allow-restore`, 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := newMockSite(t, c.hosts)
			s.want("hold * --allow-restore --yes", c.code, c.output)
			s.wantPosts(c.posts)
		})
	}
}

// A gateway watches no instance, so only a name that no member watches may be mistyped.
func TestMembers_HoldWarnsOfANameThatNoMemberWatches(t *testing.T) {
	t.Parallel()
	gateway := []mockHost{{post: `{"queue":"Q","unwatched":true}`}}
	member := []mockHost{{get: `,"items":[{}]`, post: `{"queue":"Q"}`}}
	for _, command := range []string{"hold Q", "hold Q --yes"} {
		newMockSite(t, gateway, gateway).want(command, 0, `^note: .*no rule watches Q`)
		newMockSite(t, gateway, member).want(command, 0, `on 2 of 2 queue managers\n(\z|nothing was changed)`)
	}
}

func TestMembers_NothingChangesWithoutYes(t *testing.T) {
	t.Parallel()
	s := newMockSite(t,
		[]mockHost{{get: `,"holds":[{"queue":"Q","by":"anna"}],"breaker":["S"],"items":[{}],"lowered":[{"queue":"Q","attribute":"CLWLPRTY","value":"0","before":"5"}]`}},
		[]mockHost{{get: `,"holds":[{"queue":"*"}]`}})
	s.want("hold Q", 0, `^QM1 +hold Q until it is released$`, `^note: QM1: also on hold: Q by anna`, `^would hold on 2 of 2`, `add --yes`)
	s.want("release Q --reason other", 1, `has such a hold with the reason "other"`)
	s.want("release Q", 0, `^QM1 +release Q by anna`, `^note: QM2: Q stays on hold, because the hold \* covers it$`)
	s.want("release --situation S", 0, `^QM1 +close the circuit breaker of S$`)
	s.want("release q", 1, `none of these queue managers has a hold named q`)
	s.want("revert Q*", 0, `^QM1 +restore Q from CLWLPRTY\(0\) to CLWLPRTY\(5\)$`)
	s.want("revert q", 1, `no daemon has lowered q`)
	s.want("revert --all -o json", 0, `"dry_run": true`)
	s.wantPosts("")
}

func TestMembers_ReportMarksUnreachableMembersAsUnknown(t *testing.T) {
	t.Parallel()
	s := newMockSite(t, []mockHost{{get: anotherName}})
	s.want("report", 4, `^The queues of the queue managers that did not answer are unknown\.$`)
}

func TestMembers_ReleaseAndRevertReportIncompleteChanges(t *testing.T) {
	t.Parallel()
	const hold, shared = `,"holds":[{"queue":"Q"}]`, `,"holds":[{"queue":"Q","shared":true}]`
	const item = `[{"queue":"Q","attribute":"PUT","value":"DISABLED","before":"ENABLED"}]`
	s := newMockSite(t,
		[]mockHost{{"a", shared, `{"holds":[{"queue":"Q","shared":true}]}`, 0}, {"b", isStandby + shared, "", 403}},
		[]mockHost{{"c", "", `{"error":"there is no hold on it"}`, 404}, {"d", isStandby + hold, `{"holds":[{"queue":"Q"}]}`, 0}},
		[]mockHost{{"e", hold, `{"holds":[{"queue":"Q"}]}`, 0}, {"f", anotherName, "", 0}},
		[]mockHost{{"g", `,"lowered":` + item, `{"reverted":` + item + `,"left":` + item + `,"reason":"2035"}`, 0}})
	s.want("release Q --yes --qmgr QM1", 0, `^released on 1 of 1`)
	s.want("release Q --yes --qmgr QM2", 0, `^QM2 +release Q`)
	s.want("release Q --yes --qmgr QM3", 4, `^not released: QM3 .*may still have the hold`)
	s.want("revert Q --yes --qmgr QM1 --qmgr QM4", 1, `\Areverted on 1 of 2`, `^not reverted: QM4 .*1 change not restored: 2035$`)
	s.wantPosts("a c d e g")
}

func TestMembers_ActionsMergesTheJournalsOfAllHosts(t *testing.T) {
	t.Parallel()
	journal := func(seconds ...int) string {
		var lines []string
		for _, n := range seconds {
			lines = append(lines, fmt.Sprintf(`{"time":"2026-01-31T08:00:0%dZ","reason":"line%[1]d"}`, n))
		}
		return `,"actions":[` + strings.Join(lines, ",") + `]`
	}
	s := newMockSite(t, []mockHost{{get: journal(1, 4)}, {get: isStandby + journal(3)}}, []mockHost{{get: journal(2)}, {get: `,"actions":[7]`}})
	s.want("actions", 4, `(?s)line1.*line2.*line3.*line4`, `^no answer: QM2: .*cannot be read`)
	s.want("actions --qmgr QM1 --last 2 -o jsonl", 0, `\A.*line3.*\n.*line4.*\n\z`)
}

func TestMembers_ControlCharactersAreReplaced(t *testing.T) {
	t.Parallel()
	const evil = `"a\u001b[2J\nb\u009b\u202e"`
	s := newMockSite(t, []mockHost{{
		get: strings.ReplaceAll(`,"rules":{"revision":X},"attention":{"need_you":1,"problems":[{"qmgr":"QM1","item":X,"note":X}]},"holds":[{"queue":X,"reason":X}],`+
			`"lowered":[{"queue":X,"before":X}],"actions":[{"time":X,"reason":X}]`, "X", evil),
		post: `{"error":` + evil + `}`, code: 500,
	}}, []mockHost{{get: `,"qmgr":` + evil}})
	for _, command := range []string{"status --all", "lowered", "actions", "hold * --yes", "release --all", "revert --all", "revert --all --yes"} {
		if output := s.want(command, 4, `a\?\[2J b\?\?`); strings.ContainsAny(output, "\x1b\u009b\u202e") {
			t.Errorf("%s prints control characters: %q", command, output)
		}
	}
}

func TestMembers_FlagsWithoutEffectAreRefused(t *testing.T) {
	t.Parallel()
	s := newMockSite(t, []mockHost{{}})
	for command, want := range map[string]string{
		"status --watch": "--watch is for one daemon", "status --url http://127.0.0.1:1": "--url is for one daemon", "status --qmgr QM9": "no queue manager QM9",
		"lowered --scheme ftp": "http or https", "lowered --timeout 0s": "a duration", "hold Q --for ages --yes": "duration of a hold",
		"hold Q --qmgr= --yes": "no queue manager", "revert Q --wait-propagated 1s": "for one daemon",
	} {
		s.want(command, cmdutil.ExitUsage, want)
	}
	for _, command := range []string{"hold Q --only site=zurich", "hold Q --members= --yes", "status --http-config x.yaml"} {
		wantOneLine(t, call(t, t.TempDir(), strings.Fields(command)...), cmdutil.ExitUsage)
	}
	s.wantPosts("")
}

func TestHTTPConfig_LogsInOverTLS(t *testing.T) {
	t.Parallel()
	s := newMockSite(t)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "ops" || password != "secret" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		s.handler("QM1", mockHost{})(w, r)
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	s.write("members.yaml", fmt.Sprintf(`[{"targets":[%q],"labels":{"__qmgr":"QM1"}}]`, server.Listener.Addr()))
	s.write("ca.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	s.write("password", "\ufeffsecret\r\n")
	file := s.write("client.yaml", "\ufeffbasic_auth: {username: ops, password_file: password}\r\ntls_config: {ca_file: ca.pem}\r\n")

	var table struct{ Answering int }
	if err := json.Unmarshal([]byte(s.want("status -o json --http-config "+file, 0)), &table); err != nil || table.Answering != 1 {
		t.Errorf("%+v, %v", table, err)
	}
	if got := call(t, t.TempDir(), "lowered", "--url", server.URL, "--http-config", file); got.code != 0 {
		t.Errorf("with --url: %+v", got)
	}
	s.want("status", 4, "uses https")
	s.want("status --scheme https", 4, "certificate")
	s.want("status --http-config "+s.write("anonymous.yaml", "tls_config: {ca_file: ca.pem}"), 4, "login is missing or wrong")
	s.want("status --http-config "+s.write("inline.yaml", "basic_auth: {username: ops, password: x}"), 2, "write password_file")
	s.want("status --http-config "+s.write("empty.yaml", ""), 2, "the file is empty")
}
