package situations

import (
	"strings"
	"testing"
	"time"
)

func TestClockSetBack_OutageGoesOn(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, keys, before, after, want string }{
		{"the move and the alert", "redistribute: true", "1/0 0/1 0/2", "0/3x5", "M!"},
		{"the trial", "", "1/0/0g 1/2/10 1/4/20 1/6/30 1/6/99", "1/6/99x12", "t"},
	} {
		for _, restarts := range []bool{false, true} {
			b := newOutageBench(t, c.keys)
			b.play(c.before)
			b.last.At = b.last.At.Add(-time.Hour)
			if restarts {
				b.restart()
			}
			if got := b.play(c.after); !strings.Contains(got, c.want) {
				t.Errorf("%s, restart %v: %s lacks %s", c.name, restarts, got, c.want)
			}
		}
	}
}

func TestClockSetBack_ActAgainGoesOn(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n  - {name: S, watch: {queue: DCQ1}, formula: IPPROCS == 0, for: 1 sample, sample: 5m, act_again: {after: 15m}, actions: [{put: disabled}]}\n")
	b.tick('T')
	b.n -= 12 // an hour
	for range 5 {
		b.tick('T')
	}
	if len(b.sent) != 2 {
		t.Errorf("the edges are %s, want the opening and one repeat", b.edges())
	}
}

func TestClockSetBack_CronLineRestsForTwoTimesAtMost(t *testing.T) {
	t.Parallel()
	for line, wantsRun := range map[string]bool{"*/5 * * * *": true, "0 3 * * *": false} {
		b := newEvaluatorBench(t, "version: 3\ndefaults: {sample: 5m, for: 1 sample}\ntimezone: UTC\nsituations:\n  - {name: S, watch: {queue: Q}, formula: IPPROCS == 0, sample: '"+line+"'}\n")
		s := b.evaluator.live[0]
		s.nextDue = s.Schedule.Next(benchStart, benchStart) // at 03:33
		hasRun := false
		for minutes := range 40 {
			hasRun = b.evaluator.markDue(benchStart.Add(time.Duration(minutes-60)*time.Minute), maxCronDelay) || hasRun
		}
		if hasRun != wantsRun {
			t.Errorf("%s has run: %v", line, hasRun)
		}
	}
}
