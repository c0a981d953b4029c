package formula

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/sample"
)

// proposal returns the correction that check suggests for an invalid formula, or "" if there is none.
func proposal(g sample.Group, src string) string {
	_, bad := Compile(sample.TableOf(g), src, sample.Lever{})
	for _, e := range bad {
		for _, h := range e.Help {
			if fixed, ok := strings.CutPrefix(h, "write: "); ok {
				return fixed
			}
		}
	}
	return ""
}

// A proposal is a complete formula with the meaning that the author intended. If the intent is ambiguous,
// there is no proposal.
func TestFormula_Proposals(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		group     sample.Group
		src, want string
	}{
		{sample.GroupQueue, `not CURDEPTH > 5`, `not (CURDEPTH > 5)`},
		{sample.GroupQueue, `!CURDEPTH > 5`, `! (CURDEPTH > 5)`},
		{sample.GroupQueue, `NOT CURDEPTH > 5 AND IPPROCS = 0`, `not (CURDEPTH > 5) and IPPROCS == 0`},
		{sample.GroupQueue, `not CURDEPTH - IPPROCS > 5 or IPPROCS == 0`, `not (CURDEPTH - IPPROCS > 5) or IPPROCS == 0`},
		{sample.GroupQueue, `not IPPROCS`, `IPPROCS == 0`},
		{sample.GroupQueue, `not PUT == "ENABLED"`, `not (PUT == "ENABLED")`},
		{sample.GroupQueue, `not PUT in ["ENABLED"]`, `not (PUT in ["ENABLED"])`},
		{sample.GroupQueue, `IPPROCS is not 0`, `IPPROCS != 0`},
		{sample.GroupQueue, `IPPROCS IS NOT 0 AND PUT IS ENABLED`, `IPPROCS != 0 and PUT == "ENABLED"`},
		{sample.GroupQueue, `IPPROCS and CURDEPTH`, `IPPROCS > 0 and CURDEPTH > 0`},
		{sample.GroupQueue, `IPPROCS in (0, 1)`, `IPPROCS in [0, 1]`},
		{sample.GroupQueue, `PUT IN (ENABLED) and IPPROCS == 0`, `PUT in ["ENABLED"] and IPPROCS == 0`},
		{sample.GroupQueue, `QUEUE == ORDERS.IN and CURDEPTH > 5`, `QUEUE == "ORDERS.IN" and CURDEPTH > 5`},
		{sample.GroupQueue, `QUEUE == DCQ1`, `QUEUE == "DCQ1"`},
		{sample.GroupQueue, `DESCR == "a  b" and curdepth > 5 // deep`, `DESCR == "a  b" and CURDEPTH > 5`},
		{sample.GroupQueue, `QUEUE LK 'ORD*'`, `QUEUE startsWith "ORD"`},
		{sample.GroupQueue, `QUEUE like '%ORD%'`, `QUEUE contains "ORD"`},
		{sample.GroupQueue, `QUEUE LIKE 'A*B'`, ``},
		{sample.GroupQueue, `CURDEPTH > 80 %`, `CURDEPTH > 0.8 * MAXDEPTH`},
		{sample.GroupQueue, `IPPROCS > 80%`, ``},
		{sample.GroupQueue, `MSGAGE > 5m`, `MSGAGE > 300`},
		{sample.GroupQueue, `MSGAGE > "5m"`, `MSGAGE > 300`},
		{sample.GroupQueue, `MSGAGE > 500ms`, ``},
		{sample.GroupQueue, `CURDEPTH > 5m`, ``},
		{sample.GroupChannel, `XQTIME > 5ms`, `XQTIME > 5000`},
		{sample.GroupQueue, `ENABLED`, ``}, // could be a value of PUT or of GET
		{sample.GroupQueue, `Queue_Data.Input_Opens = 0 and CURDEPTH > 5`, `IPPROCS == 0 and CURDEPTH > 5`},
		{sample.GroupQueue, `*IF *VALUE Queue_Data.Input_Opens *EQ 0`, `IPPROCS == 0`},
		{sample.GroupQueue, `*IF ( *VALUE MQSERIES.Queue_Data.Current_Depth *GT 10 *AND *VALUE Queue_Data.Queue_Name *EQ 'DCQ1' )`, `(CURDEPTH > 10 and QUEUE == "DCQ1")`},
		{sample.GroupQueue, `*IF *VALUE Queue_Data.Queue_Name *EQ 'D*'`, ``},
		{sample.GroupQueue, `*IF *MISSING Queue_Data.Queue_Name *EQ ('A')`, ``},
		{sample.GroupQueue, `CURDEPTH > 80% * MAXDEPTH`, `CURDEPTH > 0.8 * MAXDEPTH`},
		{sample.GroupQueue, `MAXDEPTH * 7% <= CURDEPTH`, `MAXDEPTH * 7 / 100 <= CURDEPTH`},
		{sample.GroupQueue, `CURDEPTH >= 7%`, `CURDEPTH >= 7 * MAXDEPTH / 100`},
		{sample.GroupQueue, `CURDEPTH > 80% * QDEPTHHI`, ``},
		{sample.GroupQueue, `CURDEPTH > 0x10%`, ``},
		{sample.GroupHost, `CPU > 80%`, `CPU > 80`},
		{sample.GroupQueue, `DESCR IS NULL`, ``},
		{sample.GroupQueue, `DESCR == “this AND that”`, `DESCR == "this AND that"`},
		{sample.GroupQueue, `TRIGGER == ON`, ``},
		{sample.GroupQueue, `PUT == UNABLED`, ``},
		{sample.GroupQueue, `PUT == DISABLE`, `PUT == "DISABLED"`},
		{sample.GroupQueue, `IPPROCS == 0 and OPEN`, ``},
		{sample.GroupQueue, `IPPROCS or OPPROCS == 0`, ``},
		{sample.GroupQueue, `CURDEPTH and IPPROCS == 0`, `CURDEPTH > 0 and IPPROCS == 0`},
		{sample.GroupQueue, `CHANGE(CURDEPTH)`, `CHANGE(CURDEPTH) != 0`},
		{sample.GroupQueue, `not IPPROCS - OPPROCS`, ``},
		{sample.GroupQueue, `not (IPPROCS + 1) * 2 > (3)`, `not ((IPPROCS + 1) * 2 > (3))`},
		{sample.GroupQueue, `CURDEPTH // 2 > 5`, ``},
		{sample.GroupQueue, `CURDEPTH>IPPROCS&OPPROCS>0`, `CURDEPTH>IPPROCS and OPPROCS>0`},
		{sample.GroupQueue, `GETRATE("5m") < 1`, ``},
		{sample.GroupQueue, `GETRATE() < 1`, `GETRATE < 1`},
		{sample.GroupQueue, `known(GETRATE)`, ``},
		{sample.GroupQueue, `max(IPPROCS, OPPROCS) > 0`, ``},
		{sample.GroupQueue, `QUEUE == ${ORDERS}`, ``},
		{sample.GroupQueue, `QUEUE LK 'A%'`, ``},
		{sample.GroupQueue, `DESCR != "Queue_Data.Queue_Name" and Queue_Data.Input_Opens == 0`, `DESCR != "Queue_Data.Queue_Name" and IPPROCS == 0`},
		{sample.GroupQueue, `*IF *VALUE Queue_Data.Queue_Name *EQ 'D?'`, ``},
		{sample.GroupQueue, `CURDEPTH ≥ 5 && PUT = “ENABLED”`, `CURDEPTH >= 5 && PUT == "ENABLED"`},
	} {
		if got := proposal(c.group, c.src); got != c.want {
			t.Errorf("%s\n got %q\nwant %q", c.src, got, c.want)
		} else if _, err := NewOf(c.group, got, sample.Lever{}); got != "" && err != nil {
			t.Errorf("%s: the proposal %s is refused: %v", c.src, got, err)
		}
	}
}

