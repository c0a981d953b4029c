package doctor

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// facts describes a healthy queue Q on QM2. The daemon's user has all rights that the rules need.
func facts(t *testing.T, rule string, change func(*sample.Row, *sample.Attributes)) *Facts {
	t.Helper()
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n  - " + rule + "\n")})
	if rules == nil {
		t.Fatal(problems)
	}
	env := sample.Attributes{QUEUE: "Q", TYPE: "QLOCAL", IPPROCS: 1, CLWLPRTY: 5, CLWLUSEQ: "ANY", DEFBIND: "NOTFIXED", MONQ: "MEDIUM", PUT: "ENABLED"}
	row := sample.Row{
		Queue: "Q", Base: "Q", Type: "QLOCAL", Clusters: []string{"C1"}, InstancesKnown: true,
		Instances: []sample.Instance{{QMgr: "QM2", Local: true}, {QMgr: "QM3", Put: true, Reachable: true, ClwlPrty: 5, Readers: 1, ReadersKnown: true}},
	}
	row.Instances[1].Peer = sample.PeerReport{Known: true, ServiceReport: sample.ServiceReport{Service: sample.ServiceServed}}
	if change != nil {
		change(&row, &env)
	}
	row.Env = env
	f := &Facts{
		Facts: protection.Facts{
			Config: &config.Config{QueueManager: config.QueueManager{Name: "QM2", Connect: config.MQI}, Peers: make([]config.Endpoint, 1)}, Rules: rules,
			Sample: &sample.Observation{QMgr: "QM2", At: time.Now(), Complete: true, Repository: true, Rows: []sample.Row{row}},
			QMgr:   map[string]string{"CLWLUSEQ": "LOCAL", "MONQ": "OFF"},
		},
		Status: map[string]string{"CMDSERV": "RUNNING"}, User: "sitd", Rights: map[Object][]string{self: {"CONNECT"}},
	}
	for _, g := range f.grants() {
		f.Rights[g.object] = append(f.Rights[g.object], g.rights...)
	}
	return f
}

// problemsOf returns the findings that are not ok.
func problemsOf(f *Facts) (lines []string, complete bool) {
	r := &Report{QMgr: "QM2"}
	Judge(r, f)
	for _, finding := range r.Findings {
		if finding.State != apitype.CheckOK {
			lines = append(lines, finding.String())
		}
	}
	return lines, r.Complete()
}

const (
	lowerByPut      = "{name: S, watch: {queue: Q}, formula: IPPROCS == 0, actions: [{put: DISABLED}], on_clear: revert}"
	lowerByPriority = "{name: S, watch: {queue: Q}, formula: IPPROCS == 0, actions: [{priority: 0}], on_clear: revert}"
	moveAway        = "{name: S, watch: {queue: Q}, formula: IPPROCS == 0, actions: [{redistribute: true}]}"
	hangs           = "\n  - {name: Hangs, watch: {queue: Q}, formula: LGETAGE > 600, severity: minor}"
)

