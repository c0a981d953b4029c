package clusterfile

import (
	"os"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

const threeMembers = `version: 1
cluster: C1
mqsc: [common.mqsc]
members:
  - {name: QM1, listen: "10.0.0.1:1414", repository: full, mqsc: [qm1.mqsc]}
  - {name: QM2, listen: "10.0.0.2:1414", repository: full}
  - {name: QM3, listen: "10.0.0.3:1414"}
`

func parsed(t *testing.T, text string) *File {
	t.Helper()
	f, problems := Parse("/etc/c/c1.yaml", []byte(text))
	if f == nil {
		t.Fatalf("%s", yamlfile.FormatText(problems))
	}
	return f
}

func TestParse(t *testing.T) {
	t.Parallel()
	f := parsed(t, threeMembers)
	if f.MQSC[0] != "/etc/c/common.mqsc" || f.Member("QM1").MQSC[0] != "/etc/c/qm1.mqsc" || f.Member("QM3").Full {
		t.Errorf("%+v", f)
	}
	want := []string{
		"DEFINE CHANNEL('TO.QM3') CHLTYPE(CLUSRCVR) TRPTYPE(TCP) CONNAME('10.0.0.3(1414)') CLUSTER('C1') MAXMSGL(104857600) KAINT(2)",
		"DEFINE CHANNEL('TO.QM1') CHLTYPE(CLUSSDR) TRPTYPE(TCP) CONNAME('10.0.0.1(1414)') CLUSTER('C1') MAXMSGL(104857600) KAINT(2)",
		"ALTER QLOCAL(SYSTEM.DEAD.LETTER.QUEUE) MAXMSGL(104857600)",
	}
	if got := f.Definitions(f.Member("QM3")); strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("%q", got)
	}
	a, b := Member{Name: "PAYMENTS.EUROPE.WEST.1"}, Member{Name: "PAYMENTS.EUROPE.WEST.2"}
	if a.Channel() == b.Channel() || len(a.Channel()) > channelLength {
		t.Errorf("channels %s and %s", a.Channel(), b.Channel())
	}
}

func TestParse_InvalidFile_ReportsTheError(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ from, to, want string }{
		{"name: QM3", "name: QM2", "c1.yaml:7:12: error: the member QM2 is already listed on line 6"},
		{"10.0.0.3", "10.0.0.2", "QM2 has the address 10.0.0.2:1414 already"},
		{`, listen: "10.0.0.3:1414"`, "", "a member has no listen"},
		{"10.0.0.3:1414", "0.0.0.0:1414", "is not an address at which the other members can reach QM3"},
		{"10.0.0.3:1414", "10.0.0.3:99999", "is not an address"},
		{"10.0.0.3:1414", "10.0.0.3:mq", "is not an address"},
		{"repository: full", "repository: half", "full or partial"},
		{"cluster: C1", "clutser: C1", "did you mean cluster"},
		{"version: 1", "version: 2", "this program reads version 1"},
		{"name: QM3", `name: "QM 3"`, "is not a valid name for a queue manager"},
	} {
		f, problems := Parse("c1.yaml", []byte(strings.Replace(threeMembers, c.from, c.to, 1)))
		if text := string(yamlfile.FormatText(problems)); f != nil || !strings.Contains(text, c.want) {
			t.Errorf("%s: %s\nwant %s", c.to, text, c.want)
		}
	}
	if _, problems := Parse("c1.yaml", []byte(strings.ReplaceAll(threeMembers, ", repository: full", ""))); !strings.Contains(string(yamlfile.FormatText(problems)), "no member keeps a full repository") {
		t.Errorf("%s", yamlfile.FormatText(problems))
	}
}

// answers returns the results of the plan's DISPLAY commands on a member that has only the given definitions.
func answers(t *testing.T, p *Plan, repos string, has ...string) []mqsc.Result {
	t.Helper()
	objects := map[string]*object.Object{}
	for _, text := range has {
		cmd, err := mqsc.ParseCommand(text)
		if err != nil {
			t.Fatal(err)
		}
		key := cmd.Noun + cmd.Name
		if objects[key] == nil {
			objects[key] = object.New(cmd.Kind, cmd.Name)
		}
		if err := cmd.Apply(objects[key]); err != nil {
			t.Fatal(err)
		}
	}
	record := func(o *object.Object, cmd *mqsc.Command) mqsc.Result {
		if o == nil {
			return mqsc.Result{Failed: true}
		}
		fields := []mqsc.Field{{Key: "QUEUE", Values: []string{cmd.Name}}}
		for _, param := range []string{"MAXDEPTH", "DESCR", "CLUSTER", "DEFBIND", "TRIGGER", "PUT", "CONNAME", "REPOS"} {
			if o.Kind().Attr(param) != nil {
				fields = append(fields, mqsc.FieldOf(o, param))
			}
		}
		return mqsc.Result{Responses: []mqsc.Response{{Fields: fields}}}
	}
	var out []mqsc.Result
	for _, q := range p.Questions() {
		switch {
		case q.Noun == "QMGR":
			out = append(out, mqsc.Result{Responses: []mqsc.Response{{Fields: []mqsc.Field{{Key: "REPOS", Values: []string{repos}}}}}})
		case q.Name == "*":
			out = append(out, mqsc.Result{})
		default:
			out = append(out, record(objects[q.Noun+q.Name], q))
		}
	}
	return out
}

