package gameday

import (
	"fmt"
	"time"
)

// result is the outcome of a play, or the worst of several.
type result struct {
	Late        int     `json:"late"`
	LongestWait float64 `json:"longest_wait_s"`
	FailedPuts  int     `json:"failed_puts"`
	DeadLetters int     `json:"dead_letters"`
	Moved       int     `json:"moved"`
	Alters      int     `json:"alters"`
	// Person counts the instances that a person must restore after the quiet time.
	Person int `json:"person_needed"`

	lostOrTwice int
	premature   int       // changes while nothing was wrong
	lateLowered int       // late requests whose instance was not lowered in time
	waits       []float64 // seconds that the oldest request had waited, for each second of the outage
}

// harm is what the bound limits.
func (r *result) harm() int { return r.Late + r.FailedPuts + r.DeadLetters }

// worsen takes the worse value of each column.
func (r *result) worsen(o *result) {
	if o.LongestWait >= r.LongestWait {
		r.LongestWait, r.waits = o.LongestWait, o.waits
	}
	r.Late, r.FailedPuts, r.DeadLetters = max(r.Late, o.Late), max(r.FailedPuts, o.FailedPuts), max(r.DeadLetters, o.DeadLetters)
	r.Moved, r.Alters, r.Person = max(r.Moved, o.Moved), max(r.Alters, o.Alters), max(r.Person, o.Person)
	r.lostOrTwice, r.premature, r.lateLowered = max(r.lostOrTwice, o.lostOrTwice), max(r.premature, o.premature), max(r.lateLowered, o.lateLowered)
}

// finish waits until the cluster is as it was, for the quiet time at most, and counts.
func (p *play) finish() (res result) {
	end := time.Now()
	for {
		res.Person, res.DeadLetters = p.inspect()
		if res.Person == 0 && p.ledger.waiting() <= res.DeadLetters || time.Since(end) > quietTime {
			break
		}
		p.wait(sampleInterval)
	}
	unread := p.ledger.waiting()
	if res.Person == 0 {
		res.lostOrTwice = max(unread-res.DeadLetters, res.DeadLetters-unread)
	}
	l := &p.ledger
	l.mu.Lock()
	defer l.mu.Unlock()
	res.Moved, res.Alters, res.premature = l.moves, l.alters, p.premature
	res.waits = make([]float64, end.Sub(p.begin)/time.Second)
	for i := range l.requests {
		r := &l.requests[i]
		switch {
		case r.to == "":
			res.FailedPuts++
		case r.reads > 1:
			res.lostOrTwice++
		case r.reads == 1:
			res.count(r, p.begin)
			if r.read.Sub(r.put) > maxWait && !l.loweredSoonAfter(r, 2*maxWait) {
				res.lateLowered++
			}
		}
	}
	res.Late += max(unread-res.DeadLetters, 0)
	return res
}

// count adds a request that was read.
func (r *result) count(req *request, begin time.Time) {
	wait := req.read.Sub(req.put)
	if wait > maxWait {
		r.Late++
	}
	r.LongestWait = max(r.LongestWait, wait.Round(time.Second).Seconds())
	for s := max(0, int(req.put.Sub(begin)/time.Second)); s < len(r.waits); s++ {
		now := begin.Add(time.Duration(s) * time.Second)
		if now.After(req.read) {
			break
		}
		r.waits[s] = max(r.waits[s], now.Sub(req.put).Seconds())
	}
}

// inspect counts the instances that are read but lowered, and the dead letters.
func (p *play) inspect() (lowered, deadLetters int) {
	for _, in := range p.instances {
		if in.lost.Load() {
			continue
		}
		queues, err := in.queues(p.ctx)
		if err != nil {
			p.t.Fatalf("inspect %s: %v", in.name, err)
		}
		deadLetters += queues[deadLetterQueue].CurDepth
		for i := range in.readers {
			if a := queues[p.site.queue(i)].Attributes; !a.Put || a.ClwlPrty != p.priority {
				lowered++
			}
		}
	}
	return lowered, deadLetters
}

// misses lists the targets of an outage that a result of situationd does not meet. without is the
// result without a watchdog.
func (o *outage) misses(c *contender, r, without *result) (misses []string) {
	limit := func(what string, got, most int) {
		if got > most {
			misses = append(misses, fmt.Sprintf("%s: %d, allowed %d", what, got, most))
		}
	}
	limit("instances that need a person", r.Person, 0)
	limit("requests lost or read twice", r.lostOrTwice, 0)
	limit("changes while nothing was wrong", r.premature, 0)
	if c == byPut && o.putExcused {
		return misses
	}
	switch s := o.site.withDefaults(); o.target {
	case noneLate:
		limit("late requests, failed puts and dead letters", r.harm(), 0)
	case lateUntilLowered:
		limit("late requests that no lowering followed", r.lateLowered, 0)
		limit("failed puts and dead letters", r.FailedPuts+r.DeadLetters, 0)
	case bounded:
		if without.waits == nil {
			break // -run has left out the play without a watchdog
		}
		limit("late requests, failed puts and dead letters", r.harm(), without.harm()+s.queues*int(2*maxWait/s.every))
	}
	if o.nothingMoves {
		limit("moved messages", r.Moved, 0)
	}
	if o.noDeadLetters {
		limit("dead letters", r.DeadLetters, 0)
	}
	return misses
}
