package situations

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/presence"
	"github.com/situationd/situationd/situations/sample"
)

// See availabilitytest for the notation of the samples, and outageBench.play for that of the results.
func TestAvailability_ActsOnHarm(t *testing.T) {
	t.Parallel()
	const moves, early = "redistribute: true", "redistribute: {early: true}"
	const steady = "1/0/0gx7 "
	const restart = "0/1/1gD 1/0/0gRx7 "
	for _, tc := range []struct{ name, keys, samples, want string }{
		{"lowers at once, and moves with the alert", moves, steady + "0/1/1gD 0/1/11D 0/1/21D", ".x7 L . LM!"},
		{"early moves before the alert", early, steady + "0/1/1gD 0/0/0mD 0/0/0D", ".x7 LM . !"},
		{"early moves when a message comes", early, steady + "0/0/0D 0/1/1D", ".x7 . LM"},
		{"an idle restart changes nothing", early, steady + "0/0/0D 1/0/0R", ".x9"},
		{"no early move after an exclusive reader", early, steady + "0/1/1gDE 0/1/11DE 0/1/21DE", ".x7 L . LM!"},
		{"a reader that was not steady", early, steady + "0/1/1 0/1/11 0/1/21", ".x7 . L LM!"},
		{"a rule with its own sample", early + ", sample: 10s", steady + "0/1/1gD 0/1/11D 0/1/21D", ".x7 . L LM!"},
		{"a rule with its own clear_for", "clear_for: 2 samples", steady + "0/1/1D 0/1/11D 1/0/0gRx2", ".x7 . L . R"},

		{"a short restart is restored at once", moves, steady + restart + restart, ".x7 L R .x6 L R .x6"},
		{"a return after the alert is no restart", moves, steady + "0/1/1Dx3 1/0/0gRx2", ".x7 L . LM! ! R"},
		{"a failure right after a restart is a relapse", "", steady + "0/1/1D 1/0/0R 0/1/1D 1/0/0Rx4", ".x7 L R L .x3 R"},
		{"the fourth restart waits for the samples", "", steady + restart + restart + restart + restart, ".x7 L R .x6 L R .x6 L R .x6 .x8"},
		{"restarts are forgotten", "", steady + restart + restart + restart + "1/0/0gx54 " + restart, ".x7 L R .x6 L R .x6 L R .x60 L R .x6"},

		{"half full behind a reader", "redistribute: {backlog: true}", "1/49/1gf 1/50/1gf", ". LM!"},
		{"half full under a rule with its own times", "sample: 10s", "1/50/1gfx2", ". L!"},
		{"half full is ignored", "behind: ignore", "1/90/1gfx3", ".x3"},
		{"half full without a reader keeps its order", moves, steady + "0/50/1gf 0/99/11f", ".x7 L ."},
		{"half full moves with early", early, steady + "0/50/1gf", ".x7 LM"},
		{"full moves without early", moves, steady + "0/100/1gf", ".x7 LM"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			b := newOutageBench(t, tc.keys)
			b.other.Peer = reporting(sample.StateKeepsUp)
			b.want(tc.samples, tc.want)
		})
	}
}

func TestAvailability_QuickLowering_NeedsABetterInstance(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "")
	b.other.Peer = reporting(sample.StateUnserved)
	b.want("1/0/0g 0/1/1D", ". Ls")

	b = newOutageBench(t, "")
	b.other.Peer = reporting(sample.StateKeepsUp)
	b.other.Peer.CurDepth = 13
	b.want("1/51/1gf 1/52/1gf", ". L!")
}

func TestAvailability_EarlyStageAndRestartsAreStored(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "redistribute: {early: true}")
	b.want("1/0/0g 0/1/1gD", ". LM")
	b.restart()
	b.want("0/0/0m", ".") // without the stored stage, a new intent would end the move
	for range 3 {
		b.play("1/0/0gRx7 0/1/1gD")
	}
	b.play("1/0/0gRx7")
	b.restart()
	b.want("0/1/1D", ".")
}

func TestAvailability_BackedOutOnce_WaitsUntilOverdue(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "redistribute: {early: true, backed_out: once}")
	b.want("1/0/0g 0/1/1gD", ". LM")
	if b.sent[0].Actions[1].BackedOutOnce {
		t.Error("backed-out messages move at once")
	}
	b.want("0/1/11D 0/1/21D", ". LM!")
	if !b.sent[0].Actions[1].BackedOutOnce {
		t.Error("backed-out messages do not move with the alert")
	}
}

