package codec

import (
	"bytes"
	"encoding/hex"
	"strings"
	"testing"
	"time"

	goamqp "github.com/Azure/go-amqp"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// sample is one value in go-amqp's form and in ours.
type sample struct {
	theirs any
	ours   Value
}

func scalar[T any](t *rapid.T, g *rapid.Generator[T], encode func(T) Value) sample {
	v := g.Draw(t, "value")
	return sample{v, encode(v)}
}

func draw(t *rapid.T, depth int) sample {
	nearOneByte := rapid.Map(rapid.IntRange(245, 260), func(n int) string { return strings.Repeat("x", n) })
	switch rapid.IntRange(0, 11+min(depth, 1)*4).Draw(t, "kind") {
	case 0:
		return sample{}
	case 1:
		return scalar(t, rapid.Bool(), Bool)
	case 2:
		return scalar(t, rapid.Uint8(), Ubyte)
	case 3:
		return scalar(t, rapid.Uint16(), Ushort)
	case 4:
		return scalar(t, rapid.Uint32(), Uint)
	case 5:
		return scalar(t, rapid.Uint64(), Ulong)
	case 6:
		return scalar(t, rapid.Int32(), func(n int32) Value { return Integer(int64(n)) })
	case 7:
		return scalar(t, rapid.Int64Max(-1<<32), Integer)
	case 8:
		return scalar(t, rapid.Float64(), Double)
	case 9:
		return scalar(t, rapid.OneOf(rapid.String(), nearOneByte), String)
	case 10:
		return scalar(t, rapid.SliceOf(rapid.Byte()), Binary)
	case 11:
		return scalar(t, rapid.Map(rapid.Int64Range(0, 1<<42), time.UnixMilli), func(at time.Time) Value { return Timestamp(at.UnixMilli()) })
	}
	theirs, ours := map[string]any{}, []Value(nil)
	for _, key := range rapid.SliceOfNDistinct(rapid.StringN(0, 3, -1), 1, 4, rapid.ID).Draw(t, "keys") {
		item := draw(t, depth-1)
		theirs[key], ours = item.theirs, append(ours, String(key), item.ours)
	}
	return sample{theirs, Map(ours...)}
}

// meaning reads a value with every method, so that two encodings of it compare as equal.
func meaning(v Value) any {
	pairs := map[string]any{}
	for key, value := range v.Pairs() {
		pairs[key.Text()] = meaning(value)
	}
	all := []any{v.Kind(), v.Bool(), v.Unsigned(), v.Signed(), v.Float(), v.Text(), v.HasSymbol("a"), pairs}
	if descriptor, content := v.Described(); content != nil {
		all = append(all, descriptor, meaning(content), v.Fields().Skip(3).Next().Kind())
	}
	return all
}

func TestValues_AgreeWithAnotherLibrary(t *testing.T) {
	testseed.Check(t, func(t *rapid.T) {
		s := draw(t, 3)
		want, ours := map[string]any{"": s.theirs}, Describe(TypeValue, Map(String(""), s.ours))
		var decoded goamqp.Message
		if err := decoded.UnmarshalBinary(ours); err != nil || !cmp.Equal(decoded.Value, any(want), cmpopts.EquateEmpty()) {
			t.Fatalf("go-amqp reads %x as %v (%v), want %v", ours, decoded.Value, err, want)
		}
		encoded, _ := (&goamqp.Message{Value: want}).MarshalBinary()
		theirs, rest, err := Next(encoded)
		if err != nil || len(rest) > 0 || !cmp.Equal(meaning(theirs), meaning(ours)) {
			t.Fatalf("%x of go-amqp does not mean %x (%v)", encoded, ours, err)
		}
	})
}

func TestNext_RefusesEveryPrefix(t *testing.T) {
	testseed.Check(t, func(t *rapid.T) {
		v := Composite(TypeSelector, draw(t, 3).ours, Symbols("a", "b"))
		for n := range len(v) + 1 {
			if _, _, err := Next(v[:n]); (err == nil) != (n == len(v)) {
				t.Fatalf("%d of the %d bytes of %x: %v", n, len(v), v, err)
			}
		}
	})
}

var unusual = map[string]bool{
	"e00401a30161":           true,  // an array of short symbols
	"e006010053245007":       true,  // an array of described values
	"e00100":                 true,  // an empty array without a constructor
	"e0020541":               true,  // five times true
	"7300000041":             true,  // a character
	"f000000005ffffffff40":   false, // four billion nulls
	"d000000004ffffffff":     false, // a count without items
	"b0ffffffff":             false,
	"c1020140":               false, // a key without a value
	"c003014040":             false, // more items than the count
	"c000":                   false,
	"a101ff":                 false, // not UTF-8
	"57":                     false,
	strings.Repeat("00", 99): false,

	strings.Repeat("0044", MaxDepth) + "40":   true,
	strings.Repeat("0044", MaxDepth+1) + "40": false,
}

func TestNext_UnusualEncodings(t *testing.T) {
	for digits, isValid := range unusual {
		b, _ := hex.DecodeString(digits)
		if _, _, err := Next(b); (err == nil) != isValid {
			t.Errorf("%s: %v", digits, err)
		}
	}
}

func TestPerformative_WithASymbolicDescriptor(t *testing.T) {
	body := append(append(Value{codeDescribed}, Symbol("amqp:close:list")...), codeList0)
	if p, err := (Frame{Body: body}).Performative(); !cmp.Equal(p, any(&Close{})) || err != nil {
		t.Errorf("got %v, %v", p, err)
	}
}

// FuzzNext checks that every accepted value can be read and passed on.
func FuzzNext(f *testing.F) {
	for digits := range unusual {
		b, _ := hex.DecodeString(digits)
		f.Add(b)
	}
	f.Add([]byte(Composite(TypeAttach, String("name"), Uint(1), Bool(true), Ubyte(2), nil, Composite(TypeSource, Map(Symbol("a"), Double(1))))))
	f.Fuzz(func(t *testing.T, b []byte) {
		v, rest, err := Next(b)
		if err != nil {
			return
		}
		meaning(v)
		if unchecked, _ := cut(b); !bytes.Equal(unchecked, v) {
			t.Fatalf("cut gives %x, and Next %x", unchecked, v)
		}
		frame := Frame{Channel: 7, Body: v, Payload: rest}
		frame.Performative()
		if again, err := ParseFrame(frame.Append(nil), LayerAMQP); err != nil || !cmp.Equal(again, frame, cmpopts.EquateEmpty()) {
			t.Fatalf("the frame came back as %v (%v)", again, err)
		}
	})
}
