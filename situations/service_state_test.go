package situations

import (
	"strings"
	"testing"
	"time"
)

func reporting(state ServiceState) PeerReport {
	a := assessment{state: state}
	return PeerReport{ServiceReport: ServiceReport{Service: a.service(), State: state}, Known: true, CurDepth: 1}
}

// An instance is lowered only while another one is clearly better.
func TestAvailability_ComparesInstances(t *testing.T) {
	t.Parallel()
	const dead, slow, late = "1/0 0/1x3", "1/5/20g 1/9/30g", "1/5/50g 1/9/60g"
	const loops = "1/0/0g 0/3/14g 1/5/24g 0/8/34g 0/7/44m"
	const stalls = "1/0/0g 1/2/10 1/4/20 1/6/30 1/8/40 1/9/50"
	for _, tc := range []struct {
		other               ServiceState
		keys, samples, want string
	}{
		{StateKeepsUp, "", dead, ". . L !"},
		{StateBehind, "", dead, ". . L !"},
		{"", "", dead, ". . L !"},
		{StateUnserved, "", dead, ". . Ls s!"},
		{StateUnserved, "allow_last: true", dead, ". . L !"},
		{StateKeepsUp, "", stalls, ". . . L! ! !"},
		{"", "", stalls, ". . . L! ! !"},
		{StateBusy, "", stalls + " 1/5/55m", ". . . Ls! s! ! !"},
		{StateBusy, "", "1/0/0gx7 0/1/5x2", ".x8 L"},
		{StateKeepsUp, "", "0/0/0 0/0/0g 0/9/30g 0/5/20g 0/5/20g", ". . L! ! R"},          // a polling reader never keeps up
		{StateKeepsUp, "", "0/0x2 1/0x3 0/0x2 1/9/30g 1/0/0gx4", ". L . R . . L ! !x3 R"}, // a backlog does not end the relapses
		{StateKeepsUp, "", slow, ". L!"},
		{StateBusy, "", slow, ". ."},
		{StateBusy, "allow_last: true", slow, ". ."},
		{"", "", slow, ". ."},
		{"", "", loops, ". . . L! !"},
		{StateBusy, "", loops, ".x5"},
		{"", "", "1/0/0g 0/3/14g 1/5/24g 0/8/30g 0/9/35g", ".x5"}, // the oldest message changes
		{StateBusy, "", late, ". Lk!"},
		{StateBusy, "", late + " 1/5/50g", ". Lk! R"},
		{StateKeepsUp, "", slow + " 1/5/20g 1/5/15g 1/2/14g 1/0/0g", ". L! ! ! ! R"},
		{StateKeepsUp, "behind: ignore", late, ". ."},
		{StateKeepsUp, "", "1/9/30g 1/0/0gx2 1/9/30g 1/0/0gx2", "L! ! R L! ! R"}, // no relapse
	} {
		b := newOutageBench(t, 2, tc.keys)
		if tc.other != "" {
			b.other.Peer = reporting(tc.other)
		}
		b.want(tc.samples, tc.want)
	}
}

func TestAvailability_BehindReturnsWhenNoOtherKeepsUp(t *testing.T) {
	t.Parallel()
	for _, sample := range []string{"1/9/40g", "1/5/20g"} {
		b := newOutageBench(t, 2, "")
		b.other.Peer = reporting(StateKeepsUp)
		b.want("1/9/30g", "L!")
		b.other.Peer = reporting(StateBusy)
		b.want(sample, "R")
	}
}

// A backlog that is more than half as old as the outage would outlast it.
func TestAvailability_UnservedBesideABacklog(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, 2, "alert: never")
	b.other.Peer = reporting(StateBehind)
	b.other.Peer.Wait = 30 * time.Second
	b.want("1/0 0/0x6", ". . Ls sx3 .")
	b.other.Peer.Wait = 36 * time.Second
	b.want("0/0 0/0", "s .")
	b.play("1/9/45g")
	if got := b.evaluator.service("Q"); got.State != StateBehind || got.Wait != 45*time.Second {
		t.Errorf("report: %+v", got)
	}
}

