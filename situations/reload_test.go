package situations

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// someRules draws a rule file with up to two situations over the queues A, B and C.
// Any of its keys may differ from one file to the next.
func someRules(rt *rapid.T) string {
	pick := func(what string, from ...string) string { return rapid.SampledFrom(from).Draw(rt, what) }
	var b strings.Builder
	b.WriteString("version: 1\n")
	if pick("file", "rules", "rules", "rules", "rules", "none") == "none" {
		return b.String() + "situations: []\n"
	}
	b.WriteString("situations:\n")
	fmt.Fprintf(&b, "  - name: %s\n", pick("name", "idle", "idle", "idle", "idle\n    renamed_from: other", "other\n    renamed_from: idle"))
	fmt.Fprintf(&b, "    enabled: %s\n", pick("enabled", "true", "true", "true", "false"))
	fmt.Fprintf(&b, "    distribution: [%s]\n", pick("distribution", "QM2", "QM2", "QM2", "QM3"))
	fmt.Fprintf(&b, "    watch: {queue: %s}\n", pick("watch", `"?"`, `"?"`, "[A, B]", "C"))
	fmt.Fprintf(&b, "    act_on: %s\n", pick("act_on", "each_item", "first_item"))
	fmt.Fprintf(&b, "    formula: %s\n", pick("formula", "IPPROCS == 0", "IPPROCS == 0", "IPPROCS < 1"))
	fmt.Fprintf(&b, "    for: %s\n    clear_for: %s\n", pick("for", "1 samples", "2 samples"), pick("clear_for", "1 samples", "2 samples"))
	b.WriteString("    actions: [{put: DISABLED}]\n")
	b.WriteString(pick("on_clear", "    on_clear: revert\n", ""))
	if pick("second", "none", "plain") == "plain" {
		fmt.Fprintf(&b, "  - name: waiting\n    watch: {queue: \"?\"}\n    formula: CURDEPTH > 0\n    for: %s\n    actions: [{event: messages wait}]\n",
			pick("second for", "1 samples", "3 samples"))
	}
	return b.String()
}

// look is one due tick, in which the queues with a letter in idle have no reader.
func (b *evaluatorBench) look(idle string) {
	b.n++
	b.at = benchStart.Add(time.Duration(b.n) * 5 * time.Minute)
	var rows []Row
	for _, name := range []string{"A", "B", "C"} {
		readers := 1
		if strings.Contains(idle, name) {
			readers = 0
		}
		rows = append(rows, queueRow(name, readers))
	}
	out := b.evaluate(completeSample(b.at, rows...))
	b.commit(&out)
	b.evaluator.apply(&out)
}

// done lists the intents, without their ids and the order within a tick: a restart
// may change both.
func (b *evaluatorBench) done() string {
	var out []string
	for _, in := range b.sent {
		line := fmt.Sprintf("%6s %s %s %s", in.At.Sub(benchStart), in.Key.Situation, in.Key.Queue, in.Edge)
		for i := range in.Actions {
			line += " " + string(in.Actions[i].Verb)
		}
		out = append(out, line+" "+in.Reason)
	}
	slices.Sort(out)
	return strings.Join(out, "\n")
}

// Other rules do the same whether a running daemon loads them, or a daemon starts
// with them after it was down: in both cases the old rules are gone, and the state
// of the items is not.
func TestProperty_OtherRules_ReloadAndRestartAgree(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		rules := someRules(rt)
		up, down := newEvaluatorBench(t, rules), newEvaluatorBench(t, rules)
		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			if rapid.IntRange(0, 2).Draw(rt, "edit") == 0 {
				rules = someRules(rt)
				up.change(rules, false)
				down.change(rules, true)
			}
			idle := rapid.SampledFrom([]string{"", "A", "B", "AB", "ABC"}).Draw(rt, "idle")
			up.look(idle)
			down.look(idle)
			if up.done() != down.done() {
				rt.Fatalf("after these rules\n%s\na reload does\n%s\na restart does\n%s", rules, up.done(), down.done())
			}
		}
	})
}

const firstItemRule = `version: 1
situations:
  - name: idle
    distribution: [%s]
    act_on: first_item
    watch: {queue: "?"}
    formula: IPPROCS == 0
    actions: [{put: DISABLED}]
    on_clear: revert
`

