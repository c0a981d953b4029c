package members

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/yamlfile"
)

// maxFileBytes is the size in UTF-16 of the longest text that Parse accepts.
const maxFileBytes = 2<<20 + 2

// Error lists the mistakes in a members file.
type Error struct{ Problems []yamlfile.Problem }

// Error returns the first mistake with its place and its fix, on one line.
func (e *Error) Error() string {
	p := e.Problems[0]
	p.Message = strings.Join(append([]string{p.Message}, p.Help...), "; ")
	text := strings.Replace(p.String(), ": error: ", ": ", 1)
	text = strings.TrimSuffix(text, " ["+p.Code+"]")
	if more := len(e.Problems) - 1; more > 0 {
		text += fmt.Sprintf(" (and %d more)", more)
	}
	return text
}

// Load reads a members file. If the file has mistakes, the error is an *Error.
func Load(path string) ([]Member, error) {
	data, err := Read(path)
	if err != nil {
		return nil, err
	}
	return Decode(path, data)
}

// Decode is Parse for callers that need no warnings. If the text has mistakes, the error is an *Error.
func Decode(name string, data []byte) ([]Member, error) {
	all, problems := Parse(name, data)
	problems = slices.DeleteFunc(problems, func(p yamlfile.Problem) bool { return p.Severity != yamlfile.SeverityError })
	if len(problems) > 0 {
		return nil, &Error{Problems: problems}
	}
	return all, nil
}

// Read returns the bytes of a members file, and refuses a huge one.
func Read(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the members file: %w", err)
	}
	data, err := io.ReadAll(io.LimitReader(f, maxFileBytes+1))
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, fmt.Errorf("cannot read the members file: %w", err)
	}
	if len(data) > maxFileBytes {
		return nil, fmt.Errorf("the members file %s is too long: the maximum is 1 MiB of text, enough for several thousand members", path)
	}
	return data, nil
}
