package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/internal/ops/replay"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// Union, intersection and difference of spans agree with the Boolean operations at each point in time.
func TestSpans(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		lists := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) Span {
			return Span{From: rapid.Int64Range(0, 20).Draw(t, "from"), To: rapid.Int64Range(0, 20).Draw(t, "to")}
		}), 0, 5)
		a, b := lists.Draw(t, "a"), lists.Draw(t, "b")
		for at := range int64(21) {
			has := func(list []Span) bool {
				return slices.ContainsFunc(list, func(s Span) bool { return s.From <= at && at < s.To })
			}
			if has(union(a, b)) != (has(a) || has(b)) || has(union(a).and(union(b))) != (has(a) && has(b)) || has(union(a).without(union(b))) != (has(a) && !has(b)) {
				t.Fatalf("wrong at %d", at)
			}
		}
	})
}

// collect passes a sample for each minute to a collector with the given limit of spans.
func collect(t *testing.T, p Period, limit int, rows func(minute int) []sample.Row) *Part {
	t.Helper()
	c := newCollector(p, newRuleIndex("QM1", rulesOf(t, surveyRules), false))
	c.timelines.limit, c.timelines.most = limit, limit
	for minute := range int(p.To.Sub(p.From) / time.Minute) {
		obs := &sample.Observation{At: p.From.Add(time.Duration(minute) * time.Minute), Complete: true, Repository: minute < 55, Rows: rows(minute)}
		for i := range obs.Rows {
			obs.Rows[i].Env = new(obs.Rows[i].Env.(sample.Attributes)) // as the decoder returns it
		}
		c.add(&replay.Record{Sampled: situations.Sampled{Observation: obs, Every: time.Minute}, Changed: slices.Repeat([]bool{true}, len(obs.Rows))})
		if c.timelines.count > limit {
			t.Fatalf("%d spans in minute %d", c.timelines.count, minute)
		}
	}
	return c.part(p, newTally(p))
}

// When the limit of spans is reached, a flapping queue becomes unknown, and the others keep their gaps.
func TestCollector_Limit(t *testing.T) {
	t.Parallel()
	flapping := testQueue{qmgrs: "QM1 QM2", down: only("QM1", func(m int) int { return m % 2 })}
	growing := testQueue{qmgrs: "QM1 QM2", down: only("QM1", func(m int) int { return during(m, 0, 100) + during(m, 22*hour, 5) })}
	r := merge(collect(t, hours(23), 64, func(m int) []sample.Row {
		return []sample.Row{flapping.row("A", "QM1", m, true), growing.row("B", "QM1", m, true)}
	}))
	if b := r.Queues[0].Cells(); b.Gaps != "2" || b.Longest != "100m" || b.Stranded != "1,050" || b.Advice != "protect" {
		t.Errorf("B: %+v", b)
	}
	if r.Queues[1].Advice != Unknown || len(r.Notes) != 1 || !strings.Contains(r.Notes[0], "the readers of A came and went too often") {
		t.Errorf("A: %+v, notes %q", r.Queues[1].Cells(), r.Notes)
	}
}

