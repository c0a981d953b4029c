//go:build !s390x

package main

import (
	"bytes"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	// collectMax is the number of bytes of replies at which a batch is returned. The daemon reads
	// a frame of up to 256 KiB with little copying.
	collectMax = 240 << 10
	// gmoReplies also converts numbers and texts to this machine's encoding.
	gmoReplies = mqi.MQGMO_NO_SYNCPOINT | mqi.MQGMO_FAIL_IF_QUIESCING | gmoConvert | mqi.MQGMO_NO_PROPERTIES
	gmoConvert = 16384 // MQGMO_CONVERT
	// controlOffset is the offset of the Control field in an MQCFH. The field is 1 in the last reply, else 0.
	controlOffset = 20
)

// collection holds the replies to a command that have arrived so far.
type collection struct {
	api.CollectResult
	id   mqi.MsgId // message id of the command; zero accepts replies to any command
	size int
	wait time.Duration // time limit for the next reply
}

// collect waits for replies like an MQGET. It matches the CorrelId itself, for two reasons:
// late replies to earlier commands must be dropped, and a client connection reads ahead only
// if all calls have the same match options.
func (s *server) collect(tag uint64, q *api.CollectReq) error {
	w := waitingGet{tag: tag, replies: &collection{id: q.CorrelId, wait: time.Duration(q.Wait) * time.Millisecond}}
	w.until = time.Now().Add(w.replies.wait)
	w.req = api.GetReq{Handle: q.Handle, MD: mqi.NewMD(), GMO: mqi.GMO{Options: gmoReplies, MaxLength: -1}}
	if w.replies.wait > 0 {
		w.req.GMO.Options |= mqi.MQGMO_WAIT
	}
	return s.start(&w)
}

// take gets replies until the last one has arrived or the batch is full. Until then it returns no result.
func (s *server) take(w *waitingGet) (result any, err error) {
	for c := w.replies; ; {
		body, err := s.conn.receive(&w.req, min(c.wait, waitSlice))
		if failed(err) {
			return nil, err
		}
		w.until = time.Now().Add(c.wait)
		if s.isCancelled(w.tag) {
			return nil, mqi.Errorf(mqget.String(), "", mqi.MQRC_NO_MSG_AVAILABLE, "the replies are no longer needed")
		}
		if !c.id.IsZero() && c.id != s.conn.md.correlID {
			continue
		}
		c.Messages = append(c.Messages, api.Collected{Encoding: s.conn.md.encoding, Body: bytes.Clone(body)})
		c.size += len(body)
		if c.size >= collectMax || len(body) < controlOffset+4 || !bytes.Equal(body[controlOffset:controlOffset+4], make([]byte, 4)) {
			return &c.CollectResult, nil
		}
	}
}
