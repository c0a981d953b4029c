package mqengine

import (
	"errors"
	"fmt"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/store"
)

const (
	// Free disk space is checked every spaceEvery, and also after every spaceBytes of written bodies.
	spaceEvery = time.Second
	spaceBytes = 8 << 20
)

// spaceGauge shares the state of the disk between the committer, the actor and watchStore.
type spaceGauge struct {
	low      atomic.Bool   // the reserve is reached
	room     atomic.Int64  // bytes left above the reserve; 0 if unknown
	used     atomic.Int32  // percent of the disk; 0 if unknown
	check    chan struct{} // holds a token when spaceBytes were written
	written  int           // bytes since the last token; committer only
	reported qmgr.Space    // the last state passed to the machine; actor only
	unknown  bool          // the last check failed; watchStore only
}

func newSpaceGauge() *spaceGauge { return &spaceGauge{check: make(chan struct{}, 1)} }

// wrote adds the body bytes of a durable turn, and requests a check when they reach spaceBytes.
func (g *spaceGauge) wrote(bytes int) {
	g.written += bytes
	if g.written < spaceBytes {
		return
	}
	g.written = 0
	select {
	case g.check <- struct{}{}:
	default:
	}
}

// report passes a changed disk state to the machine before the turn's events. It bypasses the mailbox, because
// the puts queued there could exceed the reserve.
func (g *spaceGauge) report(now time.Time, m *qmgr.Machine, fx *qmgr.Effects) {
	if is := (qmgr.Space{Low: g.low.Load(), Room: g.room.Load(), Used: int(g.used.Load())}); is != g.reported {
		g.reported = is
		m.Step(now, is, fx)
	}
}

// watchStore monitors the free disk space. It also ends the queue manager if the store fails in the background.
func (q *QueueManager) watchStore() {
	tick := time.NewTicker(spaceEvery)
	defer tick.Stop()
	q.checkDisk()
	for {
		select {
		case <-q.ending:
			return
		case <-q.store.Failed():
			q.end(q.store.Err())
			return
		case <-tick.C:
			q.errorLog.flushSummaries()
		case <-q.actor.space.check:
		}
		q.checkDisk()
	}
}

// checkDisk updates the space gauge. If the check fails, the previous state stays, so that an error is never
// taken for free space.
func (q *QueueManager) checkDisk() {
	err := q.store.Space()
	low := errors.Is(err, store.ErrLowSpace)
	unknown := err != nil && !low
	if unknown && !q.actor.space.unknown && !errors.Is(err, store.ErrClosed) {
		q.logf(mqi.SpaceLow, "The free disk space is not known: %v", err)
	}
	q.actor.space.unknown = unknown
	if unknown {
		return
	}
	q.actor.space.room.Store(q.store.Room())
	q.actor.space.used.Store(int32(q.store.Used()))
	if low != q.actor.space.low.Swap(low) {
		q.logSpaceChange(low, err)
		q.mailbox.post(item{}) // trigger a turn, which reports the change to the machine
	}
}

func (q *QueueManager) logSpaceChange(low bool, err error) {
	if low {
		q.logf(mqi.SpaceLow, "A disk full condition is near, puts are refused: %v", err)
		return
	}
	q.logf(mqi.SpaceEnough, "There is enough free disk space again, puts are accepted.")
}

// withSpaceAdvice adds the remedy to an error that comes from a full disk.
func withSpaceAdvice(err error) error {
	if !errors.Is(err, syscall.ENOSPC) && !errors.Is(err, syscall.EDQUOT) {
		return err
	}
	return fmt.Errorf("%w; free more than %d MiB on that disk or enlarge it, and start the queue manager again. "+
		"Delete nothing in its folder, which still has all committed messages", err, store.DefaultReserve>>20)
}
