package yamlfile

import (
	"errors"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/textfile"
)

// readYAML fills d.Root, or reports why it cannot.
func (d *Document) readYAML(data []byte) bool {
	if len(data) > maxFileBytes {
		d.Fail(Place{1, 1, 1}, "too-long", "", "the file has %d bytes; the maximum is %d", len(data), maxFileBytes)
		return false
	}
	if e, ok := errors.AsType[*textfile.NotTextError](d.notText); ok {
		d.Fail(Place{e.Line, e.Column, 1}, "encoding", "the file has another encoding; save it as UTF-8", "this is not UTF-8")
		return false
	}
	if d.kind.OfPrometheus {
		d.Root = parseJSON(d.text())
		if d.Root != nil {
			d.isJSON = true
			return d.checkNodes(d.Root, 0)
		}
	}
	if !d.checkCharacters() {
		return false
	}
	scan := scanYAML(d)
	if d.kind.OfPrometheus && !scan.tooDeep { // the parser decides, as in Prometheus
		scan.definite, scan.possible = nil, append(scan.definite, scan.possible...)
	}
	for _, f := range scan.definite {
		d.Fail(f.at, f.code, f.help, "%s", f.message)
	}
	if len(scan.definite) > 0 {
		return false // YAML would misread the file
	}
	root, err := parseYAML(d.text())
	if err != nil {
		for _, f := range scan.possible {
			d.Fail(f.at, f.code, f.help, "%s", f.message)
		}
		if len(scan.possible) == 0 {
			d.reportParserError(err)
		}
		return false
	}
	if root == nil && d.kind.MayBeEmpty {
		root = &yaml.Node{Kind: yaml.MappingNode, Line: 1, Column: 1}
	}
	if root == nil {
		d.Fail(Place{1, 1, 1}, "missing", d.kind.Begin, "the file is empty")
		return false
	}
	d.Root = root
	return d.checkNodes(root, 0) && d.checkAliases() && (d.kind.KeepsMerges || (&merger{Document: d}).resolve(root))
}

// checkCharacters rejects characters that are invisible or would shift line numbers.
func (d *Document) checkCharacters() bool {
	ok := true
	for i, line := range d.lines {
		col := 0
		for _, r := range line {
			col++
			switch {
			case r == 0x85 || r == 0x2028 || r == 0x2029:
				d.Fail(Place{i + 1, col, 1}, "encoding", "remove it", "an invisible character breaks the line here")
			case r < ' ' && r != '\t', r == 0x7f, r == 0xfeff:
				d.Fail(Place{i + 1, col, 1}, "encoding", "remove it", "there is a control character here")
			default:
				continue
			}
			ok = false
			break
		}
		if len(d.problems) > maxProblems {
			break
		}
	}
	return ok
}

// parseYAML returns the root of the only document, or nil if there is none.
func parseYAML(text string) (root *yaml.Node, err error) {
	defer func() {
		if recover() != nil { // the parser is third-party code and is no longer maintained
			root, err = nil, errors.New("yaml: this cannot be read")
		}
	}()
	dec := yaml.NewDecoder(strings.NewReader(text))
	var doc, second yaml.Node
	if err := dec.Decode(&doc); errors.Is(err, io.EOF) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	if isEmpty(&doc) {
		return nil, nil
	}
	switch err := dec.Decode(&second); {
	case errors.Is(err, io.EOF), err == nil && isEmpty(&second): // a trailing --- does not start a document
		return doc.Content[0], nil
	case err != nil:
		return nil, err
	}
	return nil, &secondDocumentError{second.Line}
}

func isEmpty(doc *yaml.Node) bool {
	return len(doc.Content) == 0 || (doc.Content[0].Kind == yaml.ScalarNode && doc.Content[0].Tag == "!!null")
}

type secondDocumentError struct{ line int }

func (e *secondDocumentError) Error() string { return "a second document" }

var parserErrorPattern = regexp.MustCompile(`^yaml: (?:line (\d+): )?(.*)$`)

// reportParserError reports the parser's own message, when the scanner found no better explanation.
func (d *Document) reportParserError(err error) {
	if second, ok := errors.AsType[*secondDocumentError](err); ok {
		line := second.line
		for line > 1 && !strings.HasPrefix(d.line(line), "---") {
			line--
		}
		d.Fail(Place{line, 1, utf8.RuneCountInString(d.line(line))}, "yaml", "put the second document into a file of its own", "a file may contain only one YAML document, but --- begins a second")
		return
	}
	if d.reportItemBelowEmptyList() {
		return
	}
	line, message := 1, "this cannot be read"
	if m := parserErrorPattern.FindStringSubmatch(err.Error()); m != nil {
		message = m[2]
		if n, convErr := strconv.Atoi(m[1]); convErr == nil {
			line = min(max(n, 1), len(d.lines))
		}
	}
	text := []rune(d.line(line))
	from := skipWhile(text, 0, func(r rune) bool { return r == ' ' || r == '\t' })
	d.Fail(Place{line, from + 1, max(len(text)-from, 1)}, "yaml", "", "YAML cannot read this: %s", message)
}

