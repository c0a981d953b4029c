package situations

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// A lowered instance gets no messages, so samples cannot always show that its reader works again. The rule then
// restores the instance for a trial.
//
// Samples are ten seconds apart and are written READERS/DEPTH/MSGAGE/QTIME plus flags, such as g for a recent get
// and m for a move; see availabilitytest. The result has one word per sample: L lower, M move, R restore, t on trial,
// ! alert open, "." nothing; see outageBench.play. A suffix xN repeats a word N times.
func TestAvailability_Trials(t *testing.T) {
	t.Parallel()
	const hangs, lowered = "1/0/0g 1/2/10 1/4/20 1/6/30 ", ". . . L! "
	const moves, ownTimes = "redistribute: true", "sample: 10s"
	for _, tc := range []struct{ name, keys, samples, want string }{
		{"a trial ends at the first new message without a get", "", hangs + "1/6/99x7 1/8/99 1/8/99x12", lowered + "!x6 t! !x12 t!"},
		{"a trial ends at half full", ownTimes, hangs + "1/6/99x7 1/49/99f 1/50/99f", lowered + "!x6 t!x2 !"},
		{"a hung reader gets trials at growing intervals", ownTimes, hangs + "1/6/99x7 1/8/99x3 1/8/99x12", lowered + "!x6 t!x3 !x12 t!"},
		{"no trial while the queue is full", "", hangs + "1/100/99fx12 1/99/99fx2", lowered + "!x13 t!"},
		{"no trial while the backlog is being moved", "", hangs + "1/6/99x6 1/4/99m 1/2/99m 1/0/0m", lowered + "!x8 t!"},
		{"the reader ends its unit of work during a move", "", "1/0/0g 1/2/10u 1/4/20u 1/6/30u 1/0/0m", lowered + "t!"},
		{"the reader keeps its unit of work open", "", "1/0/0g 1/2/10u 1/4/20u 1/6/30u 1/0/40um 1/0/50u 1/0/60u 1/0/70u", lowered + "!x4"},
		{"the trial continues while only old messages wait", "", hangs + "1/6/99x40", lowered + "!x6 t!x34"},
		{"the old messages turn out to be leftovers", "", hangs + "1/6/99x7 1/6/999/0g", lowered + "!x6 t! R"},
		{"the reader gets the old messages", "", hangs + "1/6/99x7 1/0/0g", lowered + "!x6 t! R"},
		{"the old messages expire one by one", "", hangs + "1/6/99x7 1/5/99", lowered + "!x6 t! !"},
		{"the reader ends during the trial", "", hangs + "1/6/99x7 0/6/99", lowered + "!x6 t! !"},
		{"no message comes after a move", "", hangs + "1/0/0m 1/0/0x13", lowered + "!x6 t!x7 R"},
		{"a dead polling reader", moves, "0/0/0 0/0/0g 0/0/0x9 0/3/35 0/0/0m 0/0/0x6 0/3/30", ".x11 LM! !x6 t! !"},
		{"no reader was ever seen, and nothing suggests a polling one", moves, "0/0/0x70", ". L . LM! !x66"},
		{"the only reader was connected briefly", moves, "1/3/5g 0/0/0g 0/0/0x32", ". . . L LM! !x29"},
		{"a long-lived reader has died", moves, "1/0/0gx7 0/0/0x70", ".x8 L LM! !x67"},
		{"an idle reader has died", moves, "1/0/0 0/0/0x70", ". . L LM! !x67"},
		{"GET is disabled during the trial", "", hangs + "1/6/99x7 1/6/99d", lowered + "!x6 t! !"},
		{"a message comes late in the trial", ownTimes, hangs + "1/0/0m 1/0/0x10 1/1/5 1/1/15 1/1/25 1/1/35", lowered + "!x6 t!x8 !"},
		{"the trial of a polling reader lasts until it gets a message", "", "0/0/0 0/0/0g 0/0/0x3 0/3/35 0/0/0x20", ".x5 L! !x6 t!x14"},
		{"the trial waits for the reader's polling period", "", "0/0/0g 0/0/0x3 0/0/0g 0/0/0x4 0/3/45 0/0/0x7 0/1/9 0/1/19 0/1/29 0/1/39 0/1/49", ". L . ! ! R .x3 L! !x6 t!x5 !"},
		{"no trial while a polling reader's messages wait", "", "0/0/0 0/0/0g 0/0/0x3 0/3/35x20", ".x5 L! !x19"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			newOutageBench(t, tc.keys).want(tc.samples, tc.want)
		})
	}
}

