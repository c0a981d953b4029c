package gameday

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/mqengine/transport"
)

// cables has the directions between queue managers that are silent. As with TCP, a frame waits until its direction
// carries again, and no end gets a reset.
type cables struct {
	mu     sync.Mutex
	silent map[direction]chan struct{} // closed when the silence ends
}

type direction struct{ from, to string }

// silence returns the function that ends it.
func (c *cables) silence(directions []direction) (end func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ended := make(chan struct{})
	c.silent = map[direction]chan struct{}{}
	for _, d := range directions {
		c.silent[d] = ended
	}
	return func() { close(ended) }
}

// await returns false if ctx ends before the direction carries.
func (c *cables) await(ctx context.Context, d direction) bool {
	c.mu.Lock()
	ended := c.silent[d]
	c.mu.Unlock()
	if ended == nil {
		return true
	}
	select {
	case <-ended:
		return true
	case <-ctx.Done():
		return false
	}
}

// plug is the network as one queue manager sees it. The dialling end of a link delays both directions.
type plug struct {
	transport.Network
	cables *cables
	qmgr   string
}

func (p plug) Dial(ctx context.Context, addr string) (transport.Link, error) {
	partner, _, _ := strings.Cut(addr, ":")
	l := &cabledLink{cables: p.cables, out: direction{p.qmgr, partner}, in: direction{partner, p.qmgr}, frames: make(chan []byte, maxFramesOnCable)}
	if !p.cables.await(ctx, l.out) || !p.cables.await(ctx, l.in) {
		return nil, ctx.Err()
	}
	var err error
	if l.Link, err = p.Network.Dial(ctx, addr); err != nil {
		return nil, err
	}
	l.ctx, l.cancel = context.WithCancel(context.WithoutCancel(ctx))
	l.carrier.Go(l.carry)
	return l, nil
}

// maxFramesOnCable holds four batches and the heartbeats of a silence.
const maxFramesOnCable = 32

type cabledLink struct {
	transport.Link
	cables  *cables
	out, in direction
	frames  chan []byte
	carrier sync.WaitGroup
	ctx     context.Context
	cancel  context.CancelFunc
}

func (l *cabledLink) Offer(frame ...[]byte) error {
	select {
	case l.frames <- slices.Concat(frame...):
		return nil
	default:
		return transport.ErrFull
	}
}

// Queue takes the cable too.
func (l *cabledLink) Queue(frame ...[]byte) error { return l.Offer(frame...) }

// OnProgress does nothing, because a cut cable must show no sign of life.
func (*cabledLink) OnProgress(func()) {}

func (l *cabledLink) carry() {
	for {
		select {
		case <-l.ctx.Done():
			return
		case frame := <-l.frames:
			if l.cables.await(l.ctx, l.out) {
				_ = l.Send(frame) // Receive reports a broken link
			}
		}
	}
}

func (l *cabledLink) Receive() ([]byte, error) {
	frame, err := l.Link.Receive()
	if !l.cables.await(l.ctx, l.in) {
		return nil, transport.ErrClosed
	}
	return frame, err
}

func (l *cabledLink) Close() error {
	pause(l.ctx, time.Millisecond) // the offered frames leave first
	l.cancel()
	l.carrier.Wait()
	return l.Link.Close()
}
