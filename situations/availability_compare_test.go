package situations

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func reporting(state sample.ServiceState) sample.PeerReport {
	a := availability.Assessment{State: state}
	return sample.PeerReport{ServiceReport: sample.ServiceReport{Service: a.Service(new(availability.LimitsOf(0, true))), State: state}, Known: true, CurDepth: 1}
}

// An instance is lowered only while another one is clearly better. See availabilitytest for the notation of the
// samples, and outageBench.play for that of the results.
func TestAvailability_ComparesInstances(t *testing.T) {
	t.Parallel()
	const dead, slow, late = "1/0 0/1x3", "1/5/20g 1/9/30g", "1/5/50g 1/9/60g"
	const loops = "1/0/0g 0/3/14g 1/5/24g 0/8/34g 0/7/44m"
	const stalls = "1/0/0g 1/2/10 1/4/20 1/6/30 1/8/40 1/9/50"
	for _, tc := range []struct {
		other               sample.ServiceState
		keys, samples, want string
	}{
		{sample.StateKeepsUp, "", dead, ". . L !"},
		{sample.StateBehind, "", dead, ". . L !"},
		{"", "", dead, ". . L !"},
		{sample.StateUnserved, "", dead, ". . Ls s!"},
		{sample.StateUnserved, "allow_last: true", dead, ". . L !"},
		{sample.StateKeepsUp, "", stalls, ". . . L! ! !"},
		{"", "", stalls, ". . . L! ! !"},
		{sample.StateBusy, "", stalls + " 1/5/55m", ". . . Ls! s! ! !"},
		{sample.StateBusy, "", "1/0/0gx7 0/1/5x2", ".x8 L"},
		{sample.StateKeepsUp, "", "0/0/0 0/0/0g 0/9/30g 0/5/20g 0/5/20g", ". . L! ! R"},          // a polling reader never keeps up
		{sample.StateKeepsUp, "", "0/0x2 1/0x3 0/0x2 1/9/30g 1/0/0gx4", ". L . R . . L ! !x3 R"}, // a backlog does not reset the relapse count
		{sample.StateKeepsUp, "", slow, ". L!"},
		{sample.StateBusy, "", slow, ". ."},
		{sample.StateBusy, "allow_last: true", slow, ". ."},
		{"", "", slow, ". ."},
		{"", "", loops, ". . . L! !"},
		{sample.StateBusy, "", loops, ".x5"},
		{"", "", "1/0/0g 0/3/14g 1/5/24g 0/8/30g 0/9/35g", ".x5"}, // the oldest message changes
		{sample.StateBusy, "", late, ". Lk!"},
		{sample.StateBusy, "", late + " 1/5/50g", ". Lk! R"},
		{sample.StateKeepsUp, "", slow + " 1/5/20g 1/5/15g 1/2/14g 1/0/0g", ". L! ! ! ! R"},
		{sample.StateKeepsUp, "behind: ignore", late, ". ."},
		{sample.StateKeepsUp, "", "1/9/30g 1/0/0gx2 1/9/30g 1/0/0gx2", "L! ! R L! ! R"}, // no relapse
	} {
		b := newOutageBench(t, tc.keys)
		if tc.other != "" {
			b.other.Peer = reporting(tc.other)
		}
		b.want(tc.samples, tc.want)
	}
}

func TestAvailability_BehindIsRestoredWhenNoOtherKeepsUp(t *testing.T) {
	t.Parallel()
	for _, notation := range []string{"1/9/40g", "1/5/20g"} {
		b := newOutageBench(t, "")
		b.other.Peer = reporting(sample.StateKeepsUp)
		b.want("1/9/30g", "L!")
		b.other.Peer = reporting(sample.StateBusy)
		b.want(notation, "R")
	}
}

// An unserved instance is spared while the other instance's backlog is more than half as old as the outage,
// because that backlog would outlast the outage.
func TestAvailability_UnservedBesideABacklog(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "alert: never")
	b.other.Peer = reporting(sample.StateBehind)
	b.other.Peer.Wait = 30 * time.Second
	b.want("1/0 0/0x6", ". . Ls sx3 .")
	b.other.Peer.Wait = 36 * time.Second
	b.want("0/0 0/0", "s .")
	b.play("1/9/45g")
	if got := b.evaluator.service("Q"); got.State != sample.StateBehind || got.Wait != 45*time.Second {
		t.Errorf("report: %+v", got)
	}
}

