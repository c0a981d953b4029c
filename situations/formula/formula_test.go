package formula

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/expr-lang/expr"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/sample"
)

// New compiles a formula over queues. The error names its first mistake.
func New(source string, lever sample.Lever) (*Formula, error) {
	return NewOf(sample.GroupQueue, source, lever)
}

// NewOf compiles a formula over rows of a group.
func NewOf(g sample.Group, source string, lever sample.Lever) (*Formula, error) {
	f, mistakes := Compile(sample.TableOf(g), source, lever)
	if len(mistakes) > 0 {
		return nil, fmt.Errorf("column %d: %s", mistakes[0].From+1, mistakes[0].Message)
	}
	return f, nil
}

func sampleRow() sample.Row {
	return sample.Row{
		Queue: "DCQ1", Clusters: []string{"C1"}, InstancesKnown: true, Missing: []string{"MSGAGE", "LGETAGE", "LPUTAGE"},
		Env: sample.Attributes{
			QUEUE: "DCQ1", QMGR: "QM2", CLUSTER: "C1", TYPE: "QLOCAL", IPPROCS: 2, OPPROCS: 0, CURDEPTH: 4100, MAXDEPTH: 5000,
			PUT: "ENABLED", GET: "ENABLED", CLWLRANK: 9, CLWLUSEQ: "QMGR", DEFBIND: "NOTFIXED", TRIGGER: "", MONQ: "OFF",
		},
		Readers: []sample.Reader{{ApplTag: "ORDERS"}, {ApplTag: "ORDERS.BATCH"}},
		Instances: []sample.Instance{
			{QMgr: "QM2", Local: true, Put: true, Reachable: true},
			{QMgr: "QM3", Put: true, Reachable: true, Readers: 3, ReadersKnown: true},
		},
	}
}

func TestFormula_Eval(t *testing.T) {
	t.Parallel()
	cases := []struct {
		src  string
		want Verdict
	}{
		{"IPPROCS == 2", True},
		{"IPPROCS == 0", False},
		{"IPPROCS > 0 and CURDEPTH > 0.8 * MAXDEPTH", True},
		{"IPPROCS > 0 && !(CURDEPTH < 4000) || false", True},
		{"percent(CURDEPTH, MAXDEPTH) >= 82", True},
		{"percent(CURDEPTH, OPPROCS) > 1e9", True}, // a division by zero
		{"int(CURDEPTH / OPPROCS) * 2 > 1e9", True},
		{"-CURDEPTH / OPPROCS < -1e9", True},
		{"OPPROCS / OPPROCS == 0", True},
		{"((CURDEPTH / OPPROCS) ?? 3) == 3", True},
		{"let load = CURDEPTH / OPPROCS; (load ?? 3) == 3", True},
		{"CURDEPTH % OPPROCS > 1", Unknown},
		{"CURDEPTH % OPPROCS == 1", Unknown},
		{"OPPROCS > 0 and CURDEPTH / OPPROCS > 1", False}, // short-circuit evaluation skips the division
		{"CURDEPTH % 3 == 2", True},
		{"CURDEPTH - 4000 == 100 and -CURDEPTH < 0 and +CURDEPTH > 0", True},
		{"CURDEPTH / 1000 == 4.1", True},
		{`PUT == "ENABLED" and GET != "DISABLED"`, True},
		{`PUT in ["ENABLED"] and IPPROCS in [1, 2, 3]`, True},
		{`IPPROCS not in [1, 3]`, True},
		{`QUEUE startsWith "DC" and QUEUE endsWith "Q1" and QUEUE contains "CQ" and QUEUE matches "^D.Q[0-9]$"`, True},
		{`QUEUE < "E"`, True},
		{`READERS("ORDERS") == 1 and READERS("ORDERS*") == 2 and READERS("*") == 2 and READERS("X*") == 0`, True},
		{"MSGAGE > 60", Unknown},
		{"IPPROCS == 2 or MSGAGE > 60", Unknown}, // every attribute in the formula must be known
		{"known(MSGAGE) and MSGAGE > 60", False},
		{"not known(MSGAGE) or MSGAGE > 60", True},
		{"known(MSGAGE) or MSGAGE > 60", Unknown},
		{"known(IPPROCS)", True},
		{`TRIGGER == "NO"`, Unknown}, // a blank counts as no value
		{"READY_ELSEWHERE == 1 and READERS_ELSEWHERE == 3", True},
		{"(IPPROCS > 0) == true", True},
		{"1 < IPPROCS < 3", True},
		{"IPPROCS > 0 // a comment", True},
		{"IPPROCS > 0 /* a\n comment */ and CURDEPTH > 1_000", True},
	}
	row := sampleRow()
	for _, c := range cases {
		t.Run(c.src, func(t *testing.T) {
			t.Parallel()
			f, err := New(c.src, sample.Lever{})
			if err != nil {
				t.Fatal(err)
			}
			if got := f.Eval(&row); got != c.want {
				t.Errorf("%s, want %s", got, c.want)
			}
		})
	}
}

