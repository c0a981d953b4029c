package tivoli

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
)

// element is an XML element. Names are converted to lower case, because Tivoli ignores case.
type element struct {
	name     string
	attrs    map[string]string
	text     string
	children []*element
}

// child returns the first child with this name, or an empty element if there is none.
func (e *element) child(name string) *element {
	for _, k := range e.children {
		if k.name == name {
			return k
		}
	}
	return &element{}
}

// value returns the trimmed text of a child.
func (e *element) value(name string) string { return strings.TrimSpace(e.child(name).text) }

// maxDepth limits the nesting of elements. An export has four levels.
const maxDepth = 50

// parseXML parses XML leniently. It accepts a bare &, which exports contain even outside CDATA, and several
// root elements, because users concatenate files.
func parseXML(text string) ([]*element, error) {
	d := xml.NewDecoder(strings.NewReader(text))
	d.Strict = false
	d.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil } // decoded already
	top := &element{}
	open := []*element{top}
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return top.children, nil
		}
		if err != nil {
			var bad *xml.SyntaxError
			if errors.As(err, &bad) && bad.Msg == "unexpected EOF" {
				return nil, fmt.Errorf("it ends in line %d, in the middle of an element; export it again", bad.Line)
			}
			if errors.As(err, &bad) {
				return nil, fmt.Errorf("line %d is not XML: %s", bad.Line, bad.Msg)
			}
			return nil, err
		}
		last := open[len(open)-1]
		switch token := token.(type) {
		case xml.StartElement:
			if len(open) > maxDepth {
				return nil, fmt.Errorf("its elements are nested more than %d deep", maxDepth)
			}
			e := &element{name: strings.ToLower(token.Name.Local), attrs: map[string]string{}}
			for _, a := range token.Attr {
				e.attrs[strings.ToLower(a.Name.Local)] = strings.TrimSpace(a.Value)
			}
			last.children = append(last.children, e)
			open = append(open, e)
		case xml.EndElement:
			open = open[:max(len(open)-1, 1)]
		case xml.CharData:
			last.text += string(token)
		}
	}
}

// source is one untranslated situation from a file.
type source struct {
	file    string
	name    string // SITNAME, by which other situations refer to it
	private bool
	fields  map[string]string // by element name, in lower case
	event   *element          // its mapping to an event, if the export has one
}

// field returns the value of an element, or "" for *NONE.
func (s *source) field(name string) string {
	if v := s.fields[name]; !strings.EqualFold(v, "*NONE") {
		return v
	}
	return ""
}

// sources finds the situations of a file. Notes are about the file as a whole.
func sources(f File) (found []*source, notes []string, err error) {
	text, err := decode(f.Data)
	if err != nil {
		return nil, nil, err
	}
	roots, err := parseXML(text)
	if err != nil {
		return nil, nil, err
	}
	history := 0
	for _, root := range roots {
		switch root.name {
		case "table":
			found = append(found, exported(f.Name, root)...)
		case "privateconfiguration":
			for _, e := range root.children {
				switch e.name {
				case "privatesit":
					found = append(found, private(f.Name, e))
				case "table":
					found = append(found, exported(f.Name, e)...)
				case "history":
					history++
				}
			}
		default:
			return nil, nil, fmt.Errorf("its root is <%s>, not <TABLE> or <PRIVATECONFIGURATION>", root.name)
		}
	}
	switch {
	case history == 1:
		notes = append(notes, "1 HISTORY element is left out; situationd keeps no history")
	case history > 1:
		notes = append(notes, fmt.Sprintf("%d HISTORY elements are left out; situationd keeps no history", history))
	case len(found) == 0:
		return nil, nil, errors.New("it contains no situation")
	}
	return found, notes, nil
}

// exported reads the rows of a TABLE: situations, and their mappings to events.
func exported(file string, table *element) []*source {
	var out []*source
	byName := map[string]*source{}
	for _, row := range table.children {
		if row.name != "row" || row.value("sitname") == "" {
			continue
		}
		s := &source{file: file, name: row.value("sitname"), fields: map[string]string{}}
		for _, k := range row.children {
			s.fields[k.name] = strings.TrimSpace(k.text)
		}
		out = append(out, s)
		byName[s.name] = s
	}
	for _, row := range table.children {
		s := byName[row.value("id")]
		if s == nil || row.value("map") == "" {
			continue
		}
		if roots, err := parseXML(row.value("map")); err == nil {
			s.event = &element{children: roots}
		}
	}
	return out
}

// private reads a PRIVATESIT of either form into the fields of an export.
func private(file string, e *element) *source {
	s := &source{file: file, private: true, fields: map[string]string{}}
	situation := e.child("situation")
	s.name = strings.TrimSpace(situation.text)
	if s.name == "" {
		s.name = situation.attrs["name"]
	}
	s.fields["reev_time"] = e.value("interval")
	if s.fields["reev_time"] == "" {
		s.fields["reev_time"] = situation.attrs["interval"]
	}
	s.fields["pdt"] = e.value("criteria")
	s.fields["cmd"] = e.value("cmd")
	s.fields["sitinfo"] = e.value("sitinfo")
	opts := e.child("autosopt")
	s.fields["autosopt"] = strings.TrimSpace(opts.text)
	if when, frequency := opts.attrs["when"], opts.attrs["frequency"]; when+frequency != "" {
		s.fields["autosopt"] = cmp.Or(when, "N") + frequency
	}
	return s
}
