package selector

import "cmp"

// Kind is the type of a Value.
type Kind uint8

// The kinds of values. The zero Value is null: unknown.
const (
	Null Kind = iota
	Bool
	Int
	Float
	String
	Bytes
)

// Value is the value of a property or of an expression.
type Value struct {
	Kind  Kind
	Bool  bool
	Int   int64
	Float float64
	Str   string // String, and the raw bytes of Bytes
	// Alias is a second spelling of a String, or blank. A condition finds the value under either.
	Alias string
}

// hasSpelling reports whether a spelling of a String or of Bytes passes the test.
func (v Value) hasSpelling(test func(string) bool) bool {
	return test(v.Str) || (v.Alias != "" && test(v.Alias))
}

func (v Value) isSpelled(text string) bool {
	return v.hasSpelling(func(own string) bool { return own == text })
}

// Source provides the properties of one message.
type Source interface {
	// Property returns the named property, or null if the message does not have it.
	Property(name string) Value
}

// Truth is the result of a condition in three-valued logic.
type Truth uint8

// The three truth values.
const (
	Unknown Truth = iota
	False
	True
)

func truth(b bool) Truth {
	if b {
		return True
	}
	return False
}

func (t Truth) not() Truth {
	switch t {
	case True:
		return False
	case False:
		return True
	default:
		return Unknown
	}
}

func (t Truth) value() Value {
	if t == Unknown {
		return Value{}
	}
	return Value{Kind: Bool, Bool: t == True}
}

// truth converts a value to a truth value. Anything but a boolean is Unknown.
func (v Value) truth() Truth {
	if v.Kind != Bool {
		return Unknown
	}
	return truth(v.Bool)
}

func (v Value) numeric() bool { return v.Kind == Int || v.Kind == Float }

func (v Value) float() float64 {
	if v.Kind == Int {
		return float64(v.Int)
	}
	return v.Float
}

// order compares two numbers, exactly if both are integers.
func order(a, b Value) int {
	if a.Kind == Int && b.Kind == Int {
		return cmp.Compare(a.Int, b.Int)
	}
	return cmp.Compare(a.float(), b.float())
}

// equal reports whether a and b are equal. ok is false if their kinds cannot be compared.
func equal(a, b Value) (same, ok bool) {
	switch {
	case a.numeric() && b.numeric():
		return order(a, b) == 0, true
	case a.Kind != b.Kind:
		return false, false
	case a.Kind == Bool:
		return a.Bool == b.Bool, true
	default:
		return a.hasSpelling(b.isSpelled), true
	}
}
