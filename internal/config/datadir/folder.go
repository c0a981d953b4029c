package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/mqengine"
)

// DaemonDir returns the folder of the daemon of a queue manager, whether or not it exists.
func DaemonDir(data, qmgr string) (string, error) {
	folder, err := mqengine.FolderName(qmgr)
	if err != nil {
		return "", err
	}
	return filepath.Join(data, "daemon", folder), nil
}

// AcceptDir returns the folder with the acceptance reports of a queue manager.
func AcceptDir(data, qmgr string) (string, error) {
	dir, err := DaemonDir(data, qmgr)
	return filepath.Join(dir, "accept"), err
}

// NearestExisting returns dir, or else its closest parent that exists. A missing dir would be created there.
func NearestExisting(dir string) string {
	for dir != filepath.Dir(dir) {
		if _, err := os.Stat(dir); err == nil {
			break
		}
		dir = filepath.Dir(dir)
	}
	return dir
}

// CheckWritable returns the reason why this process can neither create dir nor write to it, or nil.
func CheckWritable(dir string) error {
	existing := NearestExisting(dir)
	if err := unix.Access(existing+"/", unix.W_OK|unix.X_OK); err != nil { // the slash rejects a file
		return &fs.PathError{Op: "write to", Path: existing, Err: err}
	}
	return nil
}

// StatePath returns the state file in a daemon's folder.
func StatePath(dir string) string { return filepath.Join(dir, "state.db") }

// HasState reports whether a daemon has ever run for a queue manager.
func HasState(data, qmgr string) (bool, error) {
	dir, err := DaemonDir(data, qmgr)
	if err != nil {
		return false, err
	}
	if _, err = os.Stat(StatePath(dir)); errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// FindDaemons lists the queue managers whose daemon folder is locked.
func FindDaemons(data string) ([]string, error) {
	entries, err := os.ReadDir(filepath.Join(data, "daemon"))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var running []string
	for _, entry := range entries {
		if isLocked(filepath.Join(data, "daemon", entry.Name())) {
			running = append(running, qmgrName(entry.Name()))
		}
	}
	return running, nil
}

// FindStates lists the queue managers whose daemon has a state file.
func FindStates(data string) ([]string, error) { return findWith(data, "state.db") }

// FindRecorded lists the queue managers whose daemon has recorded samples.
func FindRecorded(data string) ([]string, error) { return findWith(data, "samples") }

// findWith lists the queue managers whose daemon folder contains the named file.
func findWith(data, file string) ([]string, error) {
	paths, err := filepath.Glob(filepath.Join(data, "daemon", "*", file))
	if err != nil {
		return nil, err
	}
	names := make([]string, 0, len(paths))
	for _, p := range paths {
		names = append(names, qmgrName(filepath.Base(filepath.Dir(p))))
	}
	return names, nil
}

// qmgrName is the inverse of mqengine.FolderName.
func qmgrName(folder string) string { return strings.NewReplacer("&", "/", "~", "%").Replace(folder) }
