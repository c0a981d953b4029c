package tivoli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// term is a translated condition: one comparison, or several that are joined.
type term struct {
	join     string // and, or
	children []*term
	text     string
	names    []string // names and patterns, if the term only compares the item's name
}

// String formats the condition with as few parentheses as possible.
func (t *term) String() string {
	if t.join == "" {
		return t.text
	}
	out := make([]string, len(t.children))
	for i, k := range t.children {
		out[i] = k.String()
		if t.join == "and" && k.join == "or" {
			out[i] = "(" + out[i] + ")"
		}
	}
	return strings.Join(out, " "+t.join+" ")
}

// only returns the names if the term does nothing but compare the item's name. Otherwise it returns nil.
func (t *term) only() []string {
	if t.join != "or" {
		return t.names
	}
	var out []string
	for _, k := range t.children {
		names := k.only()
		if names == nil {
			return nil
		}
		out = wording.AppendNew(out, names...)
	}
	return out
}

// translator turns the formula of one situation into watch, formula and expect.
type translator struct {
	group    sample.Group
	interval time.Duration
	notes    []string
	uses     []string // our attributes, in the order of their appearance
	watch    []string
	formula  string
	expect   []string
}

func (x *translator) notef(format string, args ...any) {
	x.notes = wording.AppendNew(x.notes, fmt.Sprintf(format, args...))
}

// condition translates a whole condition. The error names the first part that rules cannot express.
func (x *translator) condition(n *node) error {
	if err := x.kind(n); err != nil {
		return err
	}
	if n.test != nil && n.test.function == "MISSING" {
		return x.missing(n.test)
	}
	if x.group == "" { // the formula only refers to other situations
		x.group = sample.GroupQMgr
	}
	t, err := x.term(n, true)
	if err != nil {
		return err
	}
	if t == nil {
		return errors.New("its formula only asks whether the queue manager is active; the built-in alert Blind covers one that does not answer")
	}
	x.watch, t = split(t)
	x.formula = t.String()
	for _, name := range x.uses {
		if a := ourAttributes[x.group][name]; a.Monitoring && x.group == sample.GroupChannel {
			x.notef("%s has a value only if the channel's MONCHL is on", name)
		} else if a.Monitoring {
			x.notef("%s has a value only if the queue's MONQ is on", name)
		}
	}
	return nil
}

// kind sets x.group from the formula's attributes. MQ_Manager_Status may be combined with any group.
func (x *translator) kind(n *node) error {
	if n.test == nil {
		for _, k := range n.children {
			if err := x.kind(k); err != nil {
				return err
			}
		}
		return nil
	}
	t := n.test
	if t.function == "SIT" {
		return nil
	}
	g, ok := groups[t.group]
	switch {
	case slices.Contains(eventGroups, t.group):
		reason := t.group + " reports single events, and rules need samples"
		if hint := eventHints[strings.Join(t.values, "")]; hint != "" {
			reason += "; " + hint
		}
		return errors.New(reason)
	case t.group == "Local_Time", t.group == "Universal_Time":
		return fmt.Errorf("a formula cannot test the time of day (%s); write the rule without it, and put its hours in the key during", t.group)
	case !ok && inOtherGroup(t.group):
		return fmt.Errorf("rules have nothing like the attribute group %s", t.group)
	case !ok:
		return fmt.Errorf("%s is not an attribute group of the MQ agent", t.group)
	case t.attribute == "MQ_Manager_Status":
		if x.group == "" {
			x.group = g
		}
		return nil
	case x.group != "" && x.group != g && x.group != sample.GroupQMgr:
		return fmt.Errorf("it combines %ss and %ss, but a rule watches only one kind of item", x.group, g)
	}
	x.group = g
	return nil
}

// term translates a condition. It returns nil for a term that is always true in a rule. Such a term may be
// dropped only if all is set, which means that only "and" joins it to the rest of the formula.
func (x *translator) term(n *node, all bool) (*term, error) {
	if n.test != nil {
		return x.comparison(n.test, all)
	}
	out := &term{join: n.join}
	for _, k := range n.children {
		t, err := x.term(k, all && n.join == "and")
		if err != nil {
			return nil, err
		}
		if t != nil {
			out.children = append(out.children, t)
		}
	}
	switch len(out.children) {
	case 0:
		return nil, nil
	case 1:
		return out.children[0], nil
	}
	return out, nil
}

