package codec

import (
	"encoding/binary"
	"iter"
	"math"
)

// Value is one well-formed value with its constructor. An empty Value is null.
type Value []byte

// The format codes. The upper four bits of a code determine how the length of the data is found.
const (
	codeDescribed  = 0x00
	codeNull       = 0x40
	codeTrue       = 0x41
	codeFalse      = 0x42
	codeUint0      = 0x43
	codeUlong0     = 0x44
	codeList0      = 0x45
	codeUbyte      = 0x50
	codeByte       = 0x51
	codeSmallUint  = 0x52
	codeSmallUlong = 0x53
	codeSmallInt   = 0x54
	codeSmallLong  = 0x55
	codeBoolean    = 0x56
	codeUshort     = 0x60
	codeShort      = 0x61
	codeUint       = 0x70
	codeInt        = 0x71
	codeFloat      = 0x72
	codeChar       = 0x73
	codeDecimal32  = 0x74
	codeUlong      = 0x80
	codeLong       = 0x81
	codeDouble     = 0x82
	codeTimestamp  = 0x83
	codeDecimal64  = 0x84
	codeDecimal128 = 0x94
	codeUUID       = 0x98
	codeBinary     = 0xa0
	codeString     = 0xa1
	codeSymbol     = 0xa3
	codeList       = 0xc0
	codeMap        = 0xc1
	codeArray      = 0xe0
	// wide turns one of the last six codes into the form whose size and count have four bytes.
	wide = 0x10
)

// Kind is a group of types that Go reads in the same way.
type Kind uint8

// The kinds. KindOther has the characters and decimals, which are only passed on.
const (
	kindInvalid Kind = iota
	KindNull
	KindBool
	KindUnsigned
	KindSigned
	KindFloat
	KindTimestamp
	KindUUID
	KindBinary
	KindString
	KindSymbol
	KindList
	KindMap
	KindArray
	KindDescribed
	KindOther
)

var kinds = [256]Kind{
	codeDescribed: KindDescribed, codeNull: KindNull, codeTrue: KindBool, codeFalse: KindBool, codeBoolean: KindBool,
	codeUint0: KindUnsigned, codeUlong0: KindUnsigned, codeUbyte: KindUnsigned, codeSmallUint: KindUnsigned,
	codeSmallUlong: KindUnsigned, codeUshort: KindUnsigned, codeUint: KindUnsigned, codeUlong: KindUnsigned,
	codeByte: KindSigned, codeSmallInt: KindSigned, codeSmallLong: KindSigned, codeShort: KindSigned,
	codeInt: KindSigned, codeLong: KindSigned, codeFloat: KindFloat, codeDouble: KindFloat,
	codeTimestamp: KindTimestamp, codeUUID: KindUUID,
	codeChar: KindOther, codeDecimal32: KindOther, codeDecimal64: KindOther, codeDecimal128: KindOther,
	codeBinary: KindBinary, codeBinary | wide: KindBinary, codeString: KindString, codeString | wide: KindString,
	codeSymbol: KindSymbol, codeSymbol | wide: KindSymbol,
	codeList0: KindList, codeList: KindList, codeList | wide: KindList, codeMap: KindMap, codeMap | wide: KindMap,
	codeArray: KindArray, codeArray | wide: KindArray,
}

// fixedWidths has the length of the data for the upper four bits of a code.
var fixedWidths = [...]int{0x4: 0, 0x5: 1, 0x6: 2, 0x7: 4, 0x8: 8, 0x9: 16}

// sizeWidth returns the length of a code's size and count, or 0 if its data has a fixed length.
func sizeWidth(code byte) int {
	switch {
	case code < codeBinary:
		return 0
	case code&wide == 0:
		return 1
	}
	return 4
}

func bigEndian(b []byte) (n uint64) {
	for _, c := range b {
		n = n<<8 | uint64(c)
	}
	return n
}