func TestFormula_UnknownWithoutASample(t *testing.T) {
	t.Parallel()
	f, err := New("IPPROCS == 0", sample.Lever{})
	if err != nil {
		t.Fatal(err)
	}
	row := sample.Row{Queue: "DCQ1"}
	if got := f.Eval(&row); got != Unknown {
		t.Errorf("no environment: %s", got)
	}
}

func TestFormula_InstancesNotAnsweredYet_Unknown(t *testing.T) {
	t.Parallel()
	f, err := New("READY_ELSEWHERE > 0", sample.Lever{})
	if err != nil {
		t.Fatal(err)
	}
	row := sampleRow()
	row.InstancesKnown = false
	if got := f.Eval(&row); got != Unknown {
		t.Errorf("the repository has not answered: %s", got)
	}
}

func TestFormula_Mistakes(t *testing.T) {
	t.Parallel()
	cases := []struct{ src, want string }{
		{"", "column 1: the formula is empty"},
		{"IPPROCS ==", "column 10: the formula ends too early; something must follow here"},
		{"IPPROCS == 0 CURDEPTH > 1", "column 14: CURDEPTH does not belong here; join two conditions with \"and\" or \"or\""},
		{"(IPPROCS == 0", "column 1: this ( is never closed"},
		{"IPPROCS == 0)", "column 13: this ) closes nothing"},
		{"IPPROCS <> 0", "column 9: <> is not an operator here; write !="},
		{"IPPROCS =< 0", "column 9: =< is not an operator here; write <="},
		{"IPPROCS === 0", "column 11: === does not compare; write =="},
		{"IPPROCS EQ 0", "column 9: EQ is not an operator here; write =="},
		{"NOT IPPROCS == 0", "column 1: NOT is not an operator here; write not"},
		{"MSGAGE > 5m", "column 10: 5m is not a number; times in a formula are whole seconds"},
		{"CURDEPTH > 10k", "column 12: 10k is not a number"},
		{`DESCR == "abc`, "column 10: this text has no closing quote"},
		{"PUT == “ENABLED”", "column 8: “ is not a quote here; write \""},
		{"${IPPROCS} == 0", "column 1: names in a formula must be written without ${}; write IPPROCS"},
		{"&{Queue_Data.Input_Opens} == 0", "column 1: names in a formula must be written without &{}; write IPPROCS"},
		{"Queue_Data.Input_Opens == 0", "column 1: Queue_Data.Input_Opens is called IPPROCS here"},
		{"now() > 1", "column 1: a formula cannot read the date or time"},
		{"readers(\"X\") == 0", "column 1: the function is spelled READERS"},
		{"READERS(QUEUE) == 0", "column 1: READERS needs one pattern of application names, in quotes"},
		{"known(1)", "column 1: known( ) needs the name of one attribute"},
		{"percent(CURDEPTH) > 1", "column 1: percent( ) needs two numbers, the part and the whole"},
		{"GETRATE() > 1", "column 1: GETRATE must be written without ( )"},
		{"AVG(CURDEPTH) > 1", "column 1: AVG needs an attribute, and a period in quotes"},
		{"CURDEPTH in PUT", "column 13: \"in\" must be followed by a list in [ ]"},
		{"CURDEPTH in []", "column 13: the list after \"in\" is empty"},
		{`CURDEPTH in ["a"]`, "column 14: the list after \"in\" needs constants of the same type as CURDEPTH"},
		{`PUT in ["ENABLE"]`, `column 9: PUT is never "ENABLE"; it is ENABLED or DISABLED; did you mean ENABLED?`},
		{`PUT == "enabled"`, `column 8: PUT is never "enabled"; it is ENABLED or DISABLED; did you mean ENABLED?`},
		{`DESCR matches "["`, `column 15: "[" is not a regular expression`},
		{"CURDEPTH / 0 > 1", "column 12: a division by 0 has no result"},
		{"CURDEPTH + PUT > 1", "column 12: PUT is a text, not a number"},
		{"IPPROCS and CURDEPTH > 1", `column 1: "and" needs a condition on each side, but IPPROCS is a number`},
		{"not IPPROCS == 0", "column 1: not applies to IPPROCS alone here; the comparison belongs in ( )"},
		{"IPPROCS == true", "column 9: a number is compared with a condition"},
		{"IPPROCS ?? 0 == 0", "column 14: ?? needs ( ) here, as in (MSGAGE ?? 0) > 60"},
		{"USAGE == XMIT", "column 10: USAGE is never XMIT; it is NORMAL or XMITQ"},
		{"IPPROCS == 99999999999999999999", "column 12: this number is too large"},
		{"IPPROCS == 0 #", "column 14: # does not belong here; join two conditions with \"and\" or \"or\""},
		{"a.b.c", "column 1: a is not an attribute of a queue"},
		{strings.Repeat("IPPROCS == 0 or ", 140) + "true", "column 1: a formula may have at most 400 names and operators; split this one into several situations"},
		{strings.Repeat("(", 50000), "column 1: a formula may have at most 32768 bytes; this has 50000"},
	}
	for _, c := range cases {
		name := c.src
		if len(name) > 60 {
			name = name[:60]
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := New(c.src, sample.Lever{})
			got := "no mistake"
			if err != nil {
				got = err.Error()
			}
			if got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
			for _, word := range []string{"*ast", "expr.", "interface", "float64", "situations.", "reflect", "panic"} {
				if strings.Contains(got, word) {
					t.Errorf("the message contains a Go term: %s", got)
				}
			}
		})
	}
}

