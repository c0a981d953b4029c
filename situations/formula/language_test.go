package formula

import (
	"fmt"
	"strings"
	"testing"

	"github.com/expr-lang/expr"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/sample"
)

// In the row, MSGAGE is unknown, CURDEPTH is 4100, OPPROCS is 0 and DESCR is blank.
func TestLanguage_UnknownValues(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		src                 string
		spreading, deciding Verdict
	}{
		{`(MSGAGE ?? 0) > 60`, False, False},
		{`(MSGAGE ?? LGETAGE) > 60`, Unknown, Unknown},
		{`(MSGAGE ?? 0) == 0 and MSGAGE != 5`, Unknown, Unknown},
		{`(MSGAGE > 1 and CURDEPTH > 1) ?? false`, False, False},
		{`((CURDEPTH / OPPROCS) ?? 7) == 7`, True, True},
		{`(CHANGE(CURDEPTH) ?? 0) == 0`, True, True},
		{`MSGAGE == nil and nil != CURDEPTH`, True, True},
		{`MSGAGE > 1 ? true : true`, Unknown, Unknown},
		{`CURDEPTH > 1 ? true : MSGAGE > 1`, Unknown, True},
		{`let a = MSGAGE; a > 1 or CURDEPTH > 1`, Unknown, True},
		{`let a = MSGAGE; (a ?? 3) == 3`, True, True},
		{`CURDEPTH != {"A": 5}[QUEUE]`, Unknown, Unknown},
		{`CURDEPTH > ({"A": 9000}[QUEUE] ?? 100)`, True, True},
		{`({"A": MSGAGE, "DCQ1": 5}[QUEUE] ?? 100) == 5`, True, True},
		{`let t = {DCQ1: {depth: 5}}; CURDEPTH > t[QUEUE].depth`, True, True},
		{`let t = {A: {depth: 9000}}; CURDEPTH > (t[QUEUE].depth ?? 1)`, True, True},
		{`QUEUE in ({DCQ1: 1})`, True, True},
		{`int(DESCR) > 1 or CURDEPTH > 1`, Unknown, True},
		{`CURDEPTH > (int(DESCR) ?? 100)`, True, True},
		{`split(QUEUE, ".")[2] != "X"`, Unknown, Unknown},
		{`max(MSGAGE, 1) > 0`, Unknown, Unknown},
		{`any([MSGAGE, CURDEPTH], # > 1)`, Unknown, Unknown},
		{`any([0, 1], CURDEPTH / # > 1)`, True, True},
		{`all([0, 1], CURDEPTH % # < 1)`, Unknown, Unknown},
		{`count([1, 2], MSGAGE > #) == 0`, Unknown, Unknown},
		{`map([1, 2], findLast([1, 4, 2], # > 2)) == [4, 4]`, True, True},
		{`(reduce(["a", "b"], #acc + string(MSGAGE), "") ?? "x") == "x"`, True, True},
		{`any([1], (count([1], MSGAGE > #) ?? 7) == 0)`, False, False},
		{`(TRIGGER ?? "NONE") == "NONE"`, True, True},
		{`any([PUT, DEFBIND], # == "NOTFIXED")`, True, True},
		{`any(["OPEN", "ENABLED"], PUT == # or DEFBIND == #)`, True, True},
		{`let depths = 1..5000; CURDEPTH in depths`, True, True},
		{`CURDEPTH * 1e-3 > 4 and 0x1e-1 == 29`, True, True},
		{`1 == findLastIndex([4, 4, 2, 1], # > 2)`, True, True},
		{`round(CURDEPTH / 1000) in 1..({IN: 4}.IN)`, True, True},
		{`4 == findLast([1, 4, 2], # > 2)`, True, True},
		{`keys({b: 1, c: 1, a: 1}) == ["a", "b", "c"]`, True, True},
		{`CURDEPTH in 1..999999999`, True, True},
		{`floor(log2(CURDEPTH)) == 12`, True, True},
		{`log2(OPPROCS) < 1`, Unknown, Unknown},
		{`merge({DCQ1: 1, A: 2}, {DCQ1: CURDEPTH})[QUEUE] == 4100`, True, True},
		{`QUEUE?.[:2] == "DC"`, True, True},
		{`(len(repeat("abcdefgh", CURDEPTH)) ?? 1) > 0`, Unknown, Unknown}, // out of steps
	} {
		f, err := New(c.src, sample.Lever{})
		if err != nil {
			t.Errorf("%s: %v", c.src, err)
			continue
		}
		row := sampleRow()
		if v2, v3 := f.Eval(&row), WithKnownSideDeciding(f).Eval(&row); v2 != c.spreading || v3 != c.deciding {
			t.Errorf("%s: %s and %s, want %s and %s", c.src, v2, v3, c.spreading, c.deciding)
		}
	}
}

