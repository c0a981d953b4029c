package largeqm

import (
	"context"
	"errors"
	"net"
	"sync"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/transport"
)

// Serve attaches each connection to a Unix socket, until ctx ends. The stand-in for IBM's library expects the socket
// at $MQSTANDIN_QMGRS/NAME/qm.sock.
func (q *QMgr) Serve(ctx context.Context, listener net.Listener) {
	var sessions sync.WaitGroup
	defer sessions.Wait()
	defer context.AfterFunc(ctx, func() { listener.Close() })()
	for {
		socket, err := listener.Accept()
		if err != nil {
			return
		}
		sessions.Go(func() {
			link := transport.Accepted(socket, "stand-in", local.LinkOptions())
			defer func() { _ = link.Close() }() // the program may have ended
			defer context.AfterFunc(ctx, func() { socket.Close() })()
			_ = q.serveLink(ctx, link) // the program sees a broken connection
		})
	}
}

func (q *QMgr) serveLink(ctx context.Context, link transport.Link) error {
	frame, err := link.Receive()
	if err != nil {
		return err
	}
	hello, err := local.DecodeHello(frame)
	if err != nil {
		return err
	}
	peer, _ := link.Peer()
	conn, err := q.engine.Connect(ctx, api.Appl{Tag: hello.Tag, PID: peer.PID, UserID: "mqm", Owner: hello.Owner, Principal: hello.Principal})
	if err != nil {
		return err
	}
	welcome := local.Welcome{Version: hello.Version}
	welcome.QMgr, welcome.QMID = conn.QMgr()
	err = link.Send(welcome.Encode())
	for c := q.attach(conn); err == nil; {
		err = c.serveCall(ctx, link)
	}
	ctx = context.WithoutCancel(ctx)
	return errors.Join(err, conn.Back(ctx), conn.Disconnect(ctx))
}

// serveCall answers the next call. The stand-in never needs an answer out of order.
func (c *connection) serveCall(ctx context.Context, link transport.Link) error {
	frame, err := link.Receive()
	if err != nil {
		return err
	}
	call, err := local.DecodeFrame(frame)
	if err != nil {
		return err
	}
	var rep local.Reply
	switch get, isGet := call.Req.(api.GetReq); {
	case call.Kind == local.KindDisconnect:
		err = c.Leave(ctx)
	case call.Put != nil:
		rep, err = c.RoundTrip(ctx, call.Put, call.Body)
	case isGet:
		rep, err = c.RoundTrip(ctx, &get, nil)
	default:
		rep, err = c.RoundTrip(ctx, call.Req, nil)
	}
	if err != nil {
		return err
	}
	rep.Tag = call.Tag
	head, err := local.AppendReply(nil, &rep)
	if err != nil {
		return err
	}
	return link.Send(head, rep.Body)
}
