package daemon

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/apitype"
)

func TestJudgementCache_ExpiresFromTheEndOfTheBuild(t *testing.T) {
	t.Parallel()
	for cost, lifetime := range map[time.Duration]time.Duration{time.Millisecond: 50 * time.Millisecond, time.Minute: longestReuse} {
		synctest.Test(t, func(t *testing.T) {
			var cache judgementCache
			get := func() *sharedJudgement {
				return cache.get(func() *judgeInputs { return &judgeInputs{} }, func() *sharedJudgement {
					time.Sleep(cost)
					return &sharedJudgement{}
				})
			}
			first := get()
			if time.Sleep(lifetime - time.Nanosecond); get() != first {
				t.Errorf("a judgement that took %v has expired early", cost)
			}
			if time.Sleep(time.Nanosecond); get() == first {
				t.Errorf("a judgement that took %v has not expired", cost)
			}
		})
	}
}

func TestJudge_SharesOneJudgementUntilASampleOrAChange(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		d := s.start("a", observeQRules, false)
		s.waitSamples(4)
		j := d.checks.judge
		judgeWhole := func() uint64 {
			synctest.Wait()
			serial := j.whole().Serial
			kept := *j.wholes.latest.Load() // it has taken no virtual time, so it would expire at once
			kept.expires = time.Now().Add(time.Hour)
			j.wholes.latest.Store(&kept)
			return serial
		}
		first := judgeWhole()
		time.Sleep(time.Millisecond)
		d.Status()
		if again := j.brief(); again.Serial != first || j.whole().Serial != first || j.serial.Load() != first || !again.At.Equal(time.Now()) {
			s.t.Errorf("after judgement %d and no change, there are %d; the time is %v", first, j.serial.Load(), again.At)
		}
		_, err := d.Hold("anna", apitype.HoldRequest{Queue: "Q"})
		s.must(err)
		if len(j.brief().Holds) != 1 {
			s.t.Error("the judgement lacks the new hold")
		}
		held := judgeWhole()
		s.waitSamples(1)
		if judgeWhole() == held {
			s.t.Error("the judgement has outlasted a sample")
		}
	})
}
