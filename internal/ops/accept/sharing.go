package accept

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The steps in this file run the daemon alongside a second daemon or a reader.

// lockQueue is the queue that the acting daemon keeps open for exclusive input.
const lockQueue = "SITD.DAEMON"

// lockedOutSamples is the number of samples for which the second daemon must keep waiting.
const lockedOutSamples = 3

// secondDaemon checks that a daemon with a state of its own waits while the first one acts.
func (r *run) secondDaemon(ctx context.Context) (text string, err error) {
	if !r.Records {
		return "", skip("the embedded engine has one daemon, which locks its data folder")
	}
	if err := r.until(ctx, "the first daemon to act", func() (bool, string) { why := r.Daemon.Inactive(); return why == "", why }); err != nil {
		return "", err
	}
	if text, err = r.lockIsHeld(ctx); err != nil {
		return "", err
	}
	if err := r.Second.Start(ctx, r.rules, true); err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, r.Second.Stop()) }()
	if err := r.awaitSample(ctx, r.Second); err != nil {
		return "", err
	}
	for end := time.Now().Add(lockedOutSamples * r.Sample); time.Now().Before(end); {
		if err := pause(ctx, minPoll); err != nil {
			return "", err
		}
		if r.Second.Inactive() == "" {
			return "", errors.New("the second daemon acts, although the first one runs")
		}
	}
	return fmt.Sprintf("the second daemon did not act during %d samples; %s", lockedOutSamples, text), nil
}

// lockIsHeld checks that the queue manager refuses a second exclusive open of the daemon's lock.
func (r *run) lockIsHeld(ctx context.Context) (text string, err error) {
	text = "the namelist " + lockQueue + " is the only lock"
	if r.Site.Connect == nil {
		return text, nil
	}
	err = withConn(ctx, r.Site, func(conn local.Conn) error {
		_, _, err := conn.Open(ctx, mqi.OD{ObjectName: lockQueue}, mqi.MQOO_INPUT_EXCLUSIVE)
		switch reason := mqi.ReasonOf(err); {
		case err == nil:
			return errors.New("a second connection can open the queue " + lockQueue + " for exclusive input")
		case reason == mqi.MQRC_OBJECT_IN_USE:
			text = "the queue " + lockQueue + " is locked"
		case reason == mqi.MQRC_NOT_AUTHORIZED, reason == mqi.MQRC_UNKNOWN_OBJECT_NAME: // the daemon works without the lock
			text += ", because opening the queue of that name fails with " + reason.Error()
		default:
			return err
		}
		return nil
	})
	return text, err
}

// movingBeside moves messages while a reader hangs with one uncommitted get. The reader must keep that
// message and its handle.
func (r *run) movingBeside(ctx context.Context) (string, error) {
	const behind = 3
	p, end, err := r.connect(ctx)
	if err != nil {
		return "", err
	}
	defer end()
	messages := make([]*local.Message, 1+behind)
	for i := range messages {
		messages[i] = persistent(strconv.Itoa(i))
	}
	if err := r.fill(ctx, p, messages); err != nil {
		return "", err
	}
	err = withConn(ctx, r.Site, func(reader local.Conn) error { return r.moveBehind(ctx, reader, p.there, behind) })
	_, stale := takeAll(ctx, p.here, moveQueue) // messages left by a failure would confuse the next steps
	return fmt.Sprintf("%d messages moved, and the reader kept the one that it had got", behind), errors.Join(err, stale)
}

func (r *run) moveBehind(ctx context.Context, reader, there local.Conn, behind int) error {
	h, _, err := reader.Open(ctx, mqi.OD{ObjectName: moveQueue}, mqi.MQOO_INPUT_SHARED)
	if err != nil {
		return err
	}
	uncommitted, err := reader.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: mqi.MQGMO_SYNCPOINT, MaxLength: -1})
	if err != nil {
		return err
	}
	moved, arrived := 0, 0
	err = r.until(ctx, "the messages to move", func() (bool, string) {
		var last Moved
		var err error
		if moved < behind {
			last, err = r.Daemon.MoveBeside(ctx, moveQueue)
			moved += last.Messages
		}
		list, errThere := takeAll(ctx, there, moveQueue)
		arrived += len(list)
		if err != nil || errThere != nil {
			return false, errors.Join(err, errThere).Error()
		}
		return arrived >= behind, fmt.Sprintf("%d of %d messages arrived %s", arrived, behind, last.Reason)
	})
	if err == nil {
		err = reader.Back(ctx)
	}
	if err != nil {
		return err
	}
	again, err := reader.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: mqi.MQGMO_NO_SYNCPOINT, MaxLength: -1})
	switch {
	case err != nil:
		return fmt.Errorf("the reader cannot get its message again after a backout: %w", err)
	case again.MD.MsgId != uncommitted.MD.MsgId || arrived > behind:
		return fmt.Errorf("the reader's own message did not stay with it: %d messages arrived instead of %d", arrived, behind)
	}
	return nil
}
