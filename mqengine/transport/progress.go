package transport

import (
	"slices"
	"time"
)

// stepBytes is the part of a frame that must cross the link within Options.SendTimeout. A limit for the whole frame
// would keep a long message off a slow link for ever.
const stepBytes = 256 << 10

func (c *conn) OnProgress(f func()) { c.onProgress = f }

// longFrame reads a frame that is not buffered whole.
type longFrame struct {
	c    *conn
	read int // bytes since the deadline was extended
}

func (f *longFrame) Read(b []byte) (int, error) {
	n, err := f.c.r.Read(b)
	if n > 0 && f.c.onProgress != nil {
		f.c.onProgress()
	}
	f.read += n
	if f.read >= stepBytes {
		f.read = 0
		f.c.extendDeadline()
	}
	return n, err
}

// extendDeadline limits the time for the next step of a frame, since a partial frame occupies memory.
func (c *conn) extendDeadline() { c.deadline(time.Now().Add(c.opt.SendTimeout)) }

// writeInSteps writes out, and gives each step its own deadline. It releases c.mu during the writes.
func (c *conn) writeInSteps(out []byte) error {
	isFirst := true
	for step := range slices.Chunk(out, stepBytes) {
		if isFirst || !c.closing { // the grace of Close covers all further steps
			if err := c.nc.SetWriteDeadline(time.Now().Add(c.writeLimit())); err != nil {
				return err
			}
		}
		isFirst = false
		nc := c.nc
		c.mu.Unlock()
		_, err := nc.Write(step)
		c.mu.Lock()
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *conn) writeLimit() time.Duration {
	switch {
	case c.closing:
		return closeGrace
	case !c.gotPreface:
		return max(c.opt.SendTimeout, c.opt.DialTimeout) // the preface has at least DialTimeout
	}
	return c.opt.SendTimeout
}
