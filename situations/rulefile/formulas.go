package rulefile

import (
	"slices"
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// readFormula compiles a formula and reports its mistakes at their positions in the file.
func (l *loader) readFormula(n *yaml.Node, name string, lever sample.Lever) *formula.Formula {
	m := yamlfile.Follow(n)
	isBoolOrNumber := m.Tag == "!!bool" || m.Tag == "!!int" || m.Tag == "!!float"
	if m.Kind == yaml.ScalarNode && isBoolOrNumber && m.Value == "" {
		return nil
	}
	s, ok := l.Scalar(n, name, "write: "+name+": "+sample.ExampleFormula(l.group))
	if !ok {
		return nil
	}
	l.warnSwallowedLines(m, name)
	s, expansions, ok := l.expandMacros(n, s)
	if !ok || l.GaveUp() {
		return nil
	}
	f, mistakes := formula.Compile(l.table, s, lever)
	l.used.addFormula(l.Document, n, s, f)
	if f == nil {
		l.reportCompileErrors(m, s, expansions, mistakes)
		return nil
	}
	if !l.isBuiltIn { // an availability rule's only_if needs all its values
		f = formula.WithKnownSideDeciding(f)
	}
	for _, e := range formula.Lint(f) {
		l.warned[f] = true
		from, to := toSourceRange(expansions, e.From, e.To)
		l.report(e.IsFlaw, l.Stretch(m, from, to), e.Code, strings.Join(e.Help, "\n"), "%s", e.Message)
	}
	return f
}

// reportCompileErrors reports why the formula in n does not compile. expanded is its text with lists and macros expanded.
func (l *loader) reportCompileErrors(n *yaml.Node, expanded string, expansions []expansion, mistakes []formula.Mistake) {
	for _, e := range mistakes {
		if len(expansions) > 0 { // a suggestion would show lists and macros expanded
			e.Help = []string{"with its lists and macros the formula is " + formula.OneLine(expanded)}
		}
		if e.Code == "syntax" && isCutByComment(n) {
			e.Help = append(e.Help, "YAML reads # as the start of a comment; put the formula in single quotes")
		}
		from, to := toSourceRange(expansions, e.From, e.To)
		l.Fail(l.Stretch(n, from, to), e.Code, strings.Join(e.Help, "\n"), "%s", e.Message)
	}
}

// warnSwallowedLines reports a // comment that runs on over the next line of the file, and returns whether there is one.
func (l *loader) warnSwallowedLines(n *yaml.Node, key string) bool {
	if n.Style&yaml.LiteralStyle != 0 || !strings.Contains(n.Value, "//") || len(n.Value) > formula.MaxLength {
		return false
	}
	const maxComments = 20 // each costs a pass over the formula
	comments := slices.DeleteFunc(formula.Scan(n.Value), func(t formula.Token) bool { return !isLineComment(t) })
	for _, t := range comments[:min(len(comments), maxComments)] {
		end := t.From + utf8.RuneCountInString(strings.TrimSpace(t.Text))
		if at := l.Stretch(n, t.From, end); at.Line != l.Stretch(n, end-1, end).Line {
			l.flaw(at, "joined-comment", "write "+key+": | and the lines below it, without quotes",
				"YAML joins these lines, so this comment swallows the next line too")
			return true
		}
	}
	return false
}

func isLineComment(t formula.Token) bool {
	return t.Kind == formula.TokenSpace && strings.HasPrefix(t.Text, "//")
}

// isCutByComment recognizes an unquoted formula such as any(list, # > 1), whose end YAML drops.
func isCutByComment(n *yaml.Node) bool {
	return n.Style == 0 && strings.Count(n.LineComment, ")") > strings.Count(n.LineComment, "(")
}

// readOnlyIf reads the condition of an action. It is evaluated on one sample, after the edge.
func (l *loader) readOnlyIf(n *yaml.Node, lever sample.Lever) *formula.Formula {
	f := l.readFormula(n, "only_if", lever)
	if f != nil && len(formula.InfoOf(f).Situations)+len(formula.InfoOf(f).HostRefs) > 0 {
		l.Fail(l.At(n), "only-one-sample", "write it in the formula", "only_if can use only the attributes of its own item")
		return nil
	}
	if f != nil && len(formula.InfoOf(f).HistoryCalls) > 0 {
		l.Fail(l.At(n), "only-one-sample", "write it in the formula", "only_if can use only the current sample; %s needs earlier ones", formula.InfoOf(f).HistoryCalls[0].Name)
		return nil
	}
	return f
}

// builtinKey identifies a compiled built-in formula.
type builtinKey struct {
	table  *sample.Table
	source string
	lever  sample.Lever
}

// builtinFormula compiles a built-in formula, which is known to be valid. The rules of a file share it.
func (l *loader) builtinFormula(source string, lever sample.Lever) *formula.Formula {
	key := builtinKey{l.table, source, lever}
	if l.builtins[key] == nil {
		l.builtins[key], _ = formula.Compile(l.table, source, lever)
	}
	return l.builtins[key]
}

// readText reads a human-readable text, which may contain ${NAME} substitutions.
func (l *loader) readText(n *yaml.Node, name string, allowed ...string) string {
	s, ok := l.Scalar(n, name, "")
	if !ok {
		return ""
	}
	if len(s) > maxTextBytes {
		l.Fail(l.At(n), "too-long", "", "%s has %d bytes; the maximum is %d", name, len(s), maxTextBytes)
		return ""
	}
	for _, e := range formula.TextErrors(l.table, s, allowed...) {
		l.Fail(l.Stretch(yamlfile.Follow(n), e.From, e.To), e.Code, strings.Join(e.Help, "\n"), "%s", e.Message)
	}
	if l.used.firstVisit(yamlfile.Follow(n)) {
		for _, e := range formula.LintPlaceholders(l.table, s, name == "argument") {
			l.report(e.IsFlaw, l.Stretch(yamlfile.Follow(n), e.From, e.To), e.Code, strings.Join(e.Help, "\n"), "%s", e.Message)
		}
	}
	return s
}
