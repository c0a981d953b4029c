package sampler

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/sample"
)

// hold puts a message, and takes it in hand.
func (s *pulseSite) hold(queue string) local.Conn {
	s.put(queue, 0)
	return s.takeInHand(queue)
}

func (s *pulseSite) wantUnitsAfter(d time.Duration, open, overdue int, longest, sinceCommit time.Duration) {
	s.t.Helper()
	s.during(d)
	want := sample.Units{Read: true, Open: open, Overdue: overdue, Longest: longest * time.Second, SinceCommit: sinceCommit * time.Second}
	if r, _ := row(s.t, takeSample(s.t, s.source), "Q"); r.Evidence.Units != want {
		s.t.Errorf("units: %+v, want %+v", r.Evidence.Units, want)
	}
}

func TestUnits_AgesAndCommits(t *testing.T) {
	onBothSites(t, func(s *pulseSite) {
		s.mqsc("DEFINE QLOCAL(Q)")
		s.mqsc("DEFINE QLOCAL(OTHER)")
		s.start(SourceOptions{}, "queue: Q")
		s.read("Q", mqi.MQOO_INPUT_SHARED) // a reader without a unit of work
		s.hold("OTHER")
		first := s.hold("Q")
		s.hold("Q")
		s.wantUnitsAfter(20*time.Second, 2, 0, 20, 20)
		s.hold("Q") // a further listener of the dead host gets its message
		s.wantUnitsAfter(41*time.Second, 3, 2, 61, 61)
		s.must(s.hold("Q").Commit(s.t.Context()))
		s.wantUnitsAfter(10*time.Second, 3, 2, 71, 0)
		s.wantUnitsAfter(10*time.Second, 3, 3, 81, 10)
		s.must(first.Commit(s.t.Context()))
		s.wantUnitsAfter(10*time.Second, 2, 2, 91, 0)
	})
}

func TestUnits_Cost(t *testing.T) {
	onIBM(t, func(s *pulseSite) {
		s.mqsc("DEFINE QLOCAL(Q1)")
		s.mqsc("DEFINE QLOCAL(Q2)")
		s.start(SourceOptions{}, "queue: Q*")
		s.hold("Q1")
		s.hold("Q2")
		wantCommands := func(when string, want int) {
			if got := s.commandsOfSample("DISPLAY CONN"); len(got) != want {
				s.t.Errorf("%s: %q", when, got)
			}
		}
		wantCommands("young gets", 0)
		s.during(20 * time.Second)
		wantCommands("two queues in doubt", 2)
		s.with(func() { s.refuses = "DISPLAY CONN" })
		wantCommands("refused", 1)
		wantCommands("after a refusal", 0)
	})
}
