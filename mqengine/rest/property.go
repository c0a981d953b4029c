package rest

import (
	"encoding/binary"
	"encoding/hex"
	"math"
	"strconv"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
)

// parseID parses an identifier of 48 hexadecimal digits, which version 3 prefixes with "ID:". In version 3 a
// correlation identifier may also be arbitrary text, of which the first 24 bytes are used.
func (c *call) parseID(v string, correlation bool) (id mqi.MsgId, ok bool) {
	digits, marked := strings.CutPrefix(v, "ID:")
	if marked != (c.version == 3) {
		if marked || !correlation {
			return id, false
		}
		copy(id[:], v)
		return id, true
	}
	b, err := hex.DecodeString(digits)
	return mqi.MsgId(append(b, make([]byte, len(id))...)[:len(id)]), err == nil && len(b) == len(id)
}

// integerBits gives the width of each integer property type.
var integerBits = map[string]int{"byte": 8, "short": 16, "integer": 32, "long": 64}

// parseProperty parses a user property header of the form name;type;value. A string value may be quoted.
func parseProperty(v string) (p mqi.Property, ok bool) {
	parts := strings.SplitN(v, ";", 3)
	if len(parts) != 3 || strings.TrimSpace(parts[0]) == "" {
		return p, false
	}
	value := strings.TrimSpace(parts[2])
	p.Name = strings.TrimSpace(parts[0])
	switch kind := strings.TrimSpace(parts[1]); kind {
	case "string":
		text, quoted := strings.CutPrefix(value, `"`)
		if quoted {
			text, quoted = strings.CutSuffix(text, `"`)
		}
		p.Type, p.Value = 's', []byte(strings.ReplaceAll(text, `\"`, `"`))
		return p, quoted || !strings.HasPrefix(value, `"`)
	case "boolean":
		b, err := strconv.ParseBool(value)
		p.Type, p.Value = 'b', []byte{0}
		if b {
			p.Value[0] = 1
		}
		return p, err == nil
	case "float", "double":
		f, err := strconv.ParseFloat(value, 64)
		p.Type, p.Value = 'f', binary.BigEndian.AppendUint64(nil, math.Float64bits(f))
		return p, err == nil
	default:
		n, err := strconv.ParseInt(value, 10, integerBits[kind])
		p.Type, p.Value = 'i', binary.BigEndian.AppendUint64(nil, uint64(n))
		return p, err == nil && integerBits[kind] > 0
	}
}

// propertyText formats a property as a header value.
func propertyText(p *mqi.Property) string {
	number := uint64(0)
	if len(p.Value) == 8 {
		number = binary.BigEndian.Uint64(p.Value)
	}
	switch p.Type {
	case 'i':
		return p.Name + ";long;" + strconv.FormatInt(int64(number), 10)
	case 'f':
		return p.Name + ";double;" + strconv.FormatFloat(math.Float64frombits(number), 'g', -1, 64)
	case 'b':
		return p.Name + ";boolean;" + strconv.FormatBool(len(p.Value) == 1 && p.Value[0] != 0)
	case 's':
		return p.Name + `;string;"` + strings.ReplaceAll(headerSafe(string(p.Value)), `"`, `\"`) + `"`
	}
	return p.Name + `;string;"` + hex.EncodeToString(p.Value) + `"`
}

// headerSafe replaces control characters, which a header cannot contain.
func headerSafe(s string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f {
			return '.'
		}
		return r
	}, s)
}
