package console

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// The history records when an item was open and with which values, and survives a restart of the daemon.
func TestHistory_RecordsOpenPeriods(t *testing.T) {
	t.Parallel()
	begin := time.Date(2026, 12, 24, 3, 0, 0, 0, time.UTC)
	h := newHistory()
	sample := func(minute, readers, depth int) {
		at := begin.Add(time.Duration(minute) * time.Minute)
		row := sample.Row{Queue: "DCQ1", Env: sample.Attributes{QUEUE: "DCQ1", IPPROCS: readers, CURDEPTH: depth, PUT: "ENABLED"}}
		it := situations.ItemStatus{Key: rule.Key{Situation: "NoReader", QMgr: "QM2", Queue: "DCQ1"}, Verdict: formula.False, Since: at}
		if readers == 0 {
			it.Phase, it.Verdict, it.Opened, it.Alerting = situations.Open, formula.True, begin.Add(10*time.Minute), minute > 10
			it.OpeningRow = &sample.Row{Queue: "DCQ1", Env: sample.Attributes{CURDEPTH: 30, QTIME: 7}} // of a sample in between
			it.Values = map[string]any{"QTIME": 8}
		}
		h.recordSample([]situations.ItemStatus{it}, &sample.Observation{At: at, Rows: []sample.Row{row}})
	}
	sample(0, 1, 0)
	sample(10, 0, 40)
	sample(11, 0, 70)
	sample(30, 1, 0)
	text, err := h.encode()
	if err != nil {
		t.Fatal(err)
	}
	if h, err = decodeHistory(text); err != nil {
		t.Fatal(err)
	}
	open := h.openPeriods("NoReader", "DCQ1", begin)
	if len(open) != 1 || !open[0].From.Equal(begin.Add(10*time.Minute)) || !open[0].To.Equal(begin.Add(30*time.Minute)) || open[0].Values["CURDEPTH"] != 30.0 || open[0].Values["QTIME"] != 7.0 {
		t.Errorf("open: %+v", open)
	}
	if got := open[0].Alerted; !got.Equal(begin.Add(11 * time.Minute)) {
		t.Errorf("the alert began at %v", got)
	}
	if got := h.openPeriods("NoReader", "DCQ1", begin.Add(time.Hour)); len(got) != 0 {
		t.Errorf("an hour later it was still open: %+v", got)
	}
	if diff := cmp.Diff([]int{0, 70, 70, 0}, depths(h, "DCQ1", begin, 40*time.Minute, 4)); diff != "" {
		t.Errorf("messages, -want +got:\n%s", diff)
	}
	var results []string
	for _, r := range h.recentResults("NoReader") {
		results = append(results, string(r.Result))
	}
	if want := []string{"false", "true", "false"}; !slices.Equal(results, want) {
		t.Errorf("results %q, want %q", results, want)
	}
}

// An item that cleared and reopened between two samples has two open periods.
func TestHistory_ReopenedItemHasSeparatePeriods(t *testing.T) {
	t.Parallel()
	begin := time.Date(2026, 12, 24, 3, 0, 0, 0, time.UTC)
	h := newHistory()
	for i := range 3 {
		at := begin.Add(time.Duration(i) * time.Minute)
		h.recordSample([]situations.ItemStatus{{
			Key: rule.Key{Situation: "S", QMgr: "QM2", Queue: "Q"}, Phase: situations.Open, Verdict: formula.True, Opened: at,
		}}, &sample.Observation{At: at.Add(time.Second)})
	}
	if got := h.openPeriods("S", "Q", begin); len(got) != 3 || !got[0].To.Equal(got[1].From) || !got[2].To.IsZero() {
		t.Errorf("%+v", got)
	}
}

// depths returns the depths of the local instance in n equal parts of a span.
func depths(h *History, queue string, from time.Time, length time.Duration, n int) []int {
	span := &TimeSpan{From: from, To: from.Add(length)}
	return newPlotter(span, span.To, resample(h.pointsOf(queue, ""), h.gaps(false), span, n), nil).column(depthOf)
}

