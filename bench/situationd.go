package main

import (
	"context"
	"sync/atomic"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// openQueue connects through the queue manager's socket and opens the queue. It uses the same client as
// `situationd q`.
func openQueue(ctx context.Context, o options, how int32) (local.Conn, local.Handle, func(), error) {
	conn, err := mqengine.Dial(ctx, o.socket, "", api.Appl{Tag: "bench"})
	if err != nil {
		return nil, 0, nil, err
	}
	end := func() { _ = conn.Disconnect(context.WithoutCancel(ctx)) } // all calls have been answered
	h, _, err := conn.Open(ctx, mqi.OD{ObjectName: o.queue}, how)
	if err != nil {
		end()
		return nil, 0, nil, err
	}
	return conn, h, end, nil
}

// situationdPutter puts persistent messages outside of a unit of work.
func situationdPutter(ctx context.Context, o options) (putter, error) {
	conn, h, end, err := openQueue(ctx, o, mqi.MQOO_OUTPUT)
	if err != nil {
		return putter{}, err
	}
	// Bodies differ, or the store would compress them to almost nothing.
	const kinds = 64
	background, bodies := context.WithoutCancel(ctx), randomBody(kinds*o.size)
	var n atomic.Uint32
	put := func() error { return putOne(background, conn, h, bodies[int(n.Add(1)%kinds)*o.size:][:o.size]) }
	return putter{put: put, end: end}, nil
}

func putOne(ctx context.Context, conn local.Conn, h local.Handle, body []byte) error {
	md := mqi.NewMD()
	md.Persistence = mqi.MQPER_PERSISTENT
	_, err := conn.Put(ctx, h, &local.Message{MD: md, Body: body}, mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT})
	return err
}

// situationdTaker gets each message outside a unit of work, so the answer arrives once the get is durable.
func situationdTaker(ctx context.Context, o options) (taker, error) {
	conn, h, end, err := openQueue(ctx, o, mqi.MQOO_INPUT_SHARED)
	if err != nil {
		return taker{}, err
	}
	take := func(ctx context.Context) error {
		_, err := conn.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: mqi.MQGMO_WAIT | mqi.MQGMO_NO_SYNCPOINT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1})
		return err
	}
	return taker{take, end}, nil
}
