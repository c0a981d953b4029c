package ruletext

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// plainItem matches the strings that need no quotes inside [ ] and { }.
var plainItem = regexp.MustCompile(`^[A-Za-z0-9_/.][A-Za-z0-9_./%-]*$`)

// Value formats s as the value after "key: ".
func Value(s string) string {
	if strings.ContainsAny(s, "\n\r\t{}*") || strings.Contains(s, " #") || !readsAs("a: "+s, s) {
		return quoted(s)
	}
	return s
}

// Item formats s as an element of a flow-style list or map.
func Item(s string) string {
	if !plainItem.MatchString(s) || !readsAsItself(s) {
		return quoted(s)
	}
	return s
}

// readsAsItself reports whether YAML reads s as that string. A usual name has no syntax, so only its type is in
// question, and the parser would take most of the time of thousands of rules.
func readsAsItself(s string) bool {
	const nameCharacters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._/"
	if strings.TrimLeft(s, nameCharacters) != "" {
		return readsAs("a: "+s, s)
	}
	scalar := yaml.Node{Kind: yaml.ScalarNode, Value: s}
	return scalar.ShortTag() == "!!str"
}

// List formats items as a flow-style list.
func List(items []string) string {
	out := make([]string, len(items))
	for i, s := range items {
		out[i] = Item(s)
	}
	return "[" + strings.Join(out, ", ") + "]"
}

// Names formats a single name as a scalar, and several as a list.
func Names(names []string) string {
	if len(names) == 1 {
		return Item(names[0])
	}
	return List(names)
}

// Duration formats whole days as 1d, 2d and so on, and other durations as yamlfile.FormatDuration does.
func Duration(d time.Duration) string {
	const day = 24 * time.Hour
	if d >= day && d%day == 0 {
		return strconv.Itoa(int(d/day)) + "d"
	}
	return yamlfile.FormatDuration(d)
}

// Comment formats s as a one-line comment. Line breaks and control characters become blanks.
func Comment(s string) string {
	return "# " + strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f || r == 0x85 || r == 0x2028 || r == 0x2029 {
			return ' '
		}
		return r
	}, s)
}

// readsAs reports whether YAML parses the value in line as the plain string want.
func readsAs(line, want string) bool {
	var doc struct {
		A yaml.Node `yaml:"a"`
	}
	err := yaml.Unmarshal([]byte(line), &doc)
	return err == nil && doc.A.Kind == yaml.ScalarNode && doc.A.Tag == "!!str" && doc.A.Style == 0 && doc.A.Value == want
}

var escapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\r", `\r`, "\t", `\t`)

func quoted(s string) string { return `"` + escapes.Replace(s) + `"` }