func TestAvailability_BackedOutOnce_WithToIdle_WaitsATwelfth(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before, lowers string
		recheck        time.Duration
	}{
		"a steady reader": {"1/0/0g", "0/1/1gD", 0},
		"a new reader":    {"1/0/0g 0/1/1g", "0/1/11", 4 * time.Second},
	} {
		b := newOutageBench(t, "redistribute: {backlog: true, early: true, to_idle: true, backed_out: once}")
		if b.play(c.before); b.evaluator.recheckAfter != c.recheck {
			t.Errorf("%s: the second look comes after %v", name, b.evaluator.recheckAfter)
		}
		b.want(c.lowers, "LM")
		if move := b.sent[0].Actions[1]; move.BackedOutOnce || !move.OnceLater || b.evaluator.recheckAfter != 3*time.Second {
			t.Errorf("%s: the first move is %+v, and the next sample comes after %v", name, move, b.evaluator.recheckAfter)
		}
		if b.want("0/1/21D", "LM"); !b.sent[0].Actions[1].BackedOutOnce {
			t.Errorf("%s: backed-out messages wait for the alert", name)
		}
	}
	b := newOutageBench(t, "redistribute: {backlog: true, early: true, to_idle: true, backed_out: once}")
	b.want("1/0/0g 0/1/3G", ". .") // the message came after the last get, so the reader may poll
}

func TestAvailability_ReturningMessages(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		streak        int
		samples, want string
	}{
		"one message, beside traffic":    {0, "1/1/10/0g 1/1/20/0g 1/1/30/0g 1/1/40/0g 1/1/50/0g 1/1/60/0g 1/1/70/0g", ".x7"},
		"one message on a quiet queue":   {1, "1/1/10/9g 1/1/20/19g 1/1/30/29g 1/1/40/39g 1/1/50/49g 1/1/60/59g 1/1/70/69g", ".x7"},
		"all messages, until none comes": {2, "1/2/10/0g 1/4/20/0g 1/6/30/0g 1/6/40/0g 1/6/50/0g 1/6/60/0g 1/6/70/0g", ". . L! ! ! ! R"},
	} {
		b := newOutageBench(t, "")
		b.other.Peer = reporting(sample.StateKeepsUp)
		b.edit = func(row *sample.Row) {
			env, back := row.Env.(sample.Attributes), &row.Returning
			back.IsOn, back.Depth, back.Streak = true, env.CURDEPTH, c.streak
			back.Age = time.Duration(env.MSGAGE) * time.Second
			back.SinceJoin = back.Age
		}
		b.want(c.samples, c.want)
		if wait := b.evaluator.slots[0].items[0].ensureTracker().LongestWait(); wait != 70*time.Second {
			t.Errorf("%s: the wait is %v", name, wait)
		}
	}
}

func TestAvailability_SamplesFasterAtTheStartOfATrial(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "")
	b.play("1/0/0g 1/2/10 1/4/20 1/6/30 1/6/99x6")
	for _, want := range []time.Duration{2 * time.Second, 0} {
		b.want("1/6/99", "t!")
		if got := b.evaluator.recheckAfter; got != want {
			t.Errorf("the next sample comes after %v, want %v", got, want)
		}
	}
}

func TestAvailability_UnevenBacklog(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, samples string
		otherDepth    int
		want          bool
	}{
		{"deep for max_wait", "1/50/9gx7", 5, true},
		{"not that long", "1/50/9gx6", 0, false},
		{"interrupted", "1/50/9gx4 1/9/2g 1/50/9gx4", 0, false},
		{"the other is not empty", "1/50/9gx7", 6, false},
		{"a fast queue", "1/50/1gx7", 0, false},
	} {
		b := newOutageBench(t, "")
		b.other.Peer = reporting(sample.StateKeepsUp)
		b.other.Peer.CurDepth = tc.otherDepth
		b.play(tc.samples)
		if since := b.evaluator.serviceStatus("Q").UnevenSince; since.IsZero() == tc.want {
			t.Errorf("%s: uneven since %v", tc.name, since)
		}
	}
}

// The instance has been without service since the reader hung, not since it was disconnected.
func TestAvailability_BackedOutOnce_WithToIdle_CountsAHang(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "max_wait: 2m, redistribute: {backlog: true, early: true, to_idle: true, backed_out: once}")
	b.other.Peer = reporting(sample.StateKeepsUp)
	b.other.Peer.Capacity = presence.Idle
	b.play("1/0/0g")
	b.edit = func(row *sample.Row) { row.Idle.Looked, row.Idle.Due = true, true }
	if b.want("1/1/10", "LM"); b.sent[0].Actions[1].BackedOutOnce {
		t.Error("backed-out messages move beside a connected reader")
	}
	if b.want("0/1/20mD", "LM"); !b.sent[0].Actions[1].BackedOutOnce {
		t.Error("backed-out messages wait a second time")
	}
}
