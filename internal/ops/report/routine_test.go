package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// pause returns a span without a reader. from and to are hours since the start of the period.
func pause(from, to float64, depth int) Span {
	start := hours(1).span().From
	return Span{From: start + int64(from*3600e3), To: start + int64(to*3600e3), Depth: depth}
}

// pausedPart returns the part of a queue manager whose instance of Q was unserved in the given spans.
func pausedPart(qmgr string, p Period, unserved []Span) *Part {
	return &Part{QMgr: qmgr, Period: p, Sampled: []Span{p.span()}, Queues: []PartQueue{{
		Name: "Q", Type: "QLOCAL", Clusters: []string{"C1"}, InstancesKnown: true, Waits: &PartWaits{},
		Instances: []PartInstance{{QMgr: qmgr, Definition: Definition{Priority: 5}, Unserved: unserved}},
	}}}
}

func TestAdvice_IsLeaveOnlyForRecurringPauses(t *testing.T) {
	t.Parallel()
	nights := func(depth int) (out []Span) {
		for day := range 7 {
			out = append(out, pause(float64(24*day+10), float64(24*day+20), depth))
		}
		return out
	}
	office := append(nights(50)[:4], pause(106, 164, 300))
	for name, c := range map[string]struct {
		hours    int
		qm1, qm2 []Span
		want     Advice
	}{
		"one long outage":             {168, nil, []Span{pause(100, 136, 400)}, Protect},
		"the same without messages":   {168, nil, []Span{pause(100, 136, 0)}, Protect},
		"the same with two restarts":  {168, nil, []Span{pause(100, 112, 0), pause(112.1, 124, 0), pause(124.1, 136, 0)}, Protect},
		"an outage of the whole time": {168, nil, []Span{pause(0, 168, 400)}, Protect},
		"one total outage":            {168, []Span{pause(100, 136, 400)}, []Span{pause(100, 136, 400)}, Protect},
		"two outages":                 {168, nil, []Span{pause(3, 20, 9), pause(130, 150, 9)}, Protect},
		"three outages at any time":   {168, nil, []Span{pause(3, 13, 9), pause(56, 65, 9), pause(134, 142, 9)}, Protect},
		"an outage and deployments":   {168, nil, []Span{pause(3, 3.1, 0), pause(27, 27.1, 0), pause(51, 51.1, 0), pause(100, 136, 0)}, Protect},
		"nights and an outage":        {168, nights(50), append(nights(50), pause(50, 53, 400)), Protect},
		"nights":                      {168, nights(50), nights(50), Leave},
		"nights on one instance":      {168, nil, nights(50), Leave},
		"nights and a weekend":        {168, office, office, Leave},
		"two nights":                  {48, nil, nights(50)[:2], Leave},
		"every other hour":            {6, nil, []Span{pause(0, 1, 5), pause(2, 3, 5), pause(4, 5, 5)}, Leave},
		"never used":                  {168, nil, []Span{pause(0, 168, 0)}, Leave},
	} {
		p := hours(c.hours)
		if q := merge(pausedPart("QM1", p, c.qm1), pausedPart("QM2", p, c.qm2)).Queues[0]; q.Advice != c.want {
			t.Errorf("%s: %s, want %s", name, q.AdviceText(), c.want)
		}
	}
}

