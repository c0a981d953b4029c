package lastgood

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// maxBytes is the size in UTF-16 of the longest text that package yamlfile accepts.
const maxBytes = 2<<20 + 2

// Copy is the path at which a file's last good version is stored. The empty Copy stores nothing.
type Copy string

// In returns the Copy with this name in a daemon's folder. It is the empty Copy if dir is empty.
func In(dir, name string) Copy {
	if dir == "" {
		return ""
	}
	return Copy(filepath.Join(dir, "last-good", name))
}

// Of returns the Copy for path. Its name includes a hash of the path, since a daemon may have several such
// files.
func Of(dir, path string) Copy {
	sum := sha256.Sum256([]byte(path))
	return In(dir, fmt.Sprintf("%x-%s", sum[:4], filepath.Base(path)))
}

// Load returns the stored text. It is nil if there is no readable copy.
func (c Copy) Load() []byte {
	data, _ := Read(string(c)) // the caller then checks the file without a previous version
	return data
}

// Save stores a text, unless the copy already has it. Only the daemon's user can read the copy.
func (c Copy) Save(data []byte) error {
	if stored, err := Read(string(c)); c == "" || (err == nil && bytes.Equal(stored, data)) {
		return nil
	}
	err := os.MkdirAll(filepath.Dir(string(c)), 0o750)
	if err == nil {
		err = atomicfile.Write(string(c), data, 0o600)
	}
	if err != nil {
		return fmt.Errorf("cannot store the last good version for the next start: %w", err)
	}
	return nil
}

// Remove deletes the copy, if there is one.
func (c Copy) Remove() error {
	if err := os.Remove(string(c)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Read returns the contents of a file. It fails if the file is larger than maxBytes.
func Read(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(f, maxBytes+1))
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, err
	}
	if len(data) > maxBytes {
		return nil, fmt.Errorf("%s is too long: the maximum is 1 MiB of text", path)
	}
	return data, nil
}

// Unreadable converts an error from Read into a Problem for that file.
func Unreadable(name string, err error) yamlfile.Problem {
	help := "restore the file"
	if errors.Is(err, fs.ErrPermission) {
		help = "make it readable for the daemon's user"
	}
	if pathErr := (*fs.PathError)(nil); errors.As(err, &pathErr) {
		err = pathErr.Err
	}
	return problemAt(name, 1, "file", "cannot read the file: "+err.Error(), help)
}

// CheckCut reports a problem if data is a truncated copy of good that ends in the middle of a line, or at a
// key without its value. Such a file can still be valid, with a shortened name or a missing setting.
// Truncation at other points cannot be distinguished from a deliberate edit.
func CheckCut(name string, data, good []byte) []yamlfile.Problem {
	rest, isPrefix := bytes.CutPrefix(good, data)
	if !isPrefix || len(bytes.TrimSpace(rest)) == 0 {
		return nil
	}
	content := bytes.TrimRight(data, " \t\r\n\x00")
	restOfLine, _, _ := bytes.Cut(rest, []byte("\n"))
	endsInLine := !bytes.Contains(data[len(content):], []byte("\n")) && len(bytes.TrimSpace(restOfLine)) > 0
	lastLine := content[bytes.LastIndexByte(content, '\n')+1:]
	endsWithKey := bytes.HasSuffix(lastLine, []byte(":")) && !bytes.Contains(lastLine, []byte("#"))
	if len(content) == 0 || (!endsInLine && !endsWithKey) {
		return nil
	}
	return []yamlfile.Problem{problemAt(name, 1+bytes.Count(content, []byte("\n")), "cut",
		"the file is cut off in this line", "copy the file again; if it is complete, add a comment line at its end")}
}

func problemAt(name string, line int, code, message, help string) yamlfile.Problem {
	return yamlfile.Problem{File: name, Line: line, Column: 1, Length: 1, Code: code, Severity: yamlfile.SeverityError, Message: message, Help: []string{help}}
}