func TestFormula_Explain(t *testing.T) {
	t.Parallel()
	f, err := New(`IPPROCS == 2 and (CURDEPTH > 0.8 * MAXDEPTH or PUT == "DISABLED") and MSGAGE > 1`, sample.Lever{})
	if err != nil {
		t.Fatal(err)
	}
	row := sampleRow()
	var got []string
	for _, p := range f.Explain(&row) {
		got = append(got, p.String())
	}
	want := []string{
		"IPPROCS == 2 (2 == 2) -> true",
		"CURDEPTH > 0.8 * MAXDEPTH (4100 > 0.8 * 5000) -> true",
		`PUT == "DISABLED" ("ENABLED" == "DISABLED") -> false`,
		"MSGAGE > 1 (? > 1) -> unknown",
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
	wantValues := map[string]any{"IPPROCS": 2, "CURDEPTH": 4100, "MAXDEPTH": 5000, "PUT": "ENABLED", "MSGAGE": nil}
	if d := cmp.Diff(wantValues, f.Values(&row)); d != "" {
		t.Error(d)
	}
}

// conditionGen draws valid formulas from the subset that the expr library can evaluate too.
func conditionGen(depth int) *rapid.Generator[string] {
	return rapid.Custom(func(t *rapid.T) string {
		number := func() string {
			return rapid.SampledFrom([]string{
				"IPPROCS", "CURDEPTH", "MAXDEPTH", "OPPROCS", "0", "1", "2", "0.5", "4100", "CURDEPTH - IPPROCS", "IPPROCS * 3",
				"(CURDEPTH + 1)", "-IPPROCS", "CURDEPTH % 7", "MAXDEPTH / 3",
			}).Draw(t, "number")
		}
		text := func() string {
			return rapid.SampledFrom([]string{"QUEUE", "QMGR", `"DCQ1"`, `"X"`, "DESCR"}).Draw(t, "text")
		}
		switch n := rapid.IntRange(0, 8).Draw(t, "kind"); {
		case depth > 0 && n < 2:
			return "(" + conditionGen(depth-1).Draw(t, "left") + ") and (" + conditionGen(depth-1).Draw(t, "right") + ")"
		case depth > 0 && n < 4:
			return "(" + conditionGen(depth-1).Draw(t, "left") + ") or (" + conditionGen(depth-1).Draw(t, "right") + ")"
		case depth > 0 && n == 4:
			return "not (" + conditionGen(depth-1).Draw(t, "inner") + ")"
		case n == 5:
			return text() + " " + rapid.SampledFrom([]string{"==", "!=", "<", ">=", "contains", "startsWith", "endsWith"}).Draw(t, "op") + " " + text()
		case n == 6:
			return number() + " in [1, 2, 4100]"
		}
		return number() + " " + rapid.SampledFrom([]string{"==", "!=", "<", "<=", ">", ">="}).Draw(t, "op") + " " + number()
	})
}

// Our evaluator must agree with the expr library wherever expr has a result, because the documentation promises
// expr's language.
func TestProperty_EvaluatesAsExprDoes(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		src := conditionGen(3).Draw(t, "formula")
		f, err := New(src, sample.Lever{})
		if err != nil {
			t.Skip(err)
		}
		row := sampleRow()
		a := row.Env.(sample.Attributes)
		a.IPPROCS, a.CURDEPTH = rapid.IntRange(0, 5).Draw(t, "IPPROCS"), rapid.IntRange(0, 5000).Draw(t, "CURDEPTH")
		row.Env = a
		program, err := expr.Compile(src, expr.Env(sample.Attributes{}), expr.AsBool())
		if err != nil {
			t.Fatalf("%s compiles here, but not with expr: %v", src, err)
		}
		theirs, err := expr.Run(program, a)
		if err != nil {
			t.Fatal(err)
		}
		want := False
		if theirs.(bool) {
			want = True
		}
		if got := f.Eval(&row); got != want {
			t.Fatalf("%s: got %s, expr has %s", src, got, want)
		}
	})
}

