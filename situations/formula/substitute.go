package formula

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/sample"
)

// substitution is one ${NAME} or &{Group.Name} of a text.
type substitution struct {
	from, to int // bytes
	name     string
	attr     *sample.Attribute // nil if unknown
}

// substitutions finds the placeholders in a text. An unclosed brace is plain text.
func substitutions(t *sample.Table, text string) []substitution {
	var out []substitution
	for i := 0; i+2 < len(text); i++ {
		if text[i+1] != '{' || (text[i] != '$' && text[i] != '&') {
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
			s.attr = t.Lookup(tivoliNames[name])
		} else {
			s.attr = t.LookupInText(name)
		}
		out = append(out, s)
		i += end
	}
	return out
}

// HasPlaceholders reports whether a text contains ${NAME} or &{Group.Name}.
func HasPlaceholders(t *sample.Table, text string) bool { return len(substitutions(t, text)) > 0 }

// BitsInText returns the bit mask of the attributes that are substituted into a text.
func BitsInText(t *sample.Table, text string) (uses uint64) {
	for _, s := range substitutions(t, text) {
		if s.attr != nil {
			uses |= s.attr.Bit
		}
	}
	return uses
}

// Expand replaces the placeholders in a human-readable text. A name without a value becomes the word unknown.
func Expand(text string, row *sample.Row) string {
	s, _ := expand(text, row)
	return s
}

// ExpandArgs replaces the placeholders in each argument of a program separately, so that no value
// can become several arguments. A name without a value is an error, because a program
// must not run with incomplete arguments. The error does not quote the argument, which may hold a secret.
func ExpandArgs(args []string, row *sample.Row) ([]string, error) {
	out := make([]string, len(args))
	for i, a := range args {
		s, missing := expand(a, row)
		if missing != "" {
			return nil, fmt.Errorf("argument %d: %s has no value in this sample", i+1, missing)
		}
		out[i] = s
	}
	return out, nil
}

