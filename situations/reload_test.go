package situations

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/sample"
)

// drawRules draws a rule file with up to two situations over the queues A, B and C.
// Any of its keys may differ from one file to the next.
func drawRules(rt *rapid.T) string {
	pick := func(what string, from ...string) string { return rapid.SampledFrom(from).Draw(rt, what) }
	var b strings.Builder
	b.WriteString("version: 3\ndefaults: {sample: 5m, for: 1 sample}\n")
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

// tickIdle runs one scheduled tick over the queues A, B and C. The queues named in idle have no reader.
func (b *evaluatorBench) tickIdle(idle string) {
	b.n++
	b.at = benchStart.Add(time.Duration(b.n) * 5 * time.Minute)
	var rows []sample.Row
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

// intentLog lists the intents, sorted and without ids, because a restart may change the ids and the order
// within a tick.
func (b *evaluatorBench) intentLog() string {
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

// Changed rules have the same effect whether a running daemon reloads them or a daemon starts with them.
// In both cases the old rules are gone, but the state of their items remains.
func TestProperty_ChangedRules_ReloadAndRestartAgree(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		rules := drawRules(rt)
		up, down := newEvaluatorBench(t, rules), newEvaluatorBench(t, rules)
		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			if rapid.IntRange(0, 2).Draw(rt, "edit") == 0 {
				rules = drawRules(rt)
				up.change(rules, false)
				down.change(rules, true)
			}
			idle := rapid.SampledFrom([]string{"", "A", "B", "AB", "ABC"}).Draw(rt, "idle")
			up.tickIdle(idle)
			down.tickIdle(idle)
			if up.intentLog() != down.intentLog() {
				rt.Fatalf("after these rules\n%s\na reload does\n%s\na restart does\n%s", rules, up.intentLog(), down.intentLog())
			}
		}
	})
}

const firstItemRule = `version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - name: idle
    distribution: [%s]
    act_on: first_item
    watch: {queue: "?"}
    formula: IPPROCS == 0
    actions: [{put: DISABLED}]
    on_clear: revert
`

func TestEvaluator_DistributionChanged_Reverts(t *testing.T) {
	t.Parallel()
	for _, down := range []bool{false, true} {
		b := newEvaluatorBench(t, fmt.Sprintf(firstItemRule, "QM2"))
		b.tickIdle("A")
		b.change(fmt.Sprintf(firstItemRule, "QM3"), down)
		b.tickIdle("A")
		if got, want := b.edges(), "idle open, idle clear"; got != want {
			t.Errorf("down %v: edges %q, want %q", down, got, want)
		}
	}
}

func TestEvaluator_FirstItem_StaysTheOnlyOneAfterAChange(t *testing.T) {
	t.Parallel()
	for _, down := range []bool{false, true} {
		b := newEvaluatorBench(t, fmt.Sprintf(firstItemRule, "QM2"))
		b.tickIdle("B")
		b.change(fmt.Sprintf(firstItemRule, "QM2, QM3"), down)
		b.tickIdle("ABC")
		b.tickIdle("ABC")
		if got, want := b.edges(), "idle open"; got != want {
			t.Errorf("down %v: edges %q, want %q", down, got, want)
		}
		b.tickIdle("AC") // B has a reader again: the next one may act
		b.tickIdle("AC")
		if got, want := b.edges(), "idle open, idle clear, idle open"; got != want {
			t.Errorf("down %v: edges %q, want %q", down, got, want)
		}
	}
}

// change replaces the rules, by a restart if down is set and otherwise by a reload.
func (b *evaluatorBench) change(rules string, down bool) {
	b.rules = mustLoad(b.t, rules)
	if down {
		b.restart()
		return
	}
	b.evaluator.reload(b.rules, b.at)
}

// An edit resets the count of samples, even if the edit is undone before a restart.
func TestEvaluator_EditUndone_OldCountIsGone(t *testing.T) {
	t.Parallel()
	const text = `{version: 3, defaults: {sample: 5m}, situations: [{name: idle, watch: {queue: A}, formula: %s, for: 2 samples, actions: [{put: DISABLED}]}]}`
	first, edited := fmt.Sprintf(text, "IPPROCS == 0"), fmt.Sprintf(text, "IPPROCS < 1")
	for _, restart := range []bool{false, true} {
		b := newEvaluatorBench(t, first)
		b.tickIdle("A")
		b.change(edited, restart)
		b.tickIdle("")
		b.change(first, true)
		if b.tickIdle("A"); len(b.sent) != 0 {
			t.Errorf("edit with restart %v: it acts after one sample: %s", restart, b.intentLog())
		}
		if b.tickIdle("A"); len(b.sent) != 1 {
			t.Errorf("edit with restart %v: after two samples it did %q", restart, b.intentLog())
		}
	}
}

const oldRule = `version: 3
defaults: {sample: 5m, for: 1 sample}
situations:
  - name: %s
    watch: {queue: DCQ1}
    formula: IPPROCS == 0
    actions: [{put: DISABLED}]
    on_clear: revert
%s`

// renamed_from transfers a situation's state on reload and on restart, even if the old rule was disabled.
func TestRename_TransfersState(t *testing.T) {
	t.Parallel()
	for _, how := range []string{"reload", "restart", "disabled", "no renamed_from"} {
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
			case "no renamed_from":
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
			if how == "no renamed_from" {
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
			b.restart() // renamed_from is still in the file
			b.tick('T')
			if got := b.edges(); got != "Old open, New clear, New open" {
				t.Errorf("edges %s", got)
			}
		})
	}
}

func TestReload_ToObserve_OnlyRestores(t *testing.T) {
	t.Parallel()
	const rules = `version: 3
situations:
  - name: idle
    watch: {queue: A}
    formula: IPPROCS == 0
    for: 1 sample
    actions: [{put: DISABLED}]
    on_clear: [{webhook: "http://127.0.0.1/back"}, {put: ENABLED}, {exec: [/bin/true]}, {event: back}]
`
	b := newEvaluatorBench(t, rules)
	b.tickIdle("A")
	b.evaluator.reload(mustLoad(t, rules+"    observe: true\n"), b.at)
	b.tickIdle("A")
	if log := b.intentLog(); !strings.Contains(log, "clear put "+ReasonObserves) {
		t.Error(log)
	}
}
