package formula

import (
	"slices"
)

// collectInputs describes the inputs of a formula. It gives each term that reads from Inputs its index there.
func collectInputs(root *term) Info {
	info := Info{UsedAttrs: root.attrs, RequiredAttrs: root.attrs}
	root.each(func(t *term) {
		switch t.form {
		case formKnown:
			info.RequiredAttrs &^= t.attrs
		case formFallback, formNilTest:
			info.RequiredAttrs &^= t.args[0].attrs
			t.args[0].markDefault()
		case formHistory:
			t.input = len(info.HistoryCalls)
			info.HistoryCalls = append(info.HistoryCalls, *t.history)
		case formComparison:
			info.markSigns(t)
		case formHost:
			t.input = len(info.HostRefs)
			info.HostRefs = append(info.HostRefs, *t.host)
		case formSituation:
			t.input = len(info.Situations)
			info.Situations = append(info.Situations, t.name)
		default:
		}
		info.Calculates = info.Calculates || !slices.Contains(comparingForms, t.form)
	})
	info.UsesReaders = root.has(formReaders)
	info.UsesReadersOrKnown = root.has(formReaders, formKnown)
	info.mayBeSlow = root.spendsSteps()
	return info
}

// comparingForms are the forms of a formula that only compares.
var comparingForms = []form{formLiteral, formAttribute, formReaders, formKnown, formUnary, formComparison, formJunction, formInLiterals}

// readerOf returns the function that reads a term's value from the row or the Inputs.
func readerOf(t *term) func(*Evaluation) any {
	// A program must not retain the terms.
	attr := t.attr
	attrs := t.attrs
	name := t.name
	k := t.kind
	i := t.input
	hasDefault := t.hasDefault
	switch t.form {
	case formKnown:
		return func(e *Evaluation) any { return !e.Lacks(attrs) }
	case formReaders:
		return func(e *Evaluation) any {
			if e.Lacks(attrs) {
				return nil
			}
			return e.CountReaders(name)
		}
	case formHistory:
		return func(e *Evaluation) any {
			if i >= len(e.History) || e.History[i].unknown || (hasDefault && e.History[i].isFromZero) {
				return nil
			}
			return k.convert(e.History[i].result)
		}
	case formHost:
		return func(e *Evaluation) any {
			if i >= len(e.HostValues) || !e.HostValues[i].known {
				return nil
			}
			return k.convert(e.HostValues[i].value)
		}
	case formSituation:
		return func(e *Evaluation) any {
			if i >= len(e.Situations) || e.Situations[i] == Unknown {
				return nil
			}
			return e.Situations[i] == True
		}
	default:
		return func(e *Evaluation) any { return e.Value(attr) }
	}
}