// ExpandMQSC replaces the names in a command. A value is always put in quotes, so it stays one
// text and keeps its case.
func ExpandMQSC(text string, row *sample.Row) (string, error) {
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
// URL's structure. So are the blanks of the text itself. A value that would lead to another path is an ErrUnsafeValue.
func ExpandAddress(text string, row *sample.Row) (string, error) {
	query := strings.IndexByte(text, '?')
	s, missing := expandWith(text, row, func(value string, at int) string {
		if query >= 0 && at > query {
			return url.QueryEscape(value)
		}
		return url.PathEscape(value)
	})
	if missing != "" {
		return s, fmt.Errorf("the address: %s has no value in this sample", missing)
	}
	if neutral, _ := expandWith(text, row, func(string, int) string { return "x" }); pathSteps(s) > pathSteps(neutral) {
		return s, fmt.Errorf("%w: it is blank or has the segment . or .., and would change the path of the address; put it into the query, after the ?", ErrUnsafeValue)
	}
	return escapeSentence(s), nil
}

// escapeSentence escapes the blanks of an address. In the query, which net/http sends as it is, it also escapes
// quotes, non-ASCII letters and a % that begins no escape.
func escapeSentence(address string) string {
	var b strings.Builder
	inQuery := false
	for i, c := range []byte(address) {
		inQuery = inQuery || c == '?'
		isInvalid := c > unicode.MaxASCII || c == '"' || c == '<' || c == '>'
		if c == '%' {
			_, err := url.PathUnescape(address[i:min(i+len("%20"), len(address))])
			isInvalid = err != nil
		}
		if c == ' ' || (inQuery && isInvalid) {
			fmt.Fprintf(&b, "%%%02X", c)
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}

func expand(text string, row *sample.Row) (string, string) {
	return expandWith(text, row, func(value string, _ int) string { return value })
}

// expandWith replaces each placeholder by the result of escape, which gets the value and its offset in the
// text. It also returns the first name without a value.
func expandWith(text string, row *sample.Row, escape func(value string, at int) string) (string, string) {
	if !strings.Contains(text, "{") {
		return text, ""
	}
	var e Evaluation
	e.Load(row, ^uint64(0))
	subs := substitutions(e.Table, text)
	if len(subs) == 0 {
		return text, ""
	}
	if row.Env == nil { // without a sample, only the item's name is known
		e.SetItemName(row.Item())
	}
	var b strings.Builder
	missing, at := "", 0
	for _, s := range subs {
		b.WriteString(text[at:s.from])
		at = s.to
		var v any
		if s.attr != nil {
			v = e.Value(s.attr)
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

// TextErrors reports the placeholders of a text that cannot be replaced. If allowed is not empty,
// only those names are valid.
func TextErrors(t *sample.Table, text string, allowed ...string) []Mistake {
	var out []Mistake
	for _, s := range substitutions(t, text) {
		e := Mistake{
			From: utf8.RuneCountInString(text[:s.from]), To: utf8.RuneCountInString(text[:s.to]),
			Code: "unknown-attribute",
		}
		switch {
		case s.attr == nil && text[s.from] == '&':
			e.Message = fmt.Sprintf("&{%s} is not a name that can be replaced", s.name)
			e.Help = []string{"the supported Tivoli names are Queue_Data.Queue_Name, Queue_Data.MQ_Manager_Name, Queue_Data.Input_Opens, Queue_Data.Current_Depth"}
			if t.Group != sample.GroupQueue {
				e.Help = []string{"Tivoli's names are supported only for queues; write ${NAME}, and list the names with: situationd attributes " + string(t.Group)}
			}
		case s.attr == nil:
			e.Message = fmt.Sprintf("${%s} is not an attribute of %s", s.name, sample.Noun(t.Group))
			if near := yamlfile.Nearest(s.name, t.Names()); near != "" {
				e.Message += "; did you mean ${" + near + "}?"
			}
			e.Help = []string{"list them: situationd attributes " + string(t.Group)}
			if strings.ContainsAny(s.name, "+-*/(") {
				e.Help = []string{"a text cannot contain a calculation; write a fixed value, or pass the attribute to a program with exec"}
			}
		case len(allowed) > 0 && !slices.Contains(allowed, s.attr.Name):
			e.Code = "label"
			e.Message = fmt.Sprintf("%s changes from sample to sample, and a label that changes makes a new alert each time", s.attr.Name)
			e.Help = []string{"a label may use only " + yamlfile.OrList(allowed) + "; put this attribute into summary or description"}
		default:
			continue
		}
		out = append(out, e)
	}
	return out
}

// maxPlaceholders bounds the candidates that are examined in one text.
const maxPlaceholders = 50

var (
	// placeholderPattern matches our own placeholders, and those of shells, template languages, make, Python,
	// Windows, JCL and Tivoli.
	placeholderPattern = regexp.MustCompile(strings.ReplaceAll(
		`[$&]\{[^{}$&]*\}|\$?\{\{[^{}]*\}\}|\$\{NAME|(?:\$ +|[#%@])?\{ *\$?NAME *\}|[$%]\(NAME\)s?|\$\[NAME\]|\$NAME|%NAME%|@NAME@|<[A-Z_]+>|&NAME[=;]?`,
		"NAME", `[A-Za-z_]\w*(?:\.\w+)*`))
	wordPattern        = regexp.MustCompile(`[A-Za-z_]\w*`)
	prometheusVariable = regexp.MustCompile(`[$.]([Ll]abels|[Vv]alue|[Aa]nnotations)\b`)
)

// otherNames maps the names that other tools give an attribute to ours.
var otherNames = map[string]string{
	"QNAME": "QUEUE", "QUEUENAME": "QUEUE", "QMNAME": "QMGR", "QMGRNAME": "QMGR", "QUEUEMANAGER": "QMGR", "MQMANAGERNAME": "QMGR",
	"CHANNELNAME": "CHANNEL", "DEPTH": "CURDEPTH", "CURRENTDEPTH": "CURDEPTH", "INPUTOPENS": "IPPROCS",
}

// LintPlaceholders reports placeholders in the syntax of other tools, which would be sent as they are.
// An argument of a program may be a script, whose variables are its own.
func LintPlaceholders(t *sample.Table, text string, isArgument bool) []Mistake {
	var out []Mistake
	for _, at := range placeholderPattern.FindAllStringIndex(text, maxPlaceholders) {
		found := text[at[0]:at[1]]
		from := utf8.RuneCountInString(text[:at[0]])
		e := Mistake{From: from, To: from + utf8.RuneCountInString(found), Code: "template"}
		e.IsFlaw = !isArgument || !strings.HasPrefix(found, "{{.") // a program such as docker reads those itself
		a := attributeNamedIn(t, found)
		if a != nil {
			e.Help = []string{"write: ${" + a.Name + "}"}
		}
		followsWord := at[0] > 0 && isWordChar(rune(text[at[0]-1]))
		switch {
		case strings.Contains(found, "{{") && prometheusVariable.MatchString(found):
			e.Message = "this is a template of Prometheus, which has no effect here"
			if a == nil {
				e.Help = []string{"a name in a text is written ${QUEUE}; list the names: situationd attributes " + string(t.Group)}
			}
		case a == nil, HasPlaceholders(t, found), isArgument && strings.ContainsAny(text[:at[0]]+text[at[1]:], " \n") && found[0] == '$':
			continue
		case found[0] == '&' && (strings.HasSuffix(found, "=") || followsWord):
			continue // a parameter of a URL, or PUT&GET
		default:
			e.Message = found + " is not replaced by a value; it stays as it is written"
		}
		out = append(out, e)
	}
	return out
}

// attributeNamedIn returns the attribute that a placeholder probably stands for, or nil.
func attributeNamedIn(t *sample.Table, placeholder string) *sample.Attribute {
	for _, word := range wordPattern.FindAllString(strings.ToUpper(placeholder), -1) {
		if a := cmp.Or(t.Lookup(word), t.Lookup(otherNames[strings.ReplaceAll(word, "_", "")])); a != nil {
			return a
		}
	}
	return nil
}
