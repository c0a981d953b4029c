package rulefile

import (
	"regexp"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/textfile"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

const helpNoRules = "for no rules, write: situations: []"

var (
	comment             = regexp.MustCompile(`#[^\r\n]*`)
	onlyDocumentMarks   = regexp.MustCompile(`^(\s|---|\.\.\.|%YAML \S+)*$`)
	commentedSituations = regexp.MustCompile(`#[ \t]*situations:`)
)

// hasNoContent reports whether root is the map that stands for an empty document.
func hasNoContent(root *yaml.Node) bool {
	return root.Kind == yaml.MappingNode && len(root.Content) == 0 && root.Style != yaml.FlowStyle
}

// requireOnlyComments checks a file whose document is empty. Comments are the work of a person, whereas a blank file
// is more likely a failed save.
func (l *loader) requireOnlyComments(data []byte) {
	const help = "begin the rule file with: version: 3\n" + helpNoRules
	text, _ := textfile.Decode(data)
	switch at := yamlfile.StartOf(l.Root); {
	case !onlyDocumentMarks.MatchString(comment.ReplaceAllString(text, "")):
		l.Fail(at, "missing", help, "the file begins with an empty YAML document")
	case !comment.MatchString(text):
		l.Fail(at, "missing", help, "the file is empty")
	}
}

// hasCommentedOutSituations reports whether the key situations was commented out together with its rules.
func hasCommentedOutSituations(data []byte) bool {
	text, _ := textfile.Decode(data)
	return commentedSituations.MatchString(text)
}