// A failed sample, a missing value and a deleted queue each leave a gap.
func TestHistory_UnknownValuesLeaveGaps(t *testing.T) {
	t.Parallel()
	begin := time.Date(2026, 12, 24, 3, 0, 0, 0, time.UTC)
	h := newHistory()
	record := func(minute int, rows ...sample.Row) {
		h.recordSample(nil, &sample.Observation{At: begin.Add(time.Duration(minute) * time.Minute), Rows: rows})
	}
	row := sample.Row{Queue: "Q", Env: sample.Attributes{CURDEPTH: 7}}
	record(1, row)
	h.interrupt()
	record(3, row)
	record(4, sample.Row{Queue: "Q", Env: sample.Attributes{}, Missing: []string{"CURDEPTH"}})
	record(5, row)
	record(6)
	record(7, row)
	h.interrupt()
	if diff := cmp.Diff([]int{-1, 7, -1, 7, -1, 7, -1, 7, -1}, depths(h, "Q", begin, 9*time.Minute, 9)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestHistory_ReadsEveryFileVersion(t *testing.T) {
	t.Parallel()
	begin := time.Date(2026, 12, 24, 3, 0, 0, 0, time.UTC)
	for _, name := range []string{"v1.json", "v2.json"} {
		text, err := os.ReadFile("testdata/history/" + name)
		if err != nil {
			t.Fatal(err)
		}
		h, err := decodeHistory(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := depths(h, "DCQ1", begin, 40*time.Minute, 4); !slices.Equal(got, []int{-1, 70, 70, 0}) ||
			len(h.openPeriods("NoReader", "DCQ1", begin)) != 1 || len(h.recentResults("NoReader")) != 1 {
			t.Errorf("%s: depths %v in %+v", name, got, h)
		}
	}
	if _, err := decodeHistory([]byte(`{"version":3}`)); err == nil {
		t.Error("decodeHistory accepted a file of a later version")
	}
}

// A busy queue's series stays within its limit. Thinning preserves an old peak and an old outage, and keeps the
// last minutes at full resolution.
func TestSeries_IsBounded(t *testing.T) {
	t.Parallel()
	const step, samples, limit = 10_000, 3 * 24 * 360, 400
	var s series
	for i := range int64(samples) {
		l := levels{Depth: int32(i % 7), Readers: 1}
		if i == 1000 {
			l = levels{Depth: 500}
		}
		if s.add(i*step, l, limit); len(s.Points) > limit {
			t.Fatalf("%d points", len(s.Points))
		}
	}
	if !slices.Contains(s.Points, point{1000 * step, levels{Depth: 500}}) || !slices.ContainsFunc(s.Points, func(p point) bool { return p.At == 1001*step }) {
		t.Error("the outage has lost its start or its end")
	}
	if got := s.Points[len(s.Points)-20].At; got != (samples-20)*step {
		t.Errorf("the last 20 points begin %d samples ago", samples-got/step)
	}
	s.add(samples*step, unknownLevels, limit)
	if s.expire((samples + 1) * step) {
		t.Errorf("%d points of a deleted queue are left", len(s.Points))
	}
}

func FuzzDecodeHistory(f *testing.F) {
	f.Add([]byte(`{"items":{"a\u0000b":{"open":[{"from":"2026-12-24T03:00:00Z"}]}},"runs":{"a":[{"item":"b"}]},"depths":{"Q":{"p":[{"t":1,"m":2,"l":3}]}}}`))
	f.Add([]byte(`{"items":{"a":null},"runs":{},"depths":{"Q":null}}`))
	f.Add([]byte(`{"series":{"Q":[null,{"points":[{"t":9,"d":-7},{"t":1}]}]},"gaps":[{"from":"2026-12-24T03:00:00Z"}],"lowerings":{"Q":null}}`))
	f.Add([]byte(`{}`))
	f.Fuzz(func(_ *testing.T, text []byte) {
		h, err := decodeHistory(text)
		if err != nil {
			return
		}
		newHistory().adopt(h)
		now := time.Now()
		h.compact(now)
		for queue := range h.Series {
			depths(h, queue, now.Add(-time.Hour), time.Hour, 10)
		}
	})
}

// BenchmarkHistory_5000Queues records a sample in which every depth has changed, with three instances of each queue.
func BenchmarkHistory_5000Queues(b *testing.B) {
	w := newFakeDaemon(b, testRules)
	for i := range 5000 {
		w.queue(wording.Number(i), nil, "QM3", "QM4")
	}
	h, obs := newHistory(), *w.facts.Sample
	for n := 0; b.Loop(); n++ {
		obs.At, obs.Rows = obs.At.Add(10*time.Second), slices.Clone(obs.Rows)
		var env any = sample.Attributes{CURDEPTH: n % 7, IPPROCS: 1}
		for i := range obs.Rows {
			obs.Rows[i].Env = env
		}
		h.recordSample(nil, &obs)
	}
	text, err := h.encode()
	if err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(len(text)), "file-bytes")
}

// A rescue between two scheduled samples shows in the charts, and leaves the other queues known.
func TestHistory_RecordsExtraSamples(t *testing.T) {
	t.Parallel()
	begin := time.Date(2026, 12, 24, 3, 0, 0, 0, time.UTC)
	row := func(queue string, readers, depth int) sample.Row {
		return sample.Row{Queue: queue, Env: sample.Attributes{QUEUE: queue, IPPROCS: readers, CURDEPTH: depth}}
	}
	observed := func(second int, rows ...sample.Row) *sample.Observation {
		return &sample.Observation{At: begin.Add(time.Duration(second) * time.Second), Rows: rows}
	}
	h, calm := newHistory(), []sample.Row{row("A", 1, 0), row("B", 1, 2)}
	h.recordSample(nil, observed(0, calm...))
	h.recordExtraSample(nil, observed(5, row("A", 0, 6)))
	h.recordSample(nil, observed(10, calm...))
	h.recordExtraSample(nil, observed(9, row("A", 0, 7))) // overtaken
	for queue, want := range map[string][]int{"A": {0, 6, 0}, "B": {2, 2, 2}} {
		if got := depths(h, queue, begin, 15*time.Second, 3); !slices.Equal(got, want) {
			t.Errorf("%s has the depths %v, want %v", queue, got, want)
		}
	}
}

// A second console reads the files while the first one runs, as it would after kill -9.
func TestHistory_RunningIncidentSurvivesACrash(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, file := lowered(t), filepath.Join(t.TempDir(), "console.json")
		w.facts.Sample.At = time.Now()
		for i := range w.facts.Runner.Items {
			w.facts.Runner.Items[i].Opened = time.Now()
		}
		old := newHistory()
		old.recordSample(nil, &sample.Observation{At: time.Now().Add(-time.Hour), Rows: []sample.Row{{Queue: "DCQ1", Env: sample.Attributes{CURDEPTH: 777}}}})
		running := New(w, w, file, hclog.NewNullLogger())
		running.writeHistory(file, old)
		ctx, stop := context.WithCancel(t.Context())
		go running.Run(ctx)
		defer synctest.Wait()
		defer stop()
		time.Sleep(2 * time.Second)
		want := running.history().pointsOf("DCQ1", "")
		for _, start := range []string{"first", "second"} {
			restarted := New(w, w, file, hclog.NewNullLogger())
			restarted.loadHistory()
			h := restarted.history()
			if got := h.pointsOf("DCQ1", ""); len(got) != 2 || !slices.Equal(got, want) || len(h.openPeriods("NoReader", "DCQ1", time.Time{})) != 1 {
				t.Errorf("the %s start has the points %v, want %v; its items are %v", start, got, want, h.Items)
			}
			_ = os.Remove(recentFile(file)) // the first start has saved its content
		}
	})
}

