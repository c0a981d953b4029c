package situations

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// proposal is the formula that check proposes for a wrong one, empty if none.
func proposal(g Group, src string) string {
	_, bad := compileFormula(tableOf(g), src, Lever{})
	for _, e := range bad {
		for _, h := range e.help {
			if fixed, ok := strings.CutPrefix(h, "write: "); ok {
				return fixed
			}
		}
	}
	return ""
}

// A proposal is the whole formula, and means what its writer meant. Where that is
// not known there is none.
func TestFormula_Proposals(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		group     Group
		src, want string
	}{
		{GroupQueue, `not CURDEPTH > 5`, `not (CURDEPTH > 5)`},
		{GroupQueue, `!CURDEPTH > 5`, `! (CURDEPTH > 5)`},
		{GroupQueue, `NOT CURDEPTH > 5 AND IPPROCS = 0`, `not (CURDEPTH > 5) and IPPROCS == 0`},
		{GroupQueue, `not CURDEPTH - IPPROCS > 5 or IPPROCS == 0`, `not (CURDEPTH - IPPROCS > 5) or IPPROCS == 0`},
		{GroupQueue, `not IPPROCS`, `IPPROCS == 0`},
		{GroupQueue, `not PUT == "ENABLED"`, `not (PUT == "ENABLED")`},
		{GroupQueue, `not PUT in ["ENABLED"]`, `not (PUT in ["ENABLED"])`},
		{GroupQueue, `IPPROCS is not 0`, `IPPROCS != 0`},
		{GroupQueue, `IPPROCS IS NOT 0 AND PUT IS ENABLED`, `IPPROCS != 0 and PUT == "ENABLED"`},
		{GroupQueue, `IPPROCS and CURDEPTH`, `IPPROCS > 0 and CURDEPTH > 0`},
		{GroupQueue, `IPPROCS in (0, 1)`, `IPPROCS in [0, 1]`},
		{GroupQueue, `PUT IN (ENABLED) and IPPROCS == 0`, `PUT in ["ENABLED"] and IPPROCS == 0`},
		{GroupQueue, `QUEUE == ORDERS.IN and CURDEPTH > 5`, `QUEUE == "ORDERS.IN" and CURDEPTH > 5`},
		{GroupQueue, `QUEUE == DCQ1`, `QUEUE == "DCQ1"`},
		{GroupQueue, `DESCR == "a  b" and curdepth > 5 // deep`, `DESCR == "a  b" and CURDEPTH > 5`},
		{GroupQueue, `QUEUE LK 'ORD*'`, `QUEUE startsWith "ORD"`},
		{GroupQueue, `QUEUE like '%ORD%'`, `QUEUE contains "ORD"`},
		{GroupQueue, `QUEUE LIKE 'A*B'`, ``},
		{GroupQueue, `CURDEPTH > 80 %`, `CURDEPTH > 0.8 * MAXDEPTH`},
		{GroupQueue, `IPPROCS > 80%`, ``},
		{GroupQueue, `MSGAGE > 5m`, `MSGAGE > 300`},
		{GroupQueue, `MSGAGE > "5m"`, `MSGAGE > 300`},
		{GroupQueue, `MSGAGE > 500ms`, ``},
		{GroupQueue, `CURDEPTH > 5m`, ``},
		{GroupChannel, `XQTIME > 5ms`, `XQTIME > 5000`},
		{GroupQueue, `ENABLED`, ``}, // of PUT or of GET
		{GroupQueue, `Queue_Data.Input_Opens = 0 and CURDEPTH > 5`, `IPPROCS == 0 and CURDEPTH > 5`},
		{GroupQueue, `*IF *VALUE Queue_Data.Input_Opens *EQ 0`, `IPPROCS == 0`},
		{GroupQueue, `*IF ( *VALUE MQSERIES.Queue_Data.Current_Depth *GT 10 *AND *VALUE Queue_Data.Queue_Name *EQ 'DCQ1' )`, `(CURDEPTH > 10 and QUEUE == "DCQ1")`},
		{GroupQueue, `*IF *VALUE Queue_Data.Queue_Name *EQ 'D*'`, ``},
		{GroupQueue, `*IF *MISSING Queue_Data.Queue_Name *EQ ('A')`, ``},
		{GroupQueue, `CURDEPTH > 80% * MAXDEPTH`, `CURDEPTH > 0.8 * MAXDEPTH`},
		{GroupQueue, `MAXDEPTH * 7% <= CURDEPTH`, `MAXDEPTH * 7 / 100 <= CURDEPTH`},
		{GroupQueue, `CURDEPTH >= 7%`, `CURDEPTH >= 7 * MAXDEPTH / 100`},
		{GroupQueue, `CURDEPTH > 80% * QDEPTHHI`, ``},
		{GroupQueue, `CURDEPTH > 0x10%`, ``},
		{GroupHost, `CPU > 80%`, `CPU > 80`},
		{GroupQueue, `DESCR IS NULL`, ``},
		{GroupQueue, `DESCR == “this AND that”`, `DESCR == "this AND that"`},
		{GroupQueue, `TRIGGER == ON`, ``},
		{GroupQueue, `PUT == UNABLED`, ``},
		{GroupQueue, `PUT == DISABLE`, `PUT == "DISABLED"`},
		{GroupQueue, `IPPROCS == 0 and OPEN`, ``},
		{GroupQueue, `IPPROCS or OPPROCS == 0`, ``},
		{GroupQueue, `CURDEPTH and IPPROCS == 0`, `CURDEPTH > 0 and IPPROCS == 0`},
		{GroupQueue, `CHANGE(CURDEPTH)`, `CHANGE(CURDEPTH) != 0`},
		{GroupQueue, `not IPPROCS - OPPROCS`, ``},
		{GroupQueue, `not (IPPROCS + 1) * 2 > (3)`, `not ((IPPROCS + 1) * 2 > (3))`},
		{GroupQueue, `CURDEPTH // 2 > 5`, ``},
		{GroupQueue, `CURDEPTH>IPPROCS&OPPROCS>0`, `CURDEPTH>IPPROCS and OPPROCS>0`},
		{GroupQueue, `GETRATE("5m") < 1`, ``},
		{GroupQueue, `GETRATE() < 1`, `GETRATE < 1`},
		{GroupQueue, `known(GETRATE)`, ``},
		{GroupQueue, `max(IPPROCS, OPPROCS) > 0`, ``},
		{GroupQueue, `QUEUE == ${ORDERS}`, ``},
		{GroupQueue, `QUEUE LK 'A%'`, ``},
		{GroupQueue, `DESCR != "Queue_Data.Queue_Name" and Queue_Data.Input_Opens == 0`, `DESCR != "Queue_Data.Queue_Name" and IPPROCS == 0`},
		{GroupQueue, `*IF *VALUE Queue_Data.Queue_Name *EQ 'D?'`, ``},
		{GroupQueue, `CURDEPTH ≥ 5 && PUT = “ENABLED”`, `CURDEPTH >= 5 && PUT == "ENABLED"`},
	} {
		if got := proposal(c.group, c.src); got != c.want {
			t.Errorf("%s\n got %q\nwant %q", c.src, got, c.want)
		} else if _, err := NewFormulaOf(c.group, got, Lever{}); got != "" && err != nil {
			t.Errorf("%s: the proposal %s is refused: %v", c.src, got, err)
		}
	}
}

