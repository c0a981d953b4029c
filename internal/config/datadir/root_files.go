package datadir

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/situationd/situationd/internal/util/cmdline"
)

// Places are the files and folders that a daemon writes. Each is a folder, followed by a pattern for each level below it.
type Places [][]string

// HandOver gives root's files in another user's folder to that user, and returns the first failure.
func (p Places) HandOver() (failure error) {
	p.findRootFiles(func(f rootFile) {
		if !f.entry.IsDir() && f.stat.Nlink > 1 {
			return // a hard link may lead to any file of the system
		}
		err := f.dir.Lchown(f.entry.Name(), int(f.folder.Uid), int(f.folder.Gid))
		if failure == nil && err != nil && !errors.Is(err, fs.ErrNotExist) {
			failure = fmt.Errorf("in %s: %w", f.dir.Name(), err)
		}
	})
	return failure
}

// RootFile returns one of root's files in another user's folder, or "", and the command that repairs all of them.
func (p Places) RootFile() (path, fix string) {
	var commands []string
	p.findRootFiles(func(f rootFile) {
		if f.entry.Type() == fs.ModeSymlink {
			return // its owner does not matter
		}
		path = cmp.Or(path, filepath.Join(f.dir.Name(), f.entry.Name()))
		commands = append(commands, cmdline.Shell("chown", "-R", fmt.Sprintf("%d:%d", f.folder.Uid, f.folder.Gid), f.place))
	})
	return path, strings.Join(slices.Compact(commands), " && ")
}

// rootFile is an entry that belongs to root, in a folder that does not.
type rootFile struct {
	dir          *os.Root
	entry        fs.DirEntry
	stat, folder *syscall.Stat_t
	place        string // the entry or its nearest parent that a pattern has matched
}

// findRootFiles visits each folder before its content. It follows no symbolic link below the first folder of a place,
// and skips the folders that it cannot read.
func (p Places) findRootFiles(visit func(rootFile)) {
	for _, place := range p {
		if dir, err := os.OpenRoot(place[0]); err == nil {
			findIn(dir, place[0], place[1:], visit)
		}
	}
}

// findIn closes dir. With an os.Root, the folder's owner cannot redirect the search by replacing an entry with a link.
func findIn(dir *os.Root, place string, patterns []string, visit func(rootFile)) {
	defer func() { _ = dir.Close() }() // nothing was written
	folder := statIn(dir, ".")
	entries, _ := fs.ReadDir(dir.FS(), ".")
	for _, entry := range entries {
		f := rootFile{dir: dir, entry: entry, folder: folder, place: place}
		if len(patterns) > 0 {
			if matches, _ := filepath.Match(patterns[0], entry.Name()); !matches {
				continue
			}
			f.place = filepath.Join(place, entry.Name())
		}
		f.stat = statIn(dir, entry.Name())
		if folder == nil || f.stat == nil || entry.Name() == "lost+found" {
			continue
		}
		if f.stat.Uid == 0 && folder.Uid != 0 {
			visit(f)
		}
		if !entry.IsDir() {
			continue
		}
		if below, err := dir.OpenRoot(entry.Name()); err == nil {
			findIn(below, f.place, patterns[min(1, len(patterns)):], visit)
		}
	}
}

// statIn returns nil if the entry has gone.
func statIn(dir *os.Root, name string) *syscall.Stat_t {
	info, err := dir.Lstat(name)
	if err != nil {
		return nil
	}
	stat, _ := info.Sys().(*syscall.Stat_t)
	return stat
}
