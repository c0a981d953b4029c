package yamlfile

import (
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/internal/util/textfile"
	"github.com/situationd/situationd/internal/util/wording"
)

// Limits of the problems of one file.
const (
	maxProblems = 20     // problems that are reported
	maxErrors   = 200    // errors after which reading stops
	maxStored   = 10_000 // stored problems of each severity
)

// File is a file to read: its name, for messages, and its text.
type File struct {
	Name string
	Data []byte
	// Dir is the folder that paths in the file are relative to. Empty means
	// the folder of Name.
	Dir string
}

// Key describes a known key of a kind of file. A table of keys drives reading,
// error messages and the test that the documentation is complete.
type Key struct {
	Place   string `json:"place"` // the map that has the key
	Name    string `json:"name"`
	Type    string `json:"type"`
	Default string `json:"default"`
	Doc     string `json:"doc"`
	// Later marks a key that comes with a later release.
	Later bool `json:"later"`
}

// Kind is a kind of file: rules, rule tests, or the configuration file.
type Kind struct {
	// Begin shows how such a file begins, as the fix for an empty file.
	Begin string
	Keys  []Key
	// OfPrometheus marks a format that Prometheus defines. Such a file may use what Prometheus accepts: all
	// of JSON, tags, merged maps, and an empty value for a map.
	OfPrometheus bool
	// HasSecrets marks a file of logins. Every value of an unknown key in it counts as a secret.
	HasSecrets bool
	// MayBeEmpty reads a file without content as a map without keys.
	MayBeEmpty bool
	// KeepsMerges leaves each << in the tree, for a caller that edits the text.
	KeepsMerges bool
}

// Place is a range of characters on one line. Line and Column count from 1.
type Place struct{ Line, Column, Length int }

// StartOf is the first character of a node.
func StartOf(n *yaml.Node) Place { return Place{n.Line, n.Column, 1} }

// Document is one YAML file with its lines, so that every problem can show its place.
type Document struct {
	Name string
	Dir  string
	// Root is the top node, nil if the file cannot be read.
	Root *yaml.Node

	kind        *Kind
	lines       []string
	notText     error // see textfile.Check
	isJSON      bool  // the JSON parser has read the text
	problems    []Problem
	flaws       []Problem
	secretLines []int // see MarkSecret

	errors, warnings int // found so far, stored or not
	aborted          bool
	// decoded caches the last line that runesOf returned, because a JSON file may be one long line.
	decoded     []rune
	decodedLine int
}

// Read parses a file. If that fails, Root is nil and Problems has the reason.
func Read(f File, kind *Kind) *Document {
	d := newDocument(f, kind)
	if !d.readYAML(f.Data) {
		d.Root = nil
	}
	return d
}

// newDocument splits the text as editors do: at LF, CRLF and lone CR.
func newDocument(f File, kind *Kind) *Document {
	text, notText := textfile.Decode(f.Data)
	text = strings.ReplaceAll(text, "\r\n", "\n")
	text = strings.ReplaceAll(text, "\r", "\n")
	return &Document{Name: f.Name, Dir: f.Dir, kind: kind, lines: strings.Split(text, "\n"), notText: notText}
}

// text returns the file for the YAML parser. It blanks the %YAML directive, which the parser would reject.
func (d *Document) text() string {
	for i, line := range d.lines {
		if strings.HasPrefix(line, "%YAML 1.") {
			lines := slices.Clone(d.lines)
			lines[i] = ""
			return strings.Join(lines, "\n")
		}
		if line != "" && line[0] != '#' {
			break
		}
	}
	return strings.Join(d.lines, "\n")
}

func (d *Document) line(n int) string {
	if n < 1 || n > len(d.lines) {
		return ""
	}
	return d.lines[n-1]
}

// runesOf returns the characters of a line. The caller must not change them.
func (d *Document) runesOf(n int) []rune {
	if n != d.decodedLine {
		d.decoded, d.decodedLine = []rune(d.line(n)), n
	}
	return d.decoded
}

func (d *Document) report(sev Severity, at Place, code, message string, help ...string) {
	count := &d.warnings
	if sev == SeverityError {
		count = &d.errors
	}
	*count++
	if *count > maxStored {
		return
	}
	d.problems = append(d.problems, d.newProblem(sev, at, code, message, help))
}

