package mqsc

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/situationd/situationd/mqengine/object"
)

// The layout of runmqsc: cells begin in columns 4 and 44; a line that holds one
// short cell is padded to 40 columns.
const (
	indent    = "   "
	cellWidth = 40
)

// AppendText appends the response as runmqsc prints it: the message, then the fields in two columns. A cell
// of 40 characters or more gets its own line.
func (r Response) AppendText(b []byte) []byte {
	b = append(b, r.ID...)
	b = append(b, ": "...)
	b = append(b, printable(r.Text, '\n')...)
	b = append(b, '\n')
	left := "" // a left cell that is not written yet
	alone := func(cell string) {
		b = appendPadded(append(b, indent...), cell, cellWidth-len(indent))
		b = append(b, '\n')
	}
	flush := func() {
		if left != "" {
			alone(left)
			left = ""
		}
	}
	for _, f := range r.Fields {
		lines := f.cells()
		switch {
		case len(lines) > 1 || len([]rune(lines[0])) >= cellWidth || standsAlone(r.ID, f.Key):
			flush()
			for _, cell := range lines {
				alone(cell)
			}
		case left == "":
			left = lines[0]
		default:
			b = append(b, indent...)
			b = appendPadded(b, left, cellWidth)
			b = append(b, lines[0]...)
			b = append(b, '\n')
			left = ""
		}
	}
	flush()
	return b
}

// Line returns the response on one line, as a command server sends it: the message and the fields, separated
// by three blanks.
func (r Response) Line() string {
	b := []byte(r.ID + ": " + printable(r.Text, ' '))
	for _, f := range r.Fields {
		f.Values = printables(f.Values)
		b = append(append(b, indent...), f.String()...)
	}
	return string(b)
}

// standsAlone reports whether MQ prints this field on its own line even though it is short.
func standsAlone(id, key string) bool {
	switch id {
	case "AMQ8276I":
		return key == "TYPE"
	case "AMQ8550I":
		return key == "NAMELIST" || key == "NAMCOUNT"
	}
	return false
}

// String returns the output of AppendText as a string.
func (r Response) String() string { return string(r.AppendText(nil)) }

func appendPadded(b []byte, s string, width int) []byte {
	return append(append(b, s...), strings.Repeat(" ", max(0, width-utf8.RuneCountInString(s)))...)
}

// cells formats a field as one cell, or as one cell per name of a list.
func (f Field) cells() []string {
	if f.Bare {
		return []string{f.Key}
	}
	f.Values = printables(f.Values)
	if len(f.Values) > 1 && isList(f.Key) {
		out := []string{f.Key + "(" + f.Values[0]}
		for _, v := range f.Values[1:] {
			out = append(out, strings.Repeat(" ", len(f.Key))+","+v)
		}
		out[len(out)-1] += ")"
		return out
	}
	return []string{f.Key + "(" + f.joined() + ")"}
}

// printable replaces control characters and invalid UTF-8 with a period, as MQ does, but leaves the rune keep.
// Applications choose their own names, which could contain terminal escape sequences. Callers keep '\n' for
// reply texts, which may have several lines.
func printable(text string, keep rune) string {
	return strings.Map(func(r rune) rune {
		if r == keep {
			return r
		}
		if r < ' ' || r >= 0x7f && r < 0xa0 || r == utf8.RuneError {
			return '.'
		}
		return r
	}, text)
}

// printables applies printable to a list. It copies the list only if an item changes.
func printables(list []string) []string {
	for i, s := range list {
		if p := printable(s, ' '); p != s {
			list = slices.Clone(list)
			list[i] = p
		}
	}
	return list
}

// joined returns the text between the brackets. An empty value is one blank, and a pair always has two parts.
func (f Field) joined() string {
	blank := !slices.ContainsFunc(f.Values, func(v string) bool { return v != "" })
	switch {
	case blank && len(f.Values) == 2:
		return " , "
	case blank:
		return " "
	case f.Key == "COMPHDR" || f.Key == "COMPMSG" || f.Key == "AUTHLIST":
		return strings.Join(f.Values, ",") // MQ prints these without a blank
	}
	return strings.Join(f.Values, ", ")
}

// String formats the field on one line as KEY(VALUE) or as the bare word.
func (f Field) String() string {
	if f.Bare {
		return f.Key
	}
	return f.Key + "(" + f.joined() + ")"
}

func isList(key string) bool {
	a := object.Lookup(key)
	return a != nil && a.Type == object.List
}

// isPair reports whether some status display shows two values under the key.
func isPair(key string) bool {
	switch key {
	case "COMPHDR", "COMPMSG":
		return true
	}
	a := object.Lookup(key)
	return a != nil && a.Type == object.Pair
}
