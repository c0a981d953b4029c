package sampler

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/sample"
)

func (s *pulseSite) putExpiring(queue string, life time.Duration) {
	md := mqi.NewMD()
	md.Expiry = int32(life / expiryUnit)
	_, err := s.admin.Put1(s.t.Context(), mqi.OD{ObjectName: queue}, &local.Message{MD: md, Body: []byte("x")}, mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT})
	s.must(err)
	synctest.Wait()
}

func TestEvidence_BrowseFindsAShortLife(t *testing.T) {
	onBothSites(t, func(s *pulseSite) {
		s.mqsc("DEFINE QLOCAL(Q)")
		backendtest.Open(s.t, s.connect(), "Q", mqi.MQOO_INPUT_SHARED)
		s.start(SourceOptions{}, "queue: Q")
		s.putExpiring("Q", 10*time.Second)
		time.Sleep(time.Second)
		s.wantEvidence("Q", sample.Evidence{})
		time.Sleep(3 * time.Second)
		s.wantEvidence("Q", sample.Evidence{HandlesRead: true, Life: 10 * time.Second, TimeLeft: 6 * time.Second})
		time.Sleep(7 * time.Second)
		s.wantEvidence("Q", sample.Evidence{HandlesRead: true, FoundFewer: true})
	})
}

func TestEvidence_ARuleThatIgnoresAgesDiscardsNothing(t *testing.T) {
	onBothSites(t, func(s *pulseSite) {
		s.mqsc("DEFINE QLOCAL(Q)")
		s.putExpiring("Q", 10*time.Second)
		time.Sleep(11 * time.Second)
		s.start(SourceOptions{}, "queue: Q, behind: ignore")
		if _, env := row(s.t, takeSample(s.t, s.source), "Q"); env.CURDEPTH != 1 {
			s.t.Errorf("the depth is %d", env.CURDEPTH)
		}
	})
}

func TestShortestLife(t *testing.T) {
	t.Parallel()
	const s, never = time.Second, -expiryUnit
	for name, c := range map[string]struct {
		head               []expiring
		msgAge, life, left time.Duration
	}{
		"no expiry":                    {[]expiring{{9 * s, never}}, 9 * s, 0, 0},
		"a life of max_wait":           {[]expiring{{9 * s, 51 * s}}, 9 * s, 0, 0},
		"the oldest never expires":     {[]expiring{{30 * s, never}, {4 * s, 6 * s}}, 30 * s, 10 * s, 6 * s},
		"two lives":                    {[]expiring{{18 * s, 2 * s}, {s, 4 * s}}, 18 * s, 5 * s, 2 * s},
		"the sender's clock is behind": {[]expiring{{time.Hour, 5900 * time.Millisecond}}, 4 * s, 10 * s, 5900 * time.Millisecond},
		"the sender's clock is ahead":  {[]expiring{{4*s - time.Hour, 6 * s}, {-time.Hour, 10 * s}}, 4 * s, 10 * s, 6 * s},
	} {
		if life, left := shortestLife(c.head, c.msgAge, time.Minute); life != c.life || left != c.left {
			t.Errorf("%s: a life of %v, and %v left", name, life, left)
		}
	}
}