func TestHistory_RecentMinutesAreWrittenOnlyForAnIncident(t *testing.T) {
	t.Parallel()
	h, begin := newHistory(), time.Date(2026, 12, 24, 3, 0, 0, 0, time.UTC)
	for _, step := range []struct {
		minute, remotePriority int
		want                   bool
	}{{0, 5, false}, {30, 5, false}, {31, 0, true}, {40, 0, true}, {50, 0, false}} {
		row := sample.Row{Queue: "Q", Env: sample.Attributes{CURDEPTH: step.minute}, Instances: []sample.Instance{{QMgr: "QM3", ClwlPrty: step.remotePriority}}}
		h.recordSample(nil, &sample.Observation{At: begin.Add(time.Duration(step.minute) * time.Minute), Rows: []sample.Row{row}})
		if got := h.recent() != nil; got != step.want {
			t.Errorf("minute %d: written is %v", step.minute, got)
		}
	}
}

func TestSummary_AGapDoesNotBeginAnOutageAgain(t *testing.T) {
	t.Parallel()
	begin := time.Date(2026, 12, 24, 3, 0, 0, 0, time.UTC)
	span := &TimeSpan{From: begin, To: begin.Add(4 * time.Minute)}
	whole := newPlotter(span, span.To, []levels{{Readers: 1}, {}, {}, {}}, nil).summary()
	if got := newPlotter(span, span.To, []levels{{Readers: 1}, {}, unknownLevels, {}}, nil).summary(); got != whole+" Part of the time is unknown." {
		t.Errorf("%q, and without the gap %q", got, whole)
	}
}
