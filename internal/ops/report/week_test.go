package report

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"text/tabwriter"
	"time"
	_ "time/tzdata"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/e2e/manualtest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/ops/replay"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

const (
	hour = 60 // minutes
	day  = 24 * hour
)

const surveyRules = `version: 3
situations:
  - availability: {name: survey, queue: "*", cluster: "*", by: priority, observe: true}
  - availability: {queue: FX.IN, by: priority, redistribute: true}
`

func rulesOf(t testing.TB, text string) *rule.Set {
	t.Helper()
	rules, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(text)})
	if rules == nil {
		t.Fatal(problems, text)
	}
	return rules
}

// testQueue is a queue whose readers depend on the time.
type testQueue struct {
	qmgrs string
	// down returns how many minutes an instance has been without a reader, including the current one, or 0.
	down   func(qmgr string, minute int) int
	define func(*sample.Attributes)
}

// during returns the value of testQueue.down for one outage.
func during(minute, from, length int) int {
	if minute < from || minute >= from+length {
		return 0
	}
	return minute - from + 1
}

func only(qmgr string, down func(minute int) int) func(string, int) int {
	return func(name string, minute int) int {
		if name != qmgr {
			return 0
		}
		return down(minute)
	}
}

// row returns the sample of a queue. Ten messages arrive for each minute without a reader. MONQ is on.
func (q *testQueue) row(name, qmgr string, minute int, peers bool) sample.Row {
	depth := func(qmgr string) int {
		if q.down == nil {
			return 0
		}
		return 10 * q.down(qmgr, minute)
	}
	env := sample.Attributes{QUEUE: name, CURDEPTH: depth(qmgr), CLWLPRTY: 5, DEFBIND: "NOTFIXED", GET: "ENABLED", PUT: "ENABLED", TRIGGER: "NO"}
	if env.MSGAGE = 6 * env.CURDEPTH; env.CURDEPTH == 0 {
		env.IPPROCS = 1
	}
	if q.define != nil {
		q.define(&env)
	}
	row := sample.Row{Queue: name, Base: name, Type: "QLOCAL", Clusters: []string{"C1"}, Env: env, Missing: []string{"LGETAGE", "QTIME"}, InstancesKnown: true}
	for other := range strings.FieldsSeq(q.qmgrs) {
		in := sample.Instance{QMgr: other, Local: other == qmgr, ClwlPrty: env.CLWLPRTY, DefBind: env.DEFBIND}
		if peers && !in.Local {
			in.Peer = sample.PeerReport{Known: true, CurDepth: depth(other), ServiceReport: sample.ServiceReport{Service: sample.ServiceServed}}
			if depth(other) > 0 {
				in.Peer.Service = sample.ServiceUnserved
			}
		}
		row.Instances = append(row.Instances, in)
	}
	return row
}

// host is a daemon that takes a sample each minute.
type host struct {
	qmgr   string
	queues map[string]*testQueue
	peers  bool
	// clock returns the minute that the host's clock shows, and whether the daemon is running.
	clock func(minute int) (int, bool)
	lines []journal.Entry
}

// record writes the host's sample log and journal. It uses the real replay.Log, on virtual time.
func (h *host) record(t *testing.T, p Period) *Sources {
	t.Helper()
	dir := t.TempDir()
	s := &Sources{QMgr: h.qmgr, Samples: filepath.Join(dir, "samples"), Journal: filepath.Join(dir, "actions.jsonl"), Rules: rulesOf(t, surveyRules)}
	s.Moves = filepath.Join(dir, "actions-messages.jsonl")
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(h.queues)), func(name string) bool { return !strings.Contains(h.queues[name].qmgrs, h.qmgr) })
	synctest.Test(t, func(*testing.T) {
		time.Sleep(time.Until(p.From))
		log, ended := replay.NewLog(replay.Options{Dir: s.Samples, QMgr: h.qmgr, Keep: 30 * 24 * time.Hour, Size: 1e9, Logger: hclog.NewNullLogger()}), make(chan struct{})
		go log.Run(ended)
		defer close(ended)
		for minute := 0; ; minute++ {
			shown, runs := minute, true
			if h.clock != nil {
				shown, runs = h.clock(minute)
			}
			obs := &sample.Observation{At: p.From.Add(time.Duration(shown) * time.Minute), Complete: true}
			if !obs.At.Before(p.To) {
				return
			}
			for _, name := range names {
				obs.Rows = append(obs.Rows, h.queues[name].row(name, h.qmgr, minute, h.peers))
			}
			if runs {
				log.Add(&situations.Sampled{Observation: obs, Every: time.Minute})
			}
			time.Sleep(time.Minute)
		}
	})
	var text []byte
	for i := range h.lines {
		line, err := json.Marshal(&h.lines[i])
		if err != nil {
			t.Fatal(err)
		}
		text = append(append(text, line...), '\n')
	}
	if err := os.WriteFile(s.Journal, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return s
}

