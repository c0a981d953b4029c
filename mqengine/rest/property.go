package rest

import (
	"encoding/binary"
	"encoding/hex"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
)

// integerTypes names the integer properties by their width in bytes.
var integerTypes = []string{1: "byte", 2: "short", 4: "integer", 8: "long"}

var (
	// nextProperty matches name;value;type at the start of a header, and the comma after it.
	nextProperty = regexp.MustCompile(`^\s*([^;,\s][^;,]*);\s*("(?:[^"\\]|\\.)*"|[^;,"]*)\s*;\s*(\w+)\s*(?:,|$)`)

	quoter   = strings.NewReplacer(`\`, `\\`, `"`, `\"`)
	unquoter = strings.NewReplacer(`\\`, `\`, `\"`, `"`)
	// nameCleaner replaces the characters with which another client's property name would split the header.
	nameCleaner = strings.NewReplacer(",", ".", ";", ".", `"`, ".")
)

// parseProperties parses a header of user properties: name;value;type, with commas between several.
func parseProperties(header string) (props []mqi.Property, ok bool) {
	if p, ok := parseTypeFirst(header); ok {
		return []mqi.Property{p}, true
	}
	for header != "" {
		match := nextProperty.FindStringSubmatch(header)
		if match == nil {
			return nil, false
		}
		value := strings.TrimSpace(match[2])
		if strings.HasPrefix(value, `"`) {
			value = unquoter.Replace(value[1 : len(value)-1])
		}
		p, ok := newProperty(strings.TrimSpace(match[1]), strings.ToLower(match[3]), value)
		if !ok {
			return nil, false
		}
		props = append(props, p)
		header = header[len(match[0]):]
	}
	return props, len(props) > 0
}

// parseTypeFirst parses name;type;value, which releases up to 0.7.0 required. Its numbers always have eight bytes.
func parseTypeFirst(header string) (p mqi.Property, ok bool) {
	parts := strings.SplitN(header, ";", 3)
	if len(parts) != 3 || strings.TrimSpace(parts[0]) == "" {
		return p, false
	}
	name, kind, value := strings.TrimSpace(parts[0]), strings.TrimSpace(parts[1]), strings.TrimSpace(parts[2])
	switch kind {
	case "string":
		if inner, isQuoted := strings.CutPrefix(value, `"`); isQuoted {
			if value, ok = strings.CutSuffix(inner, `"`); !ok {
				return p, false
			}
		}
		value = strings.ReplaceAll(value, `\"`, `"`)
	case "float":
		kind = "double"
	case "byte", "short", "integer":
		if _, fits := newProperty(name, kind, value); fits {
			kind = "long"
		}
	}
	return newProperty(name, kind, value)
}

func newProperty(name, kind, value string) (p mqi.Property, ok bool) {
	switch kind {
	case "string":
		return mqi.Property{Name: name, Type: 's', Value: []byte(value)}, true
	case "boolean":
		isTrue, err := strconv.ParseBool(value)
		p = mqi.Property{Name: name, Type: 'b', Value: []byte{0}}
		if isTrue {
			p.Value[0] = 1
		}
		return p, err == nil
	case "float":
		f, err := strconv.ParseFloat(value, 32)
		return mqi.Property{Name: name, Type: 'f', Value: binary.BigEndian.AppendUint32(nil, math.Float32bits(float32(f)))}, err == nil
	case "double":
		f, err := strconv.ParseFloat(value, 64)
		return mqi.Property{Name: name, Type: 'f', Value: binary.BigEndian.AppendUint64(nil, math.Float64bits(f))}, err == nil
	}
	width := slices.Index(integerTypes, kind)
	if width < 1 {
		return p, false
	}
	n, err := strconv.ParseInt(value, 10, 8*width)
	return mqi.Property{Name: name, Type: 'i', Value: binary.BigEndian.AppendUint64(nil, uint64(n))[8-width:]}, err == nil
}

// propertyText formats a property as name;value;type.
func propertyText(p *mqi.Property) string {
	value, kind := valueText(p)
	return nameCleaner.Replace(headerSafe(p.Name)) + ";" + value + ";" + kind
}

// valueText formats a property's value. The API has no type for bytes, so they become hexadecimal text.
func valueText(p *mqi.Property) (value, kind string) {
	width := len(p.Value)
	isIntegerWidth := width < len(integerTypes) && integerTypes[width] != ""
	switch {
	case p.Type == 's':
		return `"` + quoter.Replace(headerSafe(string(p.Value))) + `"`, "string"
	case p.Type == 'b':
		return strconv.FormatBool(width == 1 && p.Value[0] != 0), "boolean"
	case p.Type == 'f' && width == 4:
		return strconv.FormatFloat(float64(math.Float32frombits(binary.BigEndian.Uint32(p.Value))), 'g', -1, 32), "float"
	case p.Type == 'f' && width == 8:
		return strconv.FormatFloat(math.Float64frombits(binary.BigEndian.Uint64(p.Value)), 'g', -1, 64), "double"
	case p.Type == 'i' && isIntegerWidth:
		n := int64(int8(p.Value[0]))
		for _, b := range p.Value[1:] {
			n = n<<8 | int64(b)
		}
		return strconv.FormatInt(n, 10), integerTypes[width]
	}
	return `"` + hex.EncodeToString(p.Value) + `"`, "string"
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
