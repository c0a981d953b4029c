package largeqm

import (
	"context"
	"sync"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/pcf"
)

// connection forwards all calls to the engine, except the put of a PCF command and the gets of its replies.
type connection struct {
	local.Port
	direct  local.Conn
	qmgr    *QMgr
	replies replyQueue

	mu      sync.Mutex
	names   map[local.Handle]string // of the open queues
	replyTo string                  // of the last command
}

// Attach returns a connection that has the shape's distance, and whose PCF commands go to the slow command server.
// conn must come from the engine's Connect.
func (q *QMgr) Attach(conn local.Conn) local.Conn { return local.NewClient(q.attach(conn)) }

func (q *QMgr) attach(conn local.Conn) *connection {
	port, _ := conn.(local.Port) // each connection of the engine is one
	return &connection{Port: port, direct: conn, qmgr: q, names: map[local.Handle]string{}, replies: replyQueue{added: make(chan struct{}, 1)}}
}

// RoundTrip implements local.Port.
func (c *connection) RoundTrip(ctx context.Context, req api.Request, body []byte) (local.Reply, error) {
	if get, ok := req.(*api.GetReq); ok && c.isReplyQueue(get.Handle) {
		return c.replies.get(ctx, get.GMO) // the times of the replies include the distance
	}
	if distance := c.qmgr.shape.Distance; distance > 0 {
		<-time.After(distance) // a call of IBM's library cannot be cancelled
	}
	if put, ok := req.(*api.PutReq); ok && put.MD.Format == pcf.Format {
		return c.putCommand(&put.MD, body)
	}
	rep, err := c.Port.RoundTrip(ctx, req, body)
	c.mu.Lock()
	defer c.mu.Unlock()
	if opened, ok := rep.Result.(api.OpenResult); ok {
		c.names[opened.Handle] = opened.ResolvedQName
	}
	if closed, ok := req.(api.CloseReq); ok {
		delete(c.names, closed.Handle)
	}
	return rep, err
}

func (c *connection) isReplyQueue(h local.Handle) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.replyTo != "" && c.names[h] == c.replyTo
}

func (c *connection) putCommand(md *mqi.MD, body []byte) (local.Reply, error) {
	message, err := pcf.Decode(body, md.Encoding)
	if err != nil {
		return local.Reply{}, err
	}
	c.mu.Lock()
	c.replyTo = md.ReplyToQ
	c.mu.Unlock()
	r := request{from: c.direct, replyTo: &c.replies, id: c.qmgr.newID(), putAt: time.Now(), message: message}
	select {
	case c.qmgr.requests <- r:
		return local.Reply{Result: api.PutResult{MsgId: r.id, PutDateTime: r.putAt.UnixMilli()}}, nil
	default:
		return failure(mqi.MQRC_Q_FULL), nil
	}
}