func TestAvailability_StallIsLoweredIfTheOtherIsEmpty(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "")
	b.other.Peer = reporting(sample.StateBusy)
	b.other.Peer.CurDepth = 0
	b.want("1/0/0g 1/2/10 1/4/20 1/6/30", ". . . L!")
	b.other.Peer.CurDepth = 6 // the moved messages
	b.want("1/0/0m", "!")
	b.play("1/0/0gx9")
	b.want("1/2/10 1/4/20 1/6/30", ". . Ls!") // the next stall may be shared
}

func TestAvailability_StallBesideAPollingReader(t *testing.T) {
	t.Parallel()
	for readers, want := range []string{". . . L!", ". . . Ls!"} { // a connected reader may hang in its poll
		b := newOutageBench(t, "")
		b.other.Peer = reporting(sample.StateBusy)
		b.other.Peer.Polls = true
		b.other.Readers = readers
		b.want("1/0/0g 1/2/10 1/4/20 1/6/30", want)
	}
}

func TestAvailability_LoweredInstanceIsNotBetter(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "")
	b.other.Peer, b.other.ClwlPrty = reporting(sample.StateKeepsUp), 0
	b.want("1/9/30g", ".")
}

// If messages could move, an extra sample comes when the oldest message has waited half of max_wait.
func TestAvailability_SamplesWhenABacklogIsDue(t *testing.T) {
	t.Parallel()
	const backlog = "redistribute: {backlog: true}"
	for _, tc := range []struct {
		keys, sample string
		other        sample.ServiceState
		want         time.Duration
	}{
		{backlog, "1/5/23g", sample.StateKeepsUp, 7 * time.Second},
		{backlog, "1/5/29g", sample.StateKeepsUp, 2 * time.Second},
		{backlog, "1/5/20g", sample.StateKeepsUp, 0},
		{backlog, "1/5/23g", sample.StateBusy, 0},
		{backlog + ", observe: true", "1/5/23g", sample.StateKeepsUp, 0},
		{backlog + ", sample: 40s, for: 1 sample", "1/0/0g", sample.StateKeepsUp, 0},
		{"redistribute: true", "1/5/23g", sample.StateKeepsUp, 0},
		{"redistribute: true", "0/3/13 1/5/23g", sample.StateKeepsUp, 7 * time.Second},
		{"", "0/3/13 1/5/23g", sample.StateKeepsUp, 0},
		{"redistribute: true", "0/5/30", sample.StateKeepsUp, 2 * time.Second},
		{"redistribute: true", "0/5/30", sample.StateUnserved, 0},
		{"redistribute: true", "0/5/60", sample.StateKeepsUp, 0},
		{"redistribute: true", "0/5/10", sample.StateKeepsUp, 0},
		{"redistribute: true", "1/5/30g", sample.StateKeepsUp, 0},
		{"redistribute: true, observe: true", "0/5/30", sample.StateKeepsUp, 0},
		{"", "0/5/30", sample.StateKeepsUp, 0},
	} {
		b := newOutageBench(t, tc.keys)
		b.other.Peer = reporting(tc.other)
		if b.play(tc.sample); b.evaluator.recheckAfter != tc.want {
			t.Errorf("%s, %s beside %s: the next sample comes after %v, want %v", tc.keys, tc.sample, tc.other, b.evaluator.recheckAfter, tc.want)
		}
	}
}

func TestAvailability_CatchingUp(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "")
	b.other.Peer = reporting(sample.StateKeepsUp)
	for _, step := range []struct {
		samples string
		want    formula.Verdict
	}{{"1/9/30g 1/5/20g", formula.Hold}, {"1/0/0gx2 1/5/20g", formula.False}} {
		if b.play(step.samples); b.evaluator.slots[0].items[0].verdict != step.want {
			t.Errorf("after %s the verdict is not %v", step.samples, step.want)
		}
	}
	b.other.Peer = reporting(sample.StateBusy)
	b.want("1/9/60g", "Lk!")
	if got := b.evaluator.explain(b.evaluator.slots[0].items[0], b.at).Parts[0].Values; !strings.HasSuffix(got, availability.SparedNoneKeepsUp) {
		t.Errorf("explanation: %s", got)
	}
	b.other.Peer = reporting(sample.StateKeepsUp)
	b.want("1/5/20g", "R") // it was never lowered
}

