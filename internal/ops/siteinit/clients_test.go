package siteinit

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/situationd/situationd/examples"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

const twoClients = `defaults: {queues: "APP.**", password_file: mq.password}
members:
  - {qmgr: QM1, conname: mq1, address: d1}
  - {qmgr: QM2, conname: "mq2a(1415), mq2b", address: d2}
`

// clientsSite is a folder with clients.yaml and the files that it may name. init writes into its folder site.
type clientsSite struct{ testHost }

func newClientsSite(t *testing.T, text string) clientsSite {
	t.Helper()
	s := clientsSite{newTestHost(t, "")}
	for name, content := range map[string]string{
		"clients.yaml": text, "mq.password": "\ufeffhunter2\r\n", "key.kdb": "hunter2 keys", "key.sth": "hunter2 stash", "store.p12": "hunter2 keys", "empty": "",
		"t.json": `{"channel": [{"name": "SITD.SVRCONN", "clientConnection": {"queueManager": "QM1"}, "transmissionSecurity": {"cipherSpecification": "ANY_TLS13"}}]}`,
	} {
		s.write(name, content)
	}
	return s
}

func (s clientsSite) plan(r Request) (*Plan, error) {
	c, err := ReadClients(s.path("clients.yaml"))
	if err != nil {
		return nil, err
	}
	h, err := GatherClients(s.path("site"), c)
	if err != nil {
		return nil, err
	}
	if r.Now.IsZero() {
		r.Now = today
	}
	r.passwordCost = bcrypt.MinCost
	return NewPlan(h, &r)
}

// init also checks that a further run has nothing to do.
func (s clientsSite) init(r Request) *Plan {
	s.Helper()
	p, err := s.plan(r)
	if err == nil {
		err = p.Apply(s.Context(), nil)
	}
	if err != nil {
		s.Fatal(err)
	}
	if again, err := s.plan(Request{Now: r.Now}); err != nil || !again.Empty() {
		s.Errorf("a repeated run changes something: %v", err)
	}
	return p
}

func (s clientsSite) refuses(r Request, want string) {
	s.Helper()
	if _, err := s.plan(r); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
		s.Errorf("got %v, want an error with %q and no secret", err, want)
	}
}

func (s clientsSite) advises(p *Plan, text string) {
	s.Helper()
	if steps := strings.Join(p.ClientSteps(), "\n"); !strings.Contains(steps, text) {
		s.Errorf("the steps lack %q:\n%s", text, steps)
	}
}

