package tivoli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/formula"
)

var (
	// endsInShell matches the words before the script of a shell that has $1.
	endsInShell = regexp.MustCompile(`(^|[ /])(a|ba|da|k|mk|z)?sh(93)?( -[a-z]+| pipefail)* -[a-z]*c$`)
	// hidesValue matches the scripts in which $1 means something else, or that pass a value on as code.
	hidesValue = regexp.MustCompile("\\$[{]?[0-9@*#]|\\$\\(|`|<<|\\(\\)|\\b(shift|set|eval|function|trap|runmqsc)\\b")
)

// maxParameters is the number of parameters that need no braces, which a rule would take for an attribute.
const maxParameters = 9

// withParameters moves the attributes of sh -c SCRIPT behind the script, which gets them as "$1" and so on. It returns
// other commands as they are, and also those whose meaning it could change.
func withParameters(args []string) []string {
	last := len(args) - 1
	script, names := args[last], marked.FindAllString(args[last], -1)
	words := strings.FieldsFunc(script, func(r rune) bool { return strings.ContainsRune(" \t\n;|&()'\"", r) })
	startsInterpreter := slices.Contains(formula.CodeArguments(append(words, "-")), true) // the last word may read a pipe
	if !endsInShell.MatchString(strings.Join(args[:last], " ")) || len(names) == 0 || len(names) > maxParameters || hidesValue.MatchString(script) || startsInterpreter {
		return args
	}
	var b strings.Builder
	var quote byte
	for i, n := 0, 0; i < len(script); i++ {
		switch c := script[i]; {
		case c == markBegin[0]:
			fmt.Fprintf(&b, map[byte]string{0: `"$%d"`, '"': `$%d`, '\'': `'"$%d"'`}[quote], n+1)
			i += len(names[n]) - 1
			n++
			continue
		case c == '\\' && quote != '\'' && i+1 < len(script):
			if script[i+1] == markBegin[0] {
				return args
			}
			b.WriteByte(c)
			i++
		case c == quote:
			quote = 0
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		}
		b.WriteByte(script[i])
	}
	return slices.Concat(args[:last], []string{b.String(), "sh"}, names)
}
