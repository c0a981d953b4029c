package message

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The properties under which selectors find the fields of the properties section.
const (
	nameMessageID     = "JMSMessageID"
	nameCorrelationID = "JMSCorrelationID"
	nameSubject       = "JMSType"
	nameGroupID       = "JMSXGroupID"
	nameGroupSequence = "JMSXGroupSeq"
)

// idPrefix starts the text of one of MQ's ids, as in JMS and REST.
const idPrefix = "ID:"

// toProperty converts a value, if MQ has a type for it.
func toProperty(name string, v codec.Value) (mqi.Property, bool) {
	number := func(kind byte, bits uint64) mqi.Property {
		return mqi.Property{Name: name, Type: kind, Value: binary.BigEndian.AppendUint64(nil, bits)}
	}
	switch v.Kind() {
	case codec.KindString, codec.KindSymbol:
		return mqi.Property{Name: name, Type: 's', Value: bytes.Clone(v.Bytes())}, true
	case codec.KindBinary, codec.KindUUID:
		return mqi.Property{Name: name, Type: 'x', Value: bytes.Clone(v.Bytes())}, true
	case codec.KindBool:
		p := mqi.Property{Name: name, Type: 'b', Value: []byte{0}}
		if v.Bool() {
			p.Value[0] = 1
		}
		return p, true
	case codec.KindSigned, codec.KindTimestamp:
		return number('i', uint64(v.Signed())), true
	case codec.KindUnsigned:
		return number('i', v.Unsigned()), v.Unsigned() <= math.MaxInt64
	case codec.KindFloat:
		return number('f', math.Float64bits(v.Float())), true
	default:
		return mqi.Property{}, false
	}
}

// fromProperty converts a property. The length of a number's value is its width.
func fromProperty(p *mqi.Property) codec.Value {
	switch width := len(p.Value); {
	case p.Type == 's':
		return codec.String(string(p.Value))
	case p.Type == 'b' && width == 1:
		return codec.Bool(p.Value[0] != 0)
	case p.Type == 'i' && width >= 1 && width <= 8:
		n := int64(int8(p.Value[0]))
		for _, b := range p.Value[1:] {
			n = n<<8 | int64(b)
		}
		return codec.Integer(n)
	case p.Type == 'f' && width == 4:
		return codec.Double(float64(math.Float32frombits(binary.BigEndian.Uint32(p.Value))))
	case p.Type == 'f' && width == 8:
		return codec.Double(math.Float64frombits(binary.BigEndian.Uint64(p.Value)))
	}
	return codec.Binary(p.Value)
}

// jmsText returns a field as a JMS application sees it, and so as it writes it in a selector.
func jmsText(field codec.Value) []byte {
	switch b := field.Bytes(); field.Kind() {
	case codec.KindUnsigned:
		return fmt.Appendf(nil, "ID:AMQP_ULONG:%d", field.Unsigned())
	case codec.KindUUID:
		return fmt.Appendf(nil, "ID:AMQP_UUID:%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
	case codec.KindBinary:
		return fmt.Appendf(nil, "ID:AMQP_BINARY:%X", b)
	default:
		return bytes.Clone(b)
	}
}

// toCorrelID returns the first 24 bytes of an id. It decodes the text of one of MQ's ids, so that a program
// finds the reply to its request.
func toCorrelID(id codec.Value) (out mqi.MsgId) {
	if id.Kind() == codec.KindUnsigned {
		binary.BigEndian.PutUint64(out[:], id.Unsigned())
		return out
	}
	if digits, ok := strings.CutPrefix(id.Text(), idPrefix); ok {
		if b, err := hex.DecodeString(digits); err == nil && len(b) == len(out) {
			return mqi.MsgId(b)
		}
	}
	copy(out[:], id.Bytes())
	return out
}

// fromCorrelID returns a string for which toCorrelID gives id again, or null for no id.
func fromCorrelID(id mqi.MsgId) codec.Value {
	text := bytes.TrimRight(id[:], "\x00")
	switch {
	case id.IsZero():
		return nil
	case utf8.Valid(text) && !bytes.ContainsFunc(text, unicode.IsControl):
		return codec.String(string(text))
	}
	return hexID(id)
}

func hexID(id mqi.MsgId) codec.Value { return codec.String(idPrefix + hex.EncodeToString(id[:])) }
