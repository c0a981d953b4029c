package ruletext

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/yamlfile"
)

// plainItem is a text that needs no quotes inside [ ] and { }.
var plainItem = regexp.MustCompile(`^[A-Za-z0-9_/.][A-Za-z0-9_./%-]*$`)

// Value writes a text behind "key: ".
func Value(s string) string {
	if strings.ContainsAny(s, "\n\r\t{}*") || strings.Contains(s, " #") || !readsAs("a: "+s, s) {
		return quoted(s)
	}
	return s
}

// Item writes a text as an element of a list or map in brackets.
func Item(s string) string {
	if !plainItem.MatchString(s) || !readsAs("a: "+s, s) {
		return quoted(s)
	}
	return s
}

// List writes texts in brackets.
func List(items []string) string {
	out := make([]string, len(items))
	for i, s := range items {
		out[i] = Item(s)
	}
	return "[" + strings.Join(out, ", ") + "]"
}

// Names writes one name as it is and several in brackets.
func Names(names []string) string {
	if len(names) == 1 {
		return Item(names[0])
	}
	return List(names)
}

// Duration writes 24h as 1d, and everything else as rule files print it.
func Duration(d time.Duration) string {
	const day = 24 * time.Hour
	if d >= day && d%day == 0 {
		return strconv.Itoa(int(d/day)) + "d"
	}
	return yamlfile.FormatDuration(d)
}

// Comment writes a text as a comment. It stays on one line, whatever it holds.
func Comment(s string) string {
	return "# " + strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f || r == 0x85 || r == 0x2028 || r == 0x2029 {
			return ' '
		}
		return r
	}, s)
}

// readsAs reports whether YAML takes the value of a line for the text itself.
func readsAs(line, want string) bool {
	var doc struct {
		A yaml.Node `yaml:"a"`
	}
	err := yaml.Unmarshal([]byte(line), &doc)
	return err == nil && doc.A.Kind == yaml.ScalarNode && doc.A.Tag == "!!str" && doc.A.Style == 0 && doc.A.Value == want
}

var escapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\r", `\r`, "\t", `\t`)

func quoted(s string) string { return `"` + escapes.Replace(s) + `"` }