// The verdict is unknown if any attribute in the formula is missing.
func TestProperty_MissingValue_Unknown(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		src := conditionGen(3).Draw(t, "formula")
		f, err := New(src, sample.Lever{})
		if err != nil {
			t.Skip(err)
		}
		for i := range sample.QueueTable.List {
			if f.info.UsedAttrs&sample.QueueTable.List[i].Bit == 0 {
				continue
			}
			row := sampleRow()
			row.Missing = append(row.Missing, sample.QueueTable.List[i].Name)
			if got := f.Eval(&row); got != Unknown {
				t.Fatalf("%s without %s: %s", src, sample.QueueTable.List[i].Name, got)
			}
		}
	})
}

// tenRules are typical formulas: comparisons, strings, arithmetic, and counts of readers and other instances.
var tenRules = []string{
	"IPPROCS == 0 and CURDEPTH > 0",
	"IPPROCS > 100",
	`CURDEPTH > 0.8 * MAXDEPTH`,
	`PUT == "DISABLED" and GET == "ENABLED"`,
	"CURDEPTH > 1000 and IPPROCS < 2",
	`percent(CURDEPTH, MAXDEPTH) > 90`,
	`READERS("ORDER*") == 0 and CURDEPTH > 5`,
	`IPPROCS == 0 and READY_ELSEWHERE > 0 and CURDEPTH > 10`,
	`DEFBIND in ["OPEN", "GROUP"] and OPPROCS > 3`,
	`not (UNCOM == 0) or QUEUE endsWith ".DLQ"`,
}