// A formula written with operators from other languages gets a proposal that evaluates like the original.
func TestProperty_Proposal_KeepsTheMeaning(t *testing.T) {
	t.Parallel()
	habits := []struct{ from, to string }{
		{"==", "="}, {"!=", "<>"}, {">=", "=>"}, {" and ", " AND "}, {" or ", " OR "}, {"not (", "NOT ("}, {"IPPROCS", "ipprocs"}, {"!=", "is not"}, {"in [1, 2, 4100]", "in (1, 2, 4100)"},
	}
	testseed.Check(t, func(t *rapid.T) {
		src := conditionGen(2).Draw(t, "formula")
		want, err := New(src, sample.Lever{})
		if err != nil {
			t.Skip(err)
		}
		written := src
		for _, h := range habits {
			if rapid.Bool().Draw(t, h.to) {
				written = strings.ReplaceAll(written, h.from, h.to)
			}
		}
		if _, err := New(written, sample.Lever{}); err == nil {
			return
		}
		fixed := proposal(sample.GroupQueue, written)
		if fixed == "" {
			return // too long for a proposal
		}
		got, err := New(fixed, sample.Lever{})
		if err != nil {
			t.Fatalf("%s leads to %s, which is refused: %v", written, fixed, err)
		}
		row := sampleRow()
		a := row.Env.(sample.Attributes)
		a.IPPROCS, a.CURDEPTH = rapid.IntRange(0, 5).Draw(t, "IPPROCS"), rapid.IntRange(0, 5000).Draw(t, "CURDEPTH")
		row.Env = a
		if want.Eval(&row) != got.Eval(&row) {
			t.Fatalf("%s is corrected to %s, which evaluates differently from %s", written, fixed, src)
		}
	})
}

