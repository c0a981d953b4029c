package wording

import (
	"fmt"
	"strings"
	"testing"
)

func TestAlike_GroupsTextsThatDifferOnlyInTheName(t *testing.T) {
	t.Parallel()
	var a Alike
	for _, queue := range []string{"Q", "A", "QM1"} {
		a.Add(queue, "on QM1: ALTER QLOCAL('"+queue+"')")
	}
	got := ""
	for _, g := range a.Groups {
		got += fmt.Sprintln(g.Queues, g.Text())
	}
	if want := "[Q A] on QM1: ALTER QLOCAL('<queue>')\n[QM1] on QM1: ALTER QLOCAL('QM1')\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSomeQueues(t *testing.T) {
	t.Parallel()
	all := strings.Split("ABCDEFGHI", "")
	for n, want := range map[int]string{2: "A, B", 5: "5 queues (A, B and 3 more)", 7: "7 queues (all except H, I)", 9: "all 9 queues"} {
		if got := SomeQueues(all[:n], all, 2); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
