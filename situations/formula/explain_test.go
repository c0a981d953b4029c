package formula

import (
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/sample"
)

func TestExplain_NegatedOperators(t *testing.T) {
	t.Parallel()
	for source, want := range map[string]string{
		`QUEUE not in ["A", "B"]`:          `[QUEUE not in ["A", "B"] ("DCQ1" not in ["A", "B"]) -> true]`,
		`not (QUEUE in ["A", "B"])`:        `[QUEUE in ["A", "B"] ("DCQ1" in ["A", "B"]) -> false]`,
		`QUEUE not matches "^D"`:           `[QUEUE not matches "^D" ("DCQ1" not matches "^D") -> false]`,
		`lower(QUEUE) not startsWith "x"`:  `[lower(QUEUE) not startsWith "x" ("dcq1" not startsWith "x") -> true]`,
		`not (IPPROCS not in 1..3)`:        `[IPPROCS not in 1..3 (2 not in 1..3) -> false]`,
		`(IPPROCS > 0 ? 1 : 2) not in [1]`: `[IPPROCS > 0 (2 > 0) -> true (IPPROCS > 0 ? 1 : 2) not in [1] ((2 > 0 ? 1 : 2) not in [1]) -> false]`,
	} {
		f, err := New(source, sample.Lever{})
		if err != nil {
			t.Fatal(err)
		}
		row := sampleRow()
		if got := fmt.Sprint(f.Explain(&row)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// explainedVariables begins each formula of explainedGrammar, and each part that is compiled alone.
const explainedVariables = `let low = IPPROCS + 1; let names = ["HR", DESCR]; `

// explainedGrammar returns the whole language with every negated operator. Its only variables are explainedVariables.
func explainedGrammar() grammar {
	g := maps.Clone(exprGrammar)
	for symbol, choices := range g {
		g[symbol] = slices.DeleteFunc(slices.Clone(choices), func(choice string) bool { return strings.Contains(choice, "VAR") })
	}
	g["<bool>"] = append(g["<bool>"], "<flag>", "!(<bool>)", "(<bool>) != (<bool>)", "<text> not in names", "<int> not in <int>..<int>",
		`<text> not in ["", "PAY.IN"]`, `<text> not matches "^P"`, "<text> not startsWith <text>", "<text> not endsWith <text>")
	g["<int>"] = append(g["<int>"], "low", "<rare>")
	g["<number>"] = append(g["<number>"], "<fraction>")
	g["<text>"] = append(g["<text>"], `")"`, `"(not"`)
	for _, symbol := range []string{"<flag>", "<rare>", "<fraction>"} {
		g[symbol] = releasedGrammar[symbol]
	}
	return g
}

// inputsByText gives each input a value that depends on its text, so a part gets the same values as its formula.
func inputsByText(f *Formula, salt int) (inputs Inputs) {
	number := func(text string) int { return int(crc32.ChecksumIEEE(fmt.Append(nil, text, salt)) % 4) }
	for _, call := range f.info.HistoryCalls {
		inputs.History = append(inputs.History, Series{result: float64(number(call.text)), unknown: number(call.text) == 3})
	}
	for _, ref := range f.info.HostRefs {
		inputs.HostValues = append(inputs.HostValues, HostValue{float64(number(ref.text)), number(ref.text) != 3})
	}
	for _, name := range f.info.Situations {
		inputs.Situations = append(inputs.Situations, Verdict(number(name)%3))
	}
	return inputs
}

func TestProperty_ExplainedPart_HasItsResultAlone(t *testing.T) {
	t.Parallel()
	const formulas = 150
	g, pick, compared := explainedGrammar(), testseed.Rand(t).IntN, 0
	var e Evaluation
	for salt := range formulas {
		f, err := New(explainedVariables+g.expand("<bool>", 3, pick), sample.Lever{})
		if err != nil {
			continue
		}
		f = WithKnownSideDeciding(f)
		loadRandomRow(&e, f, pick)
		evalAlone := func(text string) (Verdict, error) {
			alone, err := New(explainedVariables+text, sample.Lever{})
			if err != nil {
				return Unknown, err
			}
			return EvalWith(WithKnownSideDeciding(alone), e.Row, inputsByText(alone, salt)), nil
		}
		for _, part := range ExplainWith(f, e.Row, inputsByText(f, salt)) {
			compared++
			if got, err := evalAlone(part.Text); err != nil || got != part.Result {
				t.Errorf("%s\nis explained as %s\nbut alone that part is %s, %v", f, part, got, err)
			}
			// A text with values need not compile: it may have a ? for a missing value.
			if got, err := evalAlone(part.Values); err == nil && got != part.Result {
				t.Errorf("%s\nis explained as %s\nbut these values give %s", f, part, got)
			}
		}
	}
	if compared < formulas {
		t.Errorf("only %d parts were compared", compared)
	}
}
