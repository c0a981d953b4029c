package transport

import (
	"bufio"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/situationd/situationd/internal/util/descriptors"
)

// closeGrace is how long Close waits for queued frames to be sent.
const closeGrace = time.Second

// directWriteMax is the most that Flush writes directly, without the writer goroutine.
const directWriteMax = 32 << 10

// keepBuffer is the largest send buffer that an idle link keeps.
const keepBuffer = 256 << 10

// readBuffer is the size of a link's read buffer.
const readBuffer = 16 << 10

// conn is a Link over any stream. A writer goroutine sends all queued frames in one write, so that the frames
// of one turn share a system call. Send and Flush write short frames directly if that does not block, to
// avoid waking it.
type conn struct {
	nc         net.Conn        // replaced once, by the first Receive of an accepted TLS link
	tls        *tls.Conn       // nc if it is a TLS connection, else nil
	raw        syscall.RawConn // nil if the stream has no file descriptor or uses TLS
	opt        Options
	name       string
	peer       Peer
	hasPeer    bool // peer is valid
	r          *bufio.Reader
	server     bool   // an accepted link whose preface the first Receive must check
	firstFrame bool   // no frame was received yet, so Options.FirstFrame applies
	onProgress func() // see OnProgress; may be nil
	writer     sync.WaitGroup
	done       chan struct{} // closed by Close

	mu         sync.Mutex
	work       sync.Cond // wakes the writer when frames are queued or the link ends
	room       sync.Cond // wakes senders when the queue has room or the link ends
	queue      []byte
	spare      []byte
	writing    int  // bytes of the write in progress
	gotPreface bool // the other side's preface has arrived
	held       bool
	closing    bool
	lease      int   // bytes of the budget that the last received frame holds
	err        error // the error that all further sends return
}

// newConn wraps a connection in a link. An accepted link writes nothing until it has seen a valid preface, so a
// client of another protocol gets no answer.
func newConn(nc net.Conn, opt Options, name string, server bool) *conn {
	if server && opt.AcceptQueue > 0 {
		opt.SendQueue = opt.AcceptQueue
	}
	c := &conn{nc: nc, opt: opt, name: name, r: bufio.NewReaderSize(nc, readBuffer), server: server, held: server, firstFrame: true, done: make(chan struct{})}
	c.tls, _ = nc.(*tls.Conn) // nil without TLS
	c.work.L, c.room.L = &c.mu, &c.mu
	if sc, ok := nc.(syscall.Conn); ok {
		if raw, err := sc.SyscallConn(); err == nil {
			c.raw = raw
			c.r.Reset(newSocketReader(raw))
		}
	}
	c.queue = appendPreface(nil, opt.Protocol)
	c.writer.Go(c.write)
	return c
}

// checkPreface reads and checks the other side's preface, and then clears the read deadline that the caller has set.
func (c *conn) checkPreface() error {
	if err := readPreface(c.r, c.opt.Protocol); err != nil {
		return err
	}
	c.mu.Lock()
	c.gotPreface = true
	err := c.err
	c.mu.Unlock()
	if err != nil {
		return err // sending our own preface failed
	}
	return c.nc.SetReadDeadline(time.Time{})
}

// serverHandshake performs the TLS handshake if there is one, checks the client's preface, and sends ours.
func (c *conn) serverHandshake() error {
	deadline := time.Now().Add(c.opt.DialTimeout)
	if err := c.acceptTLS(deadline); err != nil {
		return err
	}
	c.deadline(deadline)
	if err := c.checkPreface(); err != nil {
		return err
	}
	c.mu.Lock()
	c.held = false
	c.mu.Unlock()
	c.work.Signal()
	return nil
}

func (c *conn) Receive() ([]byte, error) {
	if c.server {
		if err := c.serverHandshake(); err != nil {
			return nil, c.broken("preface", err)
		}
		c.server = false
	}
	frame, err := c.frame()
	if errors.Is(err, io.EOF) && !c.closed() {
		return nil, io.EOF
	}
	if err != nil {
		return nil, c.broken("receive", err)
	}
	return frame, nil
}

// frame reads one frame. It first releases the previous frame's share of the budget, since the caller has
// finished with that frame.
func (c *conn) frame() ([]byte, error) {
	c.releaseShare()
	limit := c.opt.MaxFrame
	if c.firstFrame && c.opt.FirstFrame > 0 {
		limit = min(limit, c.opt.FirstFrame)
	}
	n, err := readLength(c.r, limit)
	if err != nil {
		return nil, err
	}
	c.firstFrame = false
	if n <= c.r.Buffered() {
		return readBody(c.r, n, nil)
	}
	c.extendDeadline()
	frame, err := readBody(&longFrame{c: c}, n, c.reserve)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = ErrStalled
	}
	if err != nil {
		return nil, err
	}
	c.deadline(time.Time{})
	return frame, nil
}

// deadline sets the read deadline. That fails only if the connection has ended. The error is ignored, because
// reads still return the buffered data and then the actual cause.
func (c *conn) deadline(at time.Time) { _ = c.nc.SetReadDeadline(at) }