var emptyTopList = regexp.MustCompile(`^(\w+: +)\[\]`)

// reportItemBelowEmptyList reports an item that was pasted below "key: []", and returns whether there is one.
func (d *Document) reportItemBelowEmptyList() bool {
	var brackets *Place
	for i, line := range d.lines {
		content := strings.TrimSpace(line)
		switch m := emptyTopList.FindStringSubmatch(line); {
		case m != nil:
			brackets = &Place{i + 1, len(m[1]) + 1, len("[]")}
		case content == "" || content[0] == '#':
		case brackets != nil && strings.HasPrefix(content, "- "):
			d.Fail(*brackets, "yaml", "remove the brackets", "[] ends this list, but line %d adds to it", i+1)
			return true
		default:
			brackets = nil
		}
	}
	return false
}

// checkNodes rejects tags and excessive nesting. The scanner has already checked the rest.
func (d *Document) checkNodes(n *yaml.Node, depth int) bool {
	if depth > maxNesting {
		d.Fail(d.At(n), "too-deep", "", "this is nested too deeply")
		return false
	}
	if n.Style&yaml.TaggedStyle != 0 && !d.kind.OfPrometheus {
		d.Fail(d.At(n), "yaml", "", "a tag (!) has no meaning here")
		return false
	}
	for _, sub := range n.Content {
		if !d.checkNodes(sub, depth+1) {
			return false
		}
	}
	return true
}

// Entry is one key with its value.
type Entry struct {
	Name  string
	Key   *yaml.Node
	Value *yaml.Node
}

// Entries are the known keys of one mapping.
type Entries []Entry

// Get returns the value of a key, nil if the mapping does not have it.
func (es Entries) Get(name string) *yaml.Node {
	for i := range es {
		if es[i].Name == name {
			return es[i].Value
		}
	}
	return nil
}

// Key returns the node of the key itself, nil if the mapping does not have it.
func (es Entries) Key(name string) *yaml.Node {
	for i := range es {
		if es[i].Name == name {
			return es[i].Key
		}
	}
	return nil
}

// Follow returns the node that an alias refers to. The number of steps is limited, because an
// alias can be inside of its own anchor.
func Follow(n *yaml.Node) *yaml.Node {
	for i := 0; n != nil && n.Kind == yaml.AliasNode && i < maxNesting; i++ {
		n = n.Alias
	}
	return n
}

// Mapping reads the keys of a map and reports unknown ones. It returns nil if the node is not
// a map.
func (d *Document) Mapping(n *yaml.Node, section, help string) Entries {
	if d.kind.OfPrometheus {
		return d.prometheusMapping(n, section, help)
	}
	n = Follow(n)
	if n.Kind != yaml.MappingNode {
		d.Fail(d.At(n), "type", help, "%s must be a map of keys and values; this is %s", section, d.KindOf(n))
		return nil
	}
	es := Entries{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		k, v := n.Content[i], n.Content[i+1]
		if d.GaveUp() && len(n.Content) > 2*maxErrors {
			break // no valid map has this many keys
		}
		if k.Kind != yaml.ScalarNode {
			d.Fail(d.At(k), "yaml", "", "a key must be a plain word")
			continue
		}
		if earlier := es.Key(k.Value); earlier != nil {
			d.Fail(d.At(k), "twice", "", "%s is set twice; the first is on line %d", k.Value, earlier.Line)
			continue
		}
		if d.checkKey(k, v, section) {
			es = append(es, Entry{k.Value, k, v})
		}
	}
	return es
}

func (d *Document) checkKey(k, v *yaml.Node, section string) bool {
	known := d.kind.keysIn(section)
	names := make([]string, 0, len(known))
	for _, key := range known {
		if key.Name == k.Value {
			if key.Later {
				d.Fail(d.At(k), "not-in-this-version", "", "%s is not supported in this release", k.Value)
			}
			return !key.Later
		}
		if !key.Later {
			names = append(names, key.Name)
		}
	}
	if name, _, ok := strings.Cut(k.Value, ":"); ok && slices.Contains(names, name) {
		d.Fail(d.At(k), "yaml", "write: "+name+": "+k.Value[len(name)+1:], "a space is missing after the colon that follows %s", name)
		return false
	}
	if file := k.Value + "_file"; slices.Contains(names, file) { // a secret, or a certificate
		d.Fail(d.At(k), "unknown-key", "write "+file+" with the path of a file that contains the value", "%s has no key %s", section, k.Value)
		return false
	}
	if similar := Nearest(k.Value, names); similar != "" {
		d.Fail(d.At(k), "unknown-key", "", "%s has no key %s; did you mean %s?", section, k.Value, similar)
		return false
	}
	help := "its keys are " + strings.Join(names, ", ")
	if elsewhere := d.kind.sectionsWith(k.Value); len(elsewhere) > 0 {
		help = k.Value + " belongs to " + OrList(elsewhere)
	} else if v.Kind == yaml.ScalarNode && v.Value == "" && v.Style == 0 && v.Line == k.Line && strings.ContainsAny(d.line(k.Line), "{,") {
		help = "a comma inside { } begins the next key; put the text in quotes"
	}
	d.Fail(d.At(k), "unknown-key", help, "%s has no key %s", section, k.Value)
	return false
}