// Property: a formula that is spelled as people do from habit gets a proposal
// that judges every sample as the formula itself.
func TestProperty_Proposal_KeepsTheMeaning(t *testing.T) {
	t.Parallel()
	habits := []struct{ from, to string }{
		{"==", "="}, {"!=", "<>"}, {">=", "=>"}, {" and ", " AND "}, {" or ", " OR "}, {"not (", "NOT ("}, {"IPPROCS", "ipprocs"}, {"!=", "is not"}, {"in [1, 2, 4100]", "in (1, 2, 4100)"},
	}
	testseed.Check(t, func(t *rapid.T) {
		src := conditionGen(2).Draw(t, "formula")
		want, err := NewFormula(src, Lever{})
		if err != nil {
			t.Skip(err)
		}
		written := src
		for _, h := range habits {
			if rapid.Bool().Draw(t, h.to) {
				written = strings.ReplaceAll(written, h.from, h.to)
			}
		}
		if _, err := NewFormula(written, Lever{}); err == nil {
			return
		}
		fixed := proposal(GroupQueue, written)
		if fixed == "" {
			return // longer than what is proposed
		}
		got, err := NewFormula(fixed, Lever{})
		if err != nil {
			t.Fatalf("%s leads to %s, which is refused: %v", written, fixed, err)
		}
		row := sampleRow()
		a := row.Env.(Attributes)
		a.IPPROCS, a.CURDEPTH = rapid.IntRange(0, 5).Draw(t, "IPPROCS"), rapid.IntRange(0, 5000).Draw(t, "CURDEPTH")
		row.Env = a
		if want.Eval(&row) != got.Eval(&row) {
			t.Fatalf("%s leads to %s, which judges otherwise than %s", written, fixed, src)
		}
	})
}