func (x *translator) comparison(t *test, all bool) (*term, error) {
	switch {
	case t.function == "MISSING":
		return nil, errors.New("*MISSING is combined with other conditions, but its counterpart in a rule, the key expect, works only alone")
	case t.function == "SIT":
		return x.situation(t)
	case t.attribute == "MQ_Manager_Status":
		if t.operator == "EQ" && strings.EqualFold(t.values[0], "Active") && all {
			x.notef("MQ_Manager_Status *EQ Active is left out; the formula is unknown while the queue manager does not answer")
			return nil, nil
		}
		return nil, errors.New("the built-in alert Blind covers a queue manager that does not answer")
	case t.attribute == "Messages_Read":
		return x.messagesRead(t)
	}
	a, ok := attributes[x.group][t.attribute]
	if !ok {
		return nil, fmt.Errorf("rules have nothing like %s.%s", t.group, t.attribute)
	}
	ours, known := ourAttributes[x.group][a.ours]
	if known {
		x.uses = wording.AppendNew(x.uses, a.ours)
	}
	if known && ours.Type == "text" {
		return x.text(t, a, ours)
	}
	return x.number(t, a)
}

var operatorSigns = map[string]string{"EQ": "==", "NE": "!=", "GT": ">", "GE": ">=", "LT": "<", "LE": "<="}

func (x *translator) number(t *test, a attribute) (*term, error) {
	left := a.ours
	switch t.function {
	case "VALUE":
	case "CHANGE", "PCTCHANGE":
		if _, known := ourAttributes[x.group][a.ours]; !known {
			return nil, fmt.Errorf("formulas support *%s only of a single attribute, but %s becomes the expression %s", t.function, t.attribute, a.ours)
		}
		left = t.function + "(" + a.ours + ")"
	default:
		return nil, fmt.Errorf("formulas do not support *%s of the number %s", t.function, t.attribute)
	}
	values := make([]string, len(t.values))
	for i, v := range t.values {
		n, err := strconv.ParseFloat(v, 64)
		if err != nil || n != n || n > 1e15 || n < -1e15 {
			return nil, fmt.Errorf("%s is compared with %s, which is not a number", t.attribute, v)
		}
		values[i] = strconv.FormatFloat(n, 'f', -1, 64)
	}
	if t.operator == "IN" {
		return &term{text: left + " in [" + strings.Join(values, ", ") + "]"}, nil
	}
	return &term{text: left + " " + operatorSigns[t.operator] + " " + values[0]}, nil
}

// messagesRead translates Messages_Read *EQ 0, the only comparison of that attribute that a single sample can
// evaluate.
func (x *translator) messagesRead(t *test) (*term, error) {
	zero := strings.Trim(t.values[0], "0.") == ""
	isAtMost := t.operator == "EQ" || t.operator == "LE"
	if t.function != "VALUE" || !zero || !isAtMost {
		return nil, errors.New("rules do not count the messages read in an interval (Messages_Read); only Messages_Read *EQ 0 has a counterpart")
	}
	x.uses = wording.AppendNew(x.uses, "LGETAGE")
	seconds := int(x.interval / time.Second)
	x.notef("Messages_Read *EQ 0 became LGETAGE >= %d, the interval in seconds; it is unknown for a queue that was never read", seconds)
	return &term{text: fmt.Sprintf("LGETAGE >= %d", seconds)}, nil
}

// situation translates a reference to another situation.
func (x *translator) situation(t *test) (*term, error) {
	text := reference(t.attribute)
	if t.operator != "EQ" || !strings.EqualFold(strings.TrimPrefix(t.values[0], "*"), "TRUE") {
		return nil, errors.New("*SIT is compared with something other than *TRUE")
	}
	return &term{text: text}, nil
}

// text translates comparisons of names, words and other texts.
func (x *translator) text(t *test, a attribute, ours sample.Attribute) (*term, error) {
	if t.operator != "EQ" && t.operator != "NE" && t.operator != "IN" {
		return nil, fmt.Errorf("formulas do not compare texts by *%s (%s)", t.operator, t.attribute)
	}
	var children []*term
	for _, v := range t.values {
		if len(ours.Values) > 0 {
			word, ok := a.word(v, ours.Values)
			if !ok {
				return nil, fmt.Errorf("%s is compared with %s, a word that is not known here", t.attribute, v)
			}
			v = word
		}
		text, pattern, err := x.match(t, a.ours, v)
		if err != nil {
			return nil, err
		}
		k := &term{text: text}
		if a.ours == ownName[x.group] && pattern != "" {
			k.names = []string{pattern}
		}
		children = append(children, k)
	}
	if t.operator == "NE" {
		text := children[0].text
		if left, ok := strings.CutPrefix(text, a.ours+" == "); ok {
			return &term{text: a.ours + " != " + left}, nil
		}
		return &term{text: "not (" + text + ")"}, nil
	}
	if len(children) == 1 {
		return children[0], nil
	}
	out := &term{join: "or", children: children}
	plain := make([]string, len(children))
	for i, k := range children {
		value, ok := strings.CutPrefix(k.text, a.ours+" == ")
		if !ok {
			return out, nil
		}
		plain[i] = value
	}
	return &term{text: a.ours + " in [" + strings.Join(plain, ", ") + "]", names: out.only()}, nil
}

