package lastreader

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/situationd/situationd/internal/util/atomicfile"
)

const (
	fileVersion = 1
	maxFileSize = 32 << 20 // more than 100,000 queues
	// savePause is the minimum time between two writes, so that readers which come and go cost little.
	savePause = 10 * time.Second
)

// stored is the content of the file.
type stored struct {
	Version int             `json:"version"`
	Queues  map[string]Seen `json:"queues"`
}

// Load reads the file that Run wrote. A missing file is not an error.
func (t *Tracker) Load(path string) error {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	var content stored
	if err := json.NewDecoder(io.LimitReader(f, maxFileSize)).Decode(&content); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	if content.Version != fileVersion {
		return fmt.Errorf("read %s: it has version %d, this release reads %d", path, content.Version, fileVersion)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for queue, seen := range content.Queues {
		t.queues[queue] = &seen
	}
	return nil
}

// Run writes the file after changes, and once more when ctx ends. It passes write errors to failed.
func (t *Tracker) Run(ctx context.Context, path string, failed func(error)) {
	for ended := false; !ended; {
		select {
		case <-t.changed:
		case <-ctx.Done():
		}
		ended = ctx.Err() != nil
		if err := t.save(path); err != nil {
			failed(err)
		}
		select {
		case <-time.After(savePause):
		case <-ctx.Done():
		}
	}
}

func (t *Tracker) save(path string) error {
	t.mu.Lock()
	content := stored{Version: fileVersion, Queues: make(map[string]Seen, len(t.queues))}
	for queue, seen := range t.queues {
		content.Queues[queue] = *seen
	}
	t.mu.Unlock()
	if len(content.Queues) == 0 {
		return nil
	}
	text, err := json.Marshal(content)
	if err != nil {
		return err
	}
	return atomicfile.Write(path, text, 0o640)
}
