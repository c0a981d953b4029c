package tivoli

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// criteria is a parsed formula: the condition and its *UNTIL clause.
type criteria struct {
	condition *node
	until     string        // name of another situation
	after     time.Duration // *TTL
}

// node is a comparison, or several joined by "and" or "or".
type node struct {
	join     string
	children []*node
	test     *test
}

// test is one comparison: *VALUE Group.Attribute *GT 5.
type test struct {
	function  string // VALUE, STR, SCAN ...
	group     string
	attribute string
	operator  string // EQ, NE, GT, GE, LT, LE, IN
	values    []string
	position  int // of STR
}

const (
	maxCriteria = 64 << 10 // Tivoli's own limit is near 1 KB
	maxNesting  = 50
)

// word is a token of a formula. A quoted word is never a keyword.
type word struct {
	text   string
	quoted bool
}

func (w word) is(keyword string) bool { return !w.quoted && strings.EqualFold(w.text, keyword) }

// words splits a formula into tokens. Parentheses and commas are tokens of their own. An unquoted word ends
// at a blank, comma, quote or parenthesis.
func words(text string) ([]word, error) {
	var out []word
	for i := 0; i < len(text); {
		switch c := text[i]; {
		case strings.IndexByte(" \t\r\n", c) >= 0:
			i++
		case strings.IndexByte("(),", c) >= 0:
			out = append(out, word{text: string(c)})
			i++
		case c == '\'' || c == '"':
			value, end := "", i+1
			for {
				n := strings.IndexByte(text[end:], c)
				if n < 0 {
					return nil, fmt.Errorf("a text has no closing %c", c)
				}
				value += text[end : end+n]
				end += n + 1
				if end >= len(text) || text[end] != c { // a doubled quote is an escaped quote
					break
				}
				value += string(c)
				end++
			}
			out = append(out, word{value, true})
			i = end
		default:
			end := strings.IndexAny(text[i:], " \t\r\n(),'\"")
			if end < 0 {
				end = len(text) - i
			}
			out = append(out, word{text: text[i : i+end]})
			i += end
		}
	}
	return out, nil
}

type parser struct {
	words []word
	depth int
}

// parseCriteria parses the formula of a situation. The error names a syntax error, or a part that rules
// cannot express.
func parseCriteria(text string) (*criteria, error) {
	if len(text) > maxCriteria {
		return nil, fmt.Errorf("the formula has more than %d bytes", maxCriteria)
	}
	list, err := words(text)
	if err != nil {
		return nil, fmt.Errorf("the formula cannot be read: %w", err)
	}
	p := &parser{words: list}
	p.take("*IF")
	out := &criteria{}
	if out.condition, err = p.join("or"); err != nil {
		return nil, err
	}
	if p.take("*UNTIL") {
		if err := p.until(out); err != nil {
			return nil, err
		}
	}
	if len(p.words) > 0 {
		return nil, p.unread()
	}
	return out, nil
}

func (p *parser) next() word {
	if len(p.words) == 0 {
		return word{}
	}
	return p.words[0]
}

func (p *parser) skip() word {
	w := p.next()
	p.words = p.words[min(1, len(p.words)):]
	return w
}

func (p *parser) take(keyword string) bool {
	if len(p.words) == 0 || !p.next().is(keyword) {
		return false
	}
	p.skip()
	return true
}

func (p *parser) unread() error {
	if len(p.words) == 0 {
		return fmt.Errorf("the formula cannot be read: it ends too early")
	}
	return fmt.Errorf("the formula cannot be read from %s on", p.next().text)
}

// join parses operands joined by operator, which is "or" or "and". *AND binds more tightly than *OR.
func (p *parser) join(operator string) (*node, error) {
	read := p.term
	if operator == "or" {
		read = func() (*node, error) { return p.join("and") }
	}
	first, err := read()
	if err != nil {
		return nil, err
	}
	out := &node{join: operator, children: []*node{first}}
	for p.take("*" + operator) {
		child, err := read()
		if err != nil {
			return nil, err
		}
		out.children = append(out.children, child)
	}
	return flat(out), nil
}

// flat removes redundant nesting: (a and b) and c becomes one node with three terms.
func flat(n *node) *node {
	if len(n.children) == 1 {
		return n.children[0]
	}
	var children []*node
	for _, k := range n.children {
		if k.join == n.join {
			children = append(children, k.children...)
		} else {
			children = append(children, k)
		}
	}
	return &node{join: n.join, children: children}
}

