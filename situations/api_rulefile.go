package situations

import (
	"time"

	"github.com/situationd/situationd/situations/internal/rulefile"
	"github.com/situationd/situationd/situations/yamlfile"
)

// This file has the public names for loading rule files. The code is in internal/rulefile and yamlfile.

// Standards are the default values for version 1 rule files. They depend on the kind of queue manager.
// Version 2 rule files have the same defaults everywhere, and ignore Standards.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/situations/internal/rulefile.Standards]
type Standards = rulefile.Standards

// DefaultStandards returns the defaults for the embedded engine.
func DefaultStandards() Standards { return rulefile.DefaultStandards() }

// Load reads rule files and returns the rules and all problems. The rules are nil if any problem is an error.
func Load(files ...File) (*RuleSet, []Problem) { return rulefile.Load(files...) }

// LoadWith is Load with other defaults.
func LoadWith(std Standards, files ...File) (*RuleSet, []Problem) {
	return rulefile.LoadWith(std, files...)
}

// Version2Keys lists the keys of a section that version 1 rule files do not allow.
func Version2Keys(place string) []string { return rulefile.KeysAddedIn(2, place) }

// Version3Keys lists the keys of a section that rule files of versions 1 and 2 do not allow.
func Version3Keys(place string) []string { return rulefile.KeysAddedIn(3, place) }

// ActionVerbs lists the keys that name a kind of action. Each action has exactly one.
func ActionVerbs() []string { return rulefile.ActionVerbs() }

// MaxRate is the highest allowed rate, in messages a second.
const MaxRate = rulefile.MaxRate

// MaxLimit is the highest allowed limit, in messages.
const MaxLimit = rulefile.MaxLimit

// File is the name and content of one rule file.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/situations/yamlfile.File]
type File = yamlfile.File

// KeyDoc is one key of a rule file or of a rule-test file.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/situations/yamlfile.Key]
type KeyDoc = yamlfile.Key

// Keys lists every key, in the order of the documentation.
func Keys() []KeyDoc { return append(rulefile.Keys(), testKeys...) }

// Problem is one finding about a file, with its place and its fix.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/situations/yamlfile.Problem]
type Problem = yamlfile.Problem

// Severity of a Problem.
//
// For its definition and methods, run go doc on
// [github.com/situationd/situationd/situations/yamlfile.Severity]
type Severity = yamlfile.Severity

// An error prevents a rule file from being loaded; a warning does not.
const (
	SeverityError   = yamlfile.SeverityError
	SeverityWarning = yamlfile.SeverityWarning
)

// HasErrors reports whether any of the problems is an error.
func HasErrors(ps []Problem) bool { return yamlfile.HasErrors(ps) }

// FormatText writes problems for people.
//
// Deprecated: use yamlfile.FormatText.
func FormatText(ps []Problem) []byte { return yamlfile.FormatText(ps) }

// FormatJSON writes problems as one JSON array.
//
// Deprecated: use yamlfile.FormatJSON.
func FormatJSON(ps []Problem) []byte { return yamlfile.FormatJSON(ps) }

// FormatJSONLines writes problems as one JSON object a line.
//
// Deprecated: use yamlfile.FormatJSONLines.
func FormatJSONLines(ps []Problem) []byte { return yamlfile.FormatJSONLines(ps) }

// FormatGitHub writes problems as workflow commands of GitHub.
//
// Deprecated: use yamlfile.FormatGitHub.
func FormatGitHub(ps []Problem) []byte { return yamlfile.FormatGitHub(ps) }

// ParseDuration parses a duration in rule-file syntax: 90s, 5m, 1h30m or 2d.
func ParseDuration(s string) (time.Duration, error) {
	d, bad := yamlfile.ParseDuration(s)
	if bad != nil {
		return 0, bad
	}
	return d, nil
}
