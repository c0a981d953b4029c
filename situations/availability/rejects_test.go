package availability

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/availability/availabilitytest"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// trackerBench passes samples to a Tracker, beside one other instance.
type trackerBench struct {
	*Tracker
	rule  Rule
	last  availabilitytest.Sample
	other sample.PeerReport
}

func newTrackerBench(other sample.RejectRate) *trackerBench {
	b := &trackerBench{Tracker: NewTracker(Memory{}), rule: Rule{Limits: minute}, other: reporting(keepsUp)}
	b.other.RejectRate = other
	b.last.Row.Backout.Queue = "Q.FAILED"
	return b
}

func (b *trackerBench) observe(text string) {
	b.last = b.last.Next(text)
	row := &b.last.Row
	row.Instances = []sample.Instance{{QMgr: "QM2", Local: true}, {QMgr: "QM3", Peer: b.other}}
	var e formula.Evaluation
	e.Load(row, 0)
	reading, _ := Read(&e, b.last.At)
	b.Observe(&Sample{Reading: reading, Row: row, Scheduled: true, DueAt: b.last.At, Interval: availabilitytest.Interval, ReadersExpected: true}, &b.rule)
}

// play checks the word that result returns after each sample.
func (b *trackerBench) play(t *testing.T, name, samples, want string, result func(*trackerBench) string) {
	t.Helper()
	var got []string
	for _, text := range availabilitytest.Words(samples) {
		b.observe(text)
		got = append(got, result(b))
	}
	if got, want := strings.Join(got, " "), strings.Join(availabilitytest.Words(want), " "); got != want {
		t.Errorf("%s:\n got %s\nwant %s", name, got, want)
	}
}

// failureWord returns F if the peers are told that the reader fails, and ! once that has lasted. P stands for a proof.
func failureWord(b *trackerBench) string {
	word := ""
	if b.Newest.Report(&minute).Fails {
		word = "F"
	}
	if b.LastingFailure(&minute).IsOn() {
		word += "!"
	}
	if b.Newest.Failure.Proven {
		word += "P"
	}
	if word == "" {
		return "."
	}
	return word
}

func TestRejects(t *testing.T) {
	t.Parallel()
	clean := sample.RejectRate{Samples: 60}
	for _, tc := range []struct {
		name          string
		other         sample.RejectRate
		samples, want string
	}{
		{"a steady failure", clean, "1/0/0g 1/0/0g+3x6", ". . Fx3 F!x2"},
		{"one burst, then silence", clean, "1/0/0g 1/0/0g+30 1/0/0x60", ". Fx3 F!x57 ."},
		{"one message now and then", clean, "1/0/0g" + strings.Repeat(" 1/0/0g+1 1/0/0x5", 5), ".x25 Fx3 F!x3"},
		{"it backs out twice before each reject", clean, "1/0/0g" + strings.Repeat(" 1/0/0g+1 1/0/0gx2", 5), ".x13 Fx3"},
		{"it is repaired", clean, "1/0/0g 1/0/0g+9x4 1/0/0gx3", ". Fx3 F!x3 ."},
		{"it is stopped", clean, "1/0/0g 1/0/0g+9x4 0/0/0", ". Fx3 F! F"},
		{"without MONQ", clean, "1/0 1/0+9", ". F"},
		{"one poison message", clean, "1/0/0g 1/0/0g+1 1/0/0gx9", ".x11"},
		{"poison messages among good ones", clean, "1/0/0g" + strings.Repeat(" 1/0/0g+1 1/0/0gx3", 9), ".x37"},
		{"old rejects at the start", clean, "1/0/0g+500 1/0/0gx2", ".x3"},
		{"the backout queue is emptied", clean, "1/0/0g+500 1/0/0g+-500 1/0/0g", ".x3"},
		{"the peer rejects as many", sample.RejectRate{Rejects: 120, Samples: 60}, "1/0/0g 1/0/0g+3x9", ".x10"},
		{"the peer had a poison message", sample.RejectRate{Rejects: 1, Samples: 60}, "1/0/0g 1/0/0g+5", ". F"},
		{"the peer reports no rate", sample.RejectRate{}, "1/0/0g 1/0/0g+9x9", ".x10"},
		{"a shared backout queue", clean, "1/0/0gS 1/0/0gS+9x5", ".x4 !x2"},
		{"a shared one grows beside an idle queue", clean, "1/0/0gS 1/0/0S+9x5", ".x6"},
	} {
		newTrackerBench(tc.other).play(t, tc.name, tc.samples, tc.want, failureWord)
	}
}

func TestRejects_FollowThePeer(t *testing.T) {
	t.Parallel()
	b := newTrackerBench(sample.RejectRate{Samples: 60})
	b.play(t, "the peer works", "1/0/0g 1/0/0g+9", ". F", failureWord)
	b.other = sample.PeerReport{}
	b.play(t, "the peer is silent", "1/0/0g+9", "F", failureWord)
	b.other.RejectRate = sample.RejectRate{Rejects: 60, Samples: 60}
	b.play(t, "the peer fails too", "1/0/0g+9x4", ".x4", failureWord)
}

func TestRejects_OnlyAPeerHasProof(t *testing.T) {
	t.Parallel()
	b := newTrackerBench(sample.RejectRate{Samples: 60})
	b.play(t, "a suspicion", "1/0/0g 1/0/0g+9x4", ". Fx3 F!", failureWord)
	if b.Newest.State != keepsUp {
		t.Errorf("a suspicion has made the instance %s", b.Newest.State)
	}
	b.other.FindsLocalFailing = true
	b.play(t, "a proof", "1/0/0g+9", "F!P", failureWord)
	b.other.FindsLocalFailing = false
	b.play(t, "the proof grows old", "1/0/0g+9x60", "F!Px59 F!", failureWord)
	b.other.FindsLocalFailing = true
	b.play(t, "a repair", "1/0/0g+9 1/0/0gx3", "F!Px3 .", failureWord)
	b.other.FindsLocalFailing = false
	b.play(t, "a new suspicion", "1/0/0g+9", "F", failureWord)
}

func TestRejects_ARepairedFailureIsNotReportedAsATrickle(t *testing.T) {
	t.Parallel()
	b := newTrackerBench(sample.RejectRate{Samples: 60})
	b.play(t, "repaired", "1/0/0g 1/0/0g+90 1/0/0gx3", ". Fx3 .", failureWord)
	if rate := b.Newest.Report(&minute).RejectRate; rate.Rejects != 0 || rate.Samples == 0 {
		t.Errorf("the peers get %+v", rate)
	}
}

// Each play is a day of samples.
func TestRejects_TheSameRandomTrickleIsNoFailure(t *testing.T) {
	t.Parallel()
	for _, chance := range []float64{0.02, 0.05, 0.1, 0.3, 0.9} {
		random := rand.New(rand.NewPCG(1, 2))
		pair := [2]*trackerBench{newTrackerBench(sample.RejectRate{}), newTrackerBench(sample.RejectRate{})}
		for n := range 2 * 8640 {
			b, text := pair[n%2], "1/0/0g"
			if random.Float64() < chance {
				text += "+1"
			}
			b.other.ServiceReport = pair[1-n%2].Newest.Report(&minute)
			b.observe(text)
			if b.Newest.Failure.IsOn() {
				t.Fatalf("a reject at %.0f %% of the samples is a failure after %d samples", 100*chance, n/2)
			}
		}
	}
}