func TestJudge_Findings(t *testing.T) {
	t.Parallel()
	queue := Object{"QUEUE", "Q"}
	const unnoticed = "warning: monitoring: Q: without MONQ a reader that hangs may go unnoticed: ALTER QLOCAL('Q') MONQ(MEDIUM)"
	unmonitored := func(r *sample.Row, a *sample.Attributes) { r.Missing, a.MONQ = []string{"MSGAGE"}, "OFF" }
	for _, c := range []struct {
		name, rule string
		row        func(*sample.Row, *sample.Attributes)
		facts      func(*Facts)
		want       string // the beginning of the only finding that is not ok, empty for none
	}{
		{name: "put", rule: lowerByPut},
		{name: "priority", rule: lowerByPriority},
		{name: "moving", rule: moveAway},
		{name: "no authority", rule: lowerByPut, facts: func(f *Facts) { f.Rights[queue] = []string{"DSP", "PUT", "CLR"} },
			want: "missing: authority: sitd lacks CHG on QUEUE Q, needed to lower it: SET AUTHREC PROFILE('Q') OBJTYPE(QUEUE) GROUP('sitd') AUTHADD(CHG,CLR,DSP,PUT)"},
		{name: "no answer about authorities", rule: hangs[5:], facts: func(f *Facts) { f.Config.HTTP = &config.HTTP{} },
			row: func(r *sample.Row, _ *sample.Attributes) { r.Clusters = nil }, want: "unknown: authority: the authorities of sitd on 4 objects were not checked"},
		{name: "security policies", rule: moveAway, facts: func(f *Facts) {
			f.QMgr["SPLCAP"], f.Rights[Object{"QUEUE", "SYSTEM.PROTECTION.POLICY.QUEUE"}] = "ENABLED", []string{"NONE"}
		}, want: "missing: authority: sitd lacks BROWSE on QUEUE SYSTEM.PROTECTION.POLICY.QUEUE"},
		{name: "a user-defined transmission queue", rule: moveAway, facts: func(f *Facts) {
			f.OwnTransmissionQueues, f.Rights[Object{"QUEUE", "TO.QM3"}] = []string{"TO.QM3"}, []string{"DSP"}
		}, want: "missing: authority: sitd lacks INQ on QUEUE TO.QM3"},
		{name: "an administrator", rule: moveAway, facts: func(f *Facts) { f.Rights = map[Object][]string{self: {"ALL"}} }},
		{name: "mqm grants nothing", rule: moveAway, facts: func(f *Facts) { f.InMQM = true },
			want: "note: group mqm: sitd is in the group mqm, but is not an MQ administrator. Under LDAP authorization that group grants nothing"},
		{name: "LDAP", rule: moveAway, facts: func(f *Facts) { f.Status["LDAPCONN"] = "CONNECTED" }, want: "note: group mqm: QM2 uses an LDAP server"},
		{name: "LDAP only for passwords", rule: moveAway, facts: func(f *Facts) {
			f.InMQM, f.Status["LDAPCONN"], f.Rights[self] = true, "CONNECTED", []string{"ALL"}
		}},
		{name: "another user", rule: moveAway, facts: func(f *Facts) { f.Rights[self] = []string{"NONE"} }, want: "unknown: authority: sitd has no authority to connect"},
		{name: "a new queue", rule: lowerByPut, row: func(r *sample.Row, _ *sample.Attributes) { r.InstancesKnown = false }, want: "unknown: other instances: Q: "},
		{name: "no witness", rule: lowerByPut, row: func(r *sample.Row, _ *sample.Attributes) {
			r.Instances[1].ReadersKnown, r.Instances[1].Peer = false, sample.PeerReport{}
		}, want: "missing: peers: Q: put needs"},
		{name: "observing", rule: lowerByPut, facts: func(f *Facts) { f.Observe = true }, want: "warning: protection: Q: the daemon only observes"},
		{name: "MONQ that no rule needs", rule: "{name: Deep, watch: {queue: Q}, formula: CURDEPTH > 9, actions: [{event: deep}]}", row: unmonitored},
		{name: "MONQ under a formula", rule: lowerByPut, row: unmonitored, want: unnoticed},
		{name: "MONQ", rule: lowerByPut + hangs, row: unmonitored, want: "missing: monitoring: the rules use LGETAGE, which Q lacks, because MONQ is off: ALTER QLOCAL('Q') MONQ(MEDIUM)"},
		{name: "MONQ for an alert text", rule: lowerByPut + "\n  - {name: Deep, watch: {queue: Q}, formula: CURDEPTH > 9, alert: {summary: '${MSGAGE}'}}", row: unmonitored,
			want: "warning: monitoring: the text of an alert uses MSGAGE"},
		{name: "MONQ off on the queue and the queue manager", rule: lowerByPut + hangs, row: unmonitored, facts: func(f *Facts) { f.QMgr["MONQ"] = "NONE" },
			want: "missing: monitoring: the rules use LGETAGE, which Q lacks, because MONQ is off: ALTER QMGR MONQ(MEDIUM) and ALTER QLOCAL('Q') MONQ(MEDIUM)"},
		{name: "a queue name in the wrong case", rule: strings.Replace(hangs[5:], "Q}", "[A, q]}", 1), row: func(r *sample.Row, _ *sample.Attributes) { r.Clusters = nil },
			facts: func(f *Facts) { f.Rights[self] = []string{"ALL"} }, want: "missing: queues: there is no such queue, or the user has no authority to display it: A, q; Q exists"},
		{name: "a queue of another member", rule: lowerByPut + strings.Replace(hangs, "Q}", "FAR}", 1),
			facts: func(f *Facts) {
				f.Elsewhere, f.RulesElsewhere = map[string]bool{"FAR": true}, map[string]bool{"Hangs": true}
			}, want: "note: queues: other members have FAR, and QM2 shows no instance"},
		{name: "a queue while a member is silent", rule: lowerByPut + strings.Replace(hangs, "Q}", "FAR}", 1), facts: func(f *Facts) { f.LacksAnswers = true },
			want: "unknown: queues: QM2 shows no instance, and a member that does not answer may have an instance: FAR"},
		{name: "a pattern while a member is silent", rule: lowerByPut + strings.Replace(hangs, "Q}", "'FAR.*'}", 1),
			facts: func(f *Facts) { f.LacksAnswers = true; f.Sample.Complete = true }, want: "unknown: queues: Hangs finds no"},
		{name: "MONQ of another queue", rule: lowerByPut + strings.Replace(hangs, "Q}", "TIMED}", 1), row: unmonitored, want: unnoticed,
			facts: func(f *Facts) {
				f.Sample.Rows = append(f.Sample.Rows, sample.Row{Queue: "TIMED", Env: sample.Attributes{}})
			}},
		{name: "a pattern without a queue", rule: lowerByPut + strings.Replace(hangs, "Q}", "'NONE.*'}", 1), want: "missing: queues: Hangs finds no"},
		{name: "no command server", rule: moveAway, facts: func(f *Facts) { f.Status["CMDSERV"] = "STOPPED" },
			want: "missing: command server: is STOPPED, so no command of the daemon gets an answer: strmqcsv QM2"},
		{name: "a small reply queue", rule: moveAway, facts: func(f *Facts) { f.ReplyDepth = 1 },
			want: "missing: reply queue: it has room for 1 message, which is too few for the replies about 1 queue: ALTER QMODEL(SYSTEM.DEFAULT.MODEL.QUEUE) MAXDEPTH(2)"},
		{name: "an unknown time zone", rule: moveAway, facts: func(f *Facts) {
			f.Unreadable, f.Rights[self] = []string{ibmmq.UnknownZone("QM2")}, []string{"ALL"}
		},
			want: "warning: queues: the time zone of QM2 is not known yet"},
		{name: "a refused generic inquiry", rule: moveAway, facts: func(f *Facts) {
			f.Refused = []ibmmq.Refusal{{Noun: "CHSTATUS", Name: "*", Reason: mqi.MQRC_NOT_AUTHORIZED}, {Noun: "QLOCAL", Name: "Q", Reason: mqi.MQRC_NOT_AUTHORIZED}}
		}, want: "warning: authority: every sample repeats DISPLAY CHSTATUS(*), and IBM MQ writes AMQ8245W"},
		{name: "z/OS", rule: moveAway, facts: func(f *Facts) { f.Unproven = "z/OS" }, want: "missing: platform: changes on z/OS were never tested"},
		{name: "automation", rule: moveAway, facts: func(f *Facts) {
			f.Config.Automation, f.Rights[Object{"QUEUE", "SYSTEM.ADMIN.CONFIG.EVENT"}] = []string{"ansible"}, []string{"BROWSE"}
		}, want: "missing: automation: the queue manager does not report who changes a queue"},
		{name: "events of the lease", rule: lowerByPut, facts: func(f *Facts) { f.Config.QueueManager.Connect, f.QMgr["CONFIGEV"] = config.MQWeb, "ENABLED" },
			want: "warning: configuration events: with connect: mqweb the acting daemon rewrites NAMELIST(SITD.DAEMON)"},
		{name: "events of inquiries", rule: moveAway, facts: func(f *Facts) { f.QMgr["CMDEV"] = "ENABLED" },
			want: "warning: command events: CMDEV(ENABLED) makes an event message of every successful inquiry, and the rules sample 288 times a day"},
	} {
		f := facts(t, c.rule, c.row)
		if c.facts != nil {
			c.facts(f)
		}
		lines, complete := problemsOf(f)
		got := strings.Join(lines, "\n")
		if (c.want == "") != (got == "") || !strings.HasPrefix(got, c.want) || len(lines) > 1 || complete == strings.HasPrefix(got, "missing") {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

// Queues with the same fault share one finding, unless each needs its own command.
func TestJudge_ManyQueues(t *testing.T) {
	t.Parallel()
	f := facts(t, `{name: S, watch: {queue: "Q*"}, formula: IPPROCS == 0, actions: [{priority: 0}, {redistribute: true}]}`, func(r *sample.Row, a *sample.Attributes) {
		a.CLWLUSEQ, r.Instances[1].ClwlPrty = "LOCAL", 0
	})
	row := f.Sample.Rows[0]
	for _, name := range []string{"Q1", "Q2", "Q3", "Q4", "Q5", "Q6"} {
		row.Queue = name
		f.Sample.Rows = append(f.Sample.Rows, row)
	}
	r := &Report{QMgr: "QM2"}
	Judge(r, f)
	found := map[string][]Finding{}
	for _, finding := range r.Findings {
		found[finding.Check] = append(found[finding.Check], finding)
	}
	if got := found["CLWLUSEQ"]; len(got) != 1 || !strings.HasPrefix(got[0].Text, "Q, Q1, Q2, Q3, Q4 and 2 more: ") || len(got[0].Queues) != 7 {
		t.Errorf("want one finding for all queues, got %v", got)
	}
	if got := found["lever"]; len(got) != 7 || got[6].Fix != "on QM3: ALTER QLOCAL('Q6') CLWLPRTY(5)" {
		t.Errorf("want a command for each queue, got %v", got)
	}
	if got := found["pattern"]; len(got) != 1 || !strings.HasSuffix(got[0].Text, "7 queues: Q, Q1, Q2, Q3, Q4, Q5, Q6") {
		t.Errorf("want one finding that lists the pattern's queues, got %v", got)
	}
}

func TestJudge_ManyUnprotectedQueuesShareOneCommand(t *testing.T) {
	t.Parallel()
	f := facts(t, "{name: S, watch: {queue: 'Q*'}, formula: IPPROCS == 0, actions: [{priority: 9}]}", nil)
	for i := range maxNamed {
		row := f.Sample.Rows[0]
		row.Queue += strconv.Itoa(i)
		f.Sample.Rows = append(f.Sample.Rows, row)
	}
	lines, _ := problemsOf(f)
	if text := strings.Join(lines, "\n"); strings.Count(text, "situationd protect Q") != 1 {
		t.Errorf("want one command in\n%s", text)
	}
}

func TestJudge_ProposesEarly(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		file, keys string
		oldPeer    bool
		fix        string
	}{
		{"r.yaml", "redistribute: true", false, "write redistribute: {early: true}"},
		{"protect.stored.yaml", "redistribute: true", false, "situationd protect Q --move --early"},
		{"r.yaml", "redistribute: {early: true}", false, ""},
		{"r.yaml", "redistribute: true, sample: 5s", false, ""},
		{"r.yaml", "redistribute: true, observe: true", false, ""},
		{"r.yaml", "redistribute: never", false, ""},
	} {
		f, r := facts(t, moveAway, nil), &Report{QMgr: "QM2"}
		f.Rules, _ = rulefile.Load(yamlfile.File{Name: tt.file, Data: []byte("version: 3\nsituations: [{availability: {queue: Q, by: priority, " + tt.keys + "}}]")})
		(&judge{Report: r, Facts: f}).earlyMoves()
		isProposed := len(r.Findings) == 1 && r.Findings[0].State == apitype.CheckNote && strings.Contains(r.Findings[0].Fix, tt.fix)
		if tt.fix == "" && len(r.Findings) > 0 || tt.fix != "" && !isProposed {
			t.Errorf("%+v: %v", tt, r.Findings)
		}
	}
}

func TestJudge_RuleThatSuspends_DoesNotTrustCHG(t *testing.T) {
	t.Parallel()
	f := facts(t, "{name: S, watch: {qmgr: QM2}, formula: CONNS == 0, actions: [{suspend: C1}]}", nil)
	f.Sample.Rows = []sample.Row{{Queue: sample.Item{Group: sample.GroupQMgr, Name: "QM2"}.String()}}
	f.Rights[self] = []string{"CONNECT", "DSP", "INQ", "CHG"}
	if lines, _ := problemsOf(f); !strings.Contains(strings.Join(lines, "\n"), "unknown: authority: SUSPEND QMGR and RESUME QMGR may need the group mqm") {
		t.Errorf("no finding doubts CHG: %q", lines)
	}
}