func benchRows(n int) []sample.Row {
	rows := make([]sample.Row, n)
	for i := range rows {
		name := fmt.Sprintf("APP.QUEUE.%06d", i)
		rows[i] = sample.Row{
			Queue: name, Base: name, Type: "QLOCAL", Clusters: []string{"C1"}, InstancesKnown: true,
			Env: sample.Attributes{QUEUE: name, QMGR: "QM1", CLUSTER: "C1", TYPE: "QLOCAL", IPPROCS: 3, OPPROCS: 2, CURDEPTH: 4 + i%3,
				MAXDEPTH: 5000, PUT: "ENABLED", GET: "ENABLED", DEFBIND: "NOTFIXED", CLWLUSEQ: "QMGR"},
			Readers:   []sample.Reader{{ApplTag: "ORDERS"}, {ApplTag: "ORDERS"}, {ApplTag: "BATCH"}},
			Instances: []sample.Instance{{QMgr: "QM1", Local: true, Put: true, Reachable: true}, {QMgr: "QM2", Put: true, Reachable: true}},
		}
	}
	return rows
}

func BenchmarkFormula(b *testing.B) {
	row := benchRows(1)[0]
	for _, src := range tenRules {
		b.Run(src, func(b *testing.B) {
			f, err := New(src, sample.Lever{})
			if err != nil {
				b.Fatal(err)
			}
			var e Evaluation
			e.Load(&row, f.info.UsedAttrs)
			b.ReportAllocs()
			for b.Loop() {
				e.Eval(f)
			}
		})
	}
}

// FuzzFormula checks that a formula either compiles or has errors positioned inside its text. A compiled
// formula must give a repeatable verdict for any row.
func FuzzFormula(f *testing.F) {
	for _, s := range tenRules {
		f.Add(s, 1, 2)
	}
	for _, s := range []string{"", "IPPROCS = 0", "((((", `"a`, "1 / OPPROCS > 0", "known(MSGAGE) and MSGAGE > 1", "&{x", "not in", "a.b?.c[1:2]", "0x", "IPPROCS in [-1, 2]"} {
		f.Add(s, 0, 0)
	}
	for _, s := range exprGrammar["<bool>"] {
		f.Add(exprGrammar.expand(s, 2, func(n int) int { return len(s) % n }), 1, 2)
	}
	f.Fuzz(func(t *testing.T, src string, readers, depth int) {
		got, bad := Compile(sample.QueueTable, src, sample.Lever{Verb: sample.VerbRank})
		if (got == nil) != (len(bad) > 0) {
			t.Fatalf("formula %v with mistakes %v", got != nil, bad)
		}
		n := utf8.RuneCountInString(src)
		for _, e := range bad {
			if e.From < 0 || e.To < e.From || e.From > n || e.Message == "" || e.Code == "" {
				t.Errorf("error without a valid position in %d characters: %+v", n, e)
			}
		}
		if got == nil {
			return
		}
		row := sampleRow()
		a := row.Env.(sample.Attributes)
		a.IPPROCS, a.CURDEPTH = readers, depth
		row.Env = a
		if once, twice := got.Eval(&row), got.Eval(&row); once != twice {
			t.Errorf("the same row gives %s and %s", once, twice)
		}
		got.Explain(&row)
		Lint(got)
		row.Missing = sample.QueueTable.Names()
		row.InstancesKnown = false
		if v := got.Eval(&row); v != Unknown && got.info.RequiredAttrs != 0 {
			t.Errorf("nothing is known and the verdict is %s", v)
		}
	})
}

// A formula is unknown for a row of another group.
func TestFormula_OfAnotherGroup_Unknown(t *testing.T) {
	t.Parallel()
	f, err := NewOf(sample.GroupChannel, `QMGR == "QM2"`, sample.Lever{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		env  any
		want Verdict
	}{
		{sample.ChannelAttributes{QMGR: "QM2"}, True}, {sample.QMgrAttributes{QMGR: "QM2"}, Unknown}, {sample.Attributes{QMGR: "QM2"}, Unknown}, {nil, Unknown},
	} {
		row := sample.Row{Queue: sample.ChannelItem("A").String(), Env: c.env}
		if got := f.Eval(&row); got != c.want {
			t.Errorf("%T: %s", c.env, got)
		}
		f.Explain(&row)
		f.Values(&row)
	}
	data, err := f.MarshalJSON()
	if err != nil {
		t.Fatal(err)
	}
	var back Formula
	if err := back.UnmarshalJSON(data); err != nil || back.info.Table != sample.ChannelTable {
		t.Errorf("JSON round trip: %v", err)
	}
}
