package mqweb

import (
	"strings"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// fastReader is a fast path for the usual item of an answer: one object whose attributes are
// integers and ASCII strings without escapes. Package json reads all other items.
type fastReader struct {
	rest []byte
	// columns caches the attributes of the previous item, because the next item repeats most of them.
	columns []column
}

// column is one attribute, both as JSON text and as a parsed field.
type column struct {
	key, value string
	field      mqsc.Field
}

// readFields returns the attributes of an item, or nil if the item needs the full JSON decoder.
func (p *fastReader) readFields(item []byte) []mqsc.Field {
	p.rest = item
	n := 0
	ok := p.readMembers(func(key []byte) bool {
		switch string(key) {
		case "completionCode", "reasonCode":
			return p.consume('0')
		case "parameters":
			return n == 0 && p.readMembers(func(key []byte) bool {
				n++
				return p.readAttribute(n-1, key)
			})
		}
		return false
	})
	if !ok || n == 0 || len(skipSpace(p.rest)) > 0 {
		return nil
	}
	fields, values := make([]mqsc.Field, n), make([]string, 0, n)
	for i := range fields {
		fields[i] = p.columns[i].field
		if !fields[i].Bare {
			from := len(values)
			values = append(values, fields[i].Values...)
			fields[i].Values = values[from:len(values):len(values)]
		}
	}
	return fields
}

// readMembers calls read for each member of a non-empty object, with the input positioned at the member's value.
func (p *fastReader) readMembers(read func(key []byte) bool) bool {
	for more := p.consume('{'); more; more = p.consume(',') {
		if key, ok := p.readString(); !ok || !p.consume(':') || !read(key) {
			return false
		}
		if p.consume('}') {
			return true
		}
	}
	return false
}

// readAttribute reads a value into column i.
func (p *fastReader) readAttribute(i int, key []byte) bool {
	value, ok := p.readString()
	if !ok {
		value, ok = p.readInteger()
	}
	if !ok || string(key) == "objects" {
		return false
	}
	if i == len(p.columns) {
		p.columns = append(p.columns, column{})
	}
	c := &p.columns[i]
	if c.key != string(key) {
		*c = column{key: string(key)}
	}
	if c.field.Key == "" || c.value != string(value) {
		c.value = string(value)
		c.field = toField(strings.ToUpper(c.key), c.value)
	}
	return true
}

// consume skips white space and the byte c. It returns false if another byte comes next.
func (p *fastReader) consume(c byte) bool {
	p.rest = skipSpace(p.rest)
	if len(p.rest) == 0 || p.rest[0] != c {
		return false
	}
	p.rest = p.rest[1:]
	return true
}

// readString reads an ASCII string without escapes. It consumes nothing if there is none.
func (p *fastReader) readString() (text []byte, ok bool) {
	b := skipSpace(p.rest)
	if len(b) == 0 || b[0] != '"' {
		return nil, false
	}
	for i := 1; i < len(b) && b[i] >= ' ' && b[i] <= '~' && b[i] != '\\'; i++ {
		if b[i] == '"' {
			p.rest = b[i+1:]
			return b[1:i], true
		}
	}
	return nil, false
}

// readInteger reads an integer as JSON writes it.
func (p *fastReader) readInteger() (text []byte, ok bool) {
	b, first := skipSpace(p.rest), 0
	if len(b) > 0 && b[0] == '-' {
		first = 1
	}
	n := first
	for n < len(b) && b[n] >= '0' && b[n] <= '9' {
		n++
	}
	p.rest = b[n:]
	return b[:n], n == first+1 || (n > first && b[first] != '0')
}
