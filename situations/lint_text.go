package situations

import (
	"cmp"
	"regexp"
	"strings"
	"unicode/utf8"
)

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

// lintPlaceholders warns about placeholders in the syntax of other tools, which would be sent as they are.
// An argument of a program may be a script, whose variables are its own.
func (t *attributeTable) lintPlaceholders(text string, isArgument bool) []formulaError {
	var out []formulaError
	for _, at := range placeholderPattern.FindAllStringIndex(text, maxPlaceholders) {
		found := text[at[0]:at[1]]
		from := utf8.RuneCountInString(text[:at[0]])
		e := formulaError{from: from, to: from + utf8.RuneCountInString(found), code: "template"}
		a := t.attributeNamedIn(found)
		if a != nil {
			e.help = []string{"write: ${" + a.Name + "}"}
		}
		switch {
		case strings.Contains(found, "{{") && prometheusVariable.MatchString(found):
			e.message = "this is a template of Prometheus, which has no effect here"
			if a == nil {
				e.help = []string{"a name in a text is written ${QUEUE}; list the names: situationd attributes " + string(t.group)}
			}
		case a == nil, len(t.substitutions(found)) > 0, isArgument && strings.ContainsAny(text[:at[0]]+text[at[1]:], " \n") && found[0] == '$':
			continue
		case found[0] == '&' && (strings.HasSuffix(found, "=") || at[0] > 0 && isWordChar(rune(text[at[0]-1]))):
			continue // a parameter of a URL, or PUT&GET
		default:
			e.message = found + " is not replaced by a value; it stays as it is written"
		}
		out = append(out, e)
	}
	return out
}

// attributeNamedIn returns the attribute that a placeholder probably stands for, or nil.
func (t *attributeTable) attributeNamedIn(placeholder string) *Attribute {
	for _, word := range wordPattern.FindAllString(strings.ToUpper(placeholder), -1) {
		if a := cmp.Or(t.lookup(word), t.lookup(otherNames[strings.ReplaceAll(word, "_", "")])); a != nil {
			return a
		}
	}
	return nil
}
