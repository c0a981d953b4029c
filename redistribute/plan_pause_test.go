package redistribute

import (
	"testing"
	"time"
)

func TestPlan_PausedByItsTargets(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_000_000, 0)
	free := State{Depth: 9, Readers: 1, Ready: 1, ReadyKnown: true, BindShown: true}
	paused := func(reason string) State {
		s := free
		s.PausedUntil, s.PauseReason = now.Add(time.Second), reason
		return s
	}
	rules := Rules{Backlog: true, MaxPause: 20 * time.Second}
	p, end := Begin(now, rules, paused(""))
	if prevented := Prevented(rules, free, Routes{Share: map[string]float64{"QM3": 1}}); end != nil || prevented != nil {
		t.Fatalf("beside a reader: %+v, %+v", end, prevented)
	}
	if _, _, ok := p.Next(now.Add(time.Hour)); ok || p.Wait(now) != time.Second || p.Wait(now.Add(time.Hour)) != minPause {
		t.Errorf("a paused run issues a unit (%v), or waits %v", ok, p.Wait(now))
	}
	p.SawAt(now.Add(19*time.Second), free, nil)
	p.SawAt(now.Add(20*time.Second), paused(""), nil)
	if p.SawAt(now.Add(39*time.Second), paused(""), nil); p.Over(now) {
		t.Error("two pauses add up")
	}
	p.SawAt(now.Add(40*time.Second), paused("QM3 is slow"), nil)
	if end := p.Finish(free, nil); !p.Over(now) || end.Outcome != Waiting || end.Reason != "QM3 is slow" {
		t.Errorf("after a long pause: %+v", end)
	}
}

func TestPlan_PausedWhileAReaderEmptiesTheQueue_Ends(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_000_000, 0)
	s := State{Depth: 9, Readers: 1, Ready: 1, ReadyKnown: true, BindShown: true, PausedUntil: now}
	p, _ := Begin(now, Rules{Backlog: true}, s)
	s.Depth, s.PausedUntil = 0, time.Time{}
	if p.SawAt(now, s, nil); !p.Over(now) || p.Finish(s, nil).Outcome != Empty || p.Refused() != 0 {
		t.Errorf("%+v", p)
	}
}