func TestAvailability_AnEmptyInstanceSharesNoStall(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, 2, "")
	b.other.Peer = reporting(StateBusy)
	b.other.Peer.CurDepth = 0
	b.want("1/0/0g 1/2/10 1/4/20 1/6/30", ". . . L!")
}

func TestAvailability_ALoweredInstanceTakesNoLoad(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, 2, "")
	b.other.Peer, b.other.ClwlPrty = reporting(StateKeepsUp), 0
	b.want("1/9/30g", ".")
}

// If messages could move, an extra sample comes when the oldest message has waited half of max_wait.
func TestAvailability_SamplesWhenABacklogIsDue(t *testing.T) {
	t.Parallel()
	const backlog = "redistribute: {backlog: true}"
	for _, tc := range []struct {
		keys, sample string
		other        ServiceState
		want         time.Duration
	}{
		{backlog, "1/5/23g", StateKeepsUp, 7 * time.Second},
		{backlog, "1/5/29g", StateKeepsUp, 2 * time.Second},
		{backlog, "1/5/20g", StateKeepsUp, 0},
		{backlog, "1/5/23g", StateBusy, 0},
		{backlog + ", observe: true", "1/5/23g", StateKeepsUp, 0},
		{backlog + ", sample: 40s, for: 1 sample", "1/0/0g", StateKeepsUp, 0},
		{"redistribute: true", "1/5/23g", StateKeepsUp, 0},
		{"redistribute: true", "0/3/13 1/5/23g", StateKeepsUp, 7 * time.Second},
		{"", "0/3/13 1/5/23g", StateKeepsUp, 0},
		{"redistribute: true", "0/5/30", StateKeepsUp, 2 * time.Second},
		{"redistribute: true", "0/5/30", StateUnserved, 0},
		{"redistribute: true", "0/5/60", StateKeepsUp, 0},
		{"redistribute: true", "0/5/10", StateKeepsUp, 0},
		{"redistribute: true", "1/5/30g", StateKeepsUp, 0},
		{"redistribute: true, observe: true", "0/5/30", StateKeepsUp, 0},
		{"", "0/5/30", StateKeepsUp, 0},
	} {
		b := newOutageBench(t, 2, tc.keys)
		b.other.Peer = reporting(tc.other)
		if b.play(tc.sample); b.evaluator.recheckAfter != tc.want {
			t.Errorf("%s, %s beside %s: the next sample comes after %v, want %v", tc.keys, tc.sample, tc.other, b.evaluator.recheckAfter, tc.want)
		}
	}
}

func TestHasBetterInstance_IgnoresInstancesThatGetNoMessages(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(*Instance){
		"put is disabled": func(x *Instance) { x.Put = false },
		"suspended":       func(x *Instance) { x.Suspended = true },
		"withdrawn":       func(x *Instance) { x.Peer.Withdrawn = true },
		"lost":            func(x *Instance) { x.Reachable, x.Peer = false, PeerReport{} },
		"local":           func(x *Instance) { x.Local = true },
	} {
		row := Row{Instances: []Instance{{Put: true, Reachable: true, Peer: reporting(StateUnserved)}, {Put: true, Peer: reporting(StateKeepsUp)}}}
		hasBetter := func(state ServiceState) bool { return standing{state: state}.hasBetterInstance(&row, Lever{}) }
		if !hasBetter(StateUnserved) {
			t.Fatal("an instance whose daemon reports counts, also if the channel from here is down")
		}
		if row.Instances[1].Reachable, row.Instances[1].Peer = true, (PeerReport{}); !hasBetter(StateUnserved) {
			t.Fatal("an instance without a report counts while it can be reached")
		}
		if edit(&row.Instances[1]); hasBetter(StateUnserved) {
			t.Errorf("%s: the instance counts as better", name)
		}
		if row.Instances = row.Instances[1:]; !hasBetter(StateUnserved) || hasBetter(StateBehind) {
			t.Errorf("%s: the last instance is lowered only if it is unserved", name)
		}
	}
}

