package accept

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// handles has the steps that check how the queue manager shows the handle of a reader.
type handles struct{ *run }

// waitingReader checks that HSTATE distinguishes an idle reader, which waits in an MQGET, from one that works or hangs.
func (r handles) waitingReader(ctx context.Context) (string, error) {
	if r.Site.Connect == nil {
		return "", errNoMessages
	}
	var idle, working string
	err := monitoring(r).withReader(ctx, func(conn local.Conn, h local.Handle) (err error) {
		if _, err := r.awaitState(ctx, "INACTIVE", "a reader that makes no call", "a hanging reader may raise no critical alert"); err != nil {
			return err
		}
		got := make(chan error, 1)
		go func() {
			_, err := conn.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: mqi.MQGMO_WAIT | mqi.MQGMO_SYNCPOINT, WaitInterval: int32(r.Patience.Milliseconds()), MaxLength: -1})
			got <- err
		}()
		idle, err = r.awaitState(ctx, "ACTIVE", "a reader in an MQGET", "unselected messages would raise a critical alert")
		woken := withConn(ctx, r.Site, func(other local.Conn) error { return put(ctx, other, statusQueue, persistent("awaited")) })
		if err := errors.Join(err, woken, <-got); err != nil {
			return err
		}
		working, err = r.awaitState(ctx, "INACTIVE", "a reader that works on a message", "messages could move to a busy reader")
		return err
	})
	return "an idle reader shows " + idle + " during its MQGET, and a working reader shows " + working + "; to_idle needs this difference", err
}

// awaitState waits until the reader of the status queue has an HSTATE, also for the daemon. It returns the states
// of the reader's handle.
func (r handles) awaitState(ctx context.Context, want, reader, consequence string) (shown string, err error) {
	err = r.soon(ctx, "the expected handle state", func() (bool, string) {
		rows, displayErr := r.Site.Command(ctx, "DISPLAY QSTATUS('"+statusQueue+"') TYPE(HANDLE) OPENTYPE(INPUT) HSTATE ASTATE")
		isAsking, daemonErr := r.Daemon.Asking(ctx, statusQueue)
		if err := errors.Join(displayErr, daemonErr); err != nil {
			return false, err.Error()
		}
		if len(rows) != 1 {
			return false, fmt.Sprintf("%s has %d handles for input instead of one", statusQueue, len(rows))
		}
		shown = "HSTATE(" + rows[0]["HSTATE"] + ") ASTATE(" + rows[0]["ASTATE"] + ")"
		if rows[0]["HSTATE"] != want {
			return false, reader + " shows " + shown + ", so " + consequence
		}
		if want == "INACTIVE" && rows[0]["ASTATE"] == "ACTIVE" {
			return false, reader + " shows " + shown + ", like an asynchronous consumer that waits"
		}
		return isAsking == (want == "ACTIVE"), "the daemon does not see that " + reader + " shows " + shown
	})
	return shown, err
}

// longestLinger allows for a queue manager that looks for ended processes every ten seconds.
const longestLinger = 15 * time.Second

// killedReader kills a process that has a message in hand, and measures how long IPPROCS still counts its handle.
func (r handles) killedReader(ctx context.Context) (string, error) {
	if r.Site.Connect == nil {
		return "", errNoMessages
	}
	var lingered time.Duration
	queue := object{r.Site, "QLOCAL", statusQueue}
	err := monitoring(r).withReader(ctx, func(conn local.Conn, h local.Handle) error {
		if r.Site.Kill == nil {
			return skip("this step needs connect: mqi, to run its reader as a separate process")
		}
		if err := put(ctx, conn, statusQueue, persistent("in hand")); err != nil {
			return err
		}
		if err := getOne(ctx, conn, h, mqi.MQGMO_SYNCPOINT); err != nil {
			return err
		}
		if err := r.soon(ctx, "the reader to open the queue", queue.hasReaders(ctx, "1")); err != nil {
			return err
		}
		killedAt := time.Now()
		if err := r.Site.Kill(conn); err != nil {
			return err
		}
		err := r.until(ctx, "the killed reader's handle to close", queue.hasReaders(ctx, "0"))
		lingered = time.Since(killedAt)
		return err
	})
	if err != nil {
		return "", err
	}
	r.measured = map[string]float64{"handle_seconds": lingered.Seconds()}
	text := "its handle was gone within " + roundedUp(lingered) + " of SIGKILL; the daemon finds a dead reader that much later"
	if lingered > longestLinger {
		return r.tooSlow(fmt.Sprintf("%s, and the limit is %s", text, longestLinger))
	}
	return text, nil
}

// hasReaders returns a condition that is met if a local queue has a value of IPPROCS.
func (o object) hasReaders(ctx context.Context, want string) func() (bool, string) {
	return func() (bool, string) {
		rows, err := o.site.Command(ctx, "DISPLAY QSTATUS('"+o.name+"') IPPROCS")
		if err != nil {
			return false, err.Error()
		}
		if len(rows) != 1 {
			return false, o.site.Name + " shows no status of " + o.name
		}
		return rows[0]["IPPROCS"] == want, o.name + " shows IPPROCS(" + rows[0]["IPPROCS"] + ")"
	}
}
