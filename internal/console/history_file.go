package console

import (
	"errors"
	"io/fs"
	"os"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/internal/util/filework"
)

const (
	historySaveInterval = 10 * time.Minute
	shortestRecentPause = time.Second
)

// historySaver decides when the history is written. The writes run in the background, so that a hung disk does not
// stop the events.
type historySaver struct {
	whole, recent     filework.Task
	wholeAt, recentAt time.Time // the starts of the last writes
	recentSize        atomic.Int64
	hasNews           bool // the history has changed since recentAt
}

// saveWhenDue starts the writes that are due.
func (c *Console) saveWhenDue(s *historySaver) {
	pause := max(shortestRecentPause, time.Duration(s.recentSize.Load())*time.Second/recentBytesPerSecond)
	if c.file == "" || !s.hasNews || time.Since(s.recentAt) < pause {
		return
	}
	s.hasNews, s.recentAt = false, time.Now()
	if time.Since(s.wholeAt) > historySaveInterval {
		s.wholeAt = time.Now()
		s.whole.Run(c.saveHistory)
		return
	}
	s.recent.Run(func() {
		if recent := c.history().recent(); recent != nil {
			s.recentSize.Store(int64(c.writeHistory(recentFile(c.file), recent)))
		}
	})
}

func (c *Console) saveHistory() {
	if c.file != "" {
		c.history().compact(time.Now())
		c.writeHistory(c.file, c.history())
	}
}

func (c *Console) writeHistory(file string, h *History) (size int) {
	text, err := h.encode()
	if err == nil {
		err = atomicfile.Write(file, text, 0o640)
	}
	if err != nil {
		c.logger.Warn("cannot write the console's history", "file", file, "error", err)
	}
	return len(text)
}

// loadHistory reads both files. After a crash it writes the whole history, because the next write of the recent
// minutes may lack some of them.
func (c *Console) loadHistory() {
	if c.file == "" {
		return
	}
	h := c.readHistory(c.file)
	hasCrashed := h.adopt(c.readHistory(recentFile(c.file)))
	h.interrupt() // the time in which the daemon was down is a gap
	c.historyPtr.Store(h)
	if hasCrashed {
		c.saveHistory()
	}
}

// readHistory returns an empty history if the file is missing or damaged.
func (c *Console) readHistory(file string) *History {
	text, err := os.ReadFile(file)
	if err == nil {
		var h *History
		if h, err = decodeHistory(text); err == nil {
			return h
		}
	}
	if !errors.Is(err, fs.ErrNotExist) {
		c.logger.Warn("cannot read the console's history; starting without this file", "file", file, "error", err)
	}
	return newHistory()
}