func TestInstance_ServiceStateOfEarlierReleases(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		report  ServiceReport
		readers int
		want    ServiceState
	}{
		{ServiceReport{Service: ServiceServed}, 1, StateKeepsUp},
		{ServiceReport{Service: ServiceServed, Growing: true}, 1, StateBusy},
		{ServiceReport{Service: ServiceBehind}, 1, StateBehind},
		{ServiceReport{Service: ServiceBehind}, 0, StateUnserved},
		{ServiceReport{Service: ServiceUnserved}, 0, StateUnserved},
		{ServiceReport{Service: ServiceUnserved}, 1, StateUnserved},
		{ServiceReport{Service: ServiceBehind, Growing: true}, 1, StateBehind},
		{ServiceReport{}, 0, StateBusy},
	} {
		in := Instance{Readers: tc.readers, ReadersKnown: true, Peer: PeerReport{ServiceReport: tc.report, Known: true}}
		if got := in.ServiceState(); got != tc.want {
			t.Errorf("%+v with %d readers is %s, want %s", tc.report, tc.readers, got, tc.want)
		}
	}
}

// The sample logs of c6d1481 have only the readers of other instances.
func TestInstance_ServiceStateFromReaders(t *testing.T) {
	t.Parallel()
	for readers, want := range []ServiceState{StateUnserved, StateBusy} {
		if got := (&Instance{Readers: readers, ReadersKnown: true}).ServiceState(); got != want {
			t.Errorf("%d readers: %s", readers, got)
		}
	}
}

func TestAvailability_CatchingUp(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, 2, "")
	b.other.Peer = reporting(StateKeepsUp)
	for _, step := range []struct {
		samples string
		want    Verdict
	}{{"1/9/30g 1/5/20g", Hold}, {"1/0/0gx2 1/5/20g", False}} {
		if b.play(step.samples); b.evaluator.slots[0].items[0].verdict != step.want {
			t.Errorf("after %s the verdict is not %v", step.samples, step.want)
		}
	}
	b.other.Peer = reporting(StateBusy)
	b.want("1/9/60g", "Lk!")
	if got := b.evaluator.explain(b.evaluator.slots[0].items[0], b.at).Parts[0].Values; !strings.HasSuffix(got, sparedNoneKeepsUp) {
		t.Errorf("explanation: %s", got)
	}
	b.other.Peer = reporting(StateKeepsUp)
	b.want("1/5/20g", "R") // it was never lowered
}

func TestAvailability_SparesOnlyWhatItJudges(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, "version: 2\nsituations:\n  - availability: {queue: Q, by: put}\n")
	if why := b.evaluator.live[0].whySpared(standing{state: StateUnserved}, false, false); why != "" {
		t.Errorf("the guards of put decide, not the rule: %s", why)
	}
	if b.evaluator.live[0].whySpared(standing{state: StateUnserved, newStall: true}, false, false) == "" {
		t.Error("the guards of put cannot know that a stall is shared")
	}
	if why := b.evaluator.spared(Key{Situation: "gone", Queue: "Q"}); why != "" {
		t.Errorf("an unknown item is spared: %s", why)
	}
}

func TestAvailability_IgnoredAgesDoNotMakeBusy(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, 2, "behind: ignore")
	if b.play("1/0/0"); b.evaluator.service("Q").State != StateKeepsUp {
		t.Errorf("report: %+v", b.evaluator.service("Q"))
	}
}