func TestAvailability_TrialSurvivesARestart(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "sample: 10s")
	b.want("1/0/0g 1/2/10 1/4/20 1/6/30 1/6/99x3", ". . . L! !x3")
	b.restart()
	if why := b.evaluator.spared(b.evaluator.key(b.evaluator.live[0], "Q")); why != "" {
		t.Errorf("before the first sample: %s", why)
	}
	b.want("1/6/99x4", "!x3 t!")
	b.restart()
	b.want("1/8/99x4", "t!x3 !")
	if got := b.evaluator.service("Q").State; got != sample.StateUnserved {
		t.Errorf("the state for peers is %s", got)
	}
}

// If another instance has a polling reader, an instance with no known reader gets a trial, because
// its reader may poll too.
func TestAvailability_BesideAPollingReader(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "redistribute: true")
	b.other.Peer = reporting(sample.StateBusy)
	b.other.Peer.Polls = true
	b.want("0/1/5 0/2/15 0/3/25 0/4/35 0/5/45", ". Lt t LMt! !")
	b.want("0/0/0m 0/0/0x11", "!x11 t!")
	b.want("0/1/65x40", "!x40") // no trial while messages wait

	visited := newOutageBench(t, "redistribute: true")
	visited.other = b.other
	visited.play("0/1/30x9 1/1/9g 0/0/0g")
	visited.want("0/1/9 0/2/19 0/3/29 0/4/39 0/5/49", ". Lt LMt! t! !") // the long absence before the first get is not a polling period

	mixed := newOutageBench(t, "redistribute: true")
	mixed.other = b.other
	mixed.edit = func(row *sample.Row) {
		row.Instances = append(row.Instances, sample.Instance{Peer: reporting(sample.StateKeepsUp)})
	}
	mixed.want("0/1/5x2", ". L")
}

func TestAvailability_SteadyReaderDiesBesideAPollingOne(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, samples string
		wantsTrial    bool
	}{
		{"it stayed for a minute", "1/0/0gx7 0/0/0x3", false},
		{"the pulses found it steady", "1/0/0gx4 0/1/1gD 0/0/0mD", false},
		{"they confirm its death after a sample", "1/0/0gx4 0/0/0g 0/0/0Dx2", false},
		{"only a few samples saw it", "1/0/0gx4 0/0/0g 0/0/0x2", true},
		{"one long poll ended", "1/3/9gx9 0/1/1gD 0/0/0mD", true},
		{"it died in a long poll", "1/3/9gx9 0/3/9gD 0/0/0mD", true},
		{"a pulse has seen a reader since", "1/0/0gx7 0/0/0Dx3 0/0/0", true},
		{"a sample has seen a reader since", "1/0/0gx7 0/0/0x3 1/0/0 0/0/0x2", true},
	} {
		b := newOutageBench(t, "redistribute: true")
		b.other.Peer = reporting(sample.StateBusy)
		b.other.Peer.Polls = true
		got := b.play(tc.samples)
		b.restart()
		got += " " + b.play("0/0/0x12")
		if strings.Contains(got, "t") != tc.wantsTrial {
			t.Errorf("%s: %s", tc.name, got)
		}
	}
}

// Daemons that have just started know no reader's habits. A move to a reader in its first poll could wait there
// for a whole period.
func TestAvailability_BesideAReaderThatHasJustConnected(t *testing.T) {
	t.Parallel()
	for growing, want := range map[bool]string{false: ". Lt t LMt!", true: ". L . LM!"} {
		b := newOutageBench(t, "redistribute: true")
		b.other.Peer = reporting(sample.StateBusy)
		b.other.Peer.Unsteady, b.other.Peer.Growing = true, growing // a growing backlog alone also sets Unsteady
		b.want("0/1/5 0/2/15 0/3/25 0/4/35", want)
	}
}

// A poll under load lasts long, so the other reader soon looks like a steady one.
func TestAvailability_TrialForAPoll_OutlastsTheOthersReport(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "redistribute: true")
	b.other.Peer = reporting(sample.StateBusy)
	b.other.Peer.Unsteady = true
	b.want("0/1/5 0/2/15", ". Lt")
	b.other.Peer.Unsteady = false
	b.want("0/3/25 0/4/35 0/5/45", "t LMt! !")
}