func TestPlan_Changes(t *testing.T) {
	t.Parallel()
	f := parsed(t, threeMembers)
	m := f.Member("QM3")
	script := Script{"app.mqsc", []byte("DEFINE QLOCAL(A) CLUSTER(C1) DEFBIND(NOTFIXED) +\n  MAXDEPTH(9)\nALTER QLOCAL(A) MAXDEPTH(20)\nDEFINE QLOCAL(B) PUT(ENABLED) NOTRIGGER DESCR('a, b')\nSTART CHANNEL(X)\n")}
	plan, err := f.NewPlan(m, []Script{script})
	if err != nil || plan.Once != 1 {
		t.Fatal(plan, err)
	}
	own := f.Definitions(m)
	same := append([]string{"DEFINE QLOCAL(A) CLUSTER(C1) DEFBIND(NOTFIXED) MAXDEPTH(20)", "DEFINE QLOCAL(B) DESCR('a, b')"}, own...)
	for name, c := range map[string]struct {
		repos string
		has   []string
		want  []string // commands; an entry that begins with ( is a difference that is reported but not changed
	}{
		"up to date":                  {"", same, nil},
		"missing":                     {"", same[1:], []string{"DEFINE QLOCAL(A) CLUSTER(C1) DEFBIND(NOTFIXED) MAXDEPTH(20)"}},
		"differs":                     {"", append([]string{"DEFINE QLOCAL(A) CLUSTER(C1) DEFBIND(OPEN) MAXDEPTH(7)"}, same[1:]...), []string{"ALTER QLOCAL(A) DEFBIND(NOTFIXED) MAXDEPTH(20)"}},
		"lowered":                     {"", append([]string{"DEFINE QLOCAL(B) DESCR('a, b') PUT(DISABLED)", same[0]}, own...), []string{"(it has PUT(DISABLED), the file says PUT(ENABLED); reload does not"}},
		"no longer a full repository": {"C1", same, []string{"ALTER QMGR REPOS(' ')"}},
		"moved":                       {"", append(append([]string(nil), same...), "ALTER CHANNEL(TO.QM1) CHLTYPE(CLUSSDR) CONNAME('old(1414)')"), []string{"ALTER CHANNEL(TO.QM1) CHLTYPE(CLUSSDR) CONNAME('10.0.0.1(1414)')"}},
	} {
		changes, err := plan.Changes(answers(t, plan, c.repos, c.has...))
		if err != nil || len(changes) != len(c.want) {
			t.Errorf("%s: %+v, %v", name, changes, err)
			continue
		}
		for i, want := range c.want {
			if text, left := strings.CutPrefix(want, "("); left && (changes[i].Command != "" || !strings.HasPrefix(changes[i].Text, text)) || !left && changes[i].Command != want {
				t.Errorf("%s: %+v, want %s", name, changes[i], want)
			}
		}
	}
	if _, err := f.NewPlan(m, []Script{{"bad.mqsc", []byte("* one\nDEFINE QLOCAL(A) MAXDEPHT(9)\n")}}); err == nil || !strings.HasPrefix(err.Error(), "bad.mqsc:2: ") {
		t.Errorf("%v", err)
	}
}

func TestReadLog(t *testing.T) {
	t.Parallel()
	good := `{"seq":1,"qmgr":"QM1"}` + "\n" + `{"seq":2,"qmgr":"QM2"}` + "\n"
	for text, want := range map[string]string{
		good:                      "",
		good + `{"seq":3,"qm`:     "", // cut short by a crash
		good + "{}\n":             "line 3 of the change log is damaged",
		"PK\x03\x04\n" + good:     "line 1 of the change log is damaged",
		good + `{"seq":2}` + "\n": "line 3 of the change log is damaged: the sequence number 2 is out of order",
	} {
		entries, err := ReadLog([]byte(text))
		if want == "" && (err != nil || len(entries) != 2) || want != "" && (err == nil || !strings.HasPrefix(err.Error(), want)) {
			t.Errorf("%q: %v, %v", text, entries, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(threeMembers)
	f.Add("version: 1\ncluster: C1\nmembers: [{name: A}]\n")
	f.Fuzz(func(t *testing.T, text string) {
		file, problems := Parse("c.yaml", []byte(text))
		if file == nil && len(problems) == 0 {
			t.Fatal("no file and no problem")
		}
		if file != nil {
			for i := range file.Members {
				if _, err := file.NewPlan(&file.Members[i], nil); err != nil {
					t.Fatalf("%v of %+v", err, file)
				}
			}
		}
	})
}

// The example in the manual is a valid cluster file.
func TestParse_ExampleInTheManual(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../../docs/engine/cluster.md")
	if err != nil {
		t.Fatal(err)
	}
	_, example, ok := strings.Cut(string(text), "```yaml\n")
	if !ok {
		t.Fatal("there is no example")
	}
	example, _, _ = strings.Cut(example, "```")
	parsed(t, example)
}

func TestPlan_EndlessMQSCFile_IsRefused(t *testing.T) {
	t.Parallel()
	c := &Cluster{File: &File{MQSC: []string{"/dev/zero"}}}
	if _, err := c.Plan(&Member{Name: "QM1"}); err == nil || !strings.Contains(err.Error(), "/dev/zero: the MQSC files of QM1 exceed 64 MiB") {
		t.Error(err)
	}
}
