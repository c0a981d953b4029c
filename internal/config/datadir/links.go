package datadir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// Links are the commands of the embedded engine that a rule's programs find on their PATH.
var Links = []string{"runmqsc", "q", "strmqm", "crtmqm", "endmqm", "dspmq", "dltmqm"}

// MakeLinks points each of Links in dir/bin to this program, and returns that folder.
func MakeLinks(dir string) (string, error) {
	bin := filepath.Join(dir, "bin")
	if err := os.MkdirAll(bin, 0o755); err != nil {
		return "", err
	}
	self, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("find the file of this program: %w", err)
	}
	for _, name := range Links {
		link := filepath.Join(bin, name)
		if target, err := os.Readlink(link); err == nil && target == self {
			continue
		}
		// Replace the link with a rename, because a program may be using it right now.
		temporary := link + ".new"
		if err := os.Remove(temporary); err != nil && !errors.Is(err, os.ErrNotExist) {
			return "", err
		}
		if err := os.Symlink(self, temporary); err != nil {
			return "", err
		}
		if err := os.Rename(temporary, link); err != nil {
			return "", err
		}
	}
	return bin, nil
}