func TestAvailability_UnknownReader_IsTriedBesideAnOverloadedInstance(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		other         sample.ServiceState
		growing       bool
		samples, want string
	}{
		{sample.StateBehind, false, "0/0/0x8", ". Lt t LMt! t!x4"},
		{sample.StateBusy, true, "0/0/0x8", ". Lt t LMt! t!x4"},
		{sample.StateBusy, false, "0/0/0x8", ". L . LM! !x4"},
		// The trial finds a reader, and the end of its poll is no outage.
		{sample.StateBusy, true, "0/0/0x12 0/1/5 1/2/9gx4 0/1/1gD 0/2/11D", ". Lt t LMt! t!x9 R .x5"},
		{sample.StateBehind, false, "1/0/0gx7 0/0/0x9", ".x8 L LM! !x6"},
	} {
		b := newOutageBench(t, "redistribute: true")
		b.other.Peer = reporting(tc.other)
		b.other.Peer.Growing = tc.growing
		b.want(tc.samples, tc.want)
	}
}

func TestAvailability_TrialsWithoutAReader(t *testing.T) {
	t.Parallel()
	const moves = "redistribute: true"
	for _, tc := range []struct{ name, keys, samples, want string }{
		{"the trial finds a polling reader", moves, "0/0/0x4 0/0/0g 0/0/0x9", ". Lt t LMt! R .x9"},
		{"one sample caught a reader polling the empty queue", moves, "0/0/0 1/0/0 0/0/0x3", ". . . Lt LMt!"},
		{"MONQ is turned off during the trial", moves, "0/0/0x4 0/0", ". Lt t LMt! !"},
		{"no trial while unmovable messages wait", moves, "0/1/99x40", "LM! !x39"},
		{"no trial while GET is disabled", moves, "0/0/0dx40", ". L . LM! !x36"},
		{"no trial without redistribute", "", "0/0/0x40", ". L . !x37"},
		{"no trial with behind: ignore", moves + ", behind: ignore", "0/0/0x40", ". L . LM! !x36"},
		{"no trial without MONQ", moves, "0/0x40", ". L . LM! !x36"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			b := newOutageBench(t, tc.keys)
			b.other.Peer = reporting(sample.StateBehind)
			b.want(tc.samples, tc.want)
		})
	}
}

func TestAvailability_BesideASteadyReader(t *testing.T) {
	t.Parallel()
	b := newOutageBench(t, "redistribute: true")
	report := func(state sample.ServiceState, wait time.Duration) {
		b.other.Peer = reporting(state)
		b.other.Peer.Stays = true
		b.other.Peer.Wait = wait
	}
	report(sample.StateKeepsUp, 0)
	b.want("0/0/0x40", ". L . LM! !x36")
	report(sample.StateBusy, 0)
	b.other.Peer.Unsteady = true // it has restarted
	b.want("0/0/0x3", "!x3")
	report(sample.StateBehind, 50*time.Second)
	b.want("0/0/0x3", "!x3")
	report(sample.StateBehind, time.Minute)
	b.want("0/0/0 0/1/5", "t!x2")
	report(sample.StateKeepsUp, 0)
	b.want("0/2/15", "!")

	missedPoll := newOutageBench(t, "redistribute: true")
	missedPoll.other.Peer = reporting(sample.StateKeepsUp)
	missedPoll.want("0/0/0 0/0/0g 0/0/0x9 0/3/35 0/0/0m 0/0/0x20", ".x11 LM! !x21")
}

func TestAvailability_ReportsAReaderThatStays(t *testing.T) {
	t.Parallel()
	for samples, want := range map[string]bool{
		"1/0/0gx3":              false,
		"1/0/0gx7":              true,
		"1/0/0gx7 1/40/35gx3":   true,  // a burst
		"1/0/0gx7 0/0/0 1/0/0g": true,  // a restart
		"0/9/20 1/9/20gx9":      false, // this may be one long poll
	} {
		b := newOutageBench(t, "")
		b.play(samples)
		if got := b.evaluator.service("Q").Stays; got != want {
			t.Errorf("%s: Stays is %v", samples, got)
		}
	}
}
