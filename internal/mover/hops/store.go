package hops

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	"github.com/situationd/situationd/internal/util/atomicfile"
)

// Store is the folder with a daemon's lists. Only one run at a time writes the list of a queue, and any goroutine
// may read it.
type Store struct{ Dir string }

func (s Store) path(queue string) string { return filepath.Join(s.Dir, url.PathEscape(queue)+".json") }

// Read returns the list of a queue. A damaged file counts as a list of all messages that were put until it was written.
func (s Store) Read(queue string) (List, error) {
	data, err := os.ReadFile(s.path(queue))
	if errors.Is(err, fs.ErrNotExist) {
		return List{}, nil
	}
	if err != nil {
		return List{}, fmt.Errorf("read the list of moved backed-out messages: %w", err)
	}
	var list List
	if json.Unmarshal(data, &list) == nil && slices.IsSortedFunc(list.Marks, compareMarks) {
		return list, nil
	}
	info, err := os.Stat(s.path(queue))
	if err != nil {
		return List{}, fmt.Errorf("read the list of moved backed-out messages: %w", err)
	}
	return List{CompleteFrom: info.ModTime().Unix() + 1}, nil
}

// Change edits the list of a queue, and syncs it to disk.
func (s Store) Change(queue string, edit func(*List)) error {
	list, err := s.Read(queue)
	if err != nil {
		return err
	}
	edit(&list)
	if err := s.write(queue, list); err != nil {
		return fmt.Errorf("write the list of moved backed-out messages: %w", err)
	}
	return nil
}

func (s Store) write(queue string, list List) error {
	data, err := json.Marshal(list)
	if err != nil {
		return err
	}
	switch err := os.Mkdir(s.Dir, 0o700); {
	case err == nil:
		if err := atomicfile.SyncDir(filepath.Dir(s.Dir)); err != nil {
			return err
		}
	case !errors.Is(err, fs.ErrExist):
		return err
	}
	return atomicfile.Write(s.path(queue), data, 0o600)
}
