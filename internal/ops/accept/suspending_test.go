package accept

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	usualDelay  = 5 * time.Second
	suspendStep = "suspending and resuming"
)

var suspendingSteps = []string{suspendStep, "local puts while suspended"}

func wantStep(t *testing.T, step Step, result Result, text string) {
	t.Helper()
	if step.Result != result || !strings.Contains(step.Text, text) {
		t.Errorf("%s; want %s with %q", step, result, text)
	}
}

func TestRun_DelayedCluster_PassesAndReportsTheDelay(t *testing.T) {
	t.Parallel()
	withDelayedCluster(t, usualDelay, "", func(t *testing.T, s *testCluster) {
		steps := s.run(t.Context(), engineSteps...)
		allPassed(t, steps)
		for name, text := range map[string]string{
			"a published priority": "was visible on QM2 within 5.",
			suspendStep:            "RESUME was visible on QM2 within 5.",
			"the weight of QTIME":  "a weight of 25 %",
		} {
			wantStep(t, steps[slices.IndexFunc(steps, func(s Step) bool { return s.Name == name })], Passed, text)
		}
		s.wantSuspended("NO")
	})
}

func TestRun_SlowCluster_FailsAndResumes(t *testing.T) {
	t.Parallel()
	withDelayedCluster(t, slowestChange+time.Second, "", func(t *testing.T, s *testCluster) {
		steps := s.run(t.Context(), "a published priority", suspendStep)
		wantStep(t, steps[1], Failed, "but the daemon waits only 10s")
		wantStep(t, steps[2], Failed, "SUSPEND was visible on QM2 within 11.")
		wantStep(t, steps[2], Failed, "RESUME was visible on QM2 within 11.")
		s.wantSuspended("NO")
	})
}

func TestSuspending_IsSkippedWithoutTouchingTheQueueManager(t *testing.T) {
	t.Parallel()
	wantSkipped := func(t *testing.T, s *testCluster, steps []Step, text, suspended string) {
		t.Helper()
		wantStep(t, steps[1], Skipped, text)
		wantStep(t, steps[2], Skipped, text)
		if len(s.membership) > 0 {
			t.Errorf("the test has sent %v", s.membership)
		}
		s.wantSuspended(suspended)
	}
	withTestCluster(t, "", func(t *testing.T, s *testCluster) {
		o := Options{Site: s.site("QM2"), Other: s.site("QM3"), Daemon: s, Moves: true}
		list := slices.DeleteFunc(slices.Clone(checks), func(c check) bool { return !slices.Contains(suspendingSteps, c.name) })
		wantSkipped(t, s, runChecks(t.Context(), o, list), "add --suspend", "NO")

		s.onCommand = failing("SUSPEND", 2, "AMQ8135E: Not authorized.")
		wantSkipped(t, s, s.run(t.Context(), suspendingSteps...), "the authority CHG on QM2", "NO")

		s.must("QM2", "SUSPEND QMGR CLUSTER(C1)")
		s.membership = nil
		wantSkipped(t, s, s.run(t.Context(), suspendingSteps...), "QM2 was already suspended in C1", "YES")
	})
}

// failing returns an onCommand under which a verb fails a number of times.
func failing(verb string, times int, answer string) func(string) error {
	return func(text string) error {
		if !strings.HasPrefix(text, verb) || times == 0 {
			return nil
		}
		times--
		return errors.New(answer)
	}
}

// The interruption comes before the suspension shows, while it lasts, and while the RESUME is on its way.
func TestSuspending_Interrupted_Resumes(t *testing.T) {
	t.Parallel()
	for _, after := range []time.Duration{0, usualDelay / 2, usualDelay * 3 / 2, usualDelay * 5 / 2} {
		withDelayedCluster(t, usualDelay, "", func(t *testing.T, s *testCluster) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			lostHelper := failing("RESUME", 1, "the helper has ended")
			s.onCommand = func(text string) error {
				if strings.HasPrefix(text, "SUSPEND") {
					time.AfterFunc(after, cancel)
				}
				return lostHelper(text)
			}
			steps := s.run(ctx, "local puts while suspended")
			wantStep(t, steps[1], Failed, "interrupted")
			wantStep(t, steps[2], Passed, "nothing of the test is left")
			s.wantSuspended("NO")
		})
	}
}

func TestSuspending_AnswerIsLost_Resumes(t *testing.T) {
	t.Parallel()
	withDelayedCluster(t, usualDelay, "", func(t *testing.T, s *testCluster) {
		s.onCommand = func(text string) error {
			if !strings.HasPrefix(text, "SUSPEND") {
				return nil
			}
			_, err := s.cluster.QMgr("QM2").Command(t.Context(), text)
			return errors.Join(err, errors.New("MQRC_CONNECTION_BROKEN"))
		}
		wantStep(t, s.run(t.Context(), suspendStep)[1], Failed, "MQRC_CONNECTION_BROKEN")
		s.wantSuspended("NO")
	})
}

func TestSuspending_ResumeKeepsFailing_NamesTheCommand(t *testing.T) {
	t.Parallel()
	withTestCluster(t, "", func(t *testing.T, s *testCluster) {
		s.onCommand = failing("RESUME", -1, "MQRC_Q_MGR_NOT_AVAILABLE")
		steps := s.run(t.Context(), suspendingSteps...)
		const remedy = "QM2 may still be suspended; run RESUME QMGR CLUSTER('C1') there"
		wantStep(t, steps[1], Failed, remedy)
		wantStep(t, steps[2], Skipped, "could not be resumed")
		wantStep(t, steps[3], Failed, remedy)
	})
}

func TestSuspendAuthority_ReportsTheRightsAndTheAnswer(t *testing.T) {
	t.Parallel()
	withTestCluster(t, "", func(t *testing.T, s *testCluster) {
		for _, c := range []struct {
			rights   string
			refusals int
			result   Result
			text     string
		}{
			{"CHG DSP", 0, Passed, "accepted SUSPEND QMGR from a user with CHG,DSP on the queue manager, so SUSPEND does not need the group mqm"},
			{"CHG DSP", 1, Failed, "so CHG does not suffice"},
			{"DSP", 0, Passed, "neither CHG nor"},
			{"DSP", 1, Skipped, "refused SUSPEND QMGR from a user with DSP"},
			{"ALL", 0, Passed, "only a run as another user"},
			{"ALL", 1, Failed, "an administrator's authorities"},
			{"", 0, Skipped, "does not show"},
		} {
			s.rights, s.onCommand = c.rights, failing("SUSPEND", c.refusals, "AMQ8135E: Not authorized.")
			wantStep(t, s.run(t.Context(), suspendStep, "the authority for SUSPEND")[2], c.result, c.text)
		}
	})
}
