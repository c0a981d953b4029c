package gameday

import (
	"errors"
	"math"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
)

// result is the outcome of a play, or the worst of several. A wait lasts from the put to the get
// that is committed.
type result struct {
	Requests    int     `json:"requests"`
	Late        int     `json:"late"`
	LongestWait float64 `json:"longest_wait_s"`
	MeanWait    float64 `json:"mean_wait_s"`
	// Excused counts the requests that a reader backed out or hung with, and those on a lost host.
	// Their waits do not count.
	Excused     int `json:"excused"`
	FailedPuts  int `json:"failed_puts"`
	DeadLetters int `json:"dead_letters"`
	DeadReaders int `json:"dead_readers"` // killed by a message
	Moved       int `json:"moved"`
	Alters      int `json:"alters"`
	// NeedPerson counts the instances that have a reader and are still lowered after quietTime.
	NeedPerson  int `json:"person_needed"`
	LostOrTwice int `json:"lost_or_read_twice,omitempty"`
	Premature   int `json:"premature_changes,omitempty"` // see expectNoChange
	faults

	waits []float64 // for each second of the outage, the wait of the oldest request in seconds
}

// mergeWorst keeps the worse value of r and o in each column.
func (r *result) mergeWorst(o *result) {
	if o.LongestWait >= r.LongestWait {
		r.LongestWait, r.waits = o.LongestWait, o.waits
	}
	r.Requests, r.faults = o.Requests, o.faults
	r.Late, r.MeanWait, r.Excused = max(r.Late, o.Late), max(r.MeanWait, o.MeanWait), max(r.Excused, o.Excused)
	r.FailedPuts, r.DeadLetters, r.DeadReaders = max(r.FailedPuts, o.FailedPuts), max(r.DeadLetters, o.DeadLetters), max(r.DeadReaders, o.DeadReaders)
	r.Moved, r.Alters, r.NeedPerson = max(r.Moved, o.Moved), max(r.Alters, o.Alters), max(r.NeedPerson, o.NeedPerson)
	r.LostOrTwice, r.Premature = max(r.LostOrTwice, o.LostOrTwice), max(r.Premature, o.Premature)
}

// finish waits up to quietTime for the cluster to be restored, and computes the result. It ignores the waits of
// requests that were put before from.
func (p *play) finish(from time.Time) (res result) {
	end, queued := time.Now(), 0
	for {
		res.NeedPerson, res.DeadLetters, queued = p.inspect()
		if _, waiting := p.ledger.oldestWait(); res.NeedPerson == 0 && !waiting || time.Since(end) > quietTime {
			break
		}
		p.wait(sampleInterval)
	}
	l := &p.ledger
	l.mu.Lock()
	defer l.mu.Unlock()
	res.Requests, res.Moved, res.Alters, res.DeadReaders = len(l.requests), l.moves, l.alters, l.killed
	res.Premature, res.faults = p.premature, l.faults
	res.waits = make([]float64, end.Sub(p.begin)/time.Second)
	var unread, counted int
	for i := range l.requests {
		r := &l.requests[i]
		if r.reads > 1 || r.reads == 1 && r.dead {
			res.LostOrTwice++
		}
		until := r.read
		if l.waits(r) {
			unread, until = unread+1, time.Now()
		} else if l.expired(r) {
			until = r.put.Add(l.expiry)
		}
		switch {
		case r.to == "":
			res.FailedPuts++
		case r.excused, r.gone && r.reads == 0:
			res.Excused++
		case !r.dead && !r.put.Before(from):
			counted++
			res.count(r.put.Sub(p.begin), until.Sub(r.put))
		}
	}
	res.LostOrTwice += max(unread-queued, 0)
	res.LongestWait, res.MeanWait = tenths(res.LongestWait), tenths(res.MeanWait/float64(max(counted, 1)))
	return res
}

func tenths(x float64) float64 { return math.Round(x*10) / 10 }

// count adds the wait of a request. put is the time of its put, relative to the start of the outage.
func (r *result) count(put, wait time.Duration) {
	if wait > maxWait {
		r.Late++
	}
	r.LongestWait, r.MeanWait = max(r.LongestWait, wait.Seconds()), r.MeanWait+wait.Seconds()
	for s := max(0, int(put/time.Second)); s < len(r.waits) && time.Duration(s)*time.Second <= put+wait; s++ {
		r.waits[s] = max(r.waits[s], float64(s)-put.Seconds())
	}
}

// inspect counts the instances that have a reader but are lowered, the dead letters, and the queued messages.
func (p *play) inspect() (lowered, deadLetters, queued int) {
	for _, in := range p.instances {
		if in.lost.Load() {
			continue
		}
		queues, err := in.queues(p.ctx)
		if err != nil {
			p.t.Fatalf("inspect %s: %v", in.name, err)
		}
		if n := queues[deadLetterQueue].CurDepth; n > 0 {
			deadLetters += n
			p.check(in.session(p.ctx, "observer", p.markDeadLetters))
		}
		for i, r := range in.readers {
			queued += queues[r.queue].CurDepth
			if a := queues[p.site.queue(i)].Attributes; r.healthy() && (!a.Put || a.ClwlPrty != in.priority) {
				lowered++
			}
		}
	}
	return lowered, deadLetters, queued
}

func (p *play) markDeadLetters(conn mqengine.Conn) error {
	h, _, err := conn.Open(p.ctx, mqi.OD{ObjectName: deadLetterQueue}, mqi.MQOO_BROWSE)
	for err == nil {
		var msg *mqengine.Message
		if msg, err = conn.Get(p.ctx, h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_BROWSE_NEXT, MaxLength: -1}); err == nil {
			p.ledger.mark(msg, func(r *request) { r.dead = true })
		}
	}
	if errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) {
		return nil
	}
	return err
}