func TestAvailability_ReportsAnAgeThatIsNoWait(t *testing.T) {
	t.Parallel()
	for sample, want := range map[string]bool{"1/9/15Un": true, "1/9/14Un": false, "1/9/20g": false} {
		b := newOutageBench(t, 2, "")
		if b.play(sample); b.evaluator.service("Q").AgeMisleads != want {
			t.Errorf("%s: %+v", sample, b.evaluator.service("Q"))
		}
	}
}

func TestAvailability_LeftoversSurviveARestart(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, 2, "")
	b.want("1/2/900/0g 1/2/910/0x5", ".x6")
	b.restart()
	b.want("1/3/999", ".")
}

func TestAvailability_TheEarliestRecheckCounts(t *testing.T) {
	t.Parallel()
	run, s := tickRun{evaluator: &evaluator{}}, &liveSituation{tickInterval: sampleGap}
	for _, after := range []time.Duration{7, 3, 5} {
		run.recheck(s, after*time.Second)
	}
	if run.recheckAfter != 3*time.Second {
		t.Errorf("the next sample comes after %v", run.recheckAfter)
	}
}

// Every lowering that samples cannot end has a trial.
func TestAvailability_Trials(t *testing.T) {
	t.Parallel()
	const hangs, lowered = "1/0/0g 1/2/10 1/4/20 1/6/30 ", ". . . L! "
	const moves = "redistribute: true"
	for _, tc := range []struct{ name, keys, samples, want string }{
		{"a hanging reader, at growing intervals", "", hangs + "1/6/99x7 1/8/99x3 1/8/99x12", lowered + "!x6 t!x3 !x12 t!"},
		{"not while the backlog moves", "", hangs + "1/6/99x6 1/4/99m 1/2/99m 1/0/0m", lowered + "!x8 t!"},
		{"the reader ends its unit of work during a move", "", "1/0/0g 1/2/10u 1/4/20u 1/6/30u 1/0/0m", lowered + "t!"},
		{"it keeps its unit of work", "", "1/0/0g 1/2/10u 1/4/20u 1/6/30u 1/0/40um 1/0/50u 1/0/60u 1/0/70u", lowered + "!x4"},
		{"old messages stay on trial", "", hangs + "1/6/99x40", lowered + "!x6 t!x34"},
		{"they were leftovers", "", hangs + "1/6/99x7 1/6/999/0g", lowered + "!x6 t! R"},
		{"the reader takes them", "", hangs + "1/6/99x7 1/0/0g", lowered + "!x6 t! R"},
		{"they expire one by one", "", hangs + "1/6/99x7 1/5/99", lowered + "!x6 t! !"},
		{"the reader ends", "", hangs + "1/6/99x7 0/6/99", lowered + "!x6 t! !"},
		{"no message comes after a move", "", hangs + "1/0/0m 1/0/0x13", lowered + "!x6 t!x7 R"},
		{"a dead polling reader", moves, "0/0/0 0/0/0g 0/0/0x9 0/3/35 0/0/0m 0/0/0x6 0/3/30", ".x11 LM! !x6 t! !"},
		{"no reader was ever seen", moves, "0/0/0x33 0/3/35 0/0/0m 0/0/0x59", ". L . LM! !x27 t!x2 !x60 t!"},
		{"the trial finds a polling reader", moves, "0/0/0x33 0/0/0g 0/0/0x70", ". L . LM! !x27 t!x2 R .x70"},
		{"the only visit was brief", moves, "1/3/5g 0/0/0g 0/0/0x32", ". . . L LM! !x28 t!"},
		{"a sample met a poll of the empty queue", moves, "0/0/0 1/0/0 0/0/0x32", ". . . L LM! !x28 t!"},
		{"a lasting reader has died", moves, "1/0/0gx7 0/0/0x70", ".x8 L LM! !x67"},
		{"an idle reader has died", moves, "1/0/0 0/0/0x70", ". . L LM! !x67"},
		{"GET is disabled on trial", "", hangs + "1/6/99x7 1/6/99d", lowered + "!x6 t! !"},
		{"a message comes late in the trial", "", hangs + "1/0/0m 1/0/0x10 1/1/5 1/1/15 1/1/25 1/1/35", lowered + "!x6 t!x8 !"},
		{"MONQ is turned off on trial", moves, "0/0/0x33 0/0", ". L . LM! !x27 t!x2 !"},
		{"a polling reader stays on trial until it gets", "", "0/0/0 0/0/0g 0/0/0x3 0/3/35 0/0/0x20", ".x5 L! !x6 t!x14"},
		{"it has its period", "", "0/0/0g 0/0/0x3 0/0/0g 0/0/0x4 0/3/45 0/0/0x7 0/1/9 0/1/19 0/1/29 0/1/39 0/1/49", ". L . ! ! R .x3 L! !x6 t!x5 !"},
		{"no trial while its messages wait", "", "0/0/0 0/0/0g 0/0/0x3 0/3/35x20", ".x5 L! !x19"},
		{"no trial while unmovable messages wait", moves, "0/1/99x40", "LM! !x39"},
		{"no trial while GET is disabled", moves, "0/0/0dx40", ". L . LM! !x36"},
		{"no trial without moving", "", "0/0/0x70", ". L . !x67"},
		{"no trial without ages", moves + ", behind: ignore", "0/0/0x70", ". L . LM! !x66"},
		{"no trial without MONQ", moves, "0/0x70", ". L . LM! !x66"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			newOutageBench(t, 2, tc.keys).want(tc.samples, tc.want)
		})
	}
}