// word translates one of Tivoli's enumeration values, and reports whether the result is valid.
func (a attribute) word(theirs string, values []string) (string, bool) {
	w := strings.ToUpper(strings.ReplaceAll(theirs, "_", "-"))
	if ours, ok := a.words[w]; ok {
		return ours, true
	}
	return w, slices.Contains(values, w)
}

// match formats one comparison for equality. It also returns the equivalent pattern for watch, if there is
// one.
func (x *translator) match(t *test, name, value string) (text, pattern string, err error) {
	function, position := t.function, t.position
	if function == "VALUE" {
		head, open := strings.CutSuffix(value, "*")
		tail, begins := strings.CutPrefix(head, "*")
		switch {
		case value == "*" || strings.Contains(tail, "*"):
			return "", "", fmt.Errorf("%s is compared with the pattern %s, and formulas take * only at the ends of a text", t.attribute, value)
		case open && begins:
			function, value = "SCAN", tail
		case open:
			function = "STR"
			position = 1
			value = head
		case begins:
			return name + " endsWith " + strconv.Quote(tail), "*" + tail, nil
		}
	}
	quoted := strconv.Quote(value)
	switch {
	case function == "VALUE", function == "SCAN" && t.function == "SCAN" && t.operator == "NE":
		if function == "SCAN" {
			x.notef("*SCAN with *NE compares the whole text in Tivoli, and so does the rule")
		}
		return name + " == " + quoted, value, nil
	case function == "STR" && position == 1:
		return name + " startsWith " + quoted, value + "*", nil
	case function == "STR":
		return fmt.Sprintf("%s matches %s", name, strconv.Quote(fmt.Sprintf("^.{%d}%s", position-1, regexp.QuoteMeta(value)))), "", nil
	case function == "SCAN":
		return name + " contains " + quoted, "*" + value + "*", nil
	case function == "REGEX":
		return name + " matches " + quoted, "", nil
	}
	return "", "", fmt.Errorf("formulas do not support *%s", function)
}

// missing translates *MISSING, which must be the formula's only condition.
func (x *translator) missing(t *test) error {
	if a := attributes[x.group][t.attribute]; a.ours != ownName[x.group] || x.group == sample.GroupQMgr || t.operator != "EQ" {
		return fmt.Errorf("rules can only expect queues and channels by name, and *MISSING asks for %s", t.attribute)
	}
	for _, name := range t.values {
		if strings.ContainsAny(name, "*?") {
			return fmt.Errorf("*MISSING asks for the pattern %s, but a rule's key expect takes only full names", name)
		}
	}
	x.watch, x.expect = t.values, t.values
	return nil
}

// split moves the comparisons of the item's name out of a condition and returns the names as watch. If the
// branches of the condition compare different names, watch gets all of them and the formula keeps the
// comparisons.
func split(t *term) (watch []string, rest *term) {
	branches := []*term{t}
	if t.join == "or" && t.only() == nil {
		branches = t.children
	}
	left := make([]*term, len(branches))
	same := true
	for i, b := range branches {
		terms := []*term{b}
		if b.join == "and" {
			terms = b.children
		}
		at := slices.IndexFunc(terms, func(k *term) bool { return k.only() != nil })
		if at < 0 {
			return []string{"*"}, t
		}
		names := terms[at].only()
		same = same && len(terms) > 1 && (i == 0 || slices.Equal(names, watch))
		watch = wording.AppendNew(watch, names...)
		left[i] = joined("and", slices.Delete(slices.Clone(terms), at, at+1))
	}
	if !same {
		return watch, t
	}
	return watch, joined("or", left)
}

func joined(join string, children []*term) *term {
	if len(children) == 1 {
		return children[0]
	}
	return &term{join: join, children: children}
}
