package situations

import (
	"regexp"
	"strconv"
	"strings"
)

var (
	tivoliWord = regexp.MustCompile(`^\s*(?:(\*[A-Z]+)|([()])|'([^']*)'|"([^"]*)"|([^\s,()'"]+))`)
	// tivoliOperators maps the operators of Tivoli's formula language to their equivalents.
	tivoliOperators = map[string]string{
		"*EQ": "==", "*NE": "!=", "*GT": ">", "*GE": ">=", "*LT": "<", "*LE": "<=", "*AND": "and", "*OR": "or",
	}
)

// detectTivoliFormula detects a formula copied from Tivoli's situation editor, such as `*IF *VALUE
// Queue_Data.Input_Opens *EQ 0`. It returns an error that suggests the translation.
func detectTivoliFormula(src string) (formulaError, bool) {
	if !strings.Contains(src, "*VALUE") && !strings.HasPrefix(strings.TrimSpace(src), "*IF") {
		return formulaError{}, false
	}
	mistake := formulaError{to: len([]rune(src)), code: "syntax", message: "this is a formula of Tivoli's situation editor",
		help: []string{"the names are listed by: situationd attributes queue"}}
	if translated, ok := translateTivoli(src); ok {
		mistake.correctedFormula, mistake.help = translated, nil
	}
	return mistake, true
}

// translateTivoli translates comparisons of an attribute with a single value. It fails on any other
// construct instead of guessing.
func translateTivoli(src string) (string, bool) {
	var out []string
	var attr *Attribute
	for rest := src; strings.TrimSpace(rest) != ""; {
		m := tivoliWord.FindStringSubmatch(rest)
		if m == nil {
			return "", false
		}
		rest = rest[len(m[0]):]
		keyword, bracket, word := m[1], m[2], m[5]
		switch {
		case keyword == "*IF", keyword == "*VALUE":
		case keyword != "":
			operator, ok := tivoliOperators[keyword]
			if !ok {
				return "", false
			}
			out = append(out, operator)
		case bracket != "":
			out = append(out, bracket)
		case attr == nil:
			if attr = queueTable.lookup(tivoliAttribute(word)); attr == nil {
				return "", false
			}
			out = append(out, attr.Name)
		default:
			value := m[3] + m[4] + word
			if attr.Type == typeNumber {
				if !isNumber(value) {
					return "", false
				}
			} else if value = strconv.Quote(value); strings.ContainsAny(value, "*?") { // a pattern
				return "", false
			}
			out, attr = append(out, value), nil
		}
	}
	var b strings.Builder
	for i, word := range out {
		if i > 0 && out[i-1] != "(" && word != ")" {
			b.WriteByte(' ')
		}
		b.WriteString(word)
	}
	return b.String(), true
}

// tivoliAttribute returns our name for Group.Name or Application.Group.Name, or "".
func tivoliAttribute(name string) string {
	parts := strings.Split(name, ".")
	return tivoliNames[strings.Join(parts[max(len(parts)-2, 0):], ".")]
}
