package situations

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/situationd/situationd/situations/yamlfile"
)

// substitution is one ${NAME} or &{Group.Name} of a text.
type substitution struct {
	from, to int // bytes
	name     string
	attr     *Attribute // nil if unknown
}

// Names that only texts have. A formula writes percent(CURDEPTH, MAXDEPTH), and needs no host name.
var (
	hostInText = Attribute{Name: "HOST", Type: typeText,
		text: func(e *evaluation) string { return cmp.Or(e.row.Host, "localhost") }}
	percentFullInText = Attribute{Name: "PERCENT_FULL", Type: typeText,
		bit: queueTable.lookup("CURDEPTH").bit | queueTable.lookup("MAXDEPTH").bit,
		text: func(e *evaluation) string {
			if e.attrs.MAXDEPTH == 0 {
				return "100.0" // the queue takes no message
			}
			return strconv.FormatFloat(100*float64(e.attrs.CURDEPTH)/float64(e.attrs.MAXDEPTH), 'f', 1, 64)
		}}
)

// lookupInText returns the attribute behind ${NAME}, or nil.
func (t *attributeTable) lookupInText(name string) *Attribute {
	switch a := t.lookup(name); {
	case a != nil:
		return a
	case name == hostInText.Name:
		return &hostInText
	case name == percentFullInText.Name && t.group == GroupQueue:
		return &percentFullInText
	}
	return nil
}

// substitutions finds the placeholders in a text. An unclosed brace is plain text.
func (t *attributeTable) substitutions(text string) []substitution {
	var out []substitution
	for i := 0; i+2 < len(text); i++ {
		if text[i+1] != '{' || text[i] != '$' && text[i] != '&' {
			continue
		}
		end := strings.IndexByte(text[i:], '}')
		if end < 0 {
			break
		}
		name := text[i+2 : i+end]
		if strings.ContainsAny(name, "{$&\n") {
			continue // the closing brace belongs to a later placeholder
		}
		s := substitution{from: i, to: i + end + 1, name: name}
		if text[i] == '&' {
			s.attr = t.lookup(tivoliNames[name])
		} else {
			s.attr = t.lookupInText(name)
		}
		out = append(out, s)
		i += end
	}
	return out
}

// Expand replaces the placeholders in a human-readable text. A name without a value becomes the word unknown.
func Expand(text string, row *Row) string {
	s, _ := expand(text, row)
	return s
}

// ExpandArgs replaces the placeholders in each argument of a program separately, so that no value
// can become several arguments or shell code. A name without a value is an error, because a program
// must not run with incomplete arguments.
func ExpandArgs(args []string, row *Row) ([]string, error) {
	out := make([]string, len(args))
	for i, a := range args {
		s, missing := expand(a, row)
		if missing != "" {
			return nil, fmt.Errorf("argument %d, %q: %s has no value in this sample", i, a, missing)
		}
		out[i] = s
	}
	return out, nil
}

// ExpandMQSC replaces the names in a command. A value is always put in quotes, so it stays one
// text and keeps its case.
func ExpandMQSC(text string, row *Row) (string, error) {
	s, missing := expandWith(text, row, func(value string, at int) string {
		value = strings.ReplaceAll(value, "'", "''")
		if strings.Count(text[:at], "'")%2 == 1 {
			return value
		}
		return "'" + value + "'"
	})
	if missing != "" {
		return "", fmt.Errorf("%s: %s has no value in this sample", text, missing)
	}
	if strings.ContainsFunc(s, unicode.IsControl) {
		return "", fmt.Errorf("%s: a value has a control character in it", text)
	}
	return s, nil
}

// ExpandAddress replaces the placeholders in a URL. Values are escaped, so they cannot change the
// URL's structure.
func ExpandAddress(text string, row *Row) (string, error) {
	query := strings.IndexByte(text, '?')
	s, missing := expandWith(text, row, func(value string, at int) string {
		if query >= 0 && at > query {
			return url.QueryEscape(value)
		}
		return url.PathEscape(value)
	})
	if missing != "" {
		return s, fmt.Errorf("%s: %s has no value in this sample", text, missing)
	}
	return s, nil
}

