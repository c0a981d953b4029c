package journal

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"slices"
)

// EachFile passes the rotated files of a journal to read, oldest first, and then the current file. A
// rotation during the call neither skips nor repeats a file.
func EachFile(path string, read func(io.Reader) error) error {
	var files []*os.File
	var seen []fs.FileInfo
	// A rotation gives each file a higher number, so opening them in this order finds all.
	for i := 0; i <= filesKept; i++ {
		name := path
		if i > 0 {
			name = rotatedPath(path, i)
		}
		f, err := os.Open(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return err
		}
		defer f.Close()
		info, err := f.Stat()
		if err != nil {
			return err
		}
		if info.Mode().IsRegular() && !slices.ContainsFunc(seen, func(s fs.FileInfo) bool { return os.SameFile(s, info) }) {
			files, seen = append(files, f), append(seen, info)
		}
	}
	for _, f := range slices.Backward(files) {
		if err := read(f); err != nil {
			return err
		}
	}
	return nil
}
