package sampler

import (
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

func (s *pulseSite) wantBackout(queue string, want sample.Backout) {
	s.t.Helper()
	if r, _ := row(s.t, takeSample(s.t, s.source), queue); r.Backout != want {
		s.t.Errorf("backout queue of %s: %+v, want %+v", queue, r.Backout, want)
	}
}

func TestBackout_DepthAndUsers(t *testing.T) {
	onBothSites(t, func(s *pulseSite) {
		s.mqsc("DEFINE QLOCAL(Q) BOQNAME(FAILED)")
		s.mqsc("DEFINE QLOCAL(FAILED) LIKE(Q)")
		s.start(SourceOptions{}, "queue: Q")
		s.put("FAILED", 0)
		s.wantBackout("Q", sample.Backout{Queue: "FAILED", Depth: 1})
		s.mqsc("DEFINE QLOCAL(UNWATCHED) BOQNAME(FAILED)")
		s.during(definitionsPause + time.Second)
		s.put("FAILED", 0)
		s.wantBackout("Q", sample.Backout{Queue: "FAILED", Depth: 2, Shared: true})
		s.mqsc("ALTER QLOCAL(Q) BOQNAME(Q)")
		s.wantBackout("Q", sample.Backout{})
	})
}

func TestBackout_BehindAnAlias(t *testing.T) {
	onBothSites(t, func(s *pulseSite) {
		s.mqsc("DEFINE QLOCAL(Q) BOQNAME(FAILED)")
		s.mqsc("DEFINE QALIAS(FAILED) TARGET(STORE)")
		s.mqsc("DEFINE QLOCAL(STORE)")
		s.start(SourceOptions{}, "queue: Q")
		takeSample(s.t, s.source)
		s.put("STORE", 0)
		s.wantBackout("Q", sample.Backout{Queue: "FAILED", Depth: 1})
	})
}

func TestBackout_SharedUnderAnotherName(t *testing.T) {
	t.Parallel()
	for name, commands := range map[string][]string{
		"through an alias":         {"DEFINE QALIAS(OTHER.FAILED) TARGET(STORE)", "DEFINE QLOCAL(OTHER) BOQNAME(OTHER.FAILED)"},
		"by the target's name":     {"DEFINE QLOCAL(OTHER) BOQNAME(STORE)"},
		"as the dead-letter queue": {"ALTER QMGR DEADQ(STORE)"},
	} {
		t.Run(name, func(t *testing.T) {
			onBothSites(t, func(s *pulseSite) {
				s.mqsc("DEFINE QLOCAL(Q) BOQNAME(FAILED)")
				s.mqsc("DEFINE QALIAS(FAILED) TARGET(STORE)")
				s.mqsc("DEFINE QLOCAL(STORE)")
				for _, command := range commands {
					s.mqsc("%s", command)
				}
				s.start(SourceOptions{}, "queue: Q")
				takeSample(s.t, s.source)
				s.put("STORE", 0)
				s.wantBackout("Q", sample.Backout{Queue: "FAILED", Depth: 1, Shared: true})
			})
		})
	}
}

func TestBackout_Cost(t *testing.T) {
	onIBM(t, func(s *pulseSite) {
		for queue, backout := range map[string]string{"Q.A": "Q.FAILED", "Q.B": "FAILED.B", "Q.C": "FAILED.MISSING", "Q.D": "FAILED.SECRET"} {
			s.mqsc("DEFINE QLOCAL(%s) BOQNAME(%s)", queue, backout)
		}
		s.mqsc("DEFINE QLOCAL(Q.FAILED)")
		s.mqsc("DEFINE QLOCAL(FAILED.B)")
		s.refuses = "SECRET"
		s.start(SourceOptions{}, "queue: Q.*")
		if got := s.commandsOfSample("FAILED"); !slices.Equal(got, []string{"DISPLAY QLOCAL(FAILED.B) CURDEPTH"}) {
			s.t.Errorf("a healthy sample sends %q", got)
		}
		s.wantBackout("Q.D", sample.Backout{})
	})
}
