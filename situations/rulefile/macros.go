package rulefile

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
)

// maxMacros limits the lists of one file, and also its macros.
const maxMacros = 1000

var macroName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// macroTable contains the lists and macros of a file. Rules refer to them as $name.
type macroTable struct {
	lists        map[string][]string
	macros       map[string]string // formulas, with earlier macros expanded
	listLiterals map[string]string // the lists in formula syntax
}

func (n *macroTable) names() []string {
	out := make([]string, 0, len(n.lists)+len(n.macros))
	for name := range n.lists {
		out = append(out, name)
	}
	for name := range n.macros {
		out = append(out, name)
	}
	slices.Sort(out)
	return out
}

// forEachNamedEntry calls read for each name and value of a map with user-chosen keys.
func (l *loader) forEachNamedEntry(n *yaml.Node, key, help string, read func(name string, v *yaml.Node)) {
	m := yamlfile.Follow(n)
	if m.Kind != yaml.MappingNode {
		l.Fail(l.At(n), "type", help, "%s must be a map of names; this is %s", key, l.KindOf(m))
		return
	}
	for i := 0; i+1 < len(m.Content); i += 2 {
		k, v := m.Content[i], m.Content[i+1]
		switch {
		case l.GaveUp():
			return
		case i/2 >= maxMacros:
			l.Fail(l.At(k), "too-long", "", "%s has more than %d names", key, maxMacros)
			return
		case !macroName.MatchString(k.Value):
			l.Fail(l.At(k), "name", help, "%q is not a valid name; use only letters, digits and _", k.Value)
		case l.macroTable.listLiterals[k.Value] != "" || l.macroTable.macros[k.Value] != "":
			l.Fail(l.At(k), "twice", "", "another list or macro is called %s already", k.Value)
		default:
			read(k.Value, v)
		}
	}
}

// readLists reads the named lists.
func (l *loader) readLists(n *yaml.Node) {
	l.forEachNamedEntry(n, "lists", "write: lists: {critical: [DCQ1, DCQ2]}", func(name string, v *yaml.Node) {
		nodes := l.List(v, name)
		if len(nodes) > maxListItems {
			l.Fail(l.At(v), "too-long", "", "%s lists more than %d names", name, maxListItems)
			return
		}
		if !l.used.addNames(l.Document, v, len(nodes)) {
			return
		}
		var list, texts []string
		for _, item := range nodes {
			s, ok := l.Scalar(item, name, "")
			if !ok {
				continue
			}
			list = append(list, s)
			if m := yamlfile.Follow(item); m.Tag != "!!int" && m.Tag != "!!float" {
				s = strconv.Quote(s)
			}
			texts = append(texts, s)
		}
		l.macroTable.lists[name], l.macroTable.listLiterals[name] = list, "["+strings.Join(texts, ", ")+"]"
	})
}

// readMacros reads the named formulas. A macro may use the macros above it.
func (l *loader) readMacros(n *yaml.Node) {
	l.forEachNamedEntry(n, "macros", "write: macros: {idle: IPPROCS == 0 and CURDEPTH > 0}", func(name string, v *yaml.Node) {
		s, ok := l.Scalar(v, name, "write: "+name+": IPPROCS == 0")
		if !ok {
			return
		}
		if strings.TrimSpace(s) == "" {
			l.Fail(l.At(v), "missing", "", "the macro %s is empty", name)
			return
		}
		swallowsLines := l.warnSwallowedLines(yamlfile.Follow(v), name)
		text, _, ok := l.expandMacros(v, s)
		if !ok {
			return
		}
		if mistake := formula.CheckSyntax(text); mistake != nil {
			l.Fail(l.At(v), mistake.Code, "", "%s", mistake.Message)
			return
		}
		if tokens := formula.Scan(text); isLineComment(tokens[len(tokens)-1]) && !swallowsLines {
			text += "\n" // or the comment would swallow the rest of each formula that uses the macro
		}
		l.macroTable.macros[name] = "(" + text + ")"
	})
}

// expansion maps one expansion to its place in the source. All offsets are in characters.
type expansion struct{ from, to, sourceFrom, sourceTo int }

// expandMacros expands the lists and macros in a formula. It also returns the position of each expansion.
func (l *loader) expandMacros(n *yaml.Node, source string) (text string, expansions []expansion, ok bool) {
	if !strings.Contains(source, "$") {
		return source, nil, true
	}
	var b strings.Builder
	at := 0 // characters written
	for _, t := range formula.Scan(source) {
		name, hasDollar := strings.CutPrefix(t.Text, "$")
		if t.Kind != formula.TokenWord || !hasDollar || name == "" {
			b.WriteString(t.Text)
			at += t.To - t.From
			continue
		}
		replacement, known := l.macroTable.macros[name]
		if !known {
			replacement, known = l.macroTable.listLiterals[name]
		}
		if !known {
			l.Fail(l.Stretch(yamlfile.Follow(n), t.From, t.To), "name", "write them at the top of the file: macros: {"+name+": IPPROCS == 0}", "%s", l.unknownMacroMessage(name))
			return "", nil, false
		}
		b.WriteString(replacement)
		length := len([]rune(replacement))
		expansions = append(expansions, expansion{at, at + length, t.From, t.To})
		at += length
		if at > formula.MaxLength {
			l.Fail(l.Stretch(yamlfile.Follow(n), t.From, t.To), "too-long", "", "with $%s the formula has more than %d bytes", name, formula.MaxLength)
			return "", nil, false
		}
	}
	return b.String(), expansions, true
}

func (l *loader) unknownMacroMessage(name string) string {
	text := "no list or macro above is called " + name
	if similar := yamlfile.Nearest(name, l.macroTable.names()); similar != "" {
		text += "; did you mean $" + similar + "?"
	}
	return text
}

// toSourceRange maps a range in the expanded text to the range in the source.
func toSourceRange(expansions []expansion, from, to int) (int, int) {
	start, end := from, to
	for _, p := range expansions {
		growth := (p.to - p.from) - (p.sourceTo - p.sourceFrom)
		switch {
		case from >= p.to:
			start -= growth
		case from >= p.from:
			start = p.sourceFrom
		}
		switch {
		case to > p.to:
			end -= growth
		case to > p.from:
			end = p.sourceTo
		}
	}
	return start, max(end, start+1)
}

// expandList expands $name or !$name to the entries of the named list.
func (l *loader) expandList(n *yaml.Node, s string) (list []string, ok bool) {
	bare, excluded := strings.CutPrefix(s, "!")
	name, hasDollar := strings.CutPrefix(bare, "$")
	if !hasDollar || name == "" {
		return nil, false
	}
	entries, known := l.macroTable.lists[name]
	if !known {
		l.Fail(l.At(n), "name", "write at the top of the file: lists: {"+name+": [DCQ1, DCQ2]}", "%s", l.unknownMacroMessage(name))
		return nil, true
	}
	for _, entry := range entries {
		if excluded {
			entry = "!" + entry
		}
		list = append(list, entry)
	}
	return list, true
}