// check says that a formula is never or always true only if it is.
func TestCheck_Constant_OnlyWhereItIsSo(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		formula string
		says    string
	}{
		{`DESCR matches "^prod"`, ""},
		{`DESCR startsWith "A" and DESCR endsWith "Z"`, ""},
		{`DESCR != "" and DESCR != "X"`, ""},
		{`DESCR > "A" and DESCR < "B"`, ""},
		{`CURDEPTH / 3 > 5`, ""},
		{`CURDEPTH * 0.1 > 50`, ""},
		{`CURDEPTH % 100 == 99 and CURDEPTH > 500`, ""},
		{`IPPROCS > OPPROCS and OPPROCS > 5`, ""},
		{`IPPROCS > OPPROCS and OPPROCS > CURDEPTH and CURDEPTH > 5`, ""},
		{`CURDEPTH > 5 and CURDEPTH < 3`, "never true"},
		{`PUT != "ENABLED" and PUT != "DISABLED"`, "never true"},
		{`DESCR == "A" and DESCR == "B"`, "never true"},
		{`CURDEPTH >= 0`, "always true"},
		{`CURDEPTH / MAXDEPTH > 80`, "this formula is never true"},
		{`IPPROCS == 0 and 80 <= (CURDEPTH / MAXDEPTH)`, "80 <= (CURDEPTH / MAXDEPTH) is never true"},
		{`AVG(CURDEPTH, "5m") / MAXDEPTH < 20`, "always true"},
		{`CURDEPTH > 80 * MAXDEPTH`, "never true"},
		{`percent(CURDEPTH, MAXDEPTH) > 800`, "never true"},
		{`percent(MAXDEPTH, CURDEPTH) < 80`, "never true"},
		{`CLWLPRTY > 9 or CURDEPTH > 5`, "CLWLPRTY > 9 is never true"},
		{`HOST.CPU > 100`, "never true"},
		{`READERS("A*") < 0`, "never true"},
		{`CURDEPTH % 10 == 10`, "never true"},
		{`MSGAGE > MSGAGE`, "never true"},
		{`GETRATE > 5 and IPPROCS > 0 and GETRATE < 3`, "never true"},
		{`CHANGE(CURDEPTH) > 0 and (PUT != "ENABLED" or PUT != "DISABLED")`, "always true"},
		{`QUEUE == "ORDERS.*"`, "never true"},
		{`PUT contains "disabled"`, "never true"},
		{`CURDEPTH > 80% MAXDEPTH`, "remainder"},
		{`CURDEPTH / MAXDEPTH > 0.8`, ""},
		{`100 * CURDEPTH / MAXDEPTH > 80`, ""},
		{`CURDEPTH >= MAXDEPTH or MAXDEPTH == 0`, ""},
		{`MAXDEPTH - CURDEPTH < 100`, ""},
		{`CHANGE(CURDEPTH) < 0`, ""},
		{`GETRATE > 3 and GETRATE < 4`, ""},
	} {
		text := "version: 1\nsituations:\n  - {name: S, watch: {queue: A}, severity: warning, formula: '" + c.formula + "'}\n"
		_, problems := Load(File{Name: "r.yaml", Data: []byte(text)})
		said := ""
		for _, p := range problems {
			said += p.Message
		}
		if c.says == "" && said != "" || !strings.Contains(said, c.says) {
			t.Errorf("%s: %q, want %q", c.formula, said, c.says)
		}
	}
}
