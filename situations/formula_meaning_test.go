package situations

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// meantCondition is a condition as somebody might write it, with its meaning in Go.
type meantCondition struct {
	text    string
	meaning func(a *Attributes) bool
}

func pickOne[T any](t *rapid.T, list ...T) T { return rapid.SampledFrom(list).Draw(t, "choice") }

// drawComparison returns a spelling of an operator, and its meaning for the difference of its operands.
func drawComparison(t *rapid.T) (string, func(difference int) bool) {
	meanings := []func(int) bool{
		func(d int) bool { return d == 0 }, func(d int) bool { return d != 0 }, func(d int) bool { return d > 0 },
		func(d int) bool { return d >= 0 }, func(d int) bool { return d < 0 }, func(d int) bool { return d <= 0 },
	}
	spellings := []string{"==,=,===,EQ,is", "!=,<>,≠,NE,IS NOT,!==", ">,GT", ">=,=>,≥,GE", "<,LT", "<=,=<,≤,LE"}
	i := rapid.IntRange(0, len(meanings)-1).Draw(t, "operator")
	return pickOne(t, strings.Split(spellings[i], ",")...), meanings[i]
}

// drawSimpleCondition covers each kind of mistake for which check has a correction.
func drawSimpleCondition(t *rapid.T) meantCondition {
	op, is := drawComparison(t)
	n := rapid.IntRange(1, 100).Draw(t, "number")
	write := func(forms ...string) string {
		return strings.NewReplacer("OP", op, "#", fmt.Sprint(n)).Replace(pickOne(t, forms...))
	}
	switch rapid.IntRange(0, 11).Draw(t, "kind") {
	case 0:
		return meantCondition{write(`CURDEPTH OP #`, `curdepth OP #`, `${CURDEPTH} OP #`, `Queue_Data.Current_Depth OP #`, `CURDEPTH OP "#"`, `(CURDEPTH - 1) + 1 OP (#)`),
			func(a *Attributes) bool { return is(a.CURDEPTH - n) }}
	case 1, 2:
		return meantCondition{write(`CURDEPTH OP #%`, `CURDEPTH OP # %`, `CURDEPTH OP #% * MAXDEPTH`, `CURDEPTH OP MAXDEPTH * #%`, `PERCENT(CURDEPTH, MAXDEPTH) OP #`),
			func(a *Attributes) bool { return is(100*a.CURDEPTH - n*a.MAXDEPTH) }}
	case 3:
		return meantCondition{write(`CURDEPTH OP #% + 1`, `CURDEPTH - 1 OP #%`, `CURDEPTH OP 1 + #% * MAXDEPTH`),
			func(a *Attributes) bool { return is(100*(a.CURDEPTH-1) - n*a.MAXDEPTH) }}
	case 4:
		return meantCondition{write(`MSGAGE OP #m`, `MSGAGE OP "#m"`, `MSGAGE OP #m0s`, `MSGAGE / 60 OP #`), func(a *Attributes) bool { return is(a.MSGAGE - 60*n) }}
	case 5:
		return meantCondition{write(`IPPROCS`, `(IPPROCS)`, `not not IPPROCS`, `IPPROCS NOT IN (0)`), func(a *Attributes) bool { return a.IPPROCS != 0 }}
	case 6:
		return meantCondition{write(`not IPPROCS`, `!IPPROCS`, `NOT (IPPROCS)`, `IPPROCS in (0)`), func(a *Attributes) bool { return a.IPPROCS == 0 }}
	case 7:
		return meantCondition{write(`not (IPPROCS - BOTHRESH)`, `not IPPROCS - BOTHRESH`), func(a *Attributes) bool { return a.IPPROCS == a.BOTHRESH }}
	case 8:
		return meantCondition{write(`not CURDEPTH OP #`, `NOT (CURDEPTH + 1) - 1 OP (#)`, `! CURDEPTH * 2 OP 2 * #`), func(a *Attributes) bool { return !is(a.CURDEPTH - n) }}
	case 9:
		return meantCondition{write(`DESCR == “a AND b = 5%”`, `DESCR = ‘a AND b = 5%’`, `DESCR LIKE 'a AND*'`, `DESCR IS NOT EMPTY`, `DESCR <> NULL`),
			func(a *Attributes) bool { return a.DESCR != "" }}
	case 10:
		return meantCondition{write(`TRIGGER = yes`, `TRIGGER == ON`, `TRIGGER IN (YES)`, `TRIGGER <> OFF`), func(a *Attributes) bool { return a.TRIGGER == Yes }}
	}
	return meantCondition{write(`QUEUE = ORDERS.IN`, `QUEUE LK 'ORD*'`, `QUEUE like '%.IN'`, `QUEUE IN (ORDERS.IN, X1)`), func(a *Attributes) bool { return a.QUEUE == "ORDERS.IN" }}
}

