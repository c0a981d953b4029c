package situations

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// maxCombinations bounds how many combinations of values a check tries.
const maxCombinations = 4096

// testValues are the attribute values at which the result of a formula can change: every constant in the formula,
// and its neighbours. If a formula only compares and is false for all test values, it is always false. That
// is not true of a formula that calculates (Formula.calculates).
type testValues struct {
	table  *attributeTable
	attrs  []*Attribute
	values [][]string // for each attribute, as text
}

// testValuesOf collects the test values of some formulas. It returns nil if the formulas use anything but
// attributes of the current row, or if there are too many combinations.
func testValuesOf(formulas ...*Formula) *testValues {
	p := &testValues{table: formulas[0].table}
	uses := uint64(0)
	var numbers []int
	var texts []string
	for _, f := range formulas {
		if f.usesReadersOrKnown || len(f.historyCalls)+len(f.refs)+len(f.hostRefs) > 0 || f.table != p.table {
			return nil
		}
		uses |= f.usedAttrs
		for _, t := range scanFormula(f.source) {
			switch t.kind {
			case tokenNumber:
				if n, err := strconv.ParseFloat(t.text, 64); err == nil && n < 1e12 {
					numbers = append(numbers, int(n))
				}
			case tokenString:
				texts = append(texts, t.text[1:len(t.text)-1])
			case tokenSpace, tokenWord, tokenOperator:
			}
		}
	}
	// Attributes may be compared with each other, so use as many neighbours as there are attributes. For
	// example, IPPROCS > OPPROCS and OPPROCS > 5 is first true at 7 and 6.
	neighbours := 0
	for i := range p.table.list {
		if a := &p.table.list[i]; uses&a.bit != 0 && a.Type == typeNumber {
			neighbours++
		}
	}
	total := 1
	for i := range p.table.list {
		a := &p.table.list[i]
		if uses&a.bit == 0 {
			continue
		}
		p.attrs = append(p.attrs, a)
		p.values = append(p.values, testValuesFor(a, numbers, texts, neighbours))
		if total *= len(p.values[len(p.values)-1]); total > maxCombinations {
			return nil
		}
	}
	return p
}

func testValuesFor(a *Attribute, numbers []int, texts []string, neighbours int) []string {
	if a.Type == typeText {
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
		return n < 0 || a.Group == GroupQueue && a.bit&(readyBit|readersBit) != 0 && n > 100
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

// forEachCombination calls fn for every combination until fn returns false.
func (p *testValues) forEachCombination(fn func(row *Row, choice []int) bool) {
	choice := make([]int, len(p.attrs))
	for {
		row := p.row(choice)
		if !fn(&row, choice) {
			return
		}
		i := 0
		for ; i < len(choice); i++ {
			if choice[i]++; choice[i] < len(p.values[i]) {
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
func (p *testValues) row(choice []int) Row {
	if p.table.usesValues {
		values := map[string]any{}
		for i, attr := range p.attrs {
			values[attr.Name] = p.values[i][choice[i]]
		}
		return p.table.row(Item{Group: p.table.group}, values)
	}
	v := reflect.New(reflect.TypeOf(p.table.attributeStruct())).Elem()
	row := Row{InstancesKnown: true}
	for i, attr := range p.attrs {
		text := p.values[i][choice[i]]
		n, _ := strconv.Atoi(text) // testValuesFor produced this text from a number
		switch {
		case attr.Group == GroupQueue && attr.bit == readyBit:
			for other := range n {
				row.Instances = append(row.Instances, Instance{QMgr: strconv.Itoa(other), Put: true, Reachable: true, ClwlRank: 9, ClwlPrty: 9, ReadersKnown: true})
			}
		case attr.Group == GroupQueue && attr.bit == readersBit:
			row.Instances = append(row.Instances, Instance{Readers: n, ReadersKnown: true})
		case attr.Type == typeText:
			v.FieldByName(attr.Name).SetString(text)
		default:
			v.FieldByName(attr.Name).SetInt(int64(n))
		}
	}
	row.Env = v.Interface()
	return row
}

// describe returns a text such as "IPPROCS is 0 and PUT is ENABLED".
func (p *testValues) describe(choice []int) string {
	var out []string
	for i, a := range p.attrs {
		value := p.values[i][choice[i]]
		if a.Type == typeText && value == "" {
			value = "blank"
		}
		out = append(out, fmt.Sprintf("%s is %s", a.Name, value))
	}
	return strings.Join(out, " and ")
}