// meantCondition is a condition as a user might write it, with its intended meaning as a Go function.
type meantCondition struct {
	text    string
	meaning func(a *sample.Attributes) bool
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
			func(a *sample.Attributes) bool { return is(a.CURDEPTH - n) }}
	case 1, 2:
		return meantCondition{write(`CURDEPTH OP #%`, `CURDEPTH OP # %`, `CURDEPTH OP #% * MAXDEPTH`, `CURDEPTH OP MAXDEPTH * #%`, `PERCENT(CURDEPTH, MAXDEPTH) OP #`),
			func(a *sample.Attributes) bool { return is(100*a.CURDEPTH - n*a.MAXDEPTH) }}
	case 3:
		return meantCondition{write(`CURDEPTH OP #% + 1`, `CURDEPTH - 1 OP #%`, `CURDEPTH OP 1 + #% * MAXDEPTH`),
			func(a *sample.Attributes) bool { return is(100*(a.CURDEPTH-1) - n*a.MAXDEPTH) }}
	case 4:
		return meantCondition{write(`MSGAGE OP #m`, `MSGAGE OP "#m"`, `MSGAGE OP #m0s`, `MSGAGE / 60 OP #`), func(a *sample.Attributes) bool { return is(a.MSGAGE - 60*n) }}
	case 5:
		return meantCondition{write(`IPPROCS`, `(IPPROCS)`, `not not IPPROCS`, `IPPROCS NOT IN (0)`), func(a *sample.Attributes) bool { return a.IPPROCS != 0 }}
	case 6:
		return meantCondition{write(`not IPPROCS`, `!IPPROCS`, `NOT (IPPROCS)`, `IPPROCS in (0)`), func(a *sample.Attributes) bool { return a.IPPROCS == 0 }}
	case 7:
		return meantCondition{write(`not (IPPROCS - BOTHRESH)`, `not IPPROCS - BOTHRESH`), func(a *sample.Attributes) bool { return a.IPPROCS == a.BOTHRESH }}
	case 8:
		return meantCondition{write(`not CURDEPTH OP #`, `NOT (CURDEPTH + 1) - 1 OP (#)`, `! CURDEPTH * 2 OP 2 * #`), func(a *sample.Attributes) bool { return !is(a.CURDEPTH - n) }}
	case 9:
		return meantCondition{write(`DESCR == “a AND b = 5%”`, `DESCR = ‘a AND b = 5%’`, `DESCR LIKE 'a AND*'`, `DESCR IS NOT EMPTY`, `DESCR <> NULL`),
			func(a *sample.Attributes) bool { return a.DESCR != "" }}
	case 10:
		return meantCondition{write(`TRIGGER = yes`, `TRIGGER == ON`, `TRIGGER IN (YES)`, `TRIGGER <> OFF`), func(a *sample.Attributes) bool { return a.TRIGGER == sample.Yes }}
	}
	return meantCondition{write(`QUEUE = ORDERS.IN`, `QUEUE LK 'ORD*'`, `QUEUE like '%.IN'`, `QUEUE IN (ORDERS.IN, X1)`), func(a *sample.Attributes) bool { return a.QUEUE == "ORDERS.IN" }}
}

