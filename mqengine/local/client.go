package local

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Port carries the calls of one connection to the queue manager, either directly to its mailbox or over a
// socket.
type Port interface {
	// RoundTrip sends a request and waits for its reply. If ctx ends, it cancels the call where possible and
	// stops waiting.
	RoundTrip(ctx context.Context, req api.Request, body []byte) (Reply, error)
	SampleSince(ctx context.Context, since uint64) (*Sample, error)
	Subscribe(ctx context.Context) (<-chan Change, error)
	Names() (qmgr, qmid string)
	// Leave commits, disconnects and waits. Every later call fails.
	Leave(ctx context.Context) error
}

// client implements Conn on top of a Port. It converts replies to results and errors.
type client struct {
	Port

	mu      sync.Mutex
	objects map[Handle]string // object names, for error messages
}

var _ Conn = (*client)(nil)

// NewClient returns a Conn that uses p.
func NewClient(p Port) Conn { return &client{Port: p, objects: make(map[Handle]string)} }

func (c *client) Open(ctx context.Context, od mqi.OD, options int32) (Handle, api.OpenResult, error) {
	rep, err := c.do(ctx, "MQOPEN", od.ObjectName, api.OpenReq{OD: od, Options: options, Selection: od.SelectionString})
	if err != nil {
		return 0, api.OpenResult{}, err
	}
	res, ok := rep.Result.(api.OpenResult)
	if !ok {
		return 0, api.OpenResult{}, noResult("MQOPEN", od.ObjectName)
	}
	c.mu.Lock()
	c.objects[res.Handle] = od.ObjectName
	c.mu.Unlock()
	return res.Handle, res, nil
}

func (c *client) Close(ctx context.Context, h Handle, options int32) error {
	_, err := c.do(ctx, "MQCLOSE", c.object(h), api.CloseReq{Handle: h, Options: options})
	if err == nil {
		c.mu.Lock()
		delete(c.objects, h)
		c.mu.Unlock()
	}
	return err
}

func (c *client) Put(ctx context.Context, h Handle, msg *Message, pmo mqi.PMO) (api.PutResult, error) {
	if h == 0 {
		return api.PutResult{}, mqi.Errorf("MQPUT", "", mqi.MQRC_HOBJ_ERROR, "handle 0 is never open")
	}
	return c.put(ctx, "MQPUT", &api.PutReq{Handle: h, MD: msg.MD, PMO: pmo, Props: msg.Props}, msg.Body)
}

func (c *client) Put1(ctx context.Context, od mqi.OD, msg *Message, pmo mqi.PMO) (api.PutResult, error) {
	return c.put(ctx, "MQPUT1", &api.PutReq{OD: od, MD: msg.MD, PMO: pmo, Props: msg.Props}, msg.Body)
}

func (c *client) put(ctx context.Context, op string, req *api.PutReq, body []byte) (api.PutResult, error) {
	if req.MD == (mqi.MD{}) {
		req.MD = mqi.NewMD()
	}
	rep, err := c.RoundTrip(ctx, req, body)
	res, ok := rep.Result.(api.PutResult)
	if err == nil && ok && rep.CompCode == mqi.MQCC_OK {
		return res, nil
	}
	object := req.OD.ObjectName
	if req.Handle != 0 {
		object = c.object(req.Handle)
	}
	if err := CallError(op, object, &rep, err); err != nil {
		return res, err // the result is valid if err is a warning
	}
	return api.PutResult{}, noResult(op, object)
}

func (c *client) Get(ctx context.Context, h Handle, md mqi.MD, gmo mqi.GMO) (*Message, error) {
	if gmo == (mqi.GMO{}) {
		gmo.MaxLength = -1
	}
	rep, err := c.RoundTrip(ctx, &api.GetReq{Handle: h, MD: md, GMO: gmo}, nil)
	if err != nil || rep.CompCode != mqi.MQCC_OK {
		err = CallError("MQGET", c.object(h), &rep, err)
	}
	res, ok := rep.Result.(*api.GetResult)
	if !ok {
		if err == nil {
			err = noResult("MQGET", c.object(h))
		}
		return nil, err
	}
	return &Message{MD: res.MD, Props: res.Props, Body: rep.Body, Length: res.Length}, err
}

func (c *client) Commit(ctx context.Context) error {
	_, err := c.do(ctx, "MQCMIT", "", api.CommitReq{})
	return err
}

func (c *client) Back(ctx context.Context) error {
	_, err := c.do(ctx, "MQBACK", "", api.BackReq{})
	return err
}

func (c *client) Command(ctx context.Context, cmd *mqsc.Command) (mqsc.Result, error) {
	do := c.do
	if cmd.Verb == "DISPLAY" {
		do = c.inquire
	}
	rep, err := do(ctx, "MQSC", cmd.Name, api.CommandReq{Command: cmd})
	if err != nil {
		return mqsc.Result{}, err
	}
	res, ok := rep.Result.(mqsc.Result)
	if !ok {
		return mqsc.Result{}, noResult("MQSC", cmd.Name)
	}
	return res, nil
}

func (c *client) Move(ctx context.Context, req api.MoveReq) (*api.MoveResult, error) {
	rep, err := c.do(ctx, "MOVE", req.From, req)
	if err != nil {
		return nil, err
	}
	res, ok := rep.Result.(*api.MoveResult)
	if !ok {
		return nil, noResult("MOVE", req.From)
	}
	return res, nil
}

func (c *client) Instances(ctx context.Context, req api.InstancesReq) (*api.InstancesResult, error) {
	rep, err := c.inquire(ctx, "INSTANCES", "", req)
	if err != nil {
		return nil, err
	}
	res, ok := rep.Result.(*api.InstancesResult)
	if !ok {
		return nil, noResult("INSTANCES", "")
	}
	return res, nil
}

func (c *client) Sample(ctx context.Context, since uint64) (*Sample, error) {
	return c.SampleSince(ctx, since)
}

func (c *client) Watch(ctx context.Context) (<-chan Change, error) { return c.Subscribe(ctx) }

func (c *client) QMgr() (name, qmid string) { return c.Names() }

func (c *client) Disconnect(ctx context.Context) error {
	if err := c.Leave(ctx); err != nil {
		return fmt.Errorf("MQDISC: %w", err)
	}
	return nil
}

// do makes a round trip and converts a failed reply to an error.
func (c *client) do(ctx context.Context, op, object string, req api.Request) (Reply, error) {
	rep, err := c.RoundTrip(ctx, req, nil)
	return rep, CallError(op, object, &rep, err)
}

func (c *client) object(h Handle) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.objects[h]
}

// CallError returns the error of a call, labelled with op and object. That is err if the round trip failed,
// and otherwise the reply's warning or failure, if any.
func CallError(op, object string, rep *Reply, err error) error {
	if err == nil {
		if rep.CompCode == mqi.MQCC_OK {
			return nil
		}
		return &mqi.Error{CompCode: rep.CompCode, Reason: rep.Reason, Op: op, Object: object, Detail: rep.Detail}
	}
	if lost, ok := errors.AsType[*mqi.Error](err); ok {
		e := *lost
		e.Op, e.Object = op, object
		return &e
	}
	return fmt.Errorf("%s %s: %w", op, object, err)
}

func noResult(op, object string) error {
	return mqi.Errorf(op, object, mqi.MQRC_UNEXPECTED_ERROR, "the queue manager's answer lacks its result")
}
