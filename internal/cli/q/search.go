package q

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// rescanInterval is the pause between two passes of a waiting search. A message can appear before the cursor: after a
// backout or a commit, or with a higher priority.
const rescanInterval = 2 * time.Second

// qScan is the state of a search for messages that contain a text.
type qScan struct {
	first    bool // the next browse starts at the head of the queue
	isRescan bool // this pass has found no match so far, and does not wait
	rescanAt time.Time
	newestAt time.Time // when the last new message was seen
}

// search implements next for -h. It browses, and gets only the messages that contain the text.
func (r *qRun) search(ctx context.Context) (*local.Message, error) {
	r.scan.newestAt = time.Now()
	for {
		msg, err := r.browseOn(ctx)
		switch {
		case err != nil:
			return nil, err
		case !bytes.Contains(msg.Body, []byte(r.filter)):
			continue
		case r.browse:
			return msg, nil
		}
		msg, err = r.getInBatch(ctx, r.getSyncpoint()|mqi.MQGMO_MSG_UNDER_CURSOR, 0, r.maxLength)
		if errors.Is(err, mqi.MQRC_NO_MSG_UNDER_CURSOR) {
			continue // another program got the message first
		}
		r.scan.isRescan = false
		return msg, err
	}
}

// browseOn browses the next message. A search that gets messages begins again at the end of the queue, until the wait is over.
func (r *qRun) browseOn(ctx context.Context) (*local.Message, error) {
	s := &r.scan
	for {
		options := mqi.MQGMO_BROWSE_NEXT
		if s.first {
			options = mqi.MQGMO_BROWSE_FIRST
		}
		msg, err := r.getInBatch(ctx, mqi.MQGMO_NO_SYNCPOINT|options, r.browseWait(), -1)
		if err == nil && !s.isRescan {
			s.newestAt = time.Now()
		}
		s.first = false
		isAtEnd := errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE)
		if !isAtEnd || r.browse || (s.isRescan && r.waitLeft() <= 0) {
			return msg, err
		}
		s.isRescan = !s.isRescan
		s.first = s.isRescan
		s.rescanAt = time.Now().Add(rescanInterval)
	}
}

// browseWait returns the WaitInterval of a search's next browse.
func (r *qRun) browseWait() int32 {
	switch {
	case r.browse:
		return r.wait
	case r.scan.isRescan:
		return 0
	}
	wait := min(r.waitLeft(), time.Until(r.scan.rescanAt))
	return int32(max(wait+time.Millisecond-1, 0) / time.Millisecond)
}

// waitLeft returns the part of -w that is left since the last new message.
func (r *qRun) waitLeft() time.Duration {
	if r.wait == mqi.MQWI_UNLIMITED {
		return rescanInterval
	}
	return time.Duration(r.wait)*time.Millisecond - time.Since(r.scan.newestAt)
}
