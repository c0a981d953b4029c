package triage

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// readerCase is a state of the readers of one instance, as its rule reports it.
type readerCase struct {
	name    string
	phase   situations.Phase
	verdict formula.Verdict
	reason  string
	readers int
	service situations.ServiceStatus

	isGetDisabled, isDoubtful bool
	triggerFault              string
}

func readerCases() (all []readerCase) {
	type service = situations.ServiceStatus
	const unserved, behind, busy = sample.StateUnserved, sample.StateBehind, sample.StateBusy
	for _, c := range []readerCase{
		{name: "gone", reason: "the reader has left", service: service{State: unserved}},
		{name: "hung", reason: "the reader hangs", readers: 1, service: service{State: unserved}},
		{name: "get-off", reason: "GET is disabled", service: service{State: unserved}, isGetDisabled: true},
		{name: "get-off-reader", reason: "GET is disabled", readers: 1, service: service{State: unserved}, isGetDisabled: true},
		{name: "trigger", reason: "the reader has left", service: service{State: unserved}, triggerFault: "no trigger monitor has INITQ open"},
		{name: "missed-poll", reason: "the polling reader did not come", service: service{State: unserved, Polls: true}},
		{name: "slow", reason: "the reader does not keep up", readers: 1, service: service{State: behind}},
		{name: "seldom", reason: "the reader polls too seldom", service: service{State: behind, Polls: true, PollsTooSeldom: true, Period: 40 * time.Second}},
		{name: "crash", reason: "the reader does not keep up", service: service{State: behind, Polls: true, Period: 2 * time.Second}},
	} {
		c.verdict = formula.True
		for _, c.phase = range []situations.Phase{situations.Pending, situations.Open} {
			all = append(all, c)
		}
	}
	return append(all, []readerCase{
		{name: "unknown", phase: situations.Open, verdict: formula.Unknown},
		{name: "catch-up", phase: situations.Open, verdict: formula.True, reason: "the queue is open", readers: 1, service: service{State: busy, CatchingUp: true}},
		{name: "works-off", phase: situations.Open, verdict: formula.True, reason: "the reader does not keep up", readers: 1, service: service{State: behind, WorksOff: true}},
		{name: "back", phase: situations.Recovering, verdict: formula.False, readers: 1, service: service{State: sample.StateKeepsUp}},
		{name: "doubt", verdict: formula.False, service: service{State: busy}, isDoubtful: true},
		{name: "uneven", verdict: formula.False, readers: 1, service: service{State: busy, UnevenSince: time.Unix(1, 0)}},
		{name: "well", verdict: formula.False, readers: 1, service: service{State: sample.StateKeepsUp}},
	}...)
}

// apply puts queue i of QM2 into the state.
func (c *readerCase) apply(s *stage, i, depth int) *situations.ItemStatus {
	it := s.fail("QM2", i, c.readers, depth)
	it.Phase, it.Verdict, it.Reason, it.Service, it.Doubtful = c.phase, c.verdict, c.reason, c.service, c.isDoubtful
	if c.phase == situations.Inactive || c.phase == situations.Pending {
		it.Opened = time.Time{}
	}
	row := &s.facts["QM2"].Sample.Rows[i]
	row.TriggerFault = c.triggerFault
	if env, _ := EnvOf(row); c.isGetDisabled {
		env.GET = sample.Disabled
		row.Env = env
	}
	return it
}

// complicate adds a second finding to an item. It returns false if the two cannot occur together.
func (c *readerCase) complicate(it *situations.ItemStatus, finding string) bool {
	switch finding {
	case "held":
		it.Service.Held = availability.HeldGets{Connections: 1, For: time.Minute}
		return c.readers > 0
	case "failing":
		it.Service.Failure = availability.Failure{Queue: "BOQ", Rejects: 9, Since: it.Since, Proven: true}
	case "spared", "trial":
		it.Service.Spared = "no other instance is served"
		it.Service.OnTrial = finding == "trial"
		return c.phase == situations.Open
	}
	return true
}

// viewsOf returns the words of each view about one item.
func viewsOf(j *Judgement, key rule.Key) []string {
	it := j.itemsByKey()[key]
	reader := "-"
	for _, s := range j.Symptoms() {
		reader = string(s.Reader)
	}
	return []string{
		"group: " + string(it.Group), "reader: " + reader, "summary: " + summaryOf(j, it), "note: " + it.Note(),
		"problem: " + j.Problem(it).String(), "did: " + j.Response(it).String(), "next: " + j.Remedy(it).String(),
	}
}

// The file has the words for each plausible state of one instance. An indented variant lists only its differences.
func TestSweep_States(t *testing.T) {
	t.Parallel()
	loads := []struct {
		depth int
		wait  time.Duration
	}{{0, 0}, {1, 10 * time.Second}, {5, time.Hour}}
	var out strings.Builder
	s := newStage(t)
	s.resize(1)
	for _, c := range readerCases() {
		for _, load := range loads {
			fmt.Fprintf(&out, "### %s, %s, %d waiting for %s\n", c.name, c.phase, load.depth, load.wait)
			var plain []string
			for _, finding := range []string{"", "held", "failing", "spared", "trial"} {
				s.heal()
				f := s.facts["QM2"]
				seen := time.Date(2025, 1, 1, 12, 0, 0, 0, time.UTC)
				f.LastReader = func(string) *apitype.LastReader {
					return &apitype.LastReader{Application: "app", Seen: seen, Open: c.readers > 0}
				}
				it := c.apply(s, 0, load.depth)
				it.Wait = load.wait
				if !c.complicate(it, finding) {
					continue
				}
				if !it.Opened.IsZero() && it.Service.Spared == "" {
					s.rescue("QM2", 0, 0, 0)
				}
				for _, view := range viewsOf(Judge(f, nil), it.Key) {
					if finding == "" {
						plain = append(plain, view)
						fmt.Fprintln(&out, strings.TrimSpace(view))
					} else if !slices.Contains(plain, view) {
						fmt.Fprintf(&out, "  %s, %s\n", finding, strings.TrimSpace(view))
					}
				}
			}
		}
	}
	checkGolden(t, "testdata/sweeps/states.txt", out.String())
}

// An item can still be open in the first sample that shows its reader again. Any other state than "back" would replace
// the outage's cause in the timeline.
func TestReaderState_OpenButServedAgainIsBack(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	s.resize(1)
	s.heal()
	justBack := readerCase{phase: situations.Open, verdict: formula.False, readers: 1, service: situations.ServiceStatus{State: sample.StateBusy}}
	justBack.apply(s, 0, 0)
	s.rescue("QM2", 0, 0, 0)
	symptoms := Judge(s.facts["QM2"], nil).Symptoms()
	if len(symptoms) != 1 || symptoms[0].Reader != incident.ReaderBack {
		t.Errorf("the symptoms are %+v, want one whose reader is back", symptoms)
	}
}