func drawCondition(t *rapid.T) meantCondition {
	x := drawSimpleCondition(t)
	if rapid.Bool().Draw(t, "simple") {
		return x
	}
	y := drawSimpleCondition(t)
	if rapid.Bool().Draw(t, "and") {
		return meantCondition{x.text + pickOne(t, " and ", " AND ", " & ", "&&") + y.text, func(a *sample.Attributes) bool { return x.meaning(a) && y.meaning(a) }}
	}
	return meantCondition{"NOT (" + x.text + pickOne(t, " or ", " OR ", "|") + y.text + ")", func(a *sample.Attributes) bool { return !x.meaning(a) && !y.meaning(a) }}
}

// sweep calls visit with a queue at every whole percentage of MAXDEPTH, so that each threshold is hit exactly.
func sweep(visit func(a *sample.Attributes, row *sample.Row)) {
	for i := range 2 * 101 {
		size := []int{100, 5000}[i%2]
		a := sample.Attributes{
			CURDEPTH: i / 2 * size / 100, MAXDEPTH: size, MSGAGE: i * 30, IPPROCS: i % 3, BOTHRESH: i / 3 % 3, CLWLPRTY: i % 10,
			QUEUE: []string{"ORDERS.IN", "PAY"}[i/2%2], DESCR: []string{"", "a AND b = 5%"}[i/4%2], TRIGGER: []string{sample.Yes, sample.No}[i/8%2],
		}
		visit(&a, &sample.Row{Env: a})
	}
}

// A formula that check proposes is valid and has the meaning that the author intended.
func TestProperty_Proposal_MeansWhatWasWritten(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		for range 5 {
			written := drawCondition(t)
			fixed := proposal(sample.GroupQueue, written.text)
			if fixed == "" {
				continue
			}
			f, err := New(fixed, sample.Lever{})
			if err != nil {
				t.Fatalf("%s leads to %s, which is refused: %v", written.text, fixed, err)
			}
			sweep(func(a *sample.Attributes, row *sample.Row) {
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

// If check warns that a condition is never (or always) true, no row contradicts the warning.
func TestProperty_ConstantWarning_IsTrue(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		for range 5 {
			left := drawNumber(t, 2)
			comparison := func() string {
				return left + pickOne(t, " == ", " != ", " < ", " <= ", " > ", " >= ") + drawNumber(t, 1)
			}
			f, err := New(comparison()+pickOne(t, " and ", " or ")+comparison(), sample.Lever{})
			if err != nil {
				continue
			}
			for _, w := range Lint(f) {
				if w.Code != "constant" {
					continue
				}
				part, err := New(f.source[w.From:w.To], sample.Lever{})
				if err != nil {
					t.Fatalf("%s: the warning marks %s: %v", f, f.source[w.From:w.To], err)
				}
				sweep(func(a *sample.Attributes, row *sample.Row) {
					if got := part.Eval(row); got == verdictOf(strings.HasSuffix(w.Message, "never true")) {
						t.Fatalf("%s: %s, but it is %s for %+v", f, w.Message, got, *a)
					}
				})
			}
		}
	})
}
