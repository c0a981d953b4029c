package formula

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/expr-lang/expr"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/sample"
)

func TestLogic_UnknownOperands(t *testing.T) {
	t.Parallel()
	// A and B are unknown, and A is left out.
	terms := strings.NewReplacer("T", "CURDEPTH == 1", "F", "CURDEPTH == 2", "A", "MSGAGE > 0", "B", "QTIME > 0")
	row := sample.Row{Env: sample.Attributes{CURDEPTH: 1}, Missing: []string{"MSGAGE", "QTIME"}}
	const empty = Hold
	for _, c := range []struct {
		source        string
		want, without Verdict
	}{
		{"T or A", True, True},
		{"A or T", True, True},
		{"F and A", False, False},
		{"A and F", False, False},
		{"F or A", Unknown, False},
		{"A and T", Unknown, True},
		{"not (A and F)", True, True},
		{"not (F or A)", Unknown, True},
		{"(A or A) and T", Unknown, True},
		{"(A) == (T or F)", Unknown, empty},
		{"A or A", Unknown, empty},
		{"A", Unknown, empty},
		{"B", Unknown, Unknown},
		{"A or B or F", Unknown, Unknown},
	} {
		old, err := New(terms.Replace(c.source), sample.Lever{})
		if err != nil {
			t.Fatal(err)
		}
		stored, err := json.Marshal(WithKnownSideDeciding(old))
		if err != nil {
			t.Fatal(err)
		}
		var f Formula
		if err := json.Unmarshal(stored, &f); err != nil {
			t.Fatal(err)
		}
		var e Evaluation
		e.Load(&row, f.info.UsedAttrs)
		got := [3]Verdict{e.EvalWithout(&f, sample.QueueTable.Bits("MSGAGE"), empty), e.Eval(&f), e.Eval(old)}
		if want := [3]Verdict{c.without, c.want, Unknown}; got != want {
			t.Errorf("%s without A, in version 3 and in version 2: %v, want %v", c.source, got, want)
		}
	}
}

func TestProperty_KnownResult_IsExprsForAnyUnknownValues(t *testing.T) {
	t.Parallel()
	names := rapid.SampledFrom([]string{"IPPROCS", "OPPROCS", "CURDEPTH", "MAXDEPTH"})
	values := rapid.OneOf(rapid.IntRange(0, 3), rapid.IntRange(0, 20_000), rapid.Just(4100))
	testseed.Check(t, func(t *rapid.T) {
		src := conditionGen(3).Draw(t, "formula")
		f, err := New(src, sample.Lever{})
		if err != nil {
			t.Skip(err)
		}
		program, err := expr.Compile(src, expr.Env(sample.Attributes{}), expr.AsBool())
		if err != nil {
			t.Fatal(err)
		}
		row := sampleRow()
		row.Missing = rapid.SliceOfN(names, 1, 2).Draw(t, "unknown")
		got := WithKnownSideDeciding(f).Eval(&row)
		if got == Unknown {
			return
		}
		for range 20 {
			a := row.Env.(sample.Attributes)
			for _, name := range row.Missing {
				reflect.ValueOf(&a).Elem().FieldByName(name).SetInt(int64(values.Draw(t, name)))
			}
			theirs, err := expr.Run(program, a)
			if err != nil || theirs != (got == True) {
				t.Fatalf("%s without %v is %s; expr has %v, %v for %+v", src, row.Missing, got, theirs, err, a)
			}
		}
	})
}
