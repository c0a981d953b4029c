package rest

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strconv"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Limits for the message bodies in flight.
const (
	// smallBody is the largest body that needs no share of a budget, so that large ones never delay it.
	smallBody    = 64 << 10
	bodyBudget   = 256 << 20 // for puts, and again for gets
	budgetWait   = 30 * time.Second
	stallTimeout = 10 * time.Second // for the next bytes of a large put
)

// bodyLimits bounds the memory of large bodies. Puts and gets have separate budgets, so that producers cannot
// keep readers from emptying a queue.
type bodyLimits struct {
	puts, gets  *semaphore.Weighted
	wait, stall time.Duration
}

func newBodyLimits(budget int64) bodyLimits {
	return bodyLimits{puts: semaphore.NewWeighted(budget), gets: semaphore.NewWeighted(budget), wait: budgetWait, stall: stallTimeout}
}

// reserve replaces the call's share of a budget. It waits for room until the given time.
func (c *call) reserve(ctx context.Context, budget *semaphore.Weighted, size int, until time.Time) *fault {
	c.release()
	if size <= smallBody {
		return nil
	}
	share := int64(min(size, maxMessage)) // a dead letter's header may exceed the largest MAXMSGL
	ctx, cancel := context.WithDeadline(ctx, until)
	defer cancel()
	if !budget.TryAcquire(share) && budget.Acquire(ctx, share) != nil {
		c.w.Header().Set("Retry-After", "1")
		return errNoRoom
	}
	c.budget, c.share = budget, share
	return nil
}

func (c *call) release() {
	if c.budget != nil {
		c.budget.Release(c.share)
		c.budget = nil
	}
}

var errNoRoom = &fault{
	status: http.StatusServiceUnavailable, id: "MQWB0009E", reason: mqi.MQRC_STORAGE_NOT_AVAILABLE,
	text:   "Other large messages in transfer take up the " + strconv.Itoa(bodyBudget>>20) + " MiB of memory for them. No message was put or removed.",
	action: "Try again later, or use fewer clients at a time.",
}

// readMessage reads the body of a put. A large body is read only if its destination allows its length, and the budget has room.
func (s *Server) readMessage(ctx context.Context, c *call, conn local.Conn) ([]byte, *fault) {
	size, isChunked := int(c.r.ContentLength), c.r.ContentLength < 0
	var head []byte
	if size <= smallBody {
		var err error
		if head, err = io.ReadAll(io.LimitReader(c.r.Body, smallBody+1)); err != nil || len(head) <= smallBody {
			return head, readFault(err)
		}
	}
	limits := c.lengthLimits(ctx, conn)
	if isChunked {
		size = maxMessage
		for _, l := range limits {
			size = min(size, l.Max)
		}
	}
	until := time.Now()
	if c.r.ProtoMajor == 1 { // the unread bytes of a waiting HTTP/2 request would block all others on its connection
		until = until.Add(s.bodies.wait)
	}
	f := c.checkLength(limits, size)
	if f == nil {
		f = c.reserve(ctx, s.bodies.puts, size, until)
	}
	if f != nil {
		c.hasUnreadBody = c.r.ProtoMajor == 1
		return nil, f
	}
	rest := s.pacedBody(c)
	if !isChunked {
		body := make([]byte, size)
		_, err := io.ReadFull(rest, body)
		return body, readFault(err)
	}
	all := io.MultiReader(bytes.NewReader(head), rest)
	body, err := io.ReadAll(io.LimitReader(all, int64(size)))
	if err != nil {
		return nil, readFault(err)
	}
	excess, err := io.Copy(io.Discard, all) // the error names the whole length
	if err != nil {
		return nil, readFault(err)
	}
	return body, c.checkLength(limits, len(body)+int(excess))
}

// lengthLimits returns the limits for the length of a put. There are none if the put fails for another reason.
func (c *call) lengthLimits(ctx context.Context, conn local.Conn) []api.PutLimit {
	route, err := conn.Explain(ctx, api.ExplainReq{Queue: c.path[4], Bind: mqi.MQOO_BIND_NOT_FIXED})
	if err != nil {
		return nil
	}
	return route.Limits
}

// checkLength returns the fault that a put of this length would get.
func (c *call) checkLength(limits []api.PutLimit, length int) *fault {
	for _, l := range limits {
		if length > l.Max {
			return c.putFault(mqi.Errorf("MQPUT1", c.path[4], l.Reason, "%s", l.Describe(length)))
		}
	}
	if length > maxMessage {
		return readFault(&http.MaxBytesError{Limit: maxMessage})
	}
	return nil
}

func readFault(err error) *fault {
	if err == nil {
		return nil
	}
	return badRequest("MQWB0301E", "The message could not be read: "+err.Error()+".",
		"Send it again. It may have 100 MiB, and must arrive within a minute, without a pause of 10 seconds.")
}

// pacedReader is a request body that fails if the client stalls, so that the client loses its share of the budget.
type pacedReader struct {
	body  io.Reader
	conn  *http.ResponseController
	stall time.Duration
	end   time.Time
}

func (s *Server) pacedBody(c *call) io.Reader {
	return &pacedReader{http.MaxBytesReader(c.w, c.r.Body, maxMessage), http.NewResponseController(c.w), s.bodies.stall, time.Now().Add(bodyTimeout)}
}

func (p *pacedReader) Read(b []byte) (int, error) {
	_ = p.conn.SetReadDeadline(time.Now().Add(min(p.stall, time.Until(p.end)))) // unsupported by the response recorder in tests
	n, err := p.body.Read(b)
	if err == io.EOF {
		_ = p.conn.SetReadDeadline(time.Time{}) // the deadline would cancel the put
	}
	return n, err
}

// refuseUnread answers at once, and then discards the body. Many clients read only after they have sent everything,
// and would see a broken connection instead of the answer.
func (s *Server) refuseUnread(c *call, f *fault) {
	conn := http.NewResponseController(c.w)
	_ = conn.EnableFullDuplex() // all errors here mean that the client has gone
	c.w.Header().Set("Connection", "close")
	writeFault(c.w, f)
	_ = conn.Flush()
	_, _ = io.Copy(io.Discard, s.pacedBody(c))
}