func TestAvailability_TrialSurvivesARestart(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, 2, "")
	b.want("1/0/0g 1/2/10 1/4/20 1/6/30 1/6/99x3", ". . . L! !x3")
	b.restart()
	if why := b.evaluator.spared(b.evaluator.key(b.evaluator.live[0], "Q")); why != "" {
		t.Errorf("before the first sample: %s", why)
	}
	b.want("1/6/99x4", "!x3 t!")
	b.restart()
	b.want("1/8/99x4", "t!x3 !")
	if got := b.evaluator.service("Q").State; got != StateUnserved {
		t.Errorf("the state for peers is %s", got)
	}
}

// Beside a polling reader, an instance without a known reader has max_wait to show one.
func TestAvailability_BesideAPollingReader(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, 2, "redistribute: true")
	b.other.Peer = reporting(StateBusy)
	b.other.Peer.Polls = true
	b.want("0/1/5 0/2/15 0/3/25 0/4/35 0/5/45 0/6/55 0/7/65", ". Lt t LMt! t! t! !")
	b.want("0/0/0m 0/0/0x11", "!x11 t!")
	b.want("0/1/65x40", "!x40") // no trial while messages wait

	visited := newOutageBench(t, 2, "redistribute: true")
	visited.other = b.other
	visited.play("0/1/30x9 1/1/9g 0/0/0g")
	visited.want("0/1/9 0/2/19 0/3/29 0/4/39 0/5/49", ". Lt LMt! t! t!") // the long absence before the visit is no period

	mixed := newOutageBench(t, 2, "redistribute: true")
	mixed.other = b.other
	mixed.edit = func(row *Row) { row.Instances = append(row.Instances, Instance{Peer: reporting(StateKeepsUp)}) }
	mixed.want("0/1/5x2", ". L")

	died := newOutageBench(t, 2, "redistribute: true")
	died.other = b.other
	died.want("1/0/0gx7 0/0/0x9", ".x8 L LM! !x4 t!x2")
}

func TestAvailability_TrialsComeAtLeastTwiceAnHour(t *testing.T) {
	t.Parallel()
	if short, long := doubled(time.Minute, maxDoublings), doubled(time.Hour, 3); short != 30*time.Minute || long != time.Hour {
		t.Errorf("a minute grows to %v, and an hour to %v", short, long)
	}
}
