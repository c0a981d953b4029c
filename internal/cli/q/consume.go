package q

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// consume prints messages until there are no more.
func (r *qRun) consume(ctx context.Context) error {
	r.protectGets()
	for !r.limited() {
		msg, err := r.next(ctx)
		if err != nil {
			return err
		}
		if msg == nil {
			break
		}
		// Print before the next get and before the commit, so that no message leaves the queue unseen.
		if err := r.write(msg); err != nil {
			return fmt.Errorf("write a message: %w", err)
		}
		if r.echo {
			if err := r.reply(ctx, msg); err != nil {
				return err
			}
		}
		if err := r.count(ctx); err != nil {
			return err
		}
	}
	return r.flush(ctx) // while the file of -F is still open
}

// write prints a message, or appends it to the file of -F.
func (r *qRun) write(msg *local.Message) error {
	if r.sink == nil {
		return r.print(msg)
	}
	_, err := r.sink.Write(msg.Body)
	return err
}

// next gets or browses a message. It returns nil when there are no more.
func (r *qRun) next(ctx context.Context) (*local.Message, error) {
	if r.sleep > 0 {
		if err := r.pause(ctx, time.Duration(r.sleep)*time.Millisecond); err != nil {
			return nil, err
		}
	}
	var msg *local.Message
	var err error
	if r.filter != "" {
		msg, err = r.search(ctx)
	} else {
		options := r.getSyncpoint()
		if r.browse {
			options |= mqi.MQGMO_BROWSE_NEXT
		}
		msg, err = r.getInBatch(ctx, options, r.wait, r.maxLength)
	}
	if errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) {
		if !r.quiet {
			fmt.Fprintln(r.env.Stderr, "No more messages.")
		}
		return nil, nil
	}
	return msg, err
}

// get1 makes one MQGET on the input queue.
func (r *qRun) get1(ctx context.Context, options, wait, most int32) (*local.Message, error) {
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	md := mqi.NewMD()
	gmo := mqi.GMO{Options: options | r.quiescing(mqi.MQGMO_FAIL_IF_QUIESCING), MaxLength: most}
	if wait != 0 && options&mqi.MQGMO_MSG_UNDER_CURSOR == 0 {
		gmo.Options |= mqi.MQGMO_WAIT
		gmo.WaitInterval = wait
	}
	if r.truncate {
		gmo.Options |= mqi.MQGMO_ACCEPT_TRUNCATED_MSG
	}
	if r.lock {
		gmo.Options |= mqi.MQGMO_LOCK
	}
	if r.complete {
		gmo.Options |= mqi.MQGMO_COMPLETE_MSG
	}
	if options&mqi.MQGMO_MSG_UNDER_CURSOR == 0 {
		r.get.match(&md, &gmo)
	}
	msg, err := r.conn.Get(ctx, r.in, md, gmo)
	if errors.Is(err, mqi.MQRC_TRUNCATED_MSG_ACCEPTED) && msg != nil {
		r.verbosef(1, "a message of %d bytes was cut to %d", msg.Length, len(msg.Body))
		return msg, nil
	}
	return msg, err
}

// match sets the identifiers that an MQGET must match.
func (g *qIdentifiers) match(md *mqi.MD, gmo *mqi.GMO) {
	if g.msg != nil {
		md.MsgId, gmo.MatchOptions = *g.msg, gmo.MatchOptions|mqi.MQMO_MATCH_MSG_ID
	}
	if g.correl != nil {
		md.CorrelId, gmo.MatchOptions = *g.correl, gmo.MatchOptions|mqi.MQMO_MATCH_CORREL_ID
	}
	if g.group != nil {
		md.GroupId, gmo.MatchOptions = *g.group, gmo.MatchOptions|mqi.MQMO_MATCH_GROUP_ID
	}
}

// pause waits for d, or until ctx ends.
func (r *qRun) pause(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return ctx.Err()
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
