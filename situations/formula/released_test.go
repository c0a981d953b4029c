package formula

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/situations/sample"
)

// A grammar maps a symbol such as <int> to its alternatives. The first one must lead to an end. VAR is a new variable.
type grammar map[string][]string

var grammarSymbol = regexp.MustCompile(`<[a-z]+>`)

// expand replaces the symbols in a text. pick returns a number below its argument.
func (g grammar) expand(text string, depth int, pick func(int) int) string {
	return grammarSymbol.ReplaceAllStringFunc(text, func(symbol string) string {
		choices := g[symbol]
		if depth <= 0 && grammarSymbol.MatchString(choices[0]) {
			choices = choices[:1]
		}
		choice := strings.ReplaceAll(choices[pick(len(choices))], "VAR", fmt.Sprint("v", depth))
		return g.expand(choice, depth-1, pick)
	})
}

// releasedGrammar is the language of 0.6.0. The recorded verdicts depend on it, so it must not change.
var releasedGrammar = grammar{
	"<bool>": {
		"<int> <compare> <int>", "<number> <compare> <number>", "<int> < <number> <= <int>", "<flag>", "<text> <search> <text>",
		"(<bool> and <bool>)", "(<bool> or <bool>)", "<bool> && <bool>", "<bool> || <bool>", "not (<bool>)", "(<bool>) != (<bool>)",
		"<number> in [0, 2, -1, 0.5]", "<int> not in [1, 300]", `<text> in ["", "PAY.IN"]`, `<text> matches "^P.*N$"`,
	},
	"<number>": {"<int>", "<fraction>", "(<number> <plus> <number>)", "<number> / <count>", "percent(<number>, <number>)"},
	"<int>":    {"<count>", "<count>", "<rare>", "(<int> <plus> <int>)", "(<int> % <count>)", "-(<int>)"},
	"<count>":  {"IPPROCS", "OPPROCS", "CURDEPTH", "MSGAGE", "1", "2", "300"},
	"<rare>": {
		`READERS("ORD*")`, "READY_ELSEWHERE", "CHANGE(CURDEPTH)", `MAX(MSGAGE, "1m")`, `PROCESSES("a")`, "0",
		"9007199254740992", "9007199254740993",
	},
	"<fraction>": {"0.5", "2.0", "1e17", "HOST.CPU", "GETRATE", `AVG(CURDEPTH, "1m")`, "PCTCHANGE(OPPROCS)"},
	"<flag>":     {"true", "false", "known(MSGAGE)", "known(PUT)", `PUT == "ENABLED"`, `SITUATION("A")`, `PROBE("a")`},
	"<text>":     {"QUEUE", "DESCR", `"PAY"`, `"PAY.IN"`, `""`},
	"<compare>":  {"==", "!=", "<", "<=", ">", ">="},
	"<search>":   {"==", "!=", "<", ">=", "contains", "startsWith", "endsWith", "not contains"},
	"<plus>":     {"+", "-", "*"},
}

// loadRandomRow loads a row and inputs in which some values are unknown.
func loadRandomRow(e *Evaluation, f *Formula, pick func(int) int) {
	number := func() int { return []int{0, 1, 2, 300}[pick(4)] }
	isRare := func() bool { return pick(6) == 0 }
	row := sample.Row{
		InstancesKnown: !isRare(), Readers: []sample.Reader{{ApplTag: "ORDERS"}, {ApplTag: "X"}}[pick(3):],
		Env: sample.Attributes{
			QUEUE: []string{"PAY.IN", "HR"}[pick(2)], DESCR: []string{"", "PAY"}[pick(2)], PUT: []string{"", "ENABLED", "DISABLED"}[pick(3)],
			IPPROCS: number(), OPPROCS: number(), CURDEPTH: number(), MSGAGE: number(),
		},
	}
	for _, name := range []string{"IPPROCS", "OPPROCS", "CURDEPTH", "MSGAGE", "DESCR", "GETS"} {
		wasWrong := name == "IPPROCS" && strings.Contains(f.source, "READERS") // 0.6.0 counted unknown readers
		if isRare() && !wasWrong {
			row.Missing = append(row.Missing, name)
		}
	}
	e.Load(&row, f.info.UsedAttrs)
	e.Inputs = Inputs{}
	for range f.info.HistoryCalls {
		e.History = append(e.History, Series{result: float64(number()), unknown: isRare()})
	}
	for range f.info.HostRefs {
		e.HostValues = append(e.HostValues, HostValue{float64(number()), !isRare()})
	}
	for range f.info.Situations {
		e.Situations = append(e.Situations, Verdict(pick(3)))
	}
}