func TestClients_SecretsStayWhereTheyBelong(t *testing.T) {
	t.Parallel()
	s := newClientsSite(t, twoClients)
	p := s.init(Request{})
	line := func(pem string) string { lines := strings.Split(pem, "\n"); return lines[len(lines)-4] }
	places := map[string][]string{
		line(p.next.Authority.Key):        {stateFile},
		p.next.Authority.Passwords[Admin]: {stateFile, "operator/admin.password"},
		line(p.next.Site.Keys["QM1"]):     {stateFile, historyFile, "members/QM1/member.pem"},
		"hunter2":                         {"members/QM1/mq.password", "members/QM2/mq.password"},
	}
	printed, _ := encode([]any{p, p.ClientSteps()})
	s.write("site/printed", string(printed))
	err := fs.WalkDir(os.DirFS(s.path("site")), ".", func(name string, entry fs.DirEntry, _ error) error {
		info, err := entry.Info()
		for secret, files := range places {
			has := strings.Contains(s.read("site/"+name), secret)
			if has != slices.Contains(files, name) || has && info.Mode() != 0o600 {
				t.Errorf("%s (%v) has the secret of %v: %v", name, info.Mode(), files, has)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	s.has("site/.gitignore", "\n*\n")
}

func TestClients_ConnectionAndMQSC(t *testing.T) {
	t.Parallel()
	const tls = "conname: 'a,b(1415)', key_repository: key, "
	// A text that starts with ! must be absent.
	for keys, texts := range map[string][]string{
		"conname: [a, b (1415)], password_file: mq.password, grants: drain": {
			`host: "a(1414),b(1415)"`, `user: "sitd"`, `grant_to: "PRINCIPAL('sitd')"`, "USERSRC(CHANNEL) CHCKCLNT(REQUIRED)", "MCAUSER('nobody')", "!MCAUSER('sitd')", "!NOREPLACE",
			"OBJTYPE(QMGR) PRINCIPAL('sitd') AUTHADD(CHG)", "POLICY.QUEUE", "!SITD.TEST", "!REST.REPLY", "!RQMNAME", "!APP.**", "!GROUP(",
		},
		tls + `subject: "O=O'Neil", issuer: CN=ca, qmgr_subject: CN=qm, admit: "10.*"`: {
			`key_repository: "key"`, `"port": 1415`, `"certificatePeerName": "CN=qm"`, "SSLCAUTH(REQUIRED)", "ADDRESS('*') USERSRC(NOACCESS)",
			"SSLPEER('O=O''Neil') SSLCERTI('CN=ca') ADDRESS('10.*')", "USERSRC(MAP) MCAUSER('sitd')", "!user:", "HBINT(10)", `"heartbeatInterval": 10`,
		},
		tls + "password_file: mq.password, group: g, grants: accept": {
			"SSLCAUTH(OPTIONAL)", "!USERSRC(MAP)", "!PRINCIPAL", "SITD.TEST", "!CTRL", "!OBJTYPE(QMGR) GROUP('g') AUTHADD(CHG)",
			"PROFILE('B.*') OBJTYPE(QUEUE) GROUP('g') AUTHADD(GET,", `grant_to: "GROUP('g')"`,
		},
		"ccdt: t.json, key_repository: store.p12, key_repository_password_file: mq.password, subject: CN=d": {
			`ccdt: "ccdt.json"`, `key_repository: "key.p12"`, `key_repository_password_file: "key.password"`, "SSLCIPH('ANY_TLS13')",
		},
		"ccdt: 'https://h/t', unauthenticated: true, admit: 10.0.0.1": {`ccdt: "https://h/t"`, "USERSRC(NOACCESS)", "USERSRC(MAP)", "!CTRL", "!QMGR) PRINCIPAL('sitd') AUTHADD(CHG)"},
	} {
		p, err := newClientsSite(t, "members: [{qmgr: QM1, address: d1, queues: [A, B.*], "+keys+"}]").plan(Request{})
		if err != nil {
			t.Fatal(err)
		}
		all := string(slices.Concat(p.contents["mqsc/QM1.mqsc"], p.contents["members/QM1/situationd.yaml"], p.contents["members/QM1/ccdt.json"]))
		for _, text := range texts {
			if text, absent := strings.CutPrefix(text, "!"); strings.Contains(all, text) == absent {
				t.Errorf("%s: want %q: %v\n%s", keys, text, !absent, all)
			}
		}
	}
}

func TestClients_BadInput(t *testing.T) {
	t.Parallel()
	s := newClientsSite(t, "")
	s.refuses(Request{}, "clients.yaml:1:")
	const valid = "qmgr: QM3, address: d3, conname: mq3, "
	for keys, want := range map[string]string{
		"qmgr: QM3, address: d3":                            "QM3 has neither conname nor ccdt",
		"qmgr: QM3, conname: mq3":                           "has no address",
		"qmgr: QM3, conname: mq3, address: D1":              "both have port 9420 of d1",
		"qmgr: QM3, conname: 'mq3:1414'":                    "is not a CONNAME",
		"qmgr: QM3, ccdt: 'https://u:hunter2@h/t'":          "may contain a secret",
		"qmgr: QM3, ccdt: t.json":                           "has no channel SITD.SVRCONN for QM3",
		"qmgr: QM1":                                         "listed twice",
		"qmgr: qm1":                                         "would both have the name",
		"qmgr: ..":                                          "cannot be the name of a folder",
		"conname: mq3":                                      "names no queue manager",
		valid + "name: ../x":                                "not valid for name",
		valid + "name: rules, shared_host: true":            "has another use",
		valid + "ccdt: 'https://h/t'":                       "both conname and ccdt",
		valid + "password: hunter2":                         "password",
		valid + "password_file: hunter2":                    "does not exist",
		valid + "password_file: empty":                      "is empty",
		valid + "password_file: ''":                         "has no login",
		valid + "password_file: '', key_repository: key":    "would admit every certificate",
		valid + "unauthenticated: true":                     "has a login",
		valid + "key_repository: none.kdb":                  "there is no file",
		valid + "key_repository: store.p12":                 "no stash file",
		valid + "key_repository: key.pem":                   "neither a .kdb nor",
		valid + `key_repository: key, subject: "CN=a\nEND"`: "not valid for subject",
		valid + "cipher: ANY_TLS13":                         "has no key store",
		valid + "channel: SYSTEM.DEF.SVRCONN":               "would replace",
		valid + "user: mqm":                                 "special meaning",
		valid + "user: MUSR_MQADMIN":                        "special meaning",
		valid + "group: mqm":                                "every authority",
		valid + "admit: 10.0.300.1":                         "invalid IP address",
		valid + "admit: 10.0.1":                             "invalid IP address",
		valid + "queues: 'SYS*.ADMIN.**'":                   "own queues",
		valid + "queues: '**.QUEUE'":                        "own queues",
		valid + "admit: []":                                 "no address",
		valid + "queues: []":                                "lists no queues",
		valid + "queues: '**'":                              "own queues",
		valid + "queues: 'S*.**'":                           "own queues",
		valid + "queues: 'APP**'":                           "refuses the profile",
	} {
		s.write("clients.yaml", twoClients+"  - {"+keys+"}\n")
		s.refuses(Request{}, want)
		s.refuses(Request{}, "clients.yaml:5:")
	}
}

func TestClients_ListsHaveLimits(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	values := func(n int) string { return strings.Repeat("a,", n) }
	for _, c := range []struct {
		defaults string
		members  int
		want     string
	}{
		{"queues: [" + values(maxListLength) + "]", 1, "<nil>"},
		{"queues: [" + values(maxListLength+1) + "]", 1, "queues has 50001 values, and the limit is 50000"},
		{"cert_names: '" + values(maxListLength+1) + "'", 1, "cert_names has 50001 values"},
		{"cert_names: [" + values(maxListLength) + "]", maxListed / maxListLength, "more than 1000000 values"},
		{"queues: A", maxClients + 1, "more than 1000 members"},
	} {
		text := []byte("defaults: {conname: mq, unauthenticated: true, " + c.defaults + "}\nmembers:\n")
		for i := range c.members {
			text = fmt.Appendf(text, "- {qmgr: Q%d, address: d%[1]d}\n", i)
		}
		if _, err := parseClients(yamlfile.File{Data: text}, nil); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

func TestClients_ChangesKeepEdits(t *testing.T) {
	t.Parallel()
	s := newClientsSite(t, twoClients)
	s.init(Request{})
	const configFile = "site/members/QM1/situationd.yaml"
	s.edit(configFile, "observe: false", "observe: true")
	s.edit("clients.yaml", "QM2", "QM/3")
	s.write("mq.password", "changed")
	p := s.init(Request{Renew: true, Passwords: []string{Peer}})
	s.prints(p, "New member: QM/3", "No longer a member: QM2", "New certificate for QM1", "QM/3: a new member gets none of your own rules")
	s.advises(p, "QM1: copy its folder again unless it is mounted. Its daemon needs no restart.")
	s.advises(p, "protect --sync")
	s.has("site/members/QM1/mq.password", "changed")
	if exists(s.path("site/members/QM2")) || exists(s.path("site/mqsc/QM2.mqsc")) {
		t.Error("the former member's files are left")
	}

	s.write("site/members/QM-3/rules.yaml", "# mine")
	s.edit("clients.yaml", "  - {qmgr: QM/3", "#")
	s.edit("clients.yaml", "conname: mq1", "conname: mq1, key_repository: key")
	s.advises(s.init(Request{}), "restart its daemon")
	s.has(configFile, "observe: true", "ccdt.json")
	s.has("site/members/QM-3/rules.yaml", "# mine")
	if strings.Contains(s.read(configFile), "channel:") {
		t.Error("the former connection is left")
	}
}

func TestClients_RevertComesBeforeTheRemoval(t *testing.T) {
	t.Parallel()
	const advice = "QM2: before you remove this member, stop its daemon for good and run revert --all"
	s := newClientsSite(t, twoClients)
	s.init(Request{})
	settings := s.read("site/members/QM2/situationd.yaml")
	s.edit("clients.yaml", "  - {qmgr: QM2", "#")
	p := s.init(Request{})
	s.prints(p, advice)
	if changes := strings.Join(p.Changes, "\n"); strings.Contains(changes, "revert") {
		t.Errorf("revert --all also follows the removal:\n%s", changes)
	}

	s.write("clients.yaml", twoClients)
	s.init(Request{})
	s.has("site/members/QM2/situationd.yaml", settings)
}

func TestClients_CompanyCertificatesComeOneByOne(t *testing.T) {
	t.Parallel()
	s, ca := newClientsSite(t, twoClients), newTestCA(t)
	s.init(Request{CAs: ca.roots(), Certificate: ca.pair("d1"), QMgrs: []string{"QM1"}})
	s.refuses(Request{CAOnly: true}, "with a certificate for d2")
	s.init(Request{CAs: ca.roots(), Certificate: ca.pair("d2"), QMgrs: []string{"QM2"}, CAOnly: true})
	s.has("site/members/QM1/member.pem", ca.intermediate)
	s.has("site/members/QM2/member.pem", ca.intermediate)
}

// The appliance's daemon runs on the first host, so each file has a new name or the host's content.
func TestClients_JoinASiteOfHosts(t *testing.T) {
	t.Parallel()
	first := newTestHost(t, "QM1")
	first.init(Request{})
	s := newClientsSite(t, "members: [{qmgr: A.1, conname: a, address: 'mq1:9421', shared_host: true, queues: Q, key_repository: key, subject: CN=d}]")
	s.refuses(Request{From: first.bundle()}, "init --member A.1=mq1:9421 on mq1")
	first.init(Request{Members: []Member{{QMgr: "A.1", Hosts: []string{"mq1"}}}})
	p := s.init(Request{From: first.bundle()})
	for _, f := range p.next.memberFiles(&p.Daemons[0]) {
		if name := filepath.Base(f.name); first.read(name) != f.text && !strings.Contains(name, "A.1") {
			t.Errorf("%s differs from the host's", name)
		}
	}
	s.prints(p, "A.1: without certificate_label")
	s.advises(p, "keep the host's rules")
	s.has("site/members/A.1/A.1.yaml", `key_repository: "key-A.1.kdb"`)
	s.refuses(Request{Renew: true}, "only the first host")
	s.edit("clients.yaml", "conname: a", "conname: b")
	s.advises(s.init(Request{}), "keep the host's rules, and restart")

	hostHistory := first.read(historyFile)
	first.write(historyFile, s.read("site/"+historyFile))
	first.refuses(Request{}, "was written by init --clients")
	s.write("site/"+historyFile, hostHistory)
	s.refuses(Request{}, "has files that init wrote without --clients")
}

func TestClients_StoredStateOpens(t *testing.T) {
	t.Parallel()
	s := newClientsSite(t, "")
	if err := os.CopyFS(s.path("site"), os.DirFS("testdata/clients")); err != nil {
		t.Fatal(err)
	}
	s.write("clients.yaml", s.read("site/clients.yaml"))
	r := Request{Now: time.Date(2027, 2, 1, 0, 0, 0, 0, time.UTC)}
	p := s.init(r)
	stored, listed := State{Daemons: p.host.History.Daemons}, State{Daemons: p.Daemons}
	if p.Backup() != "" || !stored.equal(&listed) {
		t.Error("the stored site or its daemon has changed")
	}
	r.Restore = p.host.State
	restored := newClientsSite(t, s.read("clients.yaml"))
	restored.init(r)
	restored.has("site/members/QM1/member-QM1.pem", r.Restore.Site.Keys["QM1"])
}

func TestClients_ManualHasAValidExampleAndAllKeys(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/clients.md")
	if err != nil {
		t.Fatal(err)
	}
	example := strings.TrimPrefix(strings.Split(string(page), "```")[1], "yaml")
	if _, err := newClientsSite(t, example).plan(Request{}); err != nil {
		t.Error(err)
	}
	for _, key := range ClientsKeys() {
		belongsHere := key.Place == placeMember && !slices.Contains(kubernetesKeys(), key)
		if belongsHere && !strings.Contains(string(page), "| `"+key.Name+"` |") {
			t.Errorf("the page lacks %s", key.Name)
		}
	}
}

// grantsIn returns each authority of some SET AUTHREC commands, as "TYPE PROFILE AUTHORITY".
func grantsIn(commands string) (grants []string) {
	record := regexp.MustCompile(`AUTHREC (?:PROFILE\('(.*?)'\) )?OBJTYPE\((\w+)\).* AUTHADD\((.*)\)`)
	for _, m := range record.FindAllStringSubmatch(commands, -1) {
		for right := range strings.SplitSeq(m[3], ",") {
			grants = append(grants, m[2]+" "+m[1]+" "+right)
		}
	}
	return grants
}

func TestClients_ManualListsTheGrantedAuthorities(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/ibm-mq.md")
	if err != nil {
		t.Fatal(err)
	}
	var listed []string
	row := regexp.MustCompile(`(?m)\| ([A-Z, ]+) \|(.*)\| ([A-Z, ]+) \|$`)
	for _, m := range row.FindAllStringSubmatch(string(page), -1) {
		for kind := range strings.SplitSeq(m[1], ", ") {
			for right := range strings.SplitSeq(m[3], ", ") {
				listed = append(listed, kind+" "+strings.Trim(m[2], " `")+" "+right)
			}
		}
	}
	optional := withheld[grantDrain] + withheld[grantPing]
	for _, grant := range grantsIn(strings.Join(shippedCommands(false), "\n") + "\n" + optional) {
		kind, _, _ := strings.Cut(grant, " ")
		repeatsDSP := strings.HasSuffix(grant, " DSP") && slices.Contains(listed, kind+" ** DSP")
		if !repeatsDSP && !slices.Contains(listed, grant) {
			t.Errorf("the page lacks %s", grant)
		}
	}
	known := grantsIn(examples.Authorities + optional)
	for _, grant := range listed {
		if !slices.Contains(known, grant) {
			t.Errorf("the page lists %s, which no command grants", grant)
		}
	}
}

func TestClients_DistinguishedNames(t *testing.T) {
	t.Parallel()
	const company = `O="Example, Inc.",CN=a`
	// An empty result stands for a refusal.
	for text, want := range map[string]string{
		`subject=O = "Example, Inc.", CN = a`: company,
		`issuer=O=Example, Inc., CN=a`:        company,
		`subject= /O=Example, Inc./CN=a`:      company,
		`O=Example\, Inc.;cn=a`:               company,
		`L = K\C3\B6ln, emailAddress = a@b`:   "L=Köln,E=a@b",
		`CN=a*,OU=*,OU=b\*c`:                  `CN=a*,OU=*,OU=b\*c`,
		"CN=*":                                "", "CN=a*b": "", "CN=": "", "CN=a,": "", "CN=a,CN=b": "", "CN=a,GN=b": "", "CN=a,serialNumber=1": "",
		"CN = a + O = b": "", `CN=a\0AEND`: "", `CN="a`: "", "subject=": "", "a": "",
	} {
		data := strings.ReplaceAll("members: [{qmgr: Q, address: d, conname: q, queues: '*.A', key_repository: k, subject: 'DN', issuer: 'DN', qmgr_subject: 'DN'}]", "DN", text)
		c, err := parseClients(yamlfile.File{Data: []byte(data)}, func(string) ([]byte, error) { return []byte("keys"), nil })
		var got [3]string
		if err == nil {
			m := c.members[0]
			got = [3]string{m.Subject, m.Issuer, m.QMgrSubject}
		}
		if got != [3]string{want, want, want} {
			t.Errorf("%s: got %q (%v), want %q", text, got, err, want)
		}
	}
}
