package formula

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"

	"github.com/expr-lang/expr/builtin"
	"github.com/expr-lang/expr/conf"
	"github.com/expr-lang/expr/vm/runtime"
)

// A step is one node in one round of a loop, one element of a list, or bytesPerStep of a text. expr's own budget
// counts neither rounds nor most texts. Steps, unlike a timeout, give a replay the same result.
const (
	maxSteps     = 1000   // for one row
	maxLoadSteps = 50_000 // for the constants of one formula
	bytesPerStep = 16

	patternSizePerStep = 4  // for each bytesPerStep that a pattern searches
	stepsPerMethod     = 50 // a call needs reflection
	stepsPerPanic      = 20

	maxTextLength = MaxLength
	maxFreeSearch = 4096 // bytes of a literal; released formulas may search that much
	maxNesting    = 32   // of lists and tables; the output of toJSON grows with its square
)

var errTooCostly = fmt.Errorf("the loops, lists or texts are too large; a formula may take at most %d steps for each object", maxSteps)

// spend ends the evaluation if it needs too many steps. The machine turns the panic into an error.
func (e *Evaluation) spend(steps int) {
	e.stepsLeft -= steps
	if e.stepsLeft < 0 {
		panic(errTooCostly)
	}
}

// spendMany is spend for a number that may not fit into an int.
func (e *Evaluation) spendMany(steps float64) { e.spend(int(min(max(steps, 0), maxLoadSteps+1))) }

func (e *Evaluation) spendBytes(length, times int) {
	e.spendMany(float64(length) * float64(times) / bytesPerStep)
}

func (e *Evaluation) exhaust() { e.spend(e.stepsLeft + 1) }

// pay pays for a value. It returns nil for a number that is not finite, and for a list with an unknown element.
func (e *Evaluation) pay(v any) any {
	if e.payNested(v, 0) {
		return v
	}
	return nil
}

func (e *Evaluation) payNested(v any, depth int) (isKnown bool) {
	switch x := v.(type) {
	case nil:
		return false
	case int, bool:
		return true
	case float64:
		return !math.IsNaN(x) && !math.IsInf(x, 0)
	case string:
		if len(x) > maxTextLength {
			e.exhaust()
		}
		e.spend(len(x) / bytesPerStep)
		return true
	}
	if depth >= maxNesting {
		e.exhaust()
	}
	isKnown = true
	switch r := reflect.ValueOf(v); r.Kind() {
	case reflect.Slice:
		e.spend(r.Len())
		for i := range r.Len() {
			isKnown = e.payNested(r.Index(i).Interface(), depth+1) && isKnown
		}
	case reflect.Map:
		e.spend(r.Len())
		for entry := r.MapRange(); entry.Next(); {
			e.payNested(entry.Key().Interface(), depth+1)
			e.payNested(entry.Value().Interface(), depth+1)
		}
	default:
	}
	return isKnown
}

// payForScan pays for the operand after `in`. A key is found without a scan.
func (e *Evaluation) payForScan(v any) any {
	if reflect.TypeOf(v).Kind() != reflect.Map {
		e.pay(v)
	}
	return v
}

// payForRange pays for a range before it is built. ends is a list of two numbers.
func (e *Evaluation) payForRange(ends any) any {
	from, to := runtime.ToInt(ends.([]any)[0]), runtime.ToInt(ends.([]any)[1])
	e.spendMany(float64(to) - float64(from) + 1)
	return nil
}

// callBuiltin calls one of expr's functions. An error, as in int("abc"), makes only this call unknown.
func (e *Evaluation) callBuiltin(f *builtin.Function, args []any) (out any) {
	defer func() {
		if r := recover(); r != nil {
			e.spend(stepsPerPanic) // panics again if the steps had run out
			out, e.err = nil, fmt.Errorf("%v", r)
		}
	}()
	e.payForArguments(f.Name, args)
	var err error
	switch {
	case f.Name == "keys", f.Name == "values", f.Name == "toPairs":
		out = inKeyOrder(f.Name, args[0])
	case f.Fast != nil:
		out = f.Fast(args[0])
	case f.Safe != nil:
		out, _, err = f.Safe(conf.DefaultMemoryBudget, args...) // the steps run out long before it
	default:
		out, err = f.Func(args...)
	}
	if err != nil {
		e.err = err
		return nil
	}
	return e.pay(out)
}

// payForArguments pays before a call, because some functions need far more than the size of their arguments.
func (e *Evaluation) payForArguments(function string, args []any) {
	switch function {
	case "get", "first", "last":
		return
	case "repeat":
		e.spendBytes(runtime.Len(args[0]), runtime.ToInt(args[1]))
	case "replace":
		e.spendBytes(runtime.Len(args[0]), runtime.Len(args[2]))
	case "merge": // it copies each entry by reflection, also one that a later table replaces
		for _, table := range args {
			e.spend(runtime.Len(table))
		}
	case "uniq":
		e.spendBytes(runtime.Len(args[0]), runtime.Len(args[0]))
	case "join", "trim":
		if len(args) > 1 {
			e.spendBytes(runtime.Len(args[0]), runtime.Len(args[1]))
		}
	}
	for _, arg := range args {
		e.pay(arg)
	}
}

// inKeyOrder stands in for keys, values and toPairs, whose order is random in expr.
func inKeyOrder(function string, table any) []any {
	entries := map[string]any{}
	for k, v := range reflect.ValueOf(table).Seq2() {
		var entry any = []any{k.Interface(), v.Interface()}
		switch function {
		case "keys":
			entry = k.Interface()
		case "values":
			entry = v.Interface()
		}
		entries[fmt.Sprintf("%v\x00%[1]T", k.Interface())] = entry
	}
	out := []any{}
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		out = append(out, entries[key])
	}
	return out
}