func (p *parser) term() (*node, error) {
	if !p.take("(") {
		t, err := p.comparison()
		return &node{test: t}, err
	}
	p.depth++
	if p.depth > maxNesting {
		return nil, fmt.Errorf("the formula has brackets nested more than %d deep", maxNesting)
	}
	out, err := p.join("or")
	if err != nil {
		return nil, err
	}
	if !p.take(")") {
		return nil, p.unread()
	}
	p.depth--
	return out, nil
}

var operators = []string{"EQ", "NE", "GT", "GE", "LT", "LE", "IN"}

func (p *parser) comparison() (*test, error) {
	if len(p.words) == 0 {
		return nil, p.unread()
	}
	w := p.skip()
	function, ok := strings.CutPrefix(strings.ToUpper(w.text), "*")
	if w.quoted || !ok || function == "AND" || function == "OR" || function == "UNTIL" {
		p.words = append([]word{w}, p.words...)
		return nil, p.unread()
	}
	if reason := unsupported[function]; reason != "" {
		return nil, fmt.Errorf("%s", reason)
	}
	t := &test{function: function}
	if function == "SIT" {
		t.attribute = p.skip().text
	} else {
		t.group, t.attribute, ok = strings.Cut(p.skip().text, ".")
		if !ok {
			return nil, fmt.Errorf("the formula cannot be read: *%s is not followed by Group.Attribute", function)
		}
	}
	t.operator = strings.TrimPrefix(strings.ToUpper(p.skip().text), "*")
	if !slices.Contains(operators, t.operator) {
		return nil, fmt.Errorf("the formula cannot be read: %s is followed by *%s, which is no comparison", t.attribute, t.operator)
	}
	var err error
	if t.values, err = p.values(); err != nil {
		return nil, err
	}
	if function == "STR" {
		return t, t.place()
	}
	if len(t.values) > 1 && t.operator != "IN" && function != "MISSING" {
		return nil, fmt.Errorf("the formula cannot be read: *%s compares %s with several values", t.operator, t.attribute)
	}
	return t, nil
}

// place moves the first value of *STR to t.position.
func (t *test) place() error {
	if len(t.values) == 2 {
		if n, err := strconv.Atoi(t.values[0]); err == nil && n > 0 && n < 1000 {
			t.position, t.values = n, t.values[1:]
			return nil
		}
	}
	return fmt.Errorf("the formula cannot be read: *STR needs a position and a text, as in 1,'ORDERS.'")
}

// values parses a comma-separated list of one or more values, with or without parentheses.
func (p *parser) values() ([]string, error) {
	bracket := p.take("(")
	var out []string
	for {
		if len(p.words) == 0 || (!p.next().quoted && strings.Contains("(),", p.next().text)) {
			return nil, p.unread()
		}
		out = append(out, p.skip().text)
		if !p.take(",") {
			break
		}
	}
	if bracket && !p.take(")") {
		return nil, p.unread()
	}
	return out, nil
}

// until reads ( *SIT name *OR *TTL 0:01:00:00 ).
func (p *parser) until(out *criteria) error {
	bracket := p.take("(")
	for {
		switch {
		case p.take("*SIT"):
			if out.until != "" {
				return fmt.Errorf("*UNTIL names two situations, but a rule's key until takes only one")
			}
			out.until = p.skip().text
		case p.take("*TTL"):
			after, err := parseTTL(p.skip().text)
			if err != nil {
				return err
			}
			out.after = after
		default:
			return p.unread()
		}
		if !p.take("*OR") {
			break
		}
	}
	if bracket && !p.take(")") {
		return p.unread()
	}
	return nil
}

// parseTTL reads d:hh:mm:ss.
func parseTTL(text string) (time.Duration, error) {
	parts := strings.Split(text, ":")
	units := []time.Duration{24 * time.Hour, time.Hour, time.Minute, time.Second}
	var out time.Duration
	for i, part := range parts {
		n, err := strconv.Atoi(part)
		if err != nil || n < 0 || n > 9999 || len(parts) != len(units) {
			return 0, fmt.Errorf("*TTL is followed by %s, which is not days:hours:minutes:seconds", text)
		}
		out += time.Duration(n) * units[i]
	}
	return out, nil
}
