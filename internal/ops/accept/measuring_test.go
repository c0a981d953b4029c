package accept

import (
	"context"
	"strings"
	"testing"
	"time"
)

func TestKilledReader_ReportsHowLongItsHandleLingers(t *testing.T) {
	t.Parallel()
	withTestCluster(t, "", func(t *testing.T, s *testCluster) {
		for linger, want := range map[time.Duration]Result{0: Passed, 10 * time.Second: Passed, 20 * time.Second: Failed} {
			s.linger = linger
			step := s.run(t.Context(), "a killed reader")[1]
			wantStep(t, step, want, "finds a dead reader that much later")
			if excess := step.Measured["handle_seconds"] - linger.Seconds(); excess < 0 || excess > maxPoll.Seconds() {
				t.Errorf("measured %v, want %s", step.Measured, linger)
			}
		}
	})
}

func TestKilledReader_Interrupted_LeavesNoQueue(t *testing.T) {
	t.Parallel()
	withTestCluster(t, "", func(t *testing.T, s *testCluster) {
		s.linger = 10 * time.Second
		ctx, cancel := context.WithTimeout(t.Context(), s.linger/2)
		defer cancel()
		steps := s.run(ctx, "a killed reader")
		wantStep(t, steps[1], Failed, "interrupted")
		wantStep(t, steps[2], Passed, "nothing of the test is left")
	})
}

func TestCommandTime_SeparatesCommandAndReply(t *testing.T) {
	t.Parallel()
	withTestCluster(t, "", func(t *testing.T, s *testCluster) {
		const ms = time.Millisecond
		for _, c := range []struct {
			command, reply time.Duration
			result         Result
			text           string
		}{
			{7 * ms, 2 * ms, Passed, "takes 7.0 ms, and each reply another 2.00 ms; the manual's figures assume 10 ms and 4 ms"},
			{7 * ms, 5 * ms, Passed, "can take longer here"},
			{300 * ms, ms, Failed, "the limit"},
			{ms, 120 * ms, Failed, "the limit"},
		} {
			s.onCommand = func(text string) error {
				if strings.Contains(text, timedPrefix+"*") {
					return pause(t.Context(), c.command+timedQueues*c.reply)
				}
				return pause(t.Context(), c.command+c.reply)
			}
			step := s.run(t.Context(), "the time of a command")[1]
			wantStep(t, step, c.result, c.text)
			if step.Measured["command_seconds"] != c.command.Seconds() || step.Measured["reply_seconds"] != c.reply.Seconds() {
				t.Errorf("measured %v, want %+v", step.Measured, c)
			}
		}
	})
}
