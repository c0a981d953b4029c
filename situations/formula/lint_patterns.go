package formula

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/sample"
)

// nameAttributes are the texts that cannot contain * or ?, because they are names of MQ objects.
var nameAttributes = []string{"QUEUE", "QMGR", "CLUSTER", "CHANNEL", "LISTENER", "XMITQ", "RQMNAME", "DEADQ", "DEFXMITQ", "REPOS"}

// lintPatterns reports a generic name, such as PAY.*, where a test takes a plain text or a regular expression.
func (l *formulaLinter) lintPatterns(t *term) {
	switch {
	case t.form == formTextTest && t.name == "matches":
		l.lintRegexp(t.args[0], t.args[1])
	case t.form == formTextTest:
		l.lintWildcards(t.name, t.args[0], t.args[1])
	case t.form == formComparison && (t.name == "==" || t.name == "!="):
		l.lintWildcards(t.name, t.args[0], t.args[1])
		l.lintWildcards(t.name, t.args[1], t.args[0])
	case t.form == formInLiterals:
		l.lintWildcards(t.name, t.args[0], t.args[1:]...)
	case t.form == formIn:
		l.lintWildcards(t.name, t.args[0], t.args[1].members()...)
	case t.form == formLookup:
		l.lintWildcards(t.name, t.args[1], t.args[0].members()...)
	}
}

// mqNameIn returns the attribute of a term that is the name of an MQ object, or nil.
func mqNameIn(t *term) *sample.Attribute {
	if t.form == formFunction && (t.name == "upper" || t.name == "lower") {
		t = t.args[0]
	}
	if t.attr == nil || t.attr.Group == sample.GroupProbe || !slices.Contains(nameAttributes, t.attr.Name) {
		return nil
	}
	return t.attr
}

// lintWildcards reports the first pattern that a name is compared with.
func (l *formulaLinter) lintWildcards(operator string, name *term, texts ...*term) {
	a := mqNameIn(name)
	if a == nil {
		return
	}
	result := "never"
	if operator == "!=" {
		result = "always"
	}
	for _, text := range texts {
		for _, origin := range text.origins() {
			if value, _ := origin.literal.(string); sample.IsPattern(value) {
				l.report(true, origin.node, "constant", wildcardHelp(operator, a.Name, value),
					"* and ? are not wildcards here, so a comparison of %s with %q is %s true", a.Name, value, result)
				return
			}
		}
	}
}

// wildcardHelp returns the test that matches a generic name.
func wildcardHelp(operator, name, pattern string) string {
	test := fmt.Sprintf("%s matches %q", name, regexpOf(pattern))
	if prefix, isPrefix := strings.CutSuffix(pattern, "*"); isPrefix && !sample.IsPattern(prefix) {
		test = fmt.Sprintf("%s startsWith %q", name, prefix)
	}
	if operator == "get" {
		return "choose its value with a condition, as in: (" + test + " ? 50 : 1000)"
	}
	return "the test for such a name is " + test + "; or put the pattern into watch"
}

var (
	// repeatedCharacter finds a * that repeats one character of a name, as in DL* and PAY\.*.
	repeatedCharacter = regexp.MustCompile(`(^|[^\\])\w\*|(\\\.|\[\.\])\*`)
	// openPrefix is a generic name such as PAY.* or QM?. As a regular expression, it also matches inside a name.
	openPrefix  = regexp.MustCompile(`^\w[\w./%]*[*?]+$`)
	genericName = regexp.MustCompile(`^[\w./%*?]+$`)
)

// lintRegexp reports a regular expression that was probably meant as a generic name.
func (l *formulaLinter) lintRegexp(subject, pattern *term) {
	text, _ := pattern.literal.(string)
	hasOpenPrefix := slices.ContainsFunc(strings.Split(text, "|"), openPrefix.MatchString) && !strings.Contains(text, "(")
	isFlaw := mqNameIn(subject) != nil && genericName.MatchString(strings.ReplaceAll(text, "|", ""))
	switch {
	case repeatedCharacter.MatchString(text):
		l.report(isFlaw, pattern.node, "generic-name", regexpHelp(text),
			`"matches" takes a regular expression, in which * stands for any number of the character before it, even none`)
	case hasOpenPrefix:
		l.report(isFlaw, pattern.node, "generic-name", regexpHelp(text), `"matches" takes a regular expression, and finds it anywhere in the text`)
	}
}

// regexpHelp explains how to write a generic name as a regular expression.
func regexpHelp(text string) string {
	if !genericName.MatchString(text) {
		return `^ is the start of the text, $ its end, and .* any characters, as in "^(DL|PAY[.])"`
	}
	return fmt.Sprintf("for the generic name %s, write %q", text, regexpOf(text))
}

// regexpOf translates a generic name.
func regexpOf(pattern string) string {
	translated := "^" + strings.NewReplacer(".", "[.]", "*", ".*", "?", ".").Replace(pattern) + "$"
	return strings.TrimSuffix(strings.TrimPrefix(translated, "^.*"), ".*$")
}
