package rulecheck

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/textfile"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/packaging"
)

// checkCutOff returns an error for each file that has lost all its rules, and is the beginning of its last good
// version. An interrupted save leaves such a file, and loading it would restore every value that its rules lowered.
func checkCutOff(dir string, files []yamlfile.File) (problems []yamlfile.Problem) {
	good := readCopy(dir)
	if good == nil {
		return nil
	}
	for _, f := range files {
		path := absolutePath(f)
		i := slices.IndexFunc(good.Files, func(old copiedFile) bool { return old.Path == path })
		if i < 0 || !isCutOff(f.Data, good.Files[i].Data) {
			continue
		}
		problems = append(problems, cutProblem(f, yamlfile.SeverityError))
	}
	return problems
}

// MayBeCutOff returns a warning for each valid file that has no rules, and does not state that with an empty list.
// Without a last good version, nothing shows whether it is complete. The files that situationd writes are.
func MayBeCutOff(files ...yamlfile.File) (problems []yamlfile.Problem) {
	for _, f := range files {
		isOurs := filepath.Base(f.Name) == StoredFile || isAsInstalled(f.Data)
		if isEmpty, isStated := inspectRuleList(f.Data); isEmpty && !isStated && !isOurs {
			problems = append(problems, cutProblem(f, yamlfile.SeverityWarning))
		}
	}
	return problems
}

// MayBeCutOff is the function of that name for the files of a valid version.
func (v Version) MayBeCutOff() []yamlfile.Problem {
	if v.Rules == nil {
		return nil
	}
	return MayBeCutOff(v.files...)
}

func cutProblem(f yamlfile.File, severity yamlfile.Severity) yamlfile.Problem {
	return yamlfile.Problem{
		File: f.Name, Line: 1 + strings.Count(plainText(f.Data), "\n"), Column: 1, Length: 1, Code: "cut", Severity: severity,
		Message: "the file ends before its first rule, and may be cut off; save it again, or, if you want no rules, write situations: []",
	}
}

func absolutePath(f yamlfile.File) string { return filepath.Join(f.Dir, filepath.Base(f.Name)) }

// isCutOff reports whether data is a beginning of good that lacks all its rules. The loader refuses blank and invalid files.
func isCutOff(data, good []byte) bool {
	if bytes.Equal(data, good) || isAsInstalled(data) {
		return false
	}
	text := plainText(data)
	isBeginning := bytes.HasPrefix(good, data) || strings.HasPrefix(plainText(good), text) // a cut can split a character
	return isBeginning && text != "" && hasNoRules(data) && !hasNoRules(good)
}

// isAsInstalled reports whether data is the rule file that init writes, which remains when a user deletes the last rule.
// Up to release 0.6.0, that file had version 2 and ended in []. The user may have changed both to add the rule.
func isAsInstalled(data []byte) bool {
	text := plainText(data)
	earlier := strings.Replace(text, "\nversion: 3\n", "\nversion: 2\n", 1) + " []"
	return packaging.IsDefault("rules.yaml", []byte(text+"\n")) || packaging.IsDefault("rules.yaml", []byte(earlier+"\n"))
}

// plainText returns a file's text without the differences that an editor may add when it saves.
func plainText(data []byte) string {
	text, _ := textfile.Decode(data)
	return strings.TrimRight(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), " \t\n")
}

// hasNoRules reports whether a file is valid YAML without an entry under situations.
func hasNoRules(data []byte) bool {
	isEmpty, _ := inspectRuleList(data)
	return isEmpty
}

// inspectRuleList is hasNoRules, and also reports whether situations has a value.
func inspectRuleList(data []byte) (isEmpty, isStated bool) {
	root := yamlfile.Read(yamlfile.File{Data: data}, &yamlfile.Kind{MayBeEmpty: true}).Root
	if root == nil {
		return false, false
	}
	for i := 0; i+1 < len(root.Content); i += 2 {
		if value := yamlfile.Follow(root.Content[i+1]); root.Content[i].Value == "situations" && value.Tag != "!!null" {
			return len(value.Content) == 0, true
		}
	}
	return true, false
}