// cutData splits b after the data of one primitive value. b starts behind the constructor.
func cutData(code byte, b []byte) (data, rest []byte, ok bool) {
	width := sizeWidth(code)
	if len(b) < width {
		return nil, nil, false
	}
	size := bigEndian(b[:width])
	if width == 0 {
		size = uint64(fixedWidths[code>>4])
	}
	b = b[width:]
	if size > uint64(len(b)) {
		return nil, nil, false
	}
	return b[:size], b[size:], true
}

// cut splits well-formed bytes after their first value.
func cut(b []byte) (v Value, rest []byte) {
	if b[0] == codeDescribed {
		_, rest = cut(b[1:])
		_, rest = cut(rest)
	} else {
		_, rest, _ = cutData(b[0], b[1:])
	}
	return b[:len(b)-len(rest)], rest
}

// Kind returns the kind of the value. The methods below return a zero value for a kind that is not theirs.
func (v Value) Kind() Kind {
	if len(v) == 0 {
		return KindNull
	}
	return kinds[v[0]]
}

// IsNull reports whether the value is null or absent.
func (v Value) IsNull() bool { return v.Kind() == KindNull }

func (v Value) data() []byte { return v[1+sizeWidth(v[0]):] }

// Bool returns a boolean.
func (v Value) Bool() bool {
	return v.Kind() == KindBool && (v[0] == codeTrue || bigEndian(v.data()) != 0)
}

// Unsigned returns an unsigned integer of any width.
func (v Value) Unsigned() uint64 {
	if v.Kind() != KindUnsigned {
		return 0
	}
	return bigEndian(v.data())
}

// Signed returns a signed integer of any width, or a timestamp in Unix milliseconds.
func (v Value) Signed() int64 {
	if v.Kind() != KindSigned && v.Kind() != KindTimestamp {
		return 0
	}
	unused := 64 - 8*len(v.data())
	return int64(bigEndian(v.data())<<unused) >> unused
}

// Float returns a float or a double.
func (v Value) Float() float64 {
	switch {
	case v.Kind() != KindFloat:
		return 0
	case v[0] == codeFloat:
		return float64(math.Float32frombits(binary.BigEndian.Uint32(v.data())))
	}
	return math.Float64frombits(binary.BigEndian.Uint64(v.data()))
}

// Bytes returns the content of a binary, a string, a symbol or a UUID, without copying it.
func (v Value) Bytes() []byte {
	switch v.Kind() {
	case KindBinary, KindString, KindSymbol, KindUUID:
		return v.data()
	default:
		return nil
	}
}

// Text returns Bytes as a string.
func (v Value) Text() string { return string(v.Bytes()) }

// Described returns the descriptor and the content of a described value. An unknown name gives the descriptor 0.
func (v Value) Described() (Descriptor, Value) {
	if v.Kind() != KindDescribed {
		return 0, nil
	}
	descriptor, content := cut(v[1:])
	if descriptor.Kind() == KindSymbol {
		return descriptorsByName[string(descriptor.data())], content
	}
	return Descriptor(descriptor.Unsigned()), content
}

// Descriptor returns the first result of Described.
func (v Value) Descriptor() Descriptor {
	d, _ := v.Described()
	return d
}

// items returns the encoded items of a list, a map or an array.
func (v Value) items() []byte { return v.data()[sizeWidth(v[0]):] }

// Pairs returns the keys and values of a map.
func (v Value) Pairs() iter.Seq2[Value, Value] {
	return func(yield func(key, value Value) bool) {
		if v.Kind() != KindMap {
			return
		}
		for rest := v.items(); len(rest) > 0; {
			var key, value Value
			key, rest = cut(rest)
			value, rest = cut(rest)
			if !yield(key, value) {
				return
			}
		}
	}
}

// HasSymbol reports whether a field with one symbol, or with an array of them, has this one.
func (v Value) HasSymbol(symbol string) bool {
	if v.Kind() != KindArray {
		return v.Text() == symbol
	}
	items := v.items()
	if len(items) == 0 || kinds[items[0]] != KindSymbol {
		return false
	}
	for rest := items[1:]; len(rest) > 0; {
		var data []byte
		data, rest, _ = cutData(items[0], rest)
		if string(data) == symbol {
			return true
		}
	}
	return false
}
