package store

import (
	"errors"
	"io"
	"io/fs"
	"strings"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
)

// ErrDamaged is wrapped by the error for a store with damaged files. Rescue reports the losses, and
// Salvage copies the readable part.
var ErrDamaged = errors.New("the store is damaged")

// damageError wraps a database error as ErrDamaged and prints it on one line.
type damageError struct{ cause error }

func (e *damageError) Error() string {
	if strings.HasPrefix(e.cause.Error(), ErrDamaged.Error()) {
		return strings.ReplaceAll(e.cause.Error(), "\n", "; ")
	}
	return ErrDamaged.Error() + ": " + strings.ReplaceAll(e.cause.Error(), "\n", "; ")
}

func (e *damageError) Unwrap() []error { return []error{ErrDamaged, e.cause} }

// markDamage wraps err in a damageError if it indicates damaged files. Disk errors (no space, permission
// denied, I/O error) are returned unchanged, because the files may be intact.
func markDamage(err error) error {
	var disk syscall.Errno
	switch {
	case err == nil, errors.Is(err, ErrDamaged), errors.Is(err, ErrFormat), errors.Is(err, ErrMissing), errors.Is(err, ErrClosed):
		return err
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, io.ErrUnexpectedEOF), pebble.IsCorruptionError(err):
		return &damageError{err}
	case errors.As(err, &disk):
		return err
	case errors.Is(err, pebble.ErrDBDoesNotExist), hasDamageText(err):
		return &damageError{err}
	}
	return err
}

// hasDamageText recognizes by their text the database errors that are not marked as corruption.
func hasDamageText(err error) bool {
	text := err.Error()
	for _, words := range []string{
		"size mismatch", "panicked while opening", "panicked while loading", "corrupt",
		"could not open manifest", "error when loading manifest", "parsing format major version", "unknown format major version",
		"is not pristine", "comparer name", "invalid table", "bad magic",
	} {
		if strings.Contains(text, words) {
			return true
		}
	}
	return false
}