func TestCollector_Rows(t *testing.T) {
	t.Parallel()
	define := func(change func(*sample.Attributes)) func(int, *sample.Row) bool {
		return func(_ int, row *sample.Row) bool {
			env := row.Env.(sample.Attributes)
			change(&env)
			row.Env = env
			return true
		}
	}
	for name, c := range map[string]struct {
		change func(minute int, row *sample.Row) (present bool)
		want   string // the row; blank for none
	}{
		"deleted":    {func(m int, _ *sample.Row) bool { return m < 50 }, ""},
		"new":        {func(m int, _ *sample.Row) bool { return m >= 30 }, "Q 2 survey 0 - 0 0s 0s 0 0 0 - unknown: new, so samples for 50 % of the time on QM1"},
		"no cluster": {func(_ int, row *sample.Row) bool { row.Clusters = nil; return true }, ""},
		"unreadable": {func(m int, row *sample.Row) bool {
			if m >= 57 {
				*row = sample.Row{Queue: "Q", Env: sample.Attributes{}, Missing: []string{"CLWLPRTY", "IPPROCS", "CURDEPTH"}}
			}
			return true
		}, "Q 2 survey 0 - 0 0s 0s 0 0 0 - protect"},
		"an instance is deleted": {func(m int, row *sample.Row) bool { row.Instances = row.Instances[:2-m/50]; return true }, "Q 1 survey 0 - 0 0s 0s 0 0 0 - leave: one instance"},
		"no repository":          {func(m int, row *sample.Row) bool { row.Instances = row.Instances[:2-m/55]; return true }, "Q 2 survey 0 - 0 0s 0s 0 0 0 - protect"},
		"instances unknown": {func(_ int, row *sample.Row) bool { row.Instances, row.InstancesKnown = nil, false; return true },
			"Q - survey - - - 0s 0s - 0 0 - unknown: no sample shows other instances"},
		"a reserve at 0":  {func(_ int, row *sample.Row) bool { row.Instances[1].ClwlPrty = 0; return true }, "Q 2 survey 0 - 0 0s 0s 0 0 0 - prepare: CLWLPRTY is 0 on QM2"},
		"GET disabled":    {define(func(a *sample.Attributes) { a.GET = "DISABLED" }), "Q 2 survey 1 60m 0 0s 0s 0 0 0 - leave: read 0 % of the time on QM1"},
		"GET not sampled": {define(func(a *sample.Attributes) { a.GET, a.DEFBIND = "DISABLED", "" }), "Q 2 survey 0 - 0 0s 0s 0 0 0 - protect"},
		"a reader hangs": {func(m int, row *sample.Row) bool {
			row.Missing = nil
			return define(func(a *sample.Attributes) {
				a.CURDEPTH, a.MSGAGE, a.LGETAGE, a.LastGet = during(m, 55, 5), 60*during(m, 55, 5), 60+60*m, 1
			})(m, row)
		}, "Q 2 survey 1 5m 5 5m 4m 0 0 0 - protect"},
		"a reader polls": {func(m int, row *sample.Row) bool {
			row.Missing = nil
			return define(func(a *sample.Attributes) { a.IPPROCS, a.LGETAGE, a.LastGet = 0, 5+60*(m%10), 1+(m+9)/10 })(m, row)
		}, "Q 2 survey 1 60s 0 0s 0s 0 0 0 - protect"}, // the first sample cannot show a get
		"a reader polls without MONQ": {func(m int, row *sample.Row) bool {
			row.Missing = []string{"MSGAGE", "LGETAGE"}
			return define(func(a *sample.Attributes) { a.IPPROCS = during(m%10, 0, 1) })(m, row)
		}, "Q 2 survey 6 9m 0 - - 0 0 0 - prepare: MONQ is off on QM1"},
		"MONQ is turned on late": {func(m int, row *sample.Row) bool {
			if m >= 50 {
				return true
			}
			row.Missing = []string{"MSGAGE", "LGETAGE"}
			return define(func(a *sample.Attributes) { a.IPPROCS = during(m%10, 0, 1) })(m, row)
		}, "Q 2 survey 5 9m 0 0s 0s 0 0 0 - unknown: read 25 % of the time on QM1, but MONQ was off, so a reader that polls would not have been noticed"},
	} {
		q := testQueue{qmgrs: "QM1 QM2"}
		r := merge(collect(t, hours(1), maxSpans, func(m int) []sample.Row {
			if row := q.row("Q", "QM1", m, true); c.change(m, &row) {
				return []sample.Row{row}
			}
			return nil
		}))
		if got := strings.Join(rowsOf(r), "\n"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// A survey that is spread over many samples has values for a queue in only some of them.
func TestCollector_QueueThatIsSeldomRead_HasANote(t *testing.T) {
	t.Parallel()
	q := testQueue{qmgrs: "QM1 QM2", down: only("QM1", func(int) int { return 0 })}
	r := merge(collect(t, hours(2), maxSpans, func(m int) []sample.Row {
		row := q.row("A", "QM1", m, true)
		if m%10 != 0 {
			row.Missing = []string{"IPPROCS", "CURDEPTH", "CLWLPRTY"}
		}
		return []sample.Row{row}
	}))
	if advice := r.Queues[0].Cells().Advice; advice != "unknown: samples for 10 % of the time on QM1" || !strings.Contains(strings.Join(r.Notes, "\n"), "no values for A; ") {
		t.Errorf("%s, notes %q", advice, r.Notes)
	}
}

func TestCollector_NewQueue_LeavesTheReportComplete(t *testing.T) {
	t.Parallel()
	r := merge(collect(t, hours(1), maxSpans, func(m int) []sample.Row {
		if m < 30 {
			return nil
		}
		return []sample.Row{(&testQueue{qmgrs: "QM1 QM2"}).row("Q", "QM1", m, true)}
	}))
	if len(r.Queues) != 1 || len(r.Notes) > 0 {
		t.Errorf("%d queues, notes %q", len(r.Queues), r.Notes)
	}
}

// A woken sample shows a gap between two scheduled samples, and says nothing about the queues that it lacks.
func TestCollector_WokenSample(t *testing.T) {
	t.Parallel()
	p := hours(1)
	served := testQueue{qmgrs: "QM1 QM2"}
	deserted := testQueue{qmgrs: "QM1 QM2", define: func(a *sample.Attributes) { a.IPPROCS, a.CURDEPTH, a.MSGAGE = 0, 1, 1 }}
	c := newCollector(p, newRuleIndex("QM1", rulesOf(t, surveyRules), false))
	for minute := range 60 {
		at := p.From.Add(time.Duration(minute) * time.Minute)
		obs := &sample.Observation{At: at, Complete: true, Repository: true, Rows: []sample.Row{served.row("A", "QM1", 0, true), served.row("B", "QM1", 0, true)}}
		for i := range obs.Rows {
			obs.Rows[i].Env = new(obs.Rows[i].Env.(sample.Attributes)) // as the decoder returns it
		}
		c.add(&replay.Record{Sampled: situations.Sampled{Observation: obs, Every: time.Minute}, Changed: []bool{minute == 0, minute == 0}})
		if minute == 10 {
			obs = &sample.Observation{At: at.Add(15 * time.Second), Woken: true, Rows: []sample.Row{deserted.row("A", "QM1", 0, true)}}
			c.add(&replay.Record{Sampled: situations.Sampled{Observation: obs, Kind: situations.WokenSample, Every: time.Minute}})
		}
	}
	longest := map[string]string{}
	for _, q := range merge(c.part(p, newTally(p))).Queues {
		longest[q.Name] = q.Cells().Gaps + " " + q.Cells().Longest
	}
	if longest["A"] != "1 45s" || !strings.HasPrefix(longest["B"], "0 ") {
		t.Errorf("gaps, and the longest: %q", longest)
	}
}
