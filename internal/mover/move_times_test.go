package mover

import (
	"testing"
	"time"
)

func TestMover_LastMoveTimes(t *testing.T) {
	t.Parallel()
	m := &Mover{}
	if m.times.beginUnit("BASE")(false); len(m.LastMoveTimes()) != 0 {
		t.Errorf("a unit that took no message: %v", m.LastMoveTimes())
	}
	end := m.times.beginUnit("BASE")
	begin := time.Now()
	if m.LastMoveTimes()["BASE"].Before(begin) {
		t.Errorf("during a unit: %v", m.LastMoveTimes())
	}
	if end(true); m.LastMoveTimes()["BASE"].Before(begin) {
		t.Errorf("after a unit: %v", m.LastMoveTimes())
	}
}
