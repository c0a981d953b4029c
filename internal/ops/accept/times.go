package accept

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The steps in this file check the time values that availability rules rely on.

// monitored returns a skip error if one of the queue managers has MONQ(NONE).
func (r *run) monitored(ctx context.Context, sites ...*Site) error {
	for _, site := range sites {
		rows, err := site.Command(ctx, "DISPLAY QMGR MONQ")
		if err != nil {
			return err
		}
		if len(rows) == 1 && rows[0]["MONQ"] == "NONE" {
			return skip(site.Name + " has MONQ(NONE)")
		}
	}
	return nil
}

// timeOfGet checks that the daemon knows the age of the last get, which the queue manager reports
// in its local time.
func (r *run) timeOfGet(ctx context.Context) (string, error) {
	if err := r.canMonitor(ctx); err != nil {
		return "", err
	}
	begin := time.Now()
	err := withConn(ctx, r.Site, func(conn local.Conn) error {
		if err := put(ctx, conn, lowerQueue, &local.Message{MD: mqi.NewMD()}); err != nil {
			return err
		}
		_, err := takeAll(ctx, conn, lowerQueue)
		return err
	})
	if err != nil {
		return "", err
	}
	const clocks = time.Minute // the hosts' clocks may differ; a wrong zone is off by 15 minutes or more
	return "the daemon knows the time of the last get to within a minute", r.until(ctx, "the right time of the last get", func() (bool, string) {
		q, _ := r.Daemon.Queue(lowerQueue)
		if !q.GetKnown {
			return false, "the daemon does not know the time of the last get"
		}
		return q.SinceGet <= time.Since(begin)+clocks, fmt.Sprintf("the daemon calculates that the get was %s ago", q.SinceGet)
	})
}

// oldEnough is how old a message must be before the move to show whether MSGAGE restarts. The resolution of
// MSGAGE is one second.
const oldEnough = 3 * time.Second

// movedAge checks that MSGAGE is the time on the current queue. If it went on counting, the target
// of a move would look behind at once, and messages could bounce between instances.
func (r *run) movedAge(ctx context.Context) (string, error) {
	p, end, err := r.connect(ctx)
	if err != nil {
		return "", err
	}
	defer end()
	if err := r.monitored(ctx, r.Site, r.Other); err != nil {
		return "", err
	}
	if err := r.fill(ctx, p, []*local.Message{persistent("old")}); err != nil {
		return "", err
	}
	before, err := r.age(ctx, r.Site, oldEnough)
	if err != nil {
		return "", err
	}
	begin := time.Now()
	if err := r.empty(ctx, 0); err != nil {
		return "", err
	}
	after, err := r.age(ctx, r.Other, 0)
	if err != nil {
		return "", err
	}
	elapsed := time.Since(begin)
	if _, _, err := r.drain(ctx, p, moveQueue, 1); err != nil {
		return "", err
	}
	if after > elapsed+time.Second {
		return "", fmt.Errorf("MSGAGE goes on counting: %s before the move, %s after it", before, after)
	}
	return fmt.Sprintf("a move resets MSGAGE: it was %s before the move, and is %s after it", before, after), nil
}

// age waits until the move queue of a site has a message of at least the given age, and returns MSGAGE.
func (r *run) age(ctx context.Context, site *Site, least time.Duration) (age time.Duration, err error) {
	err = r.until(ctx, "a message with the expected MSGAGE on "+site.Name, func() (bool, string) {
		rows, err := site.Command(ctx, "DISPLAY QSTATUS('"+moveQueue+"') CURDEPTH MSGAGE")
		if err != nil || len(rows) != 1 {
			return false, fmt.Sprintf("%d answers, %v", len(rows), err)
		}
		seconds, err := strconv.Atoi(strings.TrimSpace(rows[0]["MSGAGE"]))
		age = time.Duration(seconds) * time.Second
		return err == nil && age >= least && rows[0]["CURDEPTH"] != "0", "CURDEPTH(" + rows[0]["CURDEPTH"] + ") MSGAGE(" + rows[0]["MSGAGE"] + ")"
	})
	return age, err
}