func TestEvaluator_DistributionChanged_GivesBack(t *testing.T) {
	t.Parallel()
	for _, down := range []bool{false, true} {
		b := newEvaluatorBench(t, fmt.Sprintf(firstItemRule, "QM2"))
		b.look("A")
		b.change(fmt.Sprintf(firstItemRule, "QM3"), down)
		b.look("A")
		if got, want := b.edges(), "idle open, idle clear"; got != want {
			t.Errorf("down %v: edges %q, want %q", down, got, want)
		}
	}
}

func TestEvaluator_FirstItem_StaysTheOnlyOneAfterAChange(t *testing.T) {
	t.Parallel()
	for _, down := range []bool{false, true} {
		b := newEvaluatorBench(t, fmt.Sprintf(firstItemRule, "QM2"))
		b.look("B")
		b.change(fmt.Sprintf(firstItemRule, "QM2, QM3"), down)
		b.look("ABC")
		b.look("ABC")
		if got, want := b.edges(), "idle open"; got != want {
			t.Errorf("down %v: edges %q, want %q", down, got, want)
		}
		b.look("AC") // B has a reader again: the next one may act
		b.look("AC")
		if got, want := b.edges(), "idle open, idle clear, idle open"; got != want {
			t.Errorf("down %v: edges %q, want %q", down, got, want)
		}
	}
}

// change puts other rules in force: with a reload, or while the daemon is down.
func (b *evaluatorBench) change(rules string, down bool) {
	b.rules = mustLoad(b.t, rules)
	if down {
		b.restart()
		return
	}
	b.evaluator.reload(b.rules, b.at)
}

// An edit starts the count again, also if the edit is taken back before a restart.
func TestEvaluator_EditTakenBack_OldCountIsGone(t *testing.T) {
	t.Parallel()
	const text = `{version: 1, situations: [{name: idle, watch: {queue: A}, formula: %s, for: 2 samples, actions: [{put: DISABLED}]}]}`
	first, edited := fmt.Sprintf(text, "IPPROCS == 0"), fmt.Sprintf(text, "IPPROCS < 1")
	for _, restart := range []bool{false, true} {
		b := newEvaluatorBench(t, first)
		b.look("A")
		b.change(edited, restart)
		b.look("")
		b.change(first, true)
		if b.look("A"); len(b.sent) != 0 {
			t.Errorf("edit with restart %v: it acts after one sample: %s", restart, b.done())
		}
		if b.look("A"); len(b.sent) != 1 {
			t.Errorf("edit with restart %v: after two samples it did %q", restart, b.done())
		}
	}
}

const oldRule = `version: 1
situations:
  - name: %s
    watch: {queue: DCQ1}
    formula: IPPROCS == 0
    actions: [{put: DISABLED}]
    on_clear: revert
%s`

// TestRename_CarriesEverything: by reload and by restart, also while disabled.
func TestRename_CarriesEverything(t *testing.T) {
	t.Parallel()
	for _, how := range []string{"reload", "restart", "disabled", "no name"} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			b := newEvaluatorBench(t, fmt.Sprintf(oldRule, "Old", ""))
			b.tick('T')
			extra := "    renamed_from: Old\n"
			switch how {
			case "disabled":
				b.rules = mustLoad(t, fmt.Sprintf(oldRule, "Old", "    enabled: false\n"))
				b.evaluator.reload(b.rules, b.at)
				b.tick('T')
			case "no name":
				extra = ""
			}
			b.rules = mustLoad(t, fmt.Sprintf(oldRule, "New", extra))
			if how == "restart" {
				b.restart()
			} else {
				b.evaluator.reload(b.rules, b.at)
			}
			var was []string
			for _, c := range b.evaluator.unstored.changes {
				if c.Was != "" {
					was = append(was, c.Was+" "+c.Key.Situation)
				}
			}
			b.tick('T')
			if how == "no name" {
				if got := b.edges(); got != "Old open, Old clear, New open" {
					t.Errorf("edges %s", got)
				}
				return
			}
			if fmt.Sprint(was) != "[Old New]" {
				t.Errorf("renamed %v", was)
			}
			b.tick('F')
			if got := b.edges(); got != "Old open, New clear" {
				t.Errorf("edges %s", got)
			}
			for k := range b.store {
				if k.Situation == "Old" {
					t.Errorf("a record of %v is left", k)
				}
			}
			b.restart() // renamed_from still stands there
			b.tick('T')
			if got := b.edges(); got != "Old open, New clear, New open" {
				t.Errorf("edges %s", got)
			}
		})
	}
}
