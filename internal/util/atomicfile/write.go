package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Write replaces the content of a file, or creates the file. It writes to path+".new" first,
// so the caller must be the only writer of path.
func Write(path string, data []byte, perm fs.FileMode) error {
	temporary := path + ".new"
	file, err := os.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, perm)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return finish(file, path, err)
}

// Install is like Write, but the file has exactly the given mode and owner before it has any content, whatever the
// umask or a leftover says. An id of -1 keeps that of the process.
func Install(path string, data []byte, perm fs.FileMode, uid, gid int) error {
	temporary := path + ".new"
	_ = os.Remove(temporary) // O_EXCL reports a leftover that stays
	file, err := os.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err = errors.Join(file.Chown(uid, gid), file.Chmod(perm)); err == nil {
		_, err = file.Write(data)
	}
	return finish(file, path, err)
}

// finish closes a temporary file, and renames it to path unless writing it has failed.
func finish(file *os.File, path string, err error) error {
	if err = errors.Join(err, file.Sync(), file.Close()); err == nil {
		err = Rename(file.Name(), path)
	}
	if err != nil {
		_ = os.Remove(file.Name()) // the next write replaces a leftover
	}
	return err
}

// Rename renames a file or folder and makes the new name durable.
func Rename(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(to))
}

// SyncDir makes the names in a folder durable.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
