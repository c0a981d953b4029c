package accept

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The steps in this file check what DISPLAY QSTATUS counts. A step fails only if the queue manager behaves
// differently from what the daemon relies on. If the daemon works with either behaviour, the step reports
// which it found.

// visibleAge is a wait long enough to change MSGAGE and LGETTIME, whose resolution is one second.
const visibleAge = 2 * time.Second

// queueStatus is the status of the status queue.
type queueStatus struct {
	depth, uncommitted, lastGet string
	age                         time.Duration
	queueTime                   time.Duration // the short-term average of QTIME; negative if it is blank
}

func (r *run) status(ctx context.Context) (queueStatus, error) {
	rows, err := r.Site.Command(ctx, "DISPLAY QSTATUS('"+statusQueue+"') CURDEPTH UNCOM MSGAGE LGETDATE LGETTIME QTIME")
	if err != nil {
		return queueStatus{}, err
	}
	if len(rows) != 1 {
		return queueStatus{}, fmt.Errorf("%s shows no status of %s", r.Site.Name, statusQueue)
	}
	value := func(name string) string { return strings.TrimSpace(rows[0][name]) }
	seconds, _ := strconv.Atoi(value("MSGAGE")) // blank before the first message
	short, _, _ := strings.Cut(value("QTIME"), ",")
	micros, err := strconv.Atoi(strings.TrimSpace(short))
	if err != nil {
		micros = -1
	}
	return queueStatus{
		depth: value("CURDEPTH"), uncommitted: value("UNCOM"), lastGet: value("LGETDATE") + value("LGETTIME"), age: time.Duration(seconds) * time.Second,
		queueTime: time.Duration(micros) * time.Microsecond,
	}, nil
}

// statusChange holds the status at three points: before a step's puts, after the messages have aged, and
// after the step's action.
type statusChange struct{ before, aged, after queueStatus }

// observeStatus puts messages to the status queue, waits for visibleAge, and runs action. It leaves the queue
// empty.
func (r *run) observeStatus(ctx context.Context, messages []*local.Message, options int32, action func(local.Conn) error) (c statusChange, err error) {
	if err := r.canMonitor(ctx); err != nil {
		return c, err
	}
	err = withConn(ctx, r.Site, func(conn local.Conn) (err error) {
		if c.before, err = r.status(ctx); err != nil {
			return err
		}
		for _, msg := range messages {
			if _, err := conn.Put1(ctx, mqi.OD{ObjectName: statusQueue}, msg, mqi.PMO{Options: mqi.MQPMO_NEW_MSG_ID | options}); err != nil {
				return err
			}
		}
		if err := pause(ctx, visibleAge); err != nil {
			return err
		}
		if c.aged, err = r.status(ctx); err != nil {
			return err
		}
		if err := action(conn); err != nil {
			return err
		}
		c.after, err = r.status(ctx)
		return err
	})
	return c, errors.Join(err, object{r.Site, "QLOCAL", statusQueue}.purge(ctx))
}

// showsGet reports whether LGETTIME changed.
func (c *statusChange) showsGet() bool {
	return c.aged.lastGet != c.before.lastGet || c.after.lastGet != c.before.lastGet
}

// ageText describes whether MSGAGE counted the aged messages.
func (c *statusChange) ageText() string {
	if c.aged.age > 0 {
		return "MSGAGE counts"
	}
	return "MSGAGE does not count"
}

// uncommittedPuts checks that CURDEPTH and UNCOM both count uncommitted puts, and that their backout does not
// count as a get.
func (r *run) uncommittedPuts(ctx context.Context) (string, error) {
	c, err := r.observeStatus(ctx, []*local.Message{persistent("1"), persistent("2")}, mqi.MQPMO_SYNCPOINT,
		func(conn local.Conn) error { return conn.Back(ctx) })
	switch {
	case err != nil:
		return "", err
	case c.aged.depth != "2" || (c.aged.uncommitted != "2" && c.aged.uncommitted != "YES"):
		return "", fmt.Errorf("2 uncommitted puts show as CURDEPTH(%s) UNCOM(%s)", c.aged.depth, c.aged.uncommitted)
	case c.showsGet():
		return "", errors.New("LGETTIME counts an uncommitted put or its backout as a get")
	case c.after.age >= visibleAge:
		return "", fmt.Errorf("MSGAGE still shows %s after the puts were backed out", c.after.age)
	}
	text := "CURDEPTH and UNCOM count uncommitted puts, and LGETTIME does not; " + c.ageText() + " them, and the daemon works either way"
	if c.aged.uncommitted == "YES" {
		text += "; UNCOM(YES) hides their number, so a long transaction can look like a reader that hangs"
	}
	return text, nil
}

// browsing checks that a browse does not count as a get, and does not reset MSGAGE.
func (r *run) browsing(ctx context.Context) (string, error) {
	c, err := r.observeStatus(ctx, []*local.Message{persistent("browsed")}, mqi.MQPMO_NO_SYNCPOINT, func(conn local.Conn) error {
		_, err := browse(ctx, conn, statusQueue)
		return err
	})
	switch {
	case err != nil:
		return "", err
	case c.showsGet():
		return "", errors.New("LGETTIME counts a browse as a get")
	case c.after.age < max(c.aged.age, time.Second):
		return "", fmt.Errorf("MSGAGE shows %s before a browse and %s after it, for a message that has waited %s", c.aged.age, c.after.age, visibleAge)
	}
	return "a browse changes neither LGETTIME nor MSGAGE", nil
}

// expiry checks that removing an expired message does not count as a get, and resets MSGAGE. A browse makes
// the queue manager remove the message.
func (r *run) expiry(ctx context.Context) (string, error) {
	msg := persistent("expired")
	msg.MD.Expiry = 5 // tenths of a second
	c, err := r.observeStatus(ctx, []*local.Message{msg}, mqi.MQPMO_NO_SYNCPOINT, func(conn local.Conn) error {
		_, err := browse(ctx, conn, statusQueue)
		return err
	})
	switch {
	case err != nil:
		return "", err
	case c.showsGet():
		return "", errors.New("LGETTIME counts the removal of an expired message as a get")
	case c.after.depth != "0" || c.after.age >= visibleAge:
		return "", fmt.Errorf("an expired message still counts after a browse: CURDEPTH(%s), MSGAGE %s", c.after.depth, c.after.age)
	}
	return "removing an expired message does not change LGETTIME, and leaves no MSGAGE; " + c.ageText() + " the message until it is removed", nil
}