// partOf gathers a part and passes it through JSON, as the report command receives it.
func partOf(t *testing.T, s *Sources, p Period) *Part {
	t.Helper()
	part, err := Gather(t.Context(), s, p, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(part)
	if err != nil {
		t.Fatal(err)
	}
	received := &Part{}
	if err := json.Unmarshal(text, received); err != nil {
		t.Fatal(err)
	}
	return received
}

func merge(parts ...*Part) *Report {
	m, qmgrs := NewMerger(parts[0].Period), map[string]bool{}
	for _, p := range parts {
		m.Add(p)
		qmgrs[p.QMgr] = true
	}
	return m.Report(Scope{Asked: len(qmgrs)})
}

// expect compares the headline, the rows and the notes of a report.
func expect(t *testing.T, r *Report, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, slices.Concat([]string{r.Headline()}, rowsOf(r), r.Notes)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func rowsOf(r *Report) (rows []string) {
	for i := range r.Queues {
		rows = append(rows, strings.Trim(fmt.Sprint(r.Queues[i].Cells()), "{}"))
	}
	return rows
}

func hours(n int) Period {
	from := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	return Period{from, from.Add(time.Duration(n) * time.Hour)}
}

// line returns a journal line ten seconds into a minute.
func line(p Period, minute int, queue, action string, result journal.Result) journal.Entry {
	return journal.Entry{
		Time: p.From.Add(time.Duration(minute)*time.Minute + 10*time.Second), ID: fmt.Sprint(queue, minute), Attempt: 1,
		Queue: queue, Action: action, Result: result, Before: new("5 CLWLUSEQ(QMGR)"),
	}
}

func weekQueues() map[string]*testQueue {
	return map[string]*testQueue{
		// A rolling restart, and an outage while QM2's daemon is down.
		"PAY.IN": {qmgrs: "QM1 QM2", down: func(qmgr string, m int) int {
			if qmgr == "QM1" {
				return during(m, day, 41)
			}
			return during(m, day+45, 3) + during(m, 3*day+hour, 2*hour)
		}},
		// A crash loop: nine times without a reader for one minute.
		"ORDERS.IN": {
			qmgrs: "QM1 QM2", define: func(a *sample.Attributes) { a.CLWLPRTY, a.DEFBIND = 0, "OPEN" },
			down: only("QM2", func(m int) int { return min(during(m, 2*day, 45), 1) * during(m%5, 0, 1) }),
		},
		"FX.IN": {qmgrs: "QM1 QM2", down: only("QM1", func(m int) int { return during(m, 4*day, 6) })},
		// A nightly batch of two hours. QM2 reads five minutes longer. By then, QM1 has 50 of its 13,200 daily messages.
		"EOD.BATCH": {qmgrs: "QM1 QM2", down: func(qmgr string, m int) int {
			if qmgr == "QM1" {
				return during(m%day, 2*hour, 22*hour)
			}
			return during(m%day, 2*hour+5, 22*hour)
		}},
		"SINGLE":    {qmgrs: "QM1", down: only("QM1", func(m int) int { return during(m, day, 30) })},
		"TRIGGERED": {qmgrs: "QM1 QM2", define: func(a *sample.Attributes) { a.TRIGGER, a.IPPROCS = "YES", 0 }},
	}
}

// In this week daylight saving time ends, one daemon is down for six hours, and the other's clock is set back.
func TestReport_Week(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	zurich, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	from := time.Date(2026, 10, 20, 2, 0, 0, 0, zurich)
	p := Period{from, from.Add(7 * 24 * time.Hour)}
	qm1 := host{qmgr: "QM1", queues: weekQueues(), lines: []journal.Entry{
		line(p, -5, "PAY.IN", "priority 0", journal.Would), // before the week
		line(p, day+1, "PAY.IN", "priority 0", journal.Would),
		line(p, day+2, "PAY.IN", "priority 0", journal.Would), // a second observing rule
		line(p, day+42, "PAY.IN", "revert", journal.Would),
		line(p, 4*day+1, "FX.IN", "priority 0", journal.Started),
		line(p, 4*day+1, "FX.IN", "priority 0", journal.Done),
		line(p, 4*day+1, "FX.IN", "priority 0", journal.Would),
		line(p, 4*day+2, "FX.IN", "redistribute", journal.InTransit),
		line(p, 4*day+2, "FX.IN", "redistribute", journal.Done),
	}}
	qm1.lines[7].Moved, qm1.lines[8].Moved = 300, 310
	qm2 := host{qmgr: "QM2", queues: weekQueues(), clock: func(m int) (int, bool) { return m, during(m, 3*day+30, 6*hour) == 0 }, lines: []journal.Entry{
		line(p, day+47, "PAY.IN", "priority 0", journal.Would),
		line(p, 2*day, "ORDERS.IN", "priority 0", journal.Would),
	}}
	qm2.lines[1].Attribute = "CLWLUSEQ" // the priority is 0 already
	// QM1's clock jumps ahead by 20 minutes, and is set back an hour later.
	qm1.clock = func(m int) (int, bool) { return m + 20*min(during(m, 5*day+10*hour, hour), 1), true }

	one, two := partOf(t, qm1.record(t, p), p), partOf(t, qm2.record(t, p), p)
	want := []string{
		"2026-10-20 to 2026-10-27, 2 of 2 queue managers, samples for 98.1 % of the time",
		"PAY.IN 2 survey 2 41m 440 41m 42m 0 2 proposed 1 - protect",
		"ORDERS.IN 2 survey 9 60s 90 60s 0s 0 0 0 - prepare: CLWLPRTY is 0, DEFBIND is OPEN",
		"FX.IN 2 FX.IN 1 6m 60 6m 5m 0 1 0 310 has a rule",
		"EOD.BATCH 2 survey 6 5m 300 22h 6d 7 0 0 - leave: read 8 % of the time on QM2",
		"SINGLE 1 survey 0 - 0 30m 29m 1 0 0 - leave: one instance",
		"TRIGGERED 2 survey 0 - 0 0s 0s 0 0 0 - leave: triggered",
	}
	expect(t, merge(one, two), want...)
	expect(t, merge(two, one), want...)
	manualtest.Shows(t, "../../../docs/site.md", "report", narrowTable(t, merge(one, two)))
}

// narrowTable returns the report with the columns that the command prints on a narrow terminal.
func narrowTable(t *testing.T, r *Report) string {
	t.Helper()
	var table strings.Builder
	w := tabwriter.NewWriter(&table, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "QUEUE\tGAPS\tSTRANDED\tWAIT\tLATE\tOUTAGES\tADVICE")
	for i := range r.Queues {
		c := r.Queues[i].Cells()
		fmt.Fprintln(w, strings.Join([]string{c.Queue, c.Gaps, c.Stranded, c.Wait, c.Late, c.Outages, c.Advice}, "\t"))
	}
	if err := w.Flush(); err != nil {
		t.Fatal(err)
	}
	return r.Headline() + "\n" + table.String()
}

func oneOutage(qmgr string, from, length int) map[string]*testQueue {
	return map[string]*testQueue{"Q": {qmgrs: "QM1 QM2", down: only(qmgr, func(m int) int { return during(m, from, length) })}}
}

const wholeHeadline = "2026-12-01 to 2026-12-01, 1 of 1 queue manager, samples for 100.0 % of the time"

func TestReport_OneDaemon(t *testing.T) {
	t.Parallel()
	p := hours(2)
	with := host{qmgr: "QM1", queues: oneOutage("QM2", 30, 4), peers: true}
	expect(t, merge(partOf(t, with.record(t, p), p)), wholeHeadline, "Q 2 survey 1 4m 40 - - 0 0 0 - protect")

	without := host{qmgr: "QM1", queues: oneOutage("QM1", 30, 4)}
	expect(t, merge(partOf(t, without.record(t, p), p)), wholeHeadline, "Q 2 survey - - - 4m 3m - 0 0 - protect",
		"it is unknown whether the instances on QM2 were served, so gaps may be missing; run a daemon there, and ask all daemons with --members")
}

// Each host of a highly available queue manager has recorded half of the outage.
func TestReport_BothHosts(t *testing.T) {
	t.Parallel()
	p, queues := hours(2), oneOutage("QM1", 55, 10)
	a := host{qmgr: "QM1", queues: queues, peers: true, clock: func(m int) (int, bool) { return m, m < hour }}
	b := host{qmgr: "QM1", queues: queues, peers: true, clock: func(m int) (int, bool) { return m, m >= hour }}
	first, second := partOf(t, a.record(t, p), p), partOf(t, b.record(t, p), p)
	expect(t, merge(first, second), wholeHeadline, "Q 2 survey 1 10m 100 10m 9m 0 0 0 - protect")
	expect(t, merge(second), "2026-12-01 to 2026-12-01, 1 of 1 queue manager, samples for 50.0 % of the time",
		"Q 2 survey 1 5m 100 10m 5m 0 0 0 - unknown: samples for 50 % of the time on QM1",
		"QM1: the samples begin after the start of the report's period; wait until the daemon has recorded more, or use --since 2026-12-01T01:00:00Z")
}

// When the clock is set back, an outage in either pass through the repeated hour counts. The hour counts once.
func TestReport_ClockSetBack(t *testing.T) {
	t.Parallel()
	p := hours(3)
	for _, from := range []int{70, 130} {
		h := host{qmgr: "QM1", queues: oneOutage("QM1", from, 4), peers: true, clock: func(m int) (int, bool) { return m - hour*min(m/(2*hour), 1), true }}
		expect(t, merge(partOf(t, h.record(t, p), p)), wholeHeadline, "Q 2 survey 1 4m 40 4m 3m 0 0 0 - protect")
	}
}

func TestReport_DamagedLog(t *testing.T) {
	t.Parallel()
	p := hours(4)
	h := host{qmgr: "QM1", queues: oneOutage("QM1", 58, 64), peers: true}
	s := h.record(t, p)
	path := filepath.Join(s.Samples, "20261201T010000.000000000Z.samples")
	if err := os.WriteFile(path, []byte("<html>\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	expect(t, merge(partOf(t, s, p)), "2026-12-01 to 2026-12-01, 1 of 1 queue manager, samples for 75.0 % of the time",
		"Q 2 survey 1 4m 640 64m 3m 0 0 0 - unknown: samples for 75 % of the time on QM1",
		"QM1: cannot read the sample log "+path+": not a sample log of situationd; the period covered by this file counts as unknown")
}

func TestReport_TooFewSamples(t *testing.T) {
	t.Parallel()
	h := host{qmgr: "QM1", queues: oneOutage("QM1", 0, 0)}
	recorded, p := h.record(t, hours(2)), hours(2)
	p.From = p.From.Add(-24 * time.Hour)
	for want, change := range map[string]func(*Sources){
		"raise samples: {size}":       func(s *Sources) { s.Keep, s.Size = 48*time.Hour, 1000 },
		"raise samples: {keep}":       func(s *Sources) { s.Keep, s.Size = time.Hour, 1e9 },
		"remove samples: {size: off}": func(s *Sources) { s.Keep = time.Hour },
		"no samples were recorded":    func(s *Sources) { s.Samples += "-none" },
	} {
		s := *recorded
		change(&s)
		if notes := merge(partOf(t, &s, p)).Notes; len(notes) != 1 || !strings.Contains(notes[0], want) {
			t.Errorf("notes %q, want one with %q", notes, want)
		}
	}
}