// releasedCase returns a random formula and its results. These are a checksum of its text, inputs, warnings and
// explanations, and for each of ten rows a digit with the verdicts of the three logics.
func releasedCase(t *testing.T, seed int) (source, results string) {
	random := rand.NewPCG(uint64(seed), 88)
	pick := func(n int) int { return int(random.Uint64() % uint64(n)) }
	source = releasedGrammar.expand("<bool>", 3, pick)
	f, err := New(source, sample.Lever{})
	if err != nil {
		t.Fatalf("%s: %v", source, err)
	}
	sum := crc32.NewIEEE()
	fmt.Fprint(sum, source, f.info.Calculates, termsOf(f).has(formJunction), f.info.UsesReadersOrKnown, len(f.info.Table.Select(f.info.RequiredAttrs)), len(Lint(f)))
	var e Evaluation
	for range 10 {
		loadRandomRow(&e, f, pick)
		version3 := WithKnownSideDeciding(f)
		without := e.EvalWithout(version3, sample.QueueTable.Bits("MSGAGE", "OPPROCS"), Hold)
		results += strconv.FormatInt(int64(e.Eval(f)+3*e.Eval(version3)+9*without), 36)
	}
	for _, part := range ExplainWith(f, e.Row, e.Inputs) {
		if isNegated := strings.Contains(part.Text, " not "); isNegated && part.Result != Unknown {
			part.Result = reversedAsReleased(part)
		}
		fmt.Fprint(sum, part.Text, part.Values, part.Result)
	}
	return source, fmt.Sprintf("%03x:%s", sum.Sum32()>>20, results)
}

// reversedAsReleased returns the result that 0.6.0 printed for a part, which was the opposite for "not in" and the like.
func reversedAsReleased(part Part) Verdict {
	if alone, err := New(part.Text, sample.Lever{}); err == nil && isInfixNot(termsOf(alone)) {
		return verdictOf(part.Result == False)
	}
	return part.Result
}

// withoutUnknownRows returns the rows of two results for which the released one was known. A division by zero was unknown.
func withoutUnknownRows(got, want string) (gotKnown, wantKnown string) {
	const rows = 10
	got, want = got[len(got)-rows:], want[len(want)-rows:]
	for i := range rows {
		if verdicts, _ := strconv.ParseInt(want[i:i+1], 36, 0); Verdict(verdicts%3) != Unknown {
			gotKnown, wantKnown = gotKnown+got[i:i+1], wantKnown+want[i:i+1]
		}
	}
	return gotKnown, wantKnown
}

// The file has the results of releasedCase in 0.6.0, which had an evaluator of its own.
func TestReleasedFormulas_KeepTheirVerdicts(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	data, err := os.ReadFile("testdata/verdicts-0.6.0.txt")
	if err != nil {
		t.Fatal(err)
	}
	for seed, want := range strings.Fields(string(data)) {
		source, got := releasedCase(t, seed)
		if strings.Contains(source, ") != (") { // the checksum lacks the warnings inside a comparison of conditions
			_, got, _ = strings.Cut(got, ":")
			_, want, _ = strings.Cut(want, ":")
		}
		if strings.Contains(source, " / ") || strings.Contains(source, "percent(") {
			got, want = withoutUnknownRows(got, want)
		}
		if got != want {
			t.Errorf("seed %d: %s gives %s, and gave %s", seed, source, got, want)
		}
	}
}