func expand(text string, row *Row) (string, string) {
	return expandWith(text, row, func(value string, _ int) string { return value })
}

// expandWith replaces each placeholder by the result of escape, which gets the value and its offset in the
// text. It also returns the first name without a value.
func expandWith(text string, row *Row, escape func(value string, at int) string) (string, string) {
	if !strings.Contains(text, "{") {
		return text, ""
	}
	var e evaluation
	e.load(row, ^uint64(0))
	subs := e.table.substitutions(text)
	if len(subs) == 0 {
		return text, ""
	}
	if row.Env == nil { // without a sample, only the item's name is known
		e.setItemName(row.Item())
	}
	var b strings.Builder
	missing, at := "", 0
	for _, s := range subs {
		b.WriteString(text[at:s.from])
		at = s.to
		var v any
		if s.attr != nil {
			v = e.value(s.attr)
		}
		switch v := v.(type) {
		case string:
			b.WriteString(escape(v, s.from))
		case int:
			b.WriteString(escape(strconv.Itoa(v), s.from))
		default:
			b.WriteString("unknown")
			if missing == "" {
				missing = s.name
			}
		}
	}
	b.WriteString(text[at:])
	return b.String(), missing
}

// setItemName gives a row without a sample the item's own name.
func (e *evaluation) setItemName(item Item) {
	switch name := item.Name; item.Group {
	case GroupChannel:
		e.channelStore.CHANNEL = name
		e.missing &^= channelTable.lookup("CHANNEL").bit
	case GroupQMgr:
		e.qmgrStore.QMGR = name
		e.missing &^= qmgrTable.lookup("QMGR").bit
	case GroupQueue:
		e.queueStore.QUEUE = name
		e.missing &^= queueTable.lookup("QUEUE").bit
	default:
		e.valuesStore = Values{table: e.table, numbers: make([]int, len(e.table.list)), texts: make([]string, len(e.table.list))}
		e.values = &e.valuesStore
		e.values.texts[0], e.values.texts[2] = splitProbeItem(item)
		e.missing &^= e.table.list[0].bit
	}
}

// textErrors reports the placeholders of a text that cannot be replaced. If allowed is not empty,
// only those names are valid.
func (t *attributeTable) textErrors(text string, allowed ...string) []formulaError {
	var out []formulaError
	for _, s := range t.substitutions(text) {
		e := formulaError{
			from: utf8.RuneCountInString(text[:s.from]), to: utf8.RuneCountInString(text[:s.to]),
			code: "unknown-attribute",
		}
		switch {
		case s.attr == nil && text[s.from] == '&':
			e.message = fmt.Sprintf("&{%s} is not a name that can be replaced", s.name)
			e.help = []string{"Tivoli's names here: Queue_Data.Queue_Name, Queue_Data.MQ_Manager_Name, Queue_Data.Input_Opens, Queue_Data.Current_Depth"}
			if t.group != GroupQueue {
				e.help = []string{"Tivoli's names are supported only for queues; write ${NAME}, from: situationd attributes " + string(t.group)}
			}
		case s.attr == nil:
			e.message = fmt.Sprintf("${%s} is not an attribute of %s", s.name, t.group.noun())
			if near := yamlfile.Nearest(s.name, t.names()); near != "" {
				e.message += "; did you mean ${" + near + "}?"
			}
			e.help = []string{"list them: situationd attributes " + string(t.group)}
		case len(allowed) > 0 && !slices.Contains(allowed, s.attr.Name):
			e.code = "label"
			e.message = fmt.Sprintf("%s changes from sample to sample, and a label that changes makes a new alert each time", s.attr.Name)
			e.help = []string{"in labels: " + yamlfile.OrList(allowed) + "; put it into summary or description"}
		default:
			continue
		}
		out = append(out, e)
	}
	return out
}
