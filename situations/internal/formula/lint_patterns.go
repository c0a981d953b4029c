package formula

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// nameAttributes are the texts that cannot contain * or ?, because they are names of MQ objects.
var nameAttributes = []string{"QUEUE", "QMGR", "CLUSTER", "CHANNEL", "LISTENER", "XMITQ", "RQMNAME", "DEADQ", "DEFXMITQ", "REPOS"}

// lintPatterns warns about a generic name, such as PAY.*, where a test takes a plain text or a regular expression.
func (l *formulaLinter) lintPatterns(t *term) {
	switch {
	case t.form == formTextTest && t.name == "matches":
		l.lintRegexp(t.args[1])
	case t.form == formTextTest:
		l.lintWildcards(t.name, t.args[0], t.args[1])
	case t.form == formComparison && (t.name == "==" || t.name == "!="):
		l.lintWildcards(t.name, t.args[0], t.args[1])
		l.lintWildcards(t.name, t.args[1], t.args[0])
	case t.form == formInLiterals:
		l.lintWildcards(t.name, t.args[0], t.args[1:]...)
	case t.form == formIn && !t.args[1].has(formTable): // lintKeys reports the keys of a table
		l.lintWildcards(t.name, t.args[0], t.args[1].members()...)
	}
}

// lintWildcards warns about the first pattern that a name is compared with.
func (l *formulaLinter) lintWildcards(operator string, name *term, texts ...*term) {
	if name.form == formFunction && (name.name == "upper" || name.name == "lower") {
		name = name.args[0]
	}
	a := name.attr
	if a == nil || a.Group == GroupProbe || !slices.Contains(nameAttributes, a.Name) {
		return
	}
	result := "never"
	if operator == "!=" {
		result = "always"
	}
	for _, text := range texts {
		for _, origin := range text.origins() {
			if value, _ := origin.literal.(string); IsPattern(value) {
				l.fail(origin.node, "constant", "use startsWith, endsWith or contains without *, or put the pattern into watch",
					"* and ? are no wildcards here, so a comparison of %s with %q is %s true", a.Name, value, result)
				return
			}
		}
	}
}

var (
	// repeatedCharacter finds a * that repeats one character of a name, as in DL* and PAY\.*.
	repeatedCharacter = regexp.MustCompile(`(^|[^\\])\w\*|(\\\.|\[\.\])\*`)
	// openPrefix is a generic name such as PAY.* or QM?. As a regular expression, it also matches inside a name.
	openPrefix  = regexp.MustCompile(`^\w[\w./%]*[*?]+$`)
	genericName = regexp.MustCompile(`^[\w./%*?]+$`)
)

// lintRegexp warns about a regular expression that was probably meant as a generic name.
func (l *formulaLinter) lintRegexp(pattern *term) {
	text, _ := pattern.literal.(string)
	hasOpenPrefix := slices.ContainsFunc(strings.Split(text, "|"), openPrefix.MatchString) && !strings.Contains(text, "(")
	switch {
	case repeatedCharacter.MatchString(text):
		l.fail(pattern.node, "generic-name", regexpHelp(text),
			"matches takes a regular expression, in which * stands for any number of the character before it, even none")
	case hasOpenPrefix:
		l.fail(pattern.node, "generic-name", regexpHelp(text), "matches takes a regular expression, and finds it anywhere in the text")
	}
}

// regexpHelp explains how to write a generic name as a regular expression.
func regexpHelp(text string) string {
	if !genericName.MatchString(text) {
		return `^ is the start of the text, $ its end, and .* any characters, as in "^(DL|PAY[.])"`
	}
	translated := "^" + strings.NewReplacer(".", "[.]", "*", ".*", "?", ".").Replace(text) + "$"
	translated = strings.TrimSuffix(strings.TrimPrefix(translated, "^.*"), ".*$")
	return fmt.Sprintf("for the generic name %s, write %q", text, translated)
}
