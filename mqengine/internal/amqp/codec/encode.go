package codec

import (
	"encoding/binary"
	"math"
	"strings"
)

// longestHead is the length of a code with a wide size and count.
const longestHead = 9

// Bool returns a boolean.
func Bool(b bool) Value {
	if b {
		return Value{codeTrue}
	}
	return Value{codeFalse}
}

// Ubyte returns a ubyte.
func Ubyte(n uint8) Value { return Value{codeUbyte, n} }

// Ushort returns a ushort.
func Ushort(n uint16) Value { return Value{codeUshort, byte(n >> 8), byte(n)} }

// Uint returns a uint.
func Uint(n uint32) Value {
	return Value{codeUint, byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)}
}

// Ulong returns a ulong.
func Ulong(n uint64) Value { return eightBytes(codeUlong, n) }

// Integer returns an int, or a long if n needs one. JMS reads an int as a long, but not the reverse.
func Integer(n int64) Value {
	if n != int64(int32(n)) {
		return eightBytes(codeLong, uint64(n))
	}
	return binary.BigEndian.AppendUint32(Value{codeInt}, uint32(n))
}

// Double returns a double.
func Double(f float64) Value { return eightBytes(codeDouble, math.Float64bits(f)) }

// Timestamp returns a timestamp for Unix milliseconds.
func Timestamp(ms int64) Value { return eightBytes(codeTimestamp, uint64(ms)) }

func eightBytes(code byte, n uint64) Value { return binary.BigEndian.AppendUint64(Value{code}, n) }

// Binary returns a binary.
func Binary(b []byte) Value { return variable(codeBinary, b) }

// String returns a string. It replaces the bytes that are not UTF-8.
func String(s string) Value { return variable(codeString, strings.ToValidUTF8(s, "?")) }

// Symbol returns a symbol.
func Symbol(s string) Value { return variable(codeSymbol, s) }

func variable[T string | []byte](code byte, content T) Value {
	head := appendSize(make([]byte, 0, longestHead+len(content)), code, len(content))
	return append(head, content...)
}

func appendSize(b []byte, code byte, size int) []byte {
	if size <= math.MaxUint8 {
		return append(b, code, byte(size))
	}
	return binary.BigEndian.AppendUint32(append(b, code|wide), uint32(size))
}

// AppendBodyHead appends the start of a section with a string or a binary of this size, so that the content
// itself need not be copied.
func AppendBodyHead(b []byte, section Descriptor, kind Kind, size int) []byte {
	b = appendDescriptor(b, section)
	if kind == KindString {
		return appendSize(b, codeString, size)
	}
	return appendSize(b, codeBinary, size)
}

// Symbols returns an array of symbols.
func Symbols(symbols ...string) Value {
	elements := []byte{codeSymbol | wide}
	for _, s := range symbols {
		elements = binary.BigEndian.AppendUint32(elements, uint32(len(s)))
		elements = append(elements, s...)
	}
	return append(appendCompoundHead(nil, codeArray, len(elements), len(symbols)), elements...)
}

// Map returns a map of alternating keys and values.
func Map(pairs ...Value) Value { return appendCompound(nil, codeMap, pairs) }

// Describe returns a described value.
func Describe(d Descriptor, v Value) Value { return appendValue(appendDescriptor(nil, d), v) }

// Composite returns a described list. It leaves out the null fields at the end.
func Composite(d Descriptor, fields ...Value) Value {
	for len(fields) > 0 && fields[len(fields)-1].IsNull() {
		fields = fields[:len(fields)-1]
	}
	b := make([]byte, 0, 2*longestHead+sizeOf(fields))
	return appendCompound(appendDescriptor(b, d), codeList, fields)
}

func appendDescriptor(b []byte, d Descriptor) []byte {
	if d <= math.MaxUint8 {
		return append(b, codeDescribed, codeSmallUlong, byte(d))
	}
	return binary.BigEndian.AppendUint64(append(b, codeDescribed, codeUlong), uint64(d))
}

func appendValue(b []byte, v Value) []byte {
	if len(v) == 0 {
		return append(b, codeNull)
	}
	return append(b, v...)
}

func sizeOf(items []Value) (size int) {
	for _, v := range items {
		size += max(len(v), 1)
	}
	return size
}

func appendCompound(b []byte, code byte, items []Value) []byte {
	b = appendCompoundHead(b, code, sizeOf(items), len(items))
	for _, v := range items {
		b = appendValue(b, v)
	}
	return b
}

// appendCompoundHead appends the code, the size and the count. The encoded size includes the count.
func appendCompoundHead(b []byte, code byte, size, count int) []byte {
	if size < math.MaxUint8 {
		return append(b, code, byte(size+1), byte(count))
	}
	b = binary.BigEndian.AppendUint32(append(b, code|wide), uint32(size+4))
	return binary.BigEndian.AppendUint32(b, uint32(count))
}