func TestAdvice_UnreadMessages_AreNeverLeft(t *testing.T) {
	t.Parallel()
	const startReader = "prepare: messages lie unread on QM1; start a reader"
	var nights []Span
	for day := range 7 {
		nights = append(nights, pause(float64(24*day+14), float64(24*day+24), 50))
	}
	p := hours(168)
	unread, unused := []Span{pause(0, 168, 10)}, []Span{pause(0, 168, 0)}
	diesAfterNights := append(nights[:4:4], pause(110, 168, 90))
	triggered := pausedPart("QM1", p, unread)
	triggered.Queues[0].Instances[0].Triggered = true
	one := func(qm1 []Span) []*Part { return []*Part{pausedPart("QM1", p, qm1)} }
	two := func(qm1, qm2 []Span) []*Part { return append(one(qm1), pausedPart("QM2", p, qm2)) }
	for name, c := range map[string]struct {
		parts []*Part
		want  string
	}{
		"the other instance is unused": {two(unread, unused), startReader},
		"both have messages":           {two(unread, unread), "prepare: messages lie unread on QM1, QM2; start a reader"},
		"one instance":                 {one(unread), startReader},
		"its only reader has died":     {one([]Span{pause(100, 168, 3)}), startReader},
		"triggered":                    {[]*Part{triggered, pausedPart("QM2", p, nil)}, startReader},
		"nightly readers have died":    {two(diesAfterNights, diesAfterNights), "protect: read 41 % of the time on QM1; if the pauses are planned, set the rule's key served"},
		"the messages were read":       {one([]Span{pause(0, 160, 10)}), "leave: one instance"},
		"the messages have expired":    {one([]Span{pause(0, 160, 10), pause(160, 168, 0)}), "leave: one instance"},
		"the report ends at night":     {two(nil, nights), "leave: read 58 % of the time on QM2"},
		"an outage is longer":          {two([]Span{pause(0, 100, 0)}, nights), "leave: read 58 % of the time on QM2"},
	} {
		if got := merge(c.parts...).Queues[0].AdviceText(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// Restarts of the daemons do not split one outage into several recurring ones.
func TestReport_OutageWithHolesInTheSamples(t *testing.T) {
	t.Parallel()
	p, pieces := hours(10), []Span{pause(1, 3, 7), pause(3.1, 5, 7), pause(5.1, 7, 7)}
	one, two := pausedPart("QM1", p, pieces), pausedPart("QM2", p, pieces)
	one.Sampled = slices.Concat(pieces, []Span{pause(0, 1, 0), pause(7, 10, 0)})
	two.Sampled = one.Sampled
	if q := merge(one, two).Queues[0]; q.Advice != Protect || *q.Outages != 1 || *q.OutageTime != 5.8*3600 {
		t.Errorf("%+v, %v s", q.Cells(), *q.OutageTime)
	}
}

// The messages of a gap count once, whatever interrupts it before its reader is back.
func TestReport_InterruptedGap(t *testing.T) {
	t.Parallel()
	p := hours(10)
	whole, holed := []Span{pause(0, 10, 0)}, []Span{pause(0, 2, 0), pause(3, 10, 0)}
	once, twice := []Span{pause(1, 3, 7), pause(3, 5, 9)}, []Span{pause(1, 2, 7), pause(3, 5, 9)}
	for name, c := range map[string]struct {
		unserved1, sampled1, unserved2, sampled2 []Span
		want                                     string // gaps, stranded messages, and the hours of the longest gap
	}{
		"its own samples are missing":     {twice, holed, nil, whole, "1 9 3"},
		"the other's samples are missing": {once, whole, nil, holed, "1 9 3"},
		"the other is unserved too":       {once, whole, []Span{pause(2, 3, 0)}, whole, "1 9 3"},
		"its reader is back in between":   {twice, whole, nil, whole, "2 16 2"},
	} {
		one, two := pausedPart("QM1", p, c.unserved1), pausedPart("QM2", p, c.unserved2)
		one.Sampled, two.Sampled = c.sampled1, c.sampled2
		q := merge(one, two).Queues[0]
		if got := fmt.Sprint(*q.Gaps, *q.Stranded, *q.Longest/3600); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// A peer's report does not show a polling reader unless a rule acts there.
func TestAdvice_PausesFromAPeer(t *testing.T) {
	t.Parallel()
	part := pausedPart("QM1", hours(1), nil)
	part.Queues[0].Instances = append(part.Queues[0].Instances, PartInstance{QMgr: "QM2", Unserved: part.Sampled})
	if q := merge(part).Queues[0]; q.Advice != Unknown || !strings.HasSuffix(q.Reason, "use --members") {
		t.Error(q.AdviceText())
	}
}