func TestLanguage_Refused(t *testing.T) {
	t.Parallel()
	for src, want := range map[string]string{
		`max(CURDEPTH, "5m") > 1`:                                    "spelled MAX",
		`all([PUT, GET], # == "ENABLE")`:                             `column 22: PUT is never "ENABLE"`,
		`any(["OPEN", "GRUOP"], DEFBIND == #)`:                       `column 14: DEFBIND is never "GRUOP"`,
		`let off = "DISABLE"; PUT == off`:                            "PUT is never",
		`let off = ["DISABLE"]; PUT in off`:                          "PUT is never",
		`"DISABLE" in [PUT, GET]`:                                    "PUT is never",
		`any([PUT, GET], # in ["DISABLE"])`:                          "PUT is never",
		`(PUT ?? "ENABLED") == "DISABLE"`:                            "PUT is never",
		`PUT != {A: "ENABLED", B: "OF"}[QUEUE]`:                      "PUT is never",
		`CURDEPTH > {ENABLE: 1}[PUT]`:                                "PUT is never",
		`CURDEPTH > {A: {n: 1}, B: {n: "2"}}[QUEUE].n`:               "a text",
		`date(DESCR).Year() > 1`:                                     "only constants",
		`QUEUE matches DESCR`:                                        "in quotes",
		`$env.CURDEPTH > 1`:                                          "not an attribute",
		`IPPROCS > 0 and all(1..999, # > 0)`:                         "column 17: the loops",
		`len(-9000000000000000000..9000000000000000000) > 0`:         "too large",
		`len(repeat("x", 40000)) > 0`:                                "too large",
		`fromJSON(repeat("[", 99) + repeat("]", 99)) == 1`:           "too large",
		`let t = {(repeat("x", 30000)): 1}; [t, IPPROCS] == []`:      "too large",
		`ABS(CURDEPTH) > 1`:                                          "spelled abs",
		`CURDEPTH > {A: 1, PAY.IN.2: 1}[QUEUE]`:                      "the key PAY.IN.2 needs quotes",
		`max(CURDEPTH) > 1`:                                          "spelled MAX",
		`MSGAGE > duration("1m")`:                                    "with a duration",
		`MSGAGE > duration("1d").Seconds()`:                          "unknown unit",
		`CURDEPTH > {A: 1, A: 2}[QUEUE]`:                             "twice",
		`CURDEPTH > {A: 1, B: "2"}[QUEUE]`:                           "a text",
		`CURDEPTH > (IPPROCS > 0 ? 1 : "2")`:                         "a text",
		`IPPROCS > 0 ? 1 : 2`:                                        "true or false",
		`IPPROCS > 0 ? 1 : 2.5`:                                      "true or false",
		`{A: 1}[QUEUE] ?? 5`:                                         "true or false",
		`let t = {A: 1}; t[QUEUE]`:                                   "true or false",
		`CURDEPTH > 1; IPPROCS == 0`:                                 "a single condition",
		`percent(CURDEPTH, MAXDEPTH) in 80..90`:                      "whole numbers",
		`any(1..CURDEPTH, # == 3)`:                                   "needs constants",
		`any(1..999999999, # == 3)`:                                  "column 5: this list or text is too large",
		`all(1..99, all(1..99, # > 0))`:                              "too large",
		`let t = groupBy(1..140, #); len(merge(t, t, {A: PUT})) > 1`: "too large",
		`len(repeat(QUEUE, 1000000)) > 1`:                            "too large",
		`len(reduce(1..60, #acc + #acc, QUEUE)) > 1`:                 "too large",
	} {
		if _, err := New(src, sample.Lever{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", src, err, want)
		}
	}
}

func TestLanguage_Explain(t *testing.T) {
	t.Parallel()
	for src, want := range map[string]string{
		`let limit = {DCQ1: 500}; limit[QUEUE] > 200`:                 "[limit[QUEUE] > 200 (500 > 200) -> true]",
		`CURDEPTH > {A: 1, B: 1, C: 1, D: 1, E: 1, F: 1}[QUEUE]`:      "[CURDEPTH > {...}[QUEUE] (4100 > ?) -> unknown]",
		`CURDEPTH > (int(DESCR) ?? 7)`:                                "(4100 > 7) -> true]",
		`CURDEPTH > int(QUEUE)`:                                       "invalid operation: int(DCQ1)) -> unknown]",
		`(IPPROCS > 0 ? 1 : MSGAGE) == 1`:                             "(1 == 1) -> true]",
		`(if IPPROCS > 0 { 1 } else { 2 }) == 1`:                      " (if IPPROCS > 0 { 1 } else { 2 }) == 1 (1 == 1)",
		`[1, 2][0] < len(QUEUE[1:])`:                                  "[[1, 2][0] < len(QUEUE[1:]) (1 < 3)",
		`"DC" == QUEUE[:2]`:                                           `["DC" == QUEUE[:2] (`,
		`{A: true}[QUEUE]`:                                            "[{A: true}[QUEUE] (",
		`any([1], {# > 0}) and true`:                                  "[any([1], {# > 0}) -> true]",
		`repeat("a", CURDEPTH) != "" and repeat("a", CURDEPTH) != ""`: "the whole formula (the loops, lists or texts are too large",
	} {
		f, err := New(src, sample.Lever{})
		if err != nil {
			t.Fatal(err)
		}
		row := sampleRow()
		if got := fmt.Sprint(WithKnownSideDeciding(f).Explain(&row)); !strings.Contains(got, want) || len(Lint(f)) > 0 {
			t.Errorf("got %s and the warnings %v, want %s", got, Lint(f), want)
		}
	}
}

func TestReaders_UnknownWithoutIPPROCS(t *testing.T) {
	t.Parallel()
	f, err := New(`READERS("X*") == 0`, sample.Lever{})
	if err != nil {
		t.Fatal(err)
	}
	row := sample.Row{Env: sample.Attributes{}, Missing: []string{"IPPROCS"}}
	if got := WithKnownSideDeciding(f).Eval(&row); got != Unknown {
		t.Errorf("got %s", got)
	}
}

// exprGrammar has the syntax that plain expr can evaluate too. No term is unknown unless an attribute is.
var exprGrammar = grammar{
	"<bool>": {
		"<int> <compare> <int>", "<number> <compare> <number>", "<int> < <number> <= <int>", "<text> <search> <text>",
		"(<bool> and <bool>)", "(<bool> or <bool>)", "not (<bool>)", "(<bool> ? <bool> : <bool>)", `<text> matches "^[A-P]"`,
		"<int> in <int>..<int>", "<int> not in <list>", "<number> in [1, 2.5, <int>]", "<text> in <table>", "<list> == <list>",
		"<quantifier>(<list>, <test>)", `any(split(<text>, "."), # <search> <text>)`, "hasPrefix(<text>, <text>)",
		"(let VAR = <int>; VAR > <int> or VAR in <list>)",
	},
	"<test>": {"# <compare> <int>", "# % 2 == 0", "# > 1 and <bool>"},
	"<number>": {
		"<int>", "2.5", "(<int> / 4)", "(<count> ** 2)", "<rounding>(<number>)", "max(<number>, <number>)", "mean([<int>, 3])",
		`duration("2s").Seconds()`,
	},
	"<int>": {
		"<count>", "(<int> + <int>)", "(<int> - <int>)", "(<int> * <count>)", "(<int> % 3)", "abs(<int>)", "min(<int>, <int>)", "int(<number>)",
		"len(<text>)", "len(<list>)", "(<bool> ? <int> : <int>)", "(if <bool> { <int> } else { <int> })", "(let VAR = <int>; VAR * VAR)",
		"(<table>[<text>] ?? <int>)", "<table>.HR", "[<int>, <int>][-1]", "(first(<list>) ?? 9)", "count(<list>, <test>)", "sum(<list>)",
		"(<find>(<list>, <test>) ?? 9)", "reduce(<list>, #acc + # * #index, 1)", "indexOf(<text>, <text>)", "bitand(<int>, 3)",
	},
	"<list>": {
		"[<int>, <int>]", "(1..3)", "[0, 2, 2]", "filter(<list>, <test>)", "(<list> | map(# + <int>))", "<reorder>(<list>)",
		"sortBy(<list>, -#)", "concat(<list>, <list>)", "take(<list>, 2)", "<list>[1:]", "sort(values(<table>))",
	},
	"<text>": {
		"<word>", "(<text> + <text>)", "lower(<text>)", `trim(<text>, "P")`, `replace(<text>, ".", "")`, "repeat(<text>, 2)", "string(<int>)",
		"(<text>)[:2]", "(<bool> ? <text> : <text>)", `join([<text>, <text>], ".")`, "fromBase64(toBase64(<text>))",
	},
	"<table>":      {`({HR: <int>, "PAY.IN": 2})`, `({HR: 1, PAY: 300})`},
	"<count>":      {"IPPROCS", "OPPROCS", "CURDEPTH", "MSGAGE", "0", "1", "2"},
	"<word>":       releasedGrammar["<text>"],
	"<compare>":    releasedGrammar["<compare>"],
	"<search>":     releasedGrammar["<search>"],
	"<quantifier>": {"any", "all", "none", "one"},
	"<find>":       {"find", "findIndex"},
	"<rounding>":   {"floor", "ceil", "round", "float"},
	"<reorder>":    {"sort", "reverse", "uniq"},
}

// With all attributes, the verdict is that of plain expr. Without some, it is the same or unknown, unless ?? steps in.
func TestProperty_WholeLanguage_EvaluatesAsExprDoes(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	const formulas, rows = 600, 4
	pick, compared := testseed.Rand(t).IntN, 0
	var e Evaluation
	for range formulas {
		src := exprGrammar.expand("<bool>", 3, pick)
		plain, err := expr.Compile(src, expr.Env(sample.Attributes{}), expr.Optimize(false))
		if err != nil {
			continue
		}
		f, err := New(src, sample.Lever{})
		if err != nil {
			t.Errorf("%s: %v", src, err)
			continue
		}
		f = WithKnownSideDeciding(f)
		for range rows {
			loadRandomRow(&e, f, pick)
			theirs, err := expr.Run(plain, e.Row.Env)
			if err != nil {
				continue
			}
			want := verdictOf(theirs.(bool))
			if got := e.Eval(f); got != want && got != Unknown && !strings.Contains(src, "??") {
				t.Errorf("%s without %v is %s for %+v", src, e.Row.Missing, got, e.Row.Env)
			}
			e.Missing = 0
			complete, guarded := e.Eval(f), e.EvalWithout(f, 0, Unknown)
			if complete != want || guarded != want {
				t.Errorf("%s is %s and %s (%v), but %s in expr, for %+v", src, complete, guarded, e.err, want, e.Row.Env)
			}
			compared++
		}
	}
	if compared < formulas*rows*9/10 {
		t.Errorf("plain expr had only %d results", compared)
	}
}
