package formula

import (
	"cmp"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/sample"
)

// checkKeywords refuses a comparison of a keyword attribute with a text that it never has. It follows both sides
// through variables, loops, tables and ternaries.
func (r *reporter) checkKeywords(a, b *term) bool {
	return r.checkPossibleValues(a, b) && r.checkPossibleValues(b, a)
}

func (r *reporter) checkPossibleValues(name, value *term) bool {
	attr, possible := possibleKeywords(name)
	if attr == nil {
		return true
	}
	for _, origin := range value.origins() {
		text, isText := origin.literal.(string)
		if !isText || possible[text] {
			continue
		}
		// One list may serve several attributes, and a blank may stand for "none".
		isOneOfMany := len(value.passesOn) > 1
		if isOneOfMany && (text == "" || hasKeyword(r.table, text)) {
			continue
		}
		hint := ""
		if similar := yamlfile.Nearest(text, attr.Values); similar != "" && !strings.EqualFold(text, "ON") { // ON is close to NO
			hint = "; did you mean " + similar + "?"
		}
		r.fail(origin.node, "unknown-value", "", "%s is never %q; it is %s%s", attr.Name, text, yamlfile.OrList(attr.Values), hint)
		return false
	}
	return true
}

// possibleKeywords returns the first keyword attribute that a term may stand for, and all texts that the term can
// have. The attribute is nil if there is none, or if any text is possible.
func possibleKeywords(t *term) (first *sample.Attribute, possible map[string]bool) {
	var texts []string
	for _, origin := range t.origins() {
		switch text, isText := origin.literal.(string); {
		case isText:
			texts = append(texts, text)
		case origin.attr != nil && len(origin.attr.Values) > 0:
			first = cmp.Or(first, origin.attr)
			texts = append(texts, origin.attr.Values...)
		default:
			return nil, nil
		}
	}
	if first == nil {
		return nil, nil
	}
	possible = map[string]bool{}
	for _, text := range texts {
		possible[text] = true
	}
	return first, possible
}

func hasKeyword(t *sample.Table, text string) bool {
	return slices.ContainsFunc(t.List, func(a sample.Attribute) bool { return slices.Contains(a.Values, text) })
}
