package formula

// logic selects how "and" and "or" treat an unknown operand.
type logic uint8

const (
	unknownSpreads   logic = iota // the result is unknown
	knownSideDecides              // true or unknown is true; false and unknown is false
	unknownIsLeftOut              // the result is that of the other operand; see EvalWithout
)

// WithKnownSideDeciding returns a copy of f in which `true or unknown` is true, and `false and unknown` is false.
func WithKnownSideDeciding(f *Formula) *Formula {
	out := *f
	out.logic = knownSideDecides
	return &out
}

// junction is an "and" or an "or".
type junction struct {
	leftAttrs, rightAttrs uint64
	decisive              bool // the value with which one operand decides the result: true for "or"
}

func (j junction) withoutLeft(e *Evaluation, right any) any {
	if right == nil {
		j.withoutRight(e, nil)
	}
	return j.without(e, j.leftAttrs, right)
}

func (j junction) withoutRight(e *Evaluation, left any) any { return j.without(e, j.rightAttrs, left) }

// without returns the result if the operand with the given attributes is unknown.
func (j junction) without(e *Evaluation, attrs uint64, other any) any {
	switch {
	case e.logic == unknownIsLeftOut:
		e.undecided = e.undecided || attrs&e.leftOut == 0
		return other
	case e.logic == knownSideDecides && other == j.decisive:
		return other
	}
	return nil
}

// EvalWithout evaluates a formula without the comparisons that are unknown because one of attrs has no value.
// If no comparison remains, the result is ifEmpty.
func (e *Evaluation) EvalWithout(f *Formula, attrs uint64, ifEmpty Verdict) Verdict {
	e.leftOut = attrs & e.Missing
	defer func() { e.leftOut = 0 }()
	v := e.evalCondition(f.guarded, f.info.Lever, unknownIsLeftOut)
	isEmpty := v == Unknown && !e.undecided && f.info.UsedAttrs&e.leftOut != 0
	if isEmpty {
		return ifEmpty
	}
	return v
}