// KindOf describes the kind of a node for error messages.
func (d *Document) KindOf(n *yaml.Node) string {
	switch n.Kind {
	case yaml.MappingNode:
		return "a map"
	case yaml.SequenceNode:
		return "a list"
	case yaml.ScalarNode:
		if n.Tag == "!!null" {
			return "nothing"
		}
		return "a single value"
	}
	return "something else"
}

// Scalar reads a single value. It returns false for a list, a map or an empty value.
func (d *Document) Scalar(n *yaml.Node, name, help string) (string, bool) {
	m := Follow(n)
	if m.Kind == yaml.ScalarNode && m.Tag != "!!null" {
		return m.Value, true
	}
	if m.Kind == yaml.ScalarNode {
		d.Fail(d.At(n), "missing", help, "%s has no value", name)
		return "", false
	}
	d.Fail(d.At(n), "type", help, "%s must be a single value; this is %s", name, d.KindOf(m))
	return "", false
}

// Boolean reads true or false.
func (d *Document) Boolean(n *yaml.Node, name string) bool {
	s, ok := d.Scalar(n, name, "write: "+name+": true")
	if !ok {
		return false
	}
	switch s { // the spellings of YAML 1.2
	case "true", "True", "TRUE":
		return true
	case "false", "False", "FALSE":
		return false
	}
	help := "write true or false"
	switch strings.ToLower(s) {
	case "yes", "on", "y", "1":
		help = "write: " + name + ": true"
	case "no", "off", "n", "0":
		help = "write: " + name + ": false"
	}
	d.Fail(d.At(n), "value", help, "%s must be true or false, not %s", name, s)
	return false
}

// OneOf reads one of the given words, ignoring case, and returns it as the list spells it.
func (d *Document) OneOf(n *yaml.Node, name string, words []string) string {
	s, ok := d.Scalar(n, name, "write "+OrList(words))
	if !ok {
		return ""
	}
	if w := Listed(s, words); w != "" {
		return w
	}
	hint := ""
	if similar := Nearest(s, words); similar != "" {
		hint = "; did you mean " + similar + "?"
	}
	form := "%s is never %s; it is %s%s"
	if Listed("never", words) != "" { // the usual message "X is never Y" would be confusing here
		form = "%s cannot be %s; write %s%s"
	}
	d.Fail(d.At(n), "unknown-value", "", form, name, s, OrList(words), hint)
	return ""
}

// Listed returns the word of a list that equals s ignoring case, or "" if there is none.
func Listed(s string, words []string) string {
	if i := slices.IndexFunc(words, func(w string) bool { return strings.EqualFold(w, s) }); i >= 0 {
		return words[i]
	}
	return ""
}

// Duration reads a duration greater than zero.
func (d *Document) Duration(n *yaml.Node, name string) (out time.Duration) {
	s, ok := d.Scalar(n, name, "write: "+name+": 5m")
	if !ok {
		return out
	}
	v, mistake := ParseDuration(s)
	if mistake == nil && v == 0 {
		mistake = &Mistake{s + " is too short; the duration must be above 0", ""}
	}
	if mistake != nil {
		d.Fail(d.At(n), "duration", mistake.Help, "%s", mistake.Message)
		return out
	}
	return v
}

// List reads a list, or a single value as a list of one.
func (d *Document) List(n *yaml.Node, name string) []*yaml.Node {
	m := Follow(n)
	switch {
	case m.Kind == yaml.SequenceNode:
		if len(m.Content) == 0 {
			d.Fail(d.At(n), "missing", "", "the list of %s is empty", name)
		}
		return m.Content
	case m.Kind == yaml.ScalarNode && m.Tag != "!!null":
		return []*yaml.Node{m}
	case m.Kind == yaml.ScalarNode:
		d.Fail(d.At(n), "missing", "", "%s has no value", name)
	default:
		d.Fail(d.At(n), "type", "", "%s must be a list; this is %s", name, d.KindOf(m))
	}
	return nil
}
