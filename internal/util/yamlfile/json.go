package yamlfile

import (
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"
)

// jsonReader turns valid JSON into YAML's nodes. The YAML parser rejects some JSON, such as the escapes \/
// and \ud83d\ude00, which many generators write.
type jsonReader struct {
	text         string
	decoder      *json.Decoder
	offset       int // of line and column in text
	line, column int
}

// parseJSON returns the root of a list or object in JSON, or nil if the text is something else.
func parseJSON(text string) *yaml.Node {
	start := strings.TrimSpace(text)
	opensBracket := strings.HasPrefix(start, "[") || strings.HasPrefix(start, "{")
	if !opensBracket || !json.Valid([]byte(text)) {
		return nil
	}
	r := jsonReader{text: text, decoder: json.NewDecoder(strings.NewReader(text)), line: 1, column: 1}
	r.decoder.UseNumber()
	return r.node()
}

// node reads the next key or value. json.Valid has limited the nesting, and excludes errors.
func (r *jsonReader) node() *yaml.Node {
	r.advance()
	n := &yaml.Node{Kind: yaml.ScalarNode, Line: r.line, Column: r.column}
	token, _ := r.decoder.Token()
	switch t := token.(type) {
	case json.Delim:
		n.Kind, n.Style = yaml.SequenceNode, yaml.FlowStyle
		if t == '{' {
			n.Kind = yaml.MappingNode
		}
		for r.decoder.More() {
			n.Content = append(n.Content, r.node())
		}
		_, _ = r.decoder.Token() // the closing bracket
	case string:
		n.Value, n.Style = t, yaml.DoubleQuotedStyle
	case nil:
		n.Value = "null"
	default:
		n.Value = fmt.Sprint(t)
	}
	n.Tag = n.ShortTag()
	return n
}

// advance moves the position to the start of the next token.
func (r *jsonReader) advance() {
	next := len(r.text) - len(strings.TrimLeft(r.text[r.decoder.InputOffset():], " \t\n,:"))
	passed := r.text[r.offset:next]
	if last := strings.LastIndexByte(passed, '\n'); last >= 0 {
		r.line += strings.Count(passed, "\n")
		r.column = 1
		passed = passed[last+1:]
	}
	r.offset, r.column = next, r.column+utf8.RuneCountInString(passed)
}
