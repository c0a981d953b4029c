package ibmmq

import (
	"context"
	"errors"
	"fmt"
	"testing"
)

// changeReporter is a Runner that reports which users changed which queues.
type changeReporter struct {
	script
	changes [][]Change
	fails   error
}

func (a *changeReporter) Abilities() Abilities { return Abilities{Authors: a} }

func (a *changeReporter) Changes(context.Context) ([]Change, error) {
	if a.fails != nil || len(a.changes) == 0 {
		return nil, a.fails
	}
	next := a.changes[0]
	a.changes = a.changes[1:]
	return next, nil
}

// The latest change of a queue determines Automated. It applies to two samples, because its event may be
// read before a sample shows the change.
func TestSample_Automated(t *testing.T) {
	t.Parallel()
	run := &changeReporter{script: script{answers: map[string]string{"DISPLAY QMGR": aboutQM2}}, changes: [][]Change{
		{{"A", "ansible"}, {"B", "ansible"}, {"B", "anna"}}, {}, {{"A", "anna"}}, {},
	}}
	c, err := Open(context.Background(), run, Options{QMgr: "QM2"})
	if err != nil {
		t.Fatal(err)
	}
	need := Need{Queues: []string{"*"}, Automation: []string{"ansible"}}
	for i, want := range []string{"map[A:true B:false]", "map[A:true B:false]", "map[A:false]", "map[A:false]", "map[]"} {
		if got := fmt.Sprint(takeSample(t, c, need).Automated); got != want {
			t.Errorf("sample %d: %s, want %s", i, got, want)
		}
	}
	run.fails = errors.New("not authorized")
	if s := takeSample(t, c, need); len(s.Automated) > 0 || len(s.Problems) == 0 {
		t.Errorf("%+v", s)
	}
}
