package console

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/sample"
)

// nineMinuteOutage returns a daemon on which the reader of DCQ1 died nine minutes ago. The priority was lowered two
// minutes later. QM3's daemon answered until five minutes ago, and QM4 has no daemon.
func nineMinuteOutage(t *testing.T) *fakeDaemon {
	t.Helper()
	w := newFakeDaemon(t, testRules)
	w.history = newHistory()
	now := w.facts.At
	for ago := time.Hour; ago >= 0; ago -= 10 * time.Second {
		w.facts.Sample, w.facts.Queues = &sample.Observation{QMgr: "QM2", At: now.Add(-ago), Repository: true}, nil
		w.queue("DCQ1", func(a *sample.Attributes) {
			a.CLWLPRTY = 5 * oneIf(ago > 7*time.Minute)
			if ago <= 9*time.Minute {
				a.IPPROCS, a.CURDEPTH = 0, 125
			}
		}, "QM3", "QM4")
		if peer := &w.facts.Sample.Rows[0].Instances[1]; ago > 5*time.Minute {
			peer.Readers, peer.ReadersKnown, peer.Peer = 2, true, sample.PeerReport{Known: true, CurDepth: 3}
		}
		w.history.recordSample(nil, w.facts.Sample)
	}
	out := decide.Out{Target: decide.Target{QMgr: "QM2", Queue: "DCQ1"}, Situation: "NoReader", Action: "priority 0", At: now.Add(-7 * time.Minute)}
	priority, useQ := out, out
	priority.Attr, priority.Before, priority.After = "CLWLPRTY", "5", "0"
	useQ.Attr, useQ.Before, useQ.After = "CLWLUSEQ", "QMGR", "ANY"
	w.facts.Lowered = []decide.Standing{{Out: priority, Claimed: true}, {Out: useQ, Claimed: true}}
	w.history.recordLowerings(w.facts.Lowered, now)
	return w
}

func TestQueue_ChartShowsIncidentByDefault(t *testing.T) {
	t.Parallel()
	w := nineMinuteOutage(t)
	var v QueueView
	w.view(t, "/api/v1/queues/DCQ1", &v)
	if length := v.Past.To.Sub(v.Past.From); v.Past.Range != "incident" || length <= 9*time.Minute || length > 12*time.Minute {
		t.Errorf("the chart shows %s, %v", v.Past.Range, length)
	}
	for i, want := range []struct{ depths, readers []int }{
		{[]int{0, 125}, []int{1, 0}}, {[]int{3, unknown}, []int{2, unknown}}, {[]int{unknown}, []int{unknown}},
	} {
		in := v.Past.Instances[i]
		if depths, readers := slices.Compact(in.Depths), slices.Compact(in.Readers); !slices.Equal(depths, want.depths) || !slices.Equal(readers, want.readers) {
			t.Errorf("%s has depths %v and readers %v, want %v", in.QMgr, depths, readers, want)
		}
		if len(in.Lowerings) != oneIf(i == 0) {
			t.Errorf("%s has the lowerings %+v", in.QMgr, in.Lowerings)
		}
	}
	_, page := w.get(t, "/queue/DCQ1")
	for _, want := range []string{">lowered: priority 5 → 0<", ">no reader<", `class="is-hole"`, "lowered from&nbsp;5", "At most 125 messages waited.", "are unknown here.", "Part of the time is unknown."} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

// The page shows the latest incident by default, and its JSON link requests the same range. Without a range, the
// JSON route has the default 24h.
func TestItem_TimelineShowsIncidentByDefault(t *testing.T) {
	t.Parallel()
	w := nineMinuteOutage(t)
	_, page := w.get(t, "/item/QM2/DCQ1")
	for _, want := range []string{`aria-current="true">Incident`, ">Readers<", ">Priority<", ">Rank<", ">Put<", ">lowered to 0<", "items/QM2/DCQ1?range=incident"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	var v ItemView
	if w.view(t, "/api/v1/items/QM2/DCQ1", &v); v.Past.Range != "24h" || len(v.Past.Lowerings) != 1 {
		t.Errorf("range %s, lowerings %+v", v.Past.Range, v.Past.Lowerings)
	}
	if code, _ := w.get(t, "/queue/DCQ1?range=2h"); code != http.StatusBadRequest {
		t.Errorf("an unknown range gets %d", code)
	}
}

func TestQueue_ChartMarksLoweringsOfPeers(t *testing.T) {
	t.Parallel()
	here, there := nineMinuteOutage(t), nineMinuteOutage(t)
	there.facts.QMgr = "QM3"
	here.peer = func(path string) json.RawMessage {
		_, text := there.get(t, path)
		return json.RawMessage(text)
	}
	var v QueueView
	if here.view(t, "/api/v1/queues/DCQ1", &v); !strings.Contains(v.Past.Instances[1].Summary, "priority 5 → 0") {
		t.Errorf("QM3: %s", v.Past.Instances[1].Summary)
	}
}

func TestInferLowerings_IgnoresPriorityThatStartsAtZero(t *testing.T) {
	t.Parallel()
	var points []point
	for i, priority := range []int8{0, 0, 5, 0, unknown, 0, 5} {
		points = append(points, point{int64(i), levels{Put: 1, Priority: priority}})
	}
	got := inferLowerings(points)
	if len(got) != 1 || got[0].words() != "priority 5 → 0" || got[0].From.UnixMilli() != 3 || got[0].To.UnixMilli() != 6 {
		t.Errorf("%+v", got)
	}
}

func TestChooseSpan(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 24, 12, 0, 0, 0, time.UTC)
	ago := func(from, to int) Period { // in minutes; to is 0 if the period has not ended
		p := Period{From: now.Add(-time.Duration(from) * time.Minute)}
		if to > 0 {
			p.To = now.Add(-time.Duration(to) * time.Minute)
		}
		return p
	}
	for name, c := range map[string]struct {
		troubles, lowerings []Period
		from, to            float64
	}{
		"nothing happened":             {from: 60},
		"ended two days ago":           {troubles: []Period{ago(3000, 2990)}, from: 60},
		"ongoing":                      {troubles: []Period{ago(10, 0)}, from: 12},
		"ended in the night":           {troubles: []Period{ago(600, 590)}, from: 602, to: 588},
		"a crash loop is one incident": {troubles: []Period{ago(600, 590), ago(20, 16), ago(12, 8), ago(4, 0)}, from: 24},
		"open for days, lowered now":   {troubles: []Period{ago(5000, 0)}, lowerings: []Period{ago(5, 0)}, from: 6},
		"lowered long before a blip":   {troubles: []Period{ago(3, 2)}, lowerings: []Period{ago(200, 0)}, from: 240},
		"longer than the history":      {troubles: []Period{ago(50000, 0)}, from: 7 * 24 * 60},
	} {
		span := chooseSpan(incidentRange, now, c.troubles, c.lowerings)
		if from, to := now.Sub(span.From).Minutes(), now.Sub(span.To).Minutes(); from != c.from || to != c.to {
			t.Errorf("%s: from %v to %v minutes ago, want %v to %v", name, from, to, c.from, c.to)
		}
		if n := len(span.ticks()); n < 3 || n > 8 {
			t.Errorf("%s: the axis has %d labels", name, n)
		}
	}
}
