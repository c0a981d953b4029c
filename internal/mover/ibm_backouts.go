package mover

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/mqengine/api"
)

// maxOwnBackouts limits the backouts that are remembered for a queue. Older ones are treated as a reader's
// backouts.
const maxOwnBackouts = 1000

// ownBackouts remembers the messages whose backout count the mover has raised, once for each backout. IBM MQ does
// not show who backed a message out, and a rule moves no message that a reader has backed out.
//
// Each queue with such messages has a file, so that the list survives a crash of the daemon. The files are not
// synced: if a power failure loses one, its messages stay on their queue and the status reports them.
type ownBackouts struct {
	dir    string // blank to keep the lists in memory only
	logger hclog.Logger

	mu     sync.Mutex
	queues map[string][]api.MoveKey
}

func (b *ownBackouts) path(queue string) string {
	return filepath.Join(b.dir, url.PathEscape(queue)+".ids")
}

// getLogPath returns the file in which situationd-mqi lists the gets of the unit of work in progress.
func (b *ownBackouts) getLogPath(queue string) string {
	return filepath.Join(b.dir, url.PathEscape(queue)+".gets")
}

// of returns the backouts of a queue. The caller must not change the list.
func (b *ownBackouts) of(queue string) []api.MoveKey {
	b.mu.Lock()
	keys, isLoaded := b.queues[queue]
	b.mu.Unlock()
	if isLoaded || b.dir == "" {
		return keys
	}
	keys = b.read(queue, b.path(queue))
	b.mu.Lock()
	b.queues[queue] = keys
	b.mu.Unlock()
	b.set(queue, slices.Concat(keys, b.takeGetLog(queue))) // of a unit during which the daemon died
	return b.of(queue)
}

// read returns the last maxOwnBackouts keys of a file.
func (b *ownBackouts) read(queue, path string) []api.MoveKey {
	data, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		b.logger.Warn("cannot read which messages the daemon backed out during a move; they stay on their queue", "queue", queue, "error", err)
	}
	keys := make([]api.MoveKey, len(data)/binary.Size(api.MoveKey{}))
	if _, err := binary.Decode(data, binary.BigEndian, keys); err != nil {
		return nil
	}
	return keys[max(len(keys)-maxOwnBackouts, 0):]
}

// set replaces the backouts of a queue.
func (b *ownBackouts) set(queue string, keys []api.MoveKey) {
	keys = keys[max(len(keys)-maxOwnBackouts, 0):]
	b.mu.Lock()
	unchanged := slices.Equal(b.queues[queue], keys)
	b.queues[queue] = keys
	b.mu.Unlock()
	if unchanged || b.dir == "" {
		return
	}
	if err := b.write(b.path(queue), keys); err != nil {
		b.logger.Warn("cannot record which messages the daemon backed out during a move; after a restart they stay on their queue", "queue", queue, "error", err)
	}
}

// write replaces a file, or removes it if there are no keys. Only one run at a time writes the file of a queue.
func (b *ownBackouts) write(path string, keys []api.MoveKey) error {
	if len(keys) == 0 {
		return os.RemoveAll(path)
	}
	data, err := binary.Append(nil, binary.BigEndian, keys)
	if err != nil {
		return err
	}
	if err := errors.Join(os.MkdirAll(b.dir, 0o700), os.WriteFile(path+".new", data, 0o600)); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

// during runs a unit of work, and records its backouts. If the helper or the daemon dies, there is no result that
// lists them. The messages in the unit's log of gets then count as backed out.
func (b *ownBackouts) during(queue string, unit func(getLog string) (*api.TransferResult, error)) (*api.TransferResult, error) {
	before := b.of(queue)
	res, err := unit(b.createGetLog(queue))
	got := b.takeGetLog(queue)
	if err != nil {
		b.set(queue, slices.Concat(before, got))
		return res, err
	}
	b.set(queue, slices.DeleteFunc(slices.Concat(before, res.Undone), func(key api.MoveKey) bool {
		return slices.ContainsFunc(res.Moved, func(m api.Moved) bool { return m.Key == key })
	}))
	return res, nil
}

// createGetLog returns the absolute path of an empty log of gets, or "" if there is none.
func (b *ownBackouts) createGetLog(queue string) string {
	if b.dir == "" {
		return ""
	}
	path, err := filepath.Abs(b.getLogPath(queue))
	if err == nil {
		err = errors.Join(os.MkdirAll(b.dir, 0o700), os.WriteFile(path, nil, 0o600))
	}
	if err != nil {
		b.logger.Warn("cannot record which messages the daemon gets for a move; after a crash they stay on their queue", "queue", queue, "error", err)
		return ""
	}
	return path
}

// takeGetLog reads and removes the log of gets. A log that cannot be removed is ignored, because counting it twice
// would excuse a reader's backout.
func (b *ownBackouts) takeGetLog(queue string) []api.MoveKey {
	if b.dir == "" {
		return nil
	}
	keys := b.read(queue, b.getLogPath(queue))
	if os.Remove(b.getLogPath(queue)) != nil {
		return nil
	}
	return keys
}
