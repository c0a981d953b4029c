package codec

import (
	"math"
	"slices"
)

// Fields reads the fields of a described list in their order. Those behind its end are null.
type Fields struct {
	Type Descriptor
	// Err is the first fault: a field has the wrong type, or a mandatory one is null.
	Err *Error

	rest []byte
	read int
}

// Fields starts to read a described list.
func (v Value) Fields() *Fields {
	f := new(Fields)
	f.start(v)
	return f
}

func (f *Fields) start(v Value) {
	var list Value
	f.Type, list = v.Described()
	if list.Kind() != KindList {
		f.Err = Errorf(DecodeError, "a described list was expected")
		return
	}
	f.rest = list.items()
}

// Next returns the next field. Unless it is null, it must have one of the kinds, if any are given.
func (f *Fields) Next(allowed ...Kind) (v Value) {
	f.read++
	if len(f.rest) > 0 {
		v, f.rest = cut(f.rest)
	}
	if v.IsNull() {
		return nil
	}
	if len(allowed) > 0 && !slices.Contains(allowed, v.Kind()) {
		f.fail(f.read, "has the wrong type")
		return nil
	}
	return v
}

// Skip passes over n fields.
func (f *Fields) Skip(n int) *Fields {
	for range n {
		f.Next()
	}
	return f
}

// Mandatory checks that the next field is not null.
func (f *Fields) Mandatory() *Fields {
	if len(f.rest) == 0 || f.rest[0] == codeNull {
		f.fail(f.read+1, "is missing")
	}
	return f
}

// Bool returns the next field, or false if it is null.
func (f *Fields) Bool() bool { return f.Next(KindBool).Bool() }

// Optional is a number that may be null.
type Optional struct {
	N     uint32
	IsSet bool
}

// Or returns the number, or fallback if it is null.
func (o Optional) Or(fallback uint32) uint32 {
	if o.IsSet {
		return o.N
	}
	return fallback
}

// Uint returns the next field, which has at most 32 bits.
func (f *Fields) Uint() Optional {
	v := f.Next(KindUnsigned)
	if v.Unsigned() > math.MaxUint32 {
		f.fail(f.read, "is too large")
	}
	return Optional{uint32(v.Unsigned()), v != nil}
}

func (f *Fields) fail(number int, fault string) {
	if f.Err == nil {
		f.Err = Errorf(DecodeError, "field %d of the type %#x %s", number, uint64(f.Type), fault)
	}
}