func TestAvailability_ByPut_SparesOnlyASharedStall(t *testing.T) {
	t.Parallel()
	for samples, want := range map[string]string{"1/0 0/1x2": "", "1/0/0g 1/2/10 1/4/20 1/6/30": availability.SparedNoneServed} {
		b := newOutageBench(t, "")
		b.evaluatorBench = newEvaluatorBench(t, "version: 3\nsituations:\n  - availability: {queue: Q, by: put}\n")
		b.other.Peer = reporting(sample.StateUnserved)
		b.play(samples)
		if why := b.evaluator.spared(b.evaluator.key(b.evaluator.live[0], "Q")); why != want {
			t.Errorf("%s: spared with %q, want %q", samples, why, want)
		}
		if why := b.evaluator.spared(rule.Key{Situation: "gone", Queue: "Q"}); why != "" {
			t.Errorf("an unknown item is spared: %s", why)
		}
	}
}

func TestAvailability_IgnoredAgesDoNotMakeBusy(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "behind: ignore")
	if b.play("1/0/0"); b.evaluator.service("Q").State != sample.StateKeepsUp {
		t.Errorf("report: %+v", b.evaluator.service("Q"))
	}
}

func TestAvailability_ReportsAMisleadingAge(t *testing.T) {
	t.Parallel()
	for sample, want := range map[string]bool{"1/9/15Un": true, "1/9/14Un": false, "1/9/20g": false} {
		b := newOutageBench(t, "")
		if b.play(sample); b.evaluator.service("Q").AgeMisleads != want {
			t.Errorf("%s: %+v", sample, b.evaluator.service("Q"))
		}
	}
}

func TestAvailability_LeftoversSurviveARestart(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "")
	b.want("1/2/900/0g 1/2/910/0x5", ".x6")
	b.restart()
	b.want("1/3/999", ".")
}

func TestAvailability_TheEarliestRecheckCounts(t *testing.T) {
	t.Parallel()
	run := tickRun{evaluator: &evaluator{}}
	for _, after := range []time.Duration{7, 3, 0, 5} {
		run.recheck(after * time.Second)
	}
	if run.recheckAfter != 3*time.Second {
		t.Errorf("the next sample comes after %v", run.recheckAfter)
	}
}

// The status and the alert's texts describe the same state.
func TestAvailability_StatusAndAlertNameTheState(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		other            sample.ServiceState
		samples, summary string
		want             ServiceStatus
	}{
		{sample.StateKeepsUp, "1/9/30g", "is behind", ServiceStatus{State: sample.StateBehind}},
		{sample.StateKeepsUp, "1/9/30g 1/5/20g", "is catching up", ServiceStatus{State: sample.StateBusy, CatchingUp: true}},
		{sample.StateKeepsUp, "1/9/30g 1/0/0g", "is served again", ServiceStatus{State: sample.StateKeepsUp}},
		{sample.StateBusy, "1/5/50g 1/9/60g", "is behind", ServiceStatus{State: sample.StateBehind, Spared: availability.SparedNoneKeepsUp}},
		{sample.StateUnserved, "1/0 0/1x3", "is not served", ServiceStatus{State: sample.StateUnserved, Spared: availability.SparedNoneServed}},
		{
			sample.StateKeepsUp, "1/0/0g 1/1/10 1/1/20 1/1/30 1/1/40 1/1/50 1/1/60 1/1/70 1/1/80 1/1/90 1/1/100", "is not served",
			ServiceStatus{State: sample.StateUnserved, OnTrial: true, Spared: availability.SparedOnTrial},
		},
	} {
		b := newOutageBench(t, "")
		b.other.Peer = reporting(tc.other)
		b.play(tc.samples)
		if got := b.evaluator.serviceStatus("Q"); got != tc.want {
			t.Errorf("%s: the status is %+v, want %+v", tc.samples, got, tc.want)
		}
		texts := b.evaluator.alerts()[0].Annotations
		if !strings.HasPrefix(texts["summary"], "Q on QM2 "+tc.summary+";") || !strings.HasPrefix(texts["description"], "the instance "+tc.summary+":") {
			t.Errorf("%s: the alert has %q, want %q", tc.samples, texts, tc.summary)
		}
	}
}

func TestAvailability_StatusHasThePollingPeriod(t *testing.T) {
	t.Parallel()
	for samples, tooSeldom := range map[string]bool{
		"0/0/0 0/0/0g 0/1/5 0/2/15 0/0/0g":                      false,
		"0/0/0 0/0/0g 0/1/5 0/2/15 0/3/25 0/4/35 0/5/45 0/0/0g": true,
	} {
		b := newOutageBench(t, "")
		b.play(samples)
		if got := b.evaluator.serviceStatus("Q"); !got.Polls || got.Period == 0 || got.PollsTooSeldom != tooSeldom {
			t.Errorf("%s: %+v", samples, got)
		}
	}
}
