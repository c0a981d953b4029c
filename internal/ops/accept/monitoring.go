package accept

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// monitoring has the steps that check the values of MONQ, and the cost of asking for the status of queues.
type monitoring struct{ *run }

// withReader runs a function with a handle for input on the status queue, and leaves the queue empty.
func (r monitoring) withReader(ctx context.Context, use func(local.Conn, local.Handle) error) error {
	err := withConn(ctx, r.Site, func(conn local.Conn) error {
		h, _, err := conn.Open(ctx, mqi.OD{ObjectName: statusQueue}, mqi.MQOO_INPUT_SHARED)
		if err != nil {
			return err
		}
		return use(conn, h)
	})
	return errors.Join(err, object{r.Site, "QLOCAL", statusQueue}.purge(ctx))
}

// canMonitor returns the reason for skipping the steps that need messages and their ages, or nil.
func (r *run) canMonitor(ctx context.Context) error {
	if r.Site.Connect == nil {
		return errNoMessages
	}
	return r.monitored(ctx, r.Site)
}

func getOne(ctx context.Context, conn local.Conn, h local.Handle, options int32) error {
	_, err := conn.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: options, MaxLength: -1})
	return err
}

// underReader checks that MONQ takes effect for a reader that has opened the queue before, as with protect.
func (r monitoring) underReader(ctx context.Context) (string, error) {
	if err := r.canMonitor(ctx); err != nil {
		return "", err
	}
	setMonQ := func(value string) error {
		return object{r.Site, "QLOCAL", statusQueue}.command(ctx, "ALTER", "MONQ("+value+")")
	}
	if err := setMonQ("OFF"); err != nil {
		return "", err
	}
	err := r.withReader(ctx, func(conn local.Conn, h local.Handle) error {
		if err := setMonQ("MEDIUM"); err != nil {
			return err
		}
		return r.showsAgeAndGet(ctx, conn, h)
	})
	if err != nil {
		return "", errors.Join(err, setMonQ("MEDIUM")) // for the next steps
	}
	return "MSGAGE and LGETTIME appear without the reader reopening the queue", nil
}

// showsAgeAndGet checks that the status shows the age of a new message, and then its get through a handle.
func (r monitoring) showsAgeAndGet(ctx context.Context, conn local.Conn, h local.Handle) error {
	if err := put(ctx, conn, statusQueue, persistent("monitored")); err != nil {
		return err
	}
	var aged queueStatus
	err := r.soon(ctx, "a value of MSGAGE", func() (bool, string) {
		var err error
		if aged, err = r.status(ctx); err != nil {
			return false, err.Error()
		}
		return aged.age >= visibleAge, "MSGAGE does not appear while a reader keeps the queue open"
	})
	if err != nil {
		return err
	}
	if err := getOne(ctx, conn, h, mqi.MQGMO_NO_SYNCPOINT); err != nil {
		return err
	}
	after, err := r.status(ctx)
	if err == nil && after.lastGet == aged.lastGet {
		return errors.New("LGETTIME ignores the gets of a reader that opened the queue before MONQ was turned on")
	}
	return err
}

// messageInHand checks that MSGAGE goes on counting a message that a reader has got and not committed.
func (r monitoring) messageInHand(ctx context.Context) (string, error) {
	c, err := r.observeStatus(ctx, []*local.Message{persistent("in hand")}, mqi.MQPMO_NO_SYNCPOINT, func(conn local.Conn) error {
		h, _, err := conn.Open(ctx, mqi.OD{ObjectName: statusQueue}, mqi.MQOO_INPUT_SHARED)
		if err != nil {
			return err
		}
		return getOne(ctx, conn, h, mqi.MQGMO_SYNCPOINT)
	})
	switch {
	case err != nil:
		return "", err
	case c.after.age < max(c.aged.age, time.Second):
		return "", fmt.Errorf("MSGAGE shows %s before an uncommitted get, and %s after it", c.aged.age, c.after.age)
	}
	return "MSGAGE counts a message until its get is committed", nil
}

const (
	// leastWeight is the assumption of the availability rule: the latest message weighs at least 1/leastWeight in QTIME.
	leastWeight = 8
	// quickMessages, each on the queue for quickStay, bring QTIME close to 0. An average of exactly 0 may count as unset.
	quickMessages = 32
	quickStay     = 5 * time.Millisecond
)

// queueTimeWeight measures the weight of the latest message in the short-term average of QTIME.
func (r monitoring) queueTimeWeight(ctx context.Context) (string, error) {
	if err := r.canMonitor(ctx); err != nil {
		return "", err
	}
	var before, after time.Duration
	err := r.withReader(ctx, func(conn local.Conn, h local.Handle) (err error) {
		for range quickMessages {
			if err := passThrough(ctx, conn, h, quickStay); err != nil {
				return err
			}
		}
		if before, err = r.queueTime(ctx); err != nil {
			return err
		}
		if err := passThrough(ctx, conn, h, visibleAge); err != nil {
			return err
		}
		after, err = r.queueTime(ctx)
		return err
	})
	if err != nil {
		return "", err
	}
	const rounding = time.Millisecond
	if after-before+rounding < (visibleAge-before)/leastWeight {
		return "", fmt.Errorf("a message that waited %s changed QTIME from %s to %s, so its weight in QTIME is less than 1/%d",
			visibleAge, before.Round(rounding), after.Round(rounding), leastWeight)
	}
	weight := float64(after-before) / float64(visibleAge-before)
	return fmt.Sprintf("the latest message has a weight of %.0f %% in QTIME; the daemon needs at least 1/%d", min(100*weight, 100), leastWeight), nil
}

// passThrough puts a message to the status queue, and gets it after a time.
func passThrough(ctx context.Context, conn local.Conn, h local.Handle, stay time.Duration) error {
	if err := put(ctx, conn, statusQueue, &local.Message{MD: mqi.NewMD()}); err != nil {
		return err
	}
	if err := pause(ctx, stay); err != nil {
		return err
	}
	return getOne(ctx, conn, h, mqi.MQGMO_NO_SYNCPOINT)
}

func (r monitoring) queueTime(ctx context.Context) (time.Duration, error) {
	s, err := r.status(ctx)
	if err == nil && s.queueTime < 0 {
		err = errors.New("QTIME has no value after a get")
	}
	return s.queueTime, err
}

// timedPulses is the number of pulses whose median counts.
const timedPulses = 9

// pulseCost measures the inquiry that the daemon sends every second, for all test queues.
func (r monitoring) pulseCost(ctx context.Context) (string, error) {
	if !r.Pulses {
		return "", skip("this kind of connection has no quick check")
	}
	pulses := make([]Pulse, timedPulses)
	for i := range pulses {
		var err error
		if pulses[i], err = r.Daemon.Pulse(ctx, testPrefix+"*"); err != nil {
			return "", err
		}
	}
	slices.SortFunc(pulses, func(a, b Pulse) int { return cmp.Compare(a.Took, b.Took) })
	median := pulses[timedPulses/2]
	text := fmt.Sprintf("a quick check that finds %s without a reader takes %s", wording.Count(median.Unread, "queue"), median.Took.Round(100*time.Microsecond))
	if median.Took > median.Limit {
		return r.tooSlow(fmt.Sprintf("%s; above %s it cannot run often enough", text, median.Limit.Round(10*time.Millisecond)))
	}
	return text, nil
}
