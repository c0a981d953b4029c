package qmgr

import (
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	sel "github.com/situationd/situationd/mqengine/internal/selector"
	"github.com/situationd/situationd/mqengine/mqi"
)

// A selector examines each message once, and remembers the result. All other clients wait while it does, so a long
// scan is cut into pieces, and its get is parked between them.
const (
	// maxScanCost limits the scans of a turn's calls, and separately those of its parked gets. A simple selector and
	// a plain message cost 1, which is about a quarter of a microsecond.
	maxScanCost = 4096
	scanPause   = time.Millisecond
	// maxMatches limits the matches that a handle remembers in one lane. An AMQP get must be able to pass all paused
	// messages without forgetting the first.
	maxMatches = 2 * maxPaused
	// maxIndexSteps limits a search among the messages with one JMSCorrelationID. If there are more, a scan takes over.
	maxIndexSteps = 64
)

// selection is a handle's selector, and its knowledge of the handle's queue.
type selection struct {
	*sel.Selector
	// correlation is set if the selector requires one JMSCorrelationID. The queue's index then replaces most scans.
	correlation *mqi.MsgId
	lanes       [maxPriority + 1]scannedLane
}

// scannedLane describes the messages whose seq is above from and at most to.
type scannedLane struct {
	from, to uint64
	// matches has the seq of each match that is available or locked, in order. It may also have outdated entries.
	matches []uint64
}

// isCandidate reports whether a message belongs in scannedLane.matches. A locked message does, because its handle
// sees it without an announcement.
func (s *selection) isCandidate(msg *message) bool {
	isVisible := msg.available() || msg.state == msgLocked
	return isVisible && s.Matches(msg)
}

// cost estimates the work of isCandidate. Each term of the selector searches the properties.
func (s *selection) cost(msg *message) int { return (1 + len(s.Text())/32) * (1 + len(msg.props())/8) }

// reconsider runs when a message becomes available. A scan may have passed it while it was uncommitted, or before a
// backout changed it.
func (s *selection) reconsider(msg *message) {
	l := &s.lanes[msg.lane]
	wasPassed := l.from < msg.seq && msg.seq <= l.to
	if !wasPassed || !s.Matches(msg) {
		return
	}
	if i, isListed := slices.BinarySearch(l.matches, msg.seq); !isListed {
		l.matches = slices.Insert(l.matches, i, msg.seq)
	}
	if len(l.matches) > maxMatches {
		l.to, l.matches = l.matches[maxMatches]-1, l.matches[:maxMatches]
	}
}

// findSelected is like find, but uses the knowledge of the matcher's selection. It sets w.isUnfinished and returns
// nil if the turn has no time for the rest of the scan.
func (q *queue) findSelected(fx *Effects, w *matcher, p position) *message {
	w.isUnfinished = false
	if w.selection == nil || w.by != 0 || w.channel != nil {
		return q.find(w, p)
	}
	if id := w.selection.correlation; id != nil && q.live() >= indexFrom {
		if msg, gaveUp := q.findIndexed(w, p, byCorrelationText, *id, maxIndexSteps); !gaveUp {
			return msg
		}
	}
	for ; p.lane >= 0 && !w.isUnfinished; p = (position{lane: p.lane - 1}) {
		if q.nonEmpty&(1<<p.lane) == 0 {
			continue
		}
		if msg := w.selection.recall(q, p); msg != nil {
			return msg
		}
		if msg := q.scanOn(fx, w, p); msg != nil {
			return msg
		}
	}
	return nil
}

// recall returns the first available match after p that earlier scans of p's lane have found.
func (s *selection) recall(q *queue, p position) *message {
	l := &s.lanes[p.lane]
	if p.seq < l.from || p.seq > l.to {
		*l = scannedLane{from: p.seq, to: p.seq}
	}
	for i, _ := slices.BinarySearch(l.matches, p.seq+1); i < len(l.matches); {
		switch msg := q.at(position{p.lane, l.matches[i]}); {
		case msg == nil || !s.isCandidate(msg):
			l.matches = slices.Delete(l.matches, i, i+1)
		case msg.available():
			return msg
		default:
			i++
		}
	}
	return nil
}

// scanOn returns the first available match among the messages of p's lane that no scan has examined.
func (q *queue) scanOn(fx *Effects, w *matcher, p position) *message {
	l := &w.selection.lanes[p.lane]
	for msg := q.lanes[p.lane].after(l.to); msg != nil; msg = q.lanes[p.lane].after(l.to) {
		if w.mayStop && fx.scanCost >= maxScanCost {
			w.isUnfinished = true
			return nil
		}
		fx.scanCost += w.selection.cost(msg)
		l.to = msg.seq
		if !w.selection.isCandidate(msg) {
			continue
		}
		if len(l.matches) >= maxMatches { // a browse leaves its matches behind
			behind, _ := slices.BinarySearch(l.matches, p.seq+1)
			l.from, l.matches = p.seq, slices.Delete(l.matches, 0, behind)
		}
		l.matches = append(l.matches, msg.seq)
		if msg.available() {
			return msg
		}
	}
	return nil
}

// parkScan suspends a get whose scan is unfinished. The connection's later calls wait behind it.
func (ss *sessions) parkScan(now time.Time, c *conn, tag uint64, req *api.GetReq, part call.Part) {
	c.parked = &parked{sessions: ss, conn: c, tag: tag, req: *req}
	if c.isAMQP {
		c.parked.req = &call.Get{GetReq: *req, Part: part}
	}
	ss.scans = append(ss.scans, c.parked)
	ss.scheduleScans(now)
}

func (ss *sessions) scheduleScans(now time.Time) {
	if len(ss.scans) > 0 && ss.scanTimer.pos == 0 {
		ss.scanTimer.handler = scanTimer{ss}
		ss.timers.set(&ss.scanTimer, now.Add(scanPause).UnixNano())
	}
}

type scanTimer struct{ sessions *sessions }

// timeout continues the parked scans in turn. They have their own allowance, so that they delay no short scan.
func (t scanTimer) timeout(fx *Effects) {
	ss, costOfCalls := t.sessions, fx.scanCost
	fx.scanCost = 0
	for len(ss.scans) > 0 && fx.scanCost < maxScanCost {
		p := ss.scans[0]
		ss.unpark(p)
		ss.perform(fx, p.conn, p.tag, p.req, false)
		ss.runQueued(fx, p.conn)
	}
	fx.scanCost = costOfCalls
	ss.scheduleScans(fx.now)
}
