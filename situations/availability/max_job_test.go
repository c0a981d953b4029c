package availability

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/presence"
)

var overrun = presence.IdleMarks{Looked: true, Overran: true}

// disconnects plays up to 20 overruns, and returns how many lower the instance. readersAt gives IPPROCS at each.
func (p *pacedInstance) disconnects(t *testing.T, readersAt func(n int) int) (n int) {
	p.rule.MaxJob = time.Second
	for ; n < 20; n++ {
		p.at = p.at.Add(2 * time.Minute)
		p.readers = readersAt(n)
		if !p.sample(overrun, presence.Idle) {
			break
		}
		p.readers--
		p.sample(overrun, presence.Idle) // the mark outlasts the disconnect
		p.restart(t)
		p.lasts(readerIdle, presence.Idle)
		p.sample(presence.IdleMarks{})
		p.restart(t)
	}
	return n
}

func TestMaxJob_CountsOnlyIfTheReaderComesBack(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		readersAt func(int) int
		want      int
	}{
		"one reader that reconnects":    {func(int) int { return 1 }, LoweringBudget},
		"ten readers that reconnect":    {func(int) int { return 10 }, LoweringBudget},
		"threads that stay away":        {func(n int) int { return 30 - n }, 20},
		"readers that return in pairs":  {func(n int) int { return 10 - n%2 }, 2 * LoweringBudget},
		"a hang after five slow jobs":   {func(n int) int { return 30 - max(n-5, 0) }, 20},
		"a hang after the budget's end": {func(n int) int { return 30 - max(n-6, 0) }, LoweringBudget},
	} {
		p := newPacedInstance()
		got := p.disconnects(t, tt.readersAt)
		isPaused := !p.Newest.ToIdle.MaxJobPausedUntil(&p.rule).IsZero()
		if got != tt.want || isPaused != (tt.want < 20) {
			t.Errorf("%s: %d lowerings, want %d; paused: %v", name, got, tt.want, isPaused)
		}
	}
}

func TestMaxJob_EndsAJobThatOutlastsItsReceiver(t *testing.T) {
	t.Parallel()
	p := newPacedInstance()
	p.rule.MaxJob = time.Second
	p.readers = 0
	if !p.sample(overrun, presence.Idle) || !p.stage.Overran {
		t.Errorf("the stage is %+v", p.stage)
	}
}

func TestMaxJob_ResumesAtTheStatedTime(t *testing.T) {
	t.Parallel()
	for _, isReleasedState := range []bool{false, true} {
		p := newPacedInstance()
		p.disconnects(t, func(int) int { return 1 })
		until := p.Newest.ToIdle.MaxJobPausedUntil(&p.rule)
		if isReleasedState {
			p.Newest.ToIdle.MaxJobEnded = 0
			p.restart(t)
		}
		p.at = p.at.Add(10 * time.Minute)
		if !p.sample(messageDue, presence.Idle) { // a lowering of to_idle must not prolong the pause
			t.Fatal("to_idle pauses too")
		}
		p.lasts(readerIdle, presence.Idle)
		p.at = until.Add(-2 * time.Second)
		early := p.sample(overrun, presence.Idle)
		if inTime := p.sample(overrun, presence.Idle); early || !inTime {
			t.Errorf("state of 0.10.0: %v; lowered before the end of the pause: %v, and at its end: %v", isReleasedState, early, inTime)
		}
	}
}

func TestMaxJob_KeepsTheInstanceLoweredBesideIdleThreads(t *testing.T) {
	t.Parallel()
	p := newPacedInstance()
	p.rule.MaxJob = time.Second
	p.readers = 10
	p.sample(overrun, presence.Idle)
	if !p.sample(presence.IdleMarks{Looked: true, ReaderIdle: true, Overran: true}, presence.Idle) {
		t.Error("restored before the next reader's disconnect")
	}
	if p.sample(readerIdle, presence.Idle) {
		t.Error("still lowered after it")
	}
}
