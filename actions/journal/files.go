package journal

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// A journal consists of its current file, its own rotated files, and the archives that a tool such as logrotate has
// made in the same folder.

// lineFile is one file of the journal. Its id is a hash of its first line, which identifies the file
// across renames.
type lineFile struct {
	path, id  string
	began     time.Time // of its first line
	isArchive bool
	info      fs.FileInfo
	err       error // why an archive cannot be read
}

// filesOf lists the non-empty files of the journal, oldest first.
func filesOf(path string) ([]lineFile, error) {
	return listFiles(path, func(_ string, f *os.File) { _ = f.Close() }) // it was only read
}

// EachFile passes the files of a journal to read, oldest first. A rotation during the call neither skips nor repeats a file.
func EachFile(path string, read func(io.Reader) error) error {
	opened := map[string]*os.File{}
	defer func() {
		for _, f := range opened {
			_ = f.Close() // it was only read
		}
	}()
	files, err := listFiles(path, func(name string, f *os.File) { opened[name] = f })
	if err != nil {
		return err
	}
	for _, file := range files {
		if file.err != nil {
			return file.err
		}
		lines, err := linesOf(opened[file.path])
		if err != nil {
			return err
		}
		if err := read(lines); err != nil {
			return fmt.Errorf("%s: %w", file.path, err)
		}
	}
	return nil
}

// listFiles is filesOf. It passes each file that it has opened to keep, which must close it.
func listFiles(path string, keep func(name string, f *os.File)) (files []lineFile, err error) {
	names := []string{path} // a rotation gives each file a higher number, so opening them in this order finds all
	for i := 1; i <= filesKept; i++ {
		names = append(names, rotatedPath(path, i))
	}
	own := len(names)
	for i, name := range append(names, archivesOf(path, names)...) {
		f, err := os.Open(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		file := lineFile{path: name, isArchive: i >= own}
		if err == nil {
			err = file.readHead(f)
			keep(name, f)
		}
		switch {
		case errors.Is(err, io.EOF):
			continue
		case err != nil && !file.isArchive:
			return nil, fmt.Errorf("journal: %w", err)
		case err != nil: // it sorts first, and fails only the reads that go back so far
			file.id, file.err = hashOf([]byte(name)), unreadableArchive(name, err)
		}
		if !slices.ContainsFunc(files, file.isCopyOf) {
			files = append(files, file)
		}
	}
	slices.Reverse(files)
	if slices.ContainsFunc(files, func(f lineFile) bool { return f.isArchive }) { // names do not order two kinds of rotation
		slices.SortStableFunc(files, func(a, b lineFile) int { return a.compareAge(b, path) })
	}
	return files, nil
}

// archivesOf returns the other files whose names add a number or a date to that of the journal, before or after its
// extension. Their order by name puts a file before its compressed copy.
func archivesOf(path string, own []string) (paths []string) {
	dir, name := filepath.Split(path)
	stem, extension := regexp.QuoteMeta(strings.TrimSuffix(name, filepath.Ext(name))), regexp.QuoteMeta(filepath.Ext(name))
	const number = `[-._]?[0-9][-._0-9T]*`
	pattern := regexp.MustCompile(`^` + stem + `(` + extension + `(` + number + `)?|` + number + extension + `)(\.(` + packedExtensions + `))?$`)
	entries, _ := os.ReadDir(cmp.Or(dir, ".")) // a folder that cannot be listed still has the journal's own files
	for _, entry := range entries {
		if pattern.MatchString(entry.Name()) && entry.Type().IsRegular() && !slices.Contains(own, dir+entry.Name()) {
			paths = append(paths, dir+entry.Name())
		}
	}
	return paths
}

// readHead reads the first line. It returns io.EOF if there is none.
func (file *lineFile) readHead(f *os.File) (err error) {
	if file.info, err = f.Stat(); err != nil {
		return err
	}
	if !file.info.Mode().IsRegular() {
		return io.EOF // a device or a pipe cannot be read back
	}
	lines, err := linesOf(f)
	if err != nil {
		return err
	}
	line, err := firstLine(lines)
	if err != nil {
		return err
	}
	var head struct {
		Time time.Time `json:"time"`
	}
	_ = json.Unmarshal(line, &head) // a damaged file counts as the oldest
	file.id, file.began = hashOf(line), head.Time
	return nil
}

// isCopyOf reports whether a file shows twice, as during its rotation or compression.
func (file *lineFile) isCopyOf(other lineFile) bool {
	return os.SameFile(file.info, other.info) || file.isArchive && file.id == other.id
}

// compareAge puts the older file first. The current file is the newest, whatever the clock has done.
func (file *lineFile) compareAge(other lineFile, current string) int {
	switch current {
	case file.path:
		return 1
	case other.path:
		return -1
	}
	return file.began.Compare(other.began)
}
