package mqi

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/transport"
)

// helperPort carries the calls of one connection to its helper.
type helperPort struct {
	*local.SocketPort
	helper *process
}

var _ local.Port = (*helperPort)(nil)

// dial starts a helper that connects to the queue manager.
func dial(ctx context.Context, o *Options) (*helperPort, error) {
	setup, err := o.setup()
	if err != nil {
		return nil, err
	}
	frame, err := setup.Encode()
	if err != nil {
		return nil, err
	}
	helper, link, err := spawn(ctx, o)
	if err != nil {
		return nil, err
	}
	// Connecting can block on the network indefinitely, so kill the helper when ctx ends.
	cancelKill := context.AfterFunc(ctx, helper.kill)
	p, err := handshake(link, frame, o)
	if !cancelKill() && err != nil {
		err = mqi.Errorf("MQCONNX", o.QMgr, mqi.MQRC_Q_MGR_NOT_AVAILABLE, "the queue manager did not answer in time (%v)", context.Cause(ctx))
	}
	if err == nil {
		return &helperPort{SocketPort: p, helper: helper}, nil
	}
	err = errors.Join(err, link.Close())
	helper.awaitExit()
	return nil, helper.withCause(err)
}

func handshake(link transport.Link, setup []byte, o *Options) (*local.SocketPort, error) {
	if err := link.Send(setup); err != nil {
		return nil, err
	}
	return local.Greet(link, o.QMgr, o.Appl)
}

// withCause adds the helper's last output to the error of a lost connection.
func (p *process) withCause(err error) error {
	var e *mqi.Error
	if !errors.As(err, &e) || (e.Reason != mqi.MQRC_CONNECTION_BROKEN && !strings.HasSuffix(e.Detail, "EOF")) {
		return err
	}
	out := *e
	out.Detail = p.exitReason()
	return &out
}

// RoundTrip makes one call.
func (p *helperPort) RoundTrip(ctx context.Context, req api.Request, body []byte) (local.Reply, error) {
	rep, err := p.SocketPort.RoundTrip(ctx, req, body)
	if mqi.ReasonOf(err) == mqi.MQRC_CONNECTION_BROKEN {
		err = p.helper.withCause(err)
	}
	return rep, err
}

// Leave calls MQDISC and waits for the helper to exit.
func (p *helperPort) Leave(ctx context.Context) error {
	cancelKill := context.AfterFunc(ctx, p.helper.kill)
	defer cancelKill()
	err := p.SocketPort.Leave(ctx)
	p.helper.awaitExit()
	return err
}

// SampleSince fails, because only the embedded queue manager supports it.
func (p *helperPort) SampleSince(context.Context, uint64) (*local.Sample, error) {
	return nil, unsupported("SAMPLE")
}

// Subscribe fails, because IBM MQ reports no change of readers.
func (p *helperPort) Subscribe(ctx context.Context) (<-chan local.Change, error) {
	return nil, unsupported("WATCH")
}

func unsupported(op string) error {
	return mqi.Errorf(op, "", mqi.MQRC_FUNCTION_NOT_SUPPORTED, "IBM MQ has no such request")
}

// Conn is a connection that offers the MQI calls. Command, Sample, Instances, Move, Explain,
// Readers and Watch exist only on the embedded queue manager, and fail here with reason 2298.
type Conn struct {
	local.Conn
	helperPort local.Port
}

// Transfer moves messages in one unit of work. The helper does the gets and puts, so no message
// reaches this process. If the commit fails, the unit is in doubt.
func (c *Conn) Transfer(ctx context.Context, req api.TransferReq) (*api.TransferResult, error) {
	return local.Transfer(ctx, c.helperPort, req)
}

// Kill ends the helper with SIGKILL, so that the queue manager sees an application die. The caller must still call
// Disconnect.
func (c *Conn) Kill() error {
	p, ok := c.helperPort.(*helperPort)
	if !ok {
		return errors.New("cannot kill the helper: a connection from Options.Connect has none")
	}
	p.helper.kill()
	return nil
}

// collect gets the replies to one command, or to any command if id is zero. wait is the time limit
// for each reply.
func (c *Conn) collect(ctx context.Context, replies local.Handle, id mqi.MsgId, wait time.Duration) (*api.CollectResult, error) {
	return local.Collect(ctx, c.helperPort, api.CollectReq{Handle: replies, CorrelId: id, Wait: int32(wait / time.Millisecond)})
}

// Dial connects to the queue manager.
func Dial(ctx context.Context, o Options) (*Conn, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, fmt.Errorf("connect: mqi: %w", err)
	}
	var p local.Port
	if o.Connect != nil {
		p, err = o.Connect(ctx, o.Appl)
	} else {
		p, err = dial(ctx, &o)
	}
	if err != nil {
		return nil, err
	}
	return &Conn{Conn: local.NewClient(p), helperPort: p}, nil
}