// reserve waits for a share of the budget.
func (c *conn) reserve(bytes int) error {
	if !c.opt.Budget.take(bytes, c.done) {
		return ErrClosed
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closing { // Close has already released the previous share
		c.opt.Budget.release(bytes)
		return ErrClosed
	}
	c.lease = bytes
	c.extendDeadline() // the wait for the budget does not count against the sender
	return nil
}

func (c *conn) releaseShare() {
	c.mu.Lock()
	lease := c.lease
	c.lease = 0
	c.mu.Unlock()
	c.opt.Budget.release(lease)
}

func (c *conn) Send(frame ...[]byte) error {
	err := c.enqueue(frame, true)
	c.Flush()
	return err
}

func (c *conn) Offer(frame ...[]byte) error {
	err := c.Queue(frame...)
	c.work.Signal()
	return err
}

func (c *conn) Queue(frame ...[]byte) error { return c.enqueue(frame, false) }

func (c *conn) Flush() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writeNow()
	if len(c.queue) > 0 {
		c.work.Signal()
	}
}

func (c *conn) enqueue(frame [][]byte, wait bool) error {
	size := frameSize(frame)
	if size > c.opt.MaxFrame {
		return fmt.Errorf("send to %s: %w: %d bytes, the limit is %d", c.name, ErrTooLong, size, c.opt.MaxFrame)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.err == nil && !c.closing && !c.fits(size+frameHeader) {
		if !wait {
			return fmt.Errorf("send to %s: %w", c.name, ErrFull)
		}
		c.work.Signal() // the queue may be full of frames that wait for a Flush
		c.room.Wait()
	}
	if c.err != nil {
		return c.err
	}
	if c.closing {
		return fmt.Errorf("send to %s: %w", c.name, ErrClosed)
	}
	c.queue = appendFrame(c.queue, size, frame)
	return nil
}

// writeNow writes as much of the queue as possible without blocking. It ignores errors: the writer goroutine
// will hit the same error and record it.
func (c *conn) writeNow() {
	if c.raw == nil || c.writing > 0 || c.held || c.err != nil || len(c.queue) == 0 || len(c.queue) > directWriteMax {
		return
	}
	n := 0
	if err := c.raw.Write(func(fd uintptr) bool {
		n, _ = writeSocket(fd, c.queue)
		return true
	}); err != nil || n <= 0 {
		return
	}
	rest := copy(c.queue, c.queue[n:])
	c.queue = c.queue[:rest]
	c.room.Broadcast()
}

// fits reports whether n more bytes may be queued. An empty queue accepts any frame, so that SendQueue may be
// smaller than MaxFrame.
func (c *conn) fits(n int) bool {
	waiting := len(c.queue) + c.writing
	return waiting == 0 || waiting+n <= c.opt.SendQueue
}

// write is the writer's goroutine.
func (c *conn) write() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		for c.err == nil && !c.closing && (c.held || len(c.queue) == 0) {
			c.work.Wait()
		}
		if c.err != nil || len(c.queue) == 0 || c.held {
			return
		}
		c.writeOnce()
	}
}

// writeOnce writes the whole queue. It releases c.mu during the write.
func (c *conn) writeOnce() {
	out := c.queue
	c.queue = c.spare
	c.spare = nil
	c.writing = len(out)
	err := c.writeInSteps(out)
	c.writing = 0
	if cap(out) <= keepBuffer {
		c.spare = out[:0]
	}
	if err != nil && c.err == nil {
		if errors.Is(err, os.ErrDeadlineExceeded) {
			err = ErrSlow
			if c.gotPreface {
				_ = c.nc.Close() // unblock Receive too; before the preface, checkPreface checks c.err
			}
		}
		c.err = fmt.Errorf("send to %s: %w", c.name, err)
	}
	c.room.Broadcast()
}

// Close ends the link. A second Close waits for the first.
func (c *conn) Close() error {
	c.mu.Lock()
	if !c.closing {
		c.closing = true
		close(c.done)
		if c.writing > 0 {
			// Shorten the deadline of the write in progress.
			_ = c.nc.SetWriteDeadline(time.Now().Add(closeGrace))
		}
	}
	c.mu.Unlock()
	c.work.Signal()
	c.room.Broadcast()
	c.releaseShare()
	c.writer.Wait()
	// Failing to send the TLS close alert to a peer that has gone is not an error.
	if err := c.closeBounded(); !errors.Is(err, net.ErrClosed) && (c.tls == nil || !unreachable(err)) {
		return err
	}
	return nil
}

func (c *conn) closed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closing
}

// broken records a receive error, so that senders fail too, and returns it with op and the address.
func (c *conn) broken(op string, err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.closing:
		err = ErrClosed
	case errors.Is(c.err, ErrSlow):
		err = ErrSlow
	}
	err = fmt.Errorf("%s from %s: %w", op, c.name, err)
	if c.err == nil {
		c.err = err
	}
	c.work.Signal()
	c.room.Broadcast()
	return err
}

func (c *conn) RemoteAddr() string { return c.name }

func (c *conn) LocalAddr() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nc.LocalAddr().String()
}

func (c *conn) Peer() (Peer, bool) { return c.peer, c.hasPeer }

func (c *conn) CheckRoom(class descriptors.Class) error {
	if c.raw == nil {
		return nil
	}
	return class.Check(c.raw)
}
