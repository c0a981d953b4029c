package largeqm

import (
	"context"
	"math/bits"
	"sync"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/pcf"
)

// batch is the number of replies that arrive together. A timer for each reply would cost much CPU time.
const batch = 64

// timeFor returns the command server's time for an answer.
func (s Shape) timeFor(replies int) time.Duration {
	return s.CommandTime + time.Duration(replies)*s.ReplyTime
}

// arrival returns the time from the start of a command until reply i of n can be got. As in the stand-in's read-ahead,
// a fetch takes two round trips, and gets twice as many replies as the one before, up to a batch.
func (s Shape) arrival(i, n int) time.Duration {
	written := s.timeFor(min(n, (i/batch+1)*batch))
	fetch := 2 * s.Distance
	fetches := bits.Len(uint(min(i, batch-3)/2+1)) + i/batch
	return max(written+fetch, time.Duration(fetches)*fetch)
}

type reply struct {
	id   mqi.MsgId
	body []byte
	due  time.Time
}

// replyQueue holds the replies for one connection. One goroutine at a time may get them.
type replyQueue struct {
	added chan struct{}

	mu      sync.Mutex
	replies []reply
}

func (q *replyQueue) add(answer []reply) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.replies = append(q.replies, answer...)
	select {
	case q.added <- struct{}{}:
	default:
	}
}

// get is an MQGET without match options and with a limited wait.
func (q *replyQueue) get(ctx context.Context, gmo mqi.GMO) (local.Reply, error) {
	deadline := time.Now()
	if gmo.Options&mqi.MQGMO_WAIT != 0 {
		deadline = deadline.Add(time.Duration(gmo.WaitInterval) * time.Millisecond)
	}
	for {
		rep, next := q.take(int(gmo.MaxLength))
		if rep.Result != nil || !time.Now().Before(deadline) {
			return rep, nil
		}
		if next.IsZero() || next.After(deadline) {
			next = deadline
		}
		select {
		case <-q.added:
		case <-time.After(time.Until(next)):
		case <-ctx.Done():
			return local.Reply{}, ctx.Err()
		}
	}
}

// take gets the first reply if it is due. Otherwise it returns the time of that reply, if there is one.
func (q *replyQueue) take(maxLength int) (rep local.Reply, due time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.replies) == 0 {
		return failure(mqi.MQRC_NO_MSG_AVAILABLE), time.Time{}
	}
	first := q.replies[0]
	if first.due.After(time.Now()) {
		return failure(mqi.MQRC_NO_MSG_AVAILABLE), first.due
	}
	md := mqi.NewMD()
	md.MsgType = mqi.MQMT_REPLY
	md.Format = pcf.Format
	md.CorrelId = first.id
	rep = local.Reply{Result: &api.GetResult{MD: md, Length: len(first.body)}, Body: first.body}
	if maxLength >= 0 && len(first.body) > maxLength {
		rep.CompCode = mqi.MQCC_WARNING
		rep.Reason = mqi.MQRC_TRUNCATED_MSG_FAILED
		rep.Body = first.body[:maxLength]
	} else {
		q.replies = q.replies[1:]
	}
	return rep, first.due
}

func failure(reason mqi.Reason) local.Reply {
	return local.Reply{CompCode: mqi.MQCC_FAILED, Reason: reason}
}