func drawCondition(t *rapid.T) meantCondition {
	x := drawSimpleCondition(t)
	if rapid.Bool().Draw(t, "simple") {
		return x
	}
	y := drawSimpleCondition(t)
	if rapid.Bool().Draw(t, "and") {
		return meantCondition{x.text + pickOne(t, " and ", " AND ", " & ", "&&") + y.text, func(a *Attributes) bool { return x.meaning(a) && y.meaning(a) }}
	}
	return meantCondition{"NOT (" + x.text + pickOne(t, " or ", " OR ", "|") + y.text + ")", func(a *Attributes) bool { return !x.meaning(a) && !y.meaning(a) }}
}

// sweep calls visit for queues of every whole percentage of depth, so that each threshold is met exactly.
func sweep(visit func(a *Attributes, row *Row)) {
	for i := range 2 * 101 {
		size := []int{100, 5000}[i%2]
		a := Attributes{
			CURDEPTH: i / 2 * size / 100, MAXDEPTH: size, MSGAGE: i * 30, IPPROCS: i % 3, BOTHRESH: i / 3 % 3, CLWLPRTY: i % 10,
			QUEUE: []string{"ORDERS.IN", "PAY"}[i/2%2], DESCR: []string{"", "a AND b = 5%"}[i/4%2], TRIGGER: []string{Yes, No}[i/8%2],
		}
		visit(&a, &Row{Env: a})
	}
}

// Property: a formula that check proposes is valid, and means what its writer meant.
func TestProperty_Proposal_MeansWhatWasWritten(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		for range 5 {
			written := drawCondition(t)
			fixed := proposal(GroupQueue, written.text)
			if fixed == "" {
				continue
			}
			f, err := NewFormula(fixed, Lever{})
			if err != nil {
				t.Fatalf("%s leads to %s, which is refused: %v", written.text, fixed, err)
			}
			sweep(func(a *Attributes, row *Row) {
				if got := f.Eval(row); got != verdictOf(written.meaning(a)) {
					t.Fatalf("%s leads to %s, which is %s for %+v", written.text, fixed, got, *a)
				}
			})
		}
	})
}

func drawNumber(t *rapid.T, depth int) string {
	if depth == 0 || rapid.Bool().Draw(t, "plain") {
		return pickOne(t, "CURDEPTH", "MAXDEPTH", "IPPROCS", "CLWLPRTY", "0", "1", "9", "80", "0.5", "-2", "percent(CURDEPTH, MAXDEPTH)")
	}
	return "(" + drawNumber(t, depth-1) + pickOne(t, " + ", " - ", " * ", " / ", " % ") + drawNumber(t, depth-1) + ")"
}

// Property: a condition that check calls never or always true has no other result.
func TestProperty_ConstantWarning_IsTrue(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		for range 5 {
			left := drawNumber(t, 2)
			comparison := func() string {
				return left + pickOne(t, " == ", " != ", " < ", " <= ", " > ", " >= ") + drawNumber(t, 1)
			}
			f, err := NewFormula(comparison()+pickOne(t, " and ", " or ")+comparison(), Lever{})
			if err != nil {
				continue
			}
			for _, w := range lintFormula(f) {
				if w.code != "constant" {
					continue
				}
				part, err := NewFormula(f.source[w.from:w.to], Lever{})
				if err != nil {
					t.Fatalf("%s: the warning marks %s: %v", f, f.source[w.from:w.to], err)
				}
				sweep(func(a *Attributes, row *Row) {
					if got := part.Eval(row); got == verdictOf(strings.HasSuffix(w.message, "never true")) {
						t.Fatalf("%s: %s, but it is %s for %+v", f, w.message, got, *a)
					}
				})
			}
		}
	})
}
