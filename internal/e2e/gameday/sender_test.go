package gameday

import (
	"bytes"
	"context"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	urgentPriority = 7
	bystanderEvery = time.Second / 2
	// burstTime is the shortest pause of a sender that puts more often. Its requests then share the batches of the
	// channels, which saves real time.
	burstTime = 10 * time.Millisecond
)

// requestID is the CorrelId of all requests. Readers select by it, so they never get any other message.
var requestID = mqi.MsgId{'P', 'A', 'Y'}

func newMessage(correlID mqi.MsgId, body string) *local.Message {
	md := mqi.NewMD()
	md.CorrelId, md.Persistence = correlID, mqi.MQPER_PERSISTENT
	return &local.Message{MD: md, Body: []byte(body)}
}

// requestNumber returns the number at the end of a request, which may follow a dead-letter header.
func requestNumber(msg *local.Message) (n int, isRequest bool) {
	n, err := strconv.Atoi(string(msg.Body[bytes.LastIndexByte(msg.Body, '#')+1:]))
	return n, err == nil
}

// sender is the application that puts requests at the gateway. The times of its requests depend
// only on the seed and the script, so every contender gets the same arrivals.
type sender struct {
	process
	random *rand.Rand // draws the times
	silent atomic.Bool
	gap    atomic.Int64 // the mean time between two requests to one queue

	mu     sync.Mutex // a script can put requests too
	traits *rand.Rand
}

// drawTraits returns the effort of the next request, and whether it has a higher priority.
func (s *sender) drawTraits(at site) (effort float64, urgent bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	effort = 1 + at.spread*(2*s.traits.Float64()-1)
	return effort, s.traits.Float64() < at.urgent
}

// send puts requests until ctx ends. Each round puts one request on each queue, in random order.
func (p *play) send(ctx context.Context) {
	// A put is never cancelled: its result must be known.
	calls, s := context.WithoutCancel(ctx), &p.sender
	next := time.Now().Add(time.Duration(s.random.Int64N(int64(p.site.every))))
	p.check(p.gateway.session(ctx, "sender", func(conn local.Conn) error {
		options := mqi.MQOO_OUTPUT
		if p.site.bound {
			options |= mqi.MQOO_BIND_ON_OPEN
		}
		handles := make([]local.Handle, p.site.queues)
		for i := range handles {
			var err error
			if handles[i], _, err = conn.Open(calls, mqi.OD{ObjectName: p.site.queue(i)}, options); err != nil {
				return err
			}
		}
		main := p.site.mainQueues()
		bystanderDue := next
		for round := []int(nil); p.awaitArrival(ctx, next); round = round[1:] {
			if len(round) == 0 {
				round = s.random.Perm(main)
			}
			if p.site.bystander && !next.Before(bystanderDue) {
				p.request(calls, conn, handles[main])
				bystanderDue = next.Add(bystanderEvery)
			}
			if !s.silent.Load() {
				p.request(calls, conn, handles[round[0]])
			}
			gap := float64(s.gap.Load()) / float64(main)
			if p.site.randomArrivals {
				gap *= s.random.ExpFloat64()
			}
			next = next.Add(time.Duration(gap))
		}
		return nil
	}))
}

// awaitArrival waits until a request is due. It returns false if ctx ends first.
func (p *play) awaitArrival(ctx context.Context, due time.Time) bool {
	wait := time.Until(due)
	if p.site.every >= burstTime {
		return pause(ctx, wait)
	}
	return wait <= 0 || pause(ctx, max(wait, burstTime))
}

// request puts one request and records it. A put that fails is not repeated.
func (p *play) request(ctx context.Context, conn local.Conn, queue local.Handle) {
	effort, urgent := p.sender.drawTraits(p.site)
	n := p.ledger.add(effort)
	msg := newMessage(requestID, "#"+strconv.Itoa(n))
	if urgent {
		msg.MD.Priority = urgentPriority
	}
	if expiry := p.site.expiryOf(n); expiry > 0 {
		msg.MD.Expiry = int32(expiry / (time.Second / 10))
	}
	if res, err := conn.Put(ctx, queue, msg, mqi.PMO{}); err == nil {
		p.ledger.accept(n, res)
	}
}
