package yamlfile

import (
	"fmt"
	"slices"
	"strings"
)

// Error lists the errors in a file.
type Error struct{ Problems []Problem }

// AsError returns the errors among the problems as an *Error, or nil if there is none.
func AsError(problems []Problem) error {
	problems = slices.DeleteFunc(slices.Clone(problems), func(p Problem) bool { return p.Severity != SeverityError })
	if len(problems) == 0 {
		return nil
	}
	return &Error{Problems: problems}
}

// Error returns the first error, and the number of the others.
func (e *Error) Error() string {
	text := e.Problems[0].Brief()
	if more := len(e.Problems) - 1; more > 0 {
		text += fmt.Sprintf(" (and %d more)", more)
	}
	return text
}

// Brief returns the place, the message and the fix on one line.
func (p Problem) Brief() string {
	text := strings.Join(append([]string{p.Message}, p.Help...), "; ")
	return fmt.Sprintf("%s:%d:%d: %s", p.File, p.Line, p.Column, shorten(text))
}
