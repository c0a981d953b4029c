package killtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
)

// expectation is the result that the journal must record for an attempt that a kill interrupted.
type expectation struct {
	attempt string
	result  journal.Result
	why     string
}

func attemptOf(l *journal.Entry) string { return fmt.Sprintf("%s attempt %d", l.ID, l.Attempt) }

// unfinishedAttempts returns the attempts that have started but not ended, each with its "started" line.
func unfinishedAttempts(lines []journal.Entry) map[string]journal.Entry {
	open := map[string]journal.Entry{}
	for _, l := range lines {
		switch l.Result {
		case "started":
			open[attemptOf(&l)] = l
		case "done", "failed", "in_doubt", "superseded":
			delete(open, attemptOf(&l))
		}
	}
	return open
}

// noteExpectations inspects the state that a killed daemon left. An interrupted attempt must end as done if its
// change was made, and as in_doubt otherwise.
func (a *cycle) noteExpectations(t *testing.T) {
	t.Helper()
	for attempt, l := range unfinishedAttempts(a.journal(t)) {
		e := expectation{attempt, "in_doubt", "it was under way"}
		if l.After != nil {
			// The first word is the lever's attribute.
			after, _, _ := strings.Cut(*l.After, " ")
			got, err := a.value(t)
			if err != nil {
				t.Fatal(err)
			}
			if e.why = "the change was not made"; got == after {
				e.result, e.why = "done", "the change was made"
			}
		}
		a.expects = append(a.expects, e)
	}
}

// checkJournal checks the journal of the whole cycle, and the webhooks and programs that ran.
func (a *cycle) checkJournal(t *testing.T) {
	t.Helper()
	proctest.WaitFor(t, "nothing lowered", func() (bool, error) {
		a.restartIfKilled(t) // the daemon may have been killed before it stored its last change
		out := proctest.Do(t, program.Command(t, a.qm2.Data, "situationd", "lowered", "--qmgr", "QM2"), "")
		if !strings.Contains(out.Stdout, "nothing is lowered") {
			return false, fmt.Errorf("%s%s", out.Stdout, out.Stderr)
		}
		return true, nil
	})
	lines := a.journal(t)
	ends, starts, done := map[string][]journal.Result{}, map[string]int{}, map[string]int{}
	for i := range lines {
		l := &lines[i]
		switch l.Result {
		case "started":
			starts[attemptOf(l)]++
		case "done", "failed", "in_doubt", "superseded":
			ends[attemptOf(l)] = append(ends[attemptOf(l)], l.Result)
		}
		if l.Result == "done" {
			done[l.ID]++
		}
		if l.Result == "failed" {
			t.Errorf("failed: %s: %s", l.Action, l.Reason)
		}
	}
	for attempt, n := range starts {
		if n != 1 || len(ends[attempt]) != 1 {
			t.Errorf("%s started %d times and ended with %v", attempt, n, ends[attempt])
		}
	}
	for id, n := range done {
		// A redistribution runs again to check for more messages.
		if n != 1 && !a.moves {
			t.Errorf("%s was done %d times", id, n)
		}
	}
	for _, e := range a.expects {
		if got := ends[e.attempt]; len(got) != 1 || got[0] != e.result {
			t.Errorf("%s ended with %v, want %s: %s", e.attempt, got, e.result, e.why)
		}
	}
	a.checkHooksAndPrograms(t, starts)
	if t.Failed() {
		for _, l := range lines {
			t.Log(l.Time.Format("05.000"), l.ID, l.Attempt, l.Edge, l.Action, l.Result, l.Reason)
		}
	}
}

// checkHooksAndPrograms checks that no program or webhook ran more often than the journal records, and that no
// two programs ran at once.
func (a *cycle) checkHooksAndPrograms(t *testing.T, starts map[string]int) {
	t.Helper()
	attempts := map[string]int{}
	for attempt := range starts {
		id, _, _ := strings.Cut(attempt, " ")
		attempts[id]++
	}
	a.mu.Lock()
	for id, n := range a.hooks {
		if n > attempts[id] {
			t.Errorf("webhook %s was called %d times in %d attempts", id, n, attempts[id])
		}
	}
	clear(a.hooks)
	a.mu.Unlock()
	ran, err := os.ReadFile(filepath.Join(a.dir, "ran"))
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	if strings.Contains(string(ran), "overlap") {
		t.Error("a program began while that of the previous attempt was still running")
	}
	if n := strings.Count(string(ran), "begun"); n > len(starts) {
		t.Errorf("%d programs ran in %d attempts", n, len(starts))
	}
}

// The daemon is killed before each of its side effects in turn: each state transaction, journal line, command,
// unit of work, program and HTTP post. After the restart, the queue must be as the rule demands, every message
// must exist once, and the journal must record how the interrupted attempt ended.
// The short form tests one point for each rule variant.
func TestKill_DaemonAtEveryStep(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	r := testseed.Rand(t)
	counts := make(chan map[string]int, len(ruleVariants))
	t.Run("variants", func(t *testing.T) {
		for _, w := range ruleVariants {
			first, most := 1, 1
			if *rounds > 0 {
				most = 1000
			} else {
				first = 1 + r.IntN(12)
			}
			seed := r.Uint64()
			t.Run(w.name, func(t *testing.T) {
				t.Parallel()
				counts <- killAtEveryStep(t, newStepEnv(t, w), first, most, seed)
			})
		}
	})
	close(counts)
	all, played := map[string]int{}, 0
	for c := range counts {
		played++
		for kind, n := range c {
			all[kind] += n
		}
	}
	if played == 0 {
		t.Skip("no variant was run")
	}
	t.Logf("killed at %v", all)
	for _, kind := range []string{pointState, pointJournal, pointCommand, pointMove, pointProgram, pointPost, "again"} {
		if *rounds > 0 && all[kind] == 0 {
			t.Errorf("no kill at a point of the kind %s", kind)
		}
	}
}

// killAtEveryStep runs one cycle for each point, from first on, until there are no more points or most cycles
// have run. In the long form every third daemon is killed again after its restart.
func killAtEveryStep(t *testing.T, s *stepEnv, first, most int, seed uint64) map[string]int {
	counts := map[string]int{}
	for n := first; n < first+most && !t.Failed(); n++ {
		second := 0
		if most > 1 && n%3 == 0 {
			second = 1 + int((seed+uint64(n)*7)%11)
		}
		killedAt := s.runCycle(t, n, second)
		if len(killedAt) == 0 {
			t.Logf("no point %d", n)
			break
		}
		for i, p := range killedAt {
			counts[p.kind]++
			if i > 0 {
				counts["again"]++
			}
		}
		t.Logf("killed at point %d, before %v", n, killedAt)
	}
	return counts
}
