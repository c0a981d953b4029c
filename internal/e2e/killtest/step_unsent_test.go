package killtest

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// The daemon is killed after it has stored an attempt, and before it writes the start line. An operator then sets the
// value that the rule wanted. That value must outlast the situation.
func TestKill_BeforeTheStartLine_AnOperatorsValueStays(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	a := &cycle{stepEnv: newStepEnv(t, ruleVariant{attr: "PUT", rule: whenIdle("{put: DISABLED}", "revert")})}
	doomed := newKiller(1)
	doomed.only = &point{pointJournal, "put started"}
	doomed.arm()
	first := doomed.spawn(t, program.Command(t, a.qm2.Data, "situationd", "run", "--config", filepath.Join(a.dir, "d2.yaml")))
	proctest.WaitFor(t, "the kill", func() (bool, error) { return doomed.hasKilled(), nil })
	first.Kill()
	a.qm2.MQSC(t, "ALTER QLOCAL(Q) PUT(DISABLED)")

	a.start(t, 0)
	lowering := a.awaitResult(t, "put")
	a.openReader(t)
	revert := a.awaitResult(t, "revert")
	if lowering != journal.NoChange || revert != journal.NoChange {
		t.Errorf("the lowering ended as %s, and the revert as %s", lowering, revert)
	}
	if got, err := a.value(t); got != "DISABLED" {
		t.Errorf("the operator's PUT(DISABLED) has become %q: %v", got, err)
	}
}

// awaitResult waits until an action with that verb has succeeded, and returns its result.
func (s *stepEnv) awaitResult(t *testing.T, verb string) (result journal.Result) {
	t.Helper()
	proctest.WaitFor(t, "the result of "+verb, func() (bool, error) {
		lines := s.journal(t)
		i := slices.IndexFunc(lines, func(l journal.Entry) bool {
			hasSucceeded := l.Result == journal.Done || l.Result == journal.NoChange
			return hasSucceeded && strings.HasPrefix(l.Action, verb)
		})
		if i < 0 {
			return false, nil
		}
		result = lines[i].Result
		return true, nil
	})
	return result
}