func (d *Document) newProblem(sev Severity, at Place, code, message string, help []string) Problem {
	if at.Line < 1 {
		at.Line = 1
	}
	if at.Line > len(d.lines) {
		at = Place{Line: len(d.lines), Column: 1}
	}
	if d.kind.OfPrometheus && code == "yaml" && len(help) == 0 { // programs write and copy such files
		help = []string{"correct the line; if the file is cut off, copy it again"}
	}
	message, help = redact.Text(message), slices.Clone(help) // problems reach logs and HTTP answers
	for i := range help {
		help[i] = redact.Text(help[i])
	}
	return Problem{
		File: d.Name, Line: at.Line, Column: max(at.Column, 1), Length: max(at.Length, 1),
		Code: code, Severity: sev, Message: message, Help: help, Source: d.line(at.Line),
	}
}

// Fail reports an error. Each line of help is a separate suggestion.
func (d *Document) Fail(at Place, code, help, format string, args ...any) {
	d.report(SeverityError, at, code, fmt.Sprintf(format, args...), splitHelp(help)...)
}

// Abort reports that the file is too large in some respect, and makes GaveUp true.
func (d *Document) Abort(at Place, help, format string, args ...any) {
	if !d.aborted {
		d.aborted = true
		d.Fail(at, "too-long", help, format, args...)
	}
}

// GaveUp reports whether the reader should skip the rest of the file, after Abort or very many errors.
func (d *Document) GaveUp() bool { return d.aborted || d.errors >= maxErrors }

// Warn reports a warning.
func (d *Document) Warn(at Place, code, help, format string, args ...any) {
	d.report(SeverityWarning, at, code, fmt.Sprintf(format, args...), splitHelp(help)...)
}

func splitHelp(help string) []string {
	if help == "" {
		return nil
	}
	return strings.Split(help, "\n")
}

// Count is the number of errors so far. Compare it with a later Count, or give it to FailedSince.
func (d *Document) Count() int { return d.errors }

// FailedSince reports whether an error was found after the first n.
func (d *Document) FailedSince(n int) bool { return d.errors > n }

// Problems sorts the problems by position and returns the first maxProblems of them.
// No problem may be reported afterwards.
func (d *Document) Problems() []Problem {
	d.problems = append(d.problems, d.flaws...)
	slices.SortStableFunc(d.problems, func(a, b Problem) int {
		switch {
		case a.Line != b.Line:
			return a.Line - b.Line
		case a.Column != b.Column:
			return a.Column - b.Column
		}
		return a.rank() - b.rank()
	})
	d.problems = dropWarningsAtErrors(d.problems)
	d.problems = slices.CompactFunc(d.problems, isSameProblem)
	if excess := len(d.problems) - maxProblems; excess > 0 {
		// Put errors first: if only warnings remained, the file would look usable.
		slices.SortStableFunc(d.problems, func(a, b Problem) int { return a.rank() - b.rank() })
		last := d.problems[maxProblems]
		last.Code = "too-many"
		last.Message = notShown(excess)
		last.Help = nil
		if d.GaveUp() {
			last.Message = "at least " + last.Message
		}
		d.problems = append(d.problems[:maxProblems:maxProblems], last)
	}
	d.hideSecrets(d.problems)
	return d.problems
}

func isSameProblem(a, b Problem) bool {
	return a.Line == b.Line && a.Column == b.Column && a.Code == b.Code && a.Message == b.Message
}

func notShown(count int) string {
	return wording.CountAs(count, "more like these is", "more like these are") + " not shown"
}

// dropWarningsAtErrors drops a warning at the same position as an error, because the error must be fixed first.
func dropWarningsAtErrors(sorted []Problem) []Problem {
	out := sorted[:0]
	for i, p := range sorted {
		if p.Severity == SeverityWarning && i > 0 && len(out) > 0 {
			if e := out[len(out)-1]; e.Severity == SeverityError && e.Line == p.Line && e.Column == p.Column {
				continue
			}
		}
		out = append(out, p)
	}
	return out
}

// rank orders problems by their urgency.
func (p *Problem) rank() int {
	switch {
	case p.Severity != SeverityError:
		return 2
	case p.IsFlaw:
		return 1
	}
	return 0
}

// Here returns a Problem with a node's position and no message, for checks that run later.
func (d *Document) Here(n *yaml.Node) Problem {
	at := d.At(n)
	return Problem{File: d.Name, Line: at.Line, Column: at.Column, Length: at.Length, Source: d.line(at.Line)}
}
