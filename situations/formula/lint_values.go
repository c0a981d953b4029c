package formula

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/expr-lang/expr/ast"

	"github.com/situationd/situationd/situations/sample"
)

// maxCombinations bounds how many combinations of values a check tries.
const maxCombinations = 4096

// TestValues are the attribute values at which the result of a formula can change: every constant in the formula,
// and its neighbours. If a formula only compares and is false for all test values, it is always false. That
// is not true of a formula that calculates (Info.Calculates).
type TestValues struct {
	table  *sample.Table
	attrs  []*sample.Attribute
	values [][]string // for each attribute, as text
}

// NewTestValues collects the test values of some formulas. It returns nil if the formulas use anything but
// attributes of the current row, or if trying all combinations could take long.
func NewTestValues(formulas ...*Formula) *TestValues {
	p := &TestValues{table: formulas[0].info.Table}
	uses := uint64(0)
	var numbers []int
	var texts []string
	for _, f := range formulas {
		if f.info.UsesReadersOrKnown || len(f.info.HistoryCalls)+len(f.info.Situations)+len(f.info.HostRefs) > 0 || f.info.Table != p.table {
			return nil
		}
		if f.info.mayBeSlow {
			return nil
		}
		uses |= f.info.UsedAttrs
		root, _ := parseFormula(f.source) // it has compiled
		walk(root, func(node ast.Node) {
			switch n := node.(type) {
			case *ast.IntegerNode:
				numbers = append(numbers, n.Value, -n.Value)
			case *ast.FloatNode:
				numbers = append(numbers, int(min(n.Value, 1e18)), -int(min(n.Value, 1e18)))
			case *ast.StringNode:
				texts = append(texts, n.Value)
			}
		})
	}
	// Attributes may be compared with each other, so use as many neighbours as there are attributes. For
	// example, IPPROCS > OPPROCS and OPPROCS > 5 is first true at 7 and 6.
	neighbours := 0
	for i := range p.table.List {
		if a := &p.table.List[i]; uses&a.Bit != 0 && a.Type == sample.TypeNumber {
			neighbours++
		}
	}
	total := 1
	for i := range p.table.List {
		a := &p.table.List[i]
		if uses&a.Bit == 0 {
			continue
		}
		p.attrs = append(p.attrs, a)
		p.values = append(p.values, testValuesFor(a, numbers, texts, neighbours))
		total *= len(p.values[len(p.values)-1])
		if total > maxCombinations {
			return nil
		}
	}
	return p
}

func testValuesFor(a *sample.Attribute, numbers []int, texts []string, neighbours int) []string {
	if a.Type == sample.TypeText {
		if len(a.Values) > 0 {
			return a.Values
		}
		out := []string{""}
		for _, text := range append(texts, "X") {
			out = append(out, text, text+"!") // and a text that sorts just after it
		}
		return dedup(out)
	}
	out := []int{}
	for _, n := range append([]int{0}, numbers...) {
		for i := -neighbours; i <= neighbours; i++ {
			out = append(out, n+i)
		}
	}
	slices.Sort(out)
	out = slices.DeleteFunc(slices.Compact(out), func(n int) bool {
		countsInstances := a.Group == sample.GroupQueue && a.Bit == sample.ReadyBit
		return (n < 0 && a.Group != sample.GroupProbe) || (countsInstances && n > 100)
	})
	list := make([]string, len(out))
	for i, n := range out {
		list[i] = strconv.Itoa(n)
	}
	return list
}

func dedup(list []string) []string {
	slices.Sort(list)
	return slices.Compact(list)
}

// ForEachCombination calls fn for every combination until fn returns false.
func (p *TestValues) ForEachCombination(fn func(row *sample.Row, choice []int) bool) {
	choice := make([]int, len(p.attrs))
	for {
		row := p.row(choice)
		if !fn(&row, choice) {
			return
		}
		i := 0
		for ; i < len(choice); i++ {
			choice[i]++
			if choice[i] < len(p.values[i]) {
				break
			}
			choice[i] = 0
		}
		if i == len(choice) {
			return
		}
	}
}

// row returns a row with the chosen values.
func (p *TestValues) row(choice []int) sample.Row {
	if p.table.UsesValues {
		values := map[string]any{}
		for i, attr := range p.attrs {
			values[attr.Name] = p.values[i][choice[i]]
		}
		return p.table.NewRow(sample.Item{Group: p.table.Group}, values)
	}
	v := reflect.New(reflect.TypeOf(p.table.AttributeStruct())).Elem()
	row := sample.Row{InstancesKnown: true}
	for i, attr := range p.attrs {
		text := p.values[i][choice[i]]
		n, _ := strconv.Atoi(text) // testValuesFor produced this text from a number
		switch {
		case attr.Group == sample.GroupQueue && attr.Bit == sample.ReadyBit:
			for other := range n {
				row.Instances = append(row.Instances, sample.Instance{QMgr: strconv.Itoa(other), Put: true, Reachable: true, ClwlRank: 9, ClwlPrty: 9, ReadersKnown: true})
			}
		case attr.Group == sample.GroupQueue && attr.Bit == sample.ReadersBit:
			row.Instances = append(row.Instances, sample.Instance{Readers: n, ReadersKnown: true})
		case attr.Type == sample.TypeText:
			v.FieldByName(attr.Name).SetString(text)
		default:
			v.FieldByName(attr.Name).SetInt(int64(n))
		}
	}
	row.Env = v.Interface()
	return row
}

// Describe returns a text such as "IPPROCS is 0 and PUT is ENABLED".
func (p *TestValues) Describe(choice []int) string {
	var out []string
	for i, a := range p.attrs {
		value := p.values[i][choice[i]]
		if a.Type == sample.TypeText && value == "" {
			value = "blank"
		}
		out = append(out, fmt.Sprintf("%s is %s", a.Name, value))
	}
	return strings.Join(out, " and ")
}
