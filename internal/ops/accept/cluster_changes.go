package accept

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"
)

// IBM MQ completes a cluster change after it has answered the command. This file measures how much later.

// slowestChange is how long the daemon waits for the effect of a cluster change.
const slowestChange = 10 * time.Second

// publishedValue is a value that the queue manager under test publishes to its cluster.
type publishedValue struct {
	qmgr    string
	display string // may also show the records of other members
	attr    string
}

// on returns the value in the repository of a queue manager, or "" if that has no record.
func (v publishedValue) on(ctx context.Context, site *Site) (string, error) {
	rows, err := site.Command(ctx, v.display+" "+v.attr)
	for _, row := range rows {
		if row["CLUSQMGR"] == v.qmgr {
			return row[v.attr], err
		}
	}
	return "", err
}

// shows returns a condition that is met if the repository of a queue manager has a value.
func (v publishedValue) shows(ctx context.Context, site *Site, want string) func() (bool, string) {
	return func() (bool, string) {
		have, err := v.on(ctx, site)
		if err != nil {
			return false, err.Error()
		}
		return have == want, site.Name + " shows " + v.attr + "(" + have + ")"
	}
}

// delays is the time from a command until the last of some queue managers shows its effect.
type delays struct {
	text    string
	longest time.Duration
}

// awaitValue waits until each queue manager shows a value whose command was sent at began.
func (r *run) awaitValue(ctx context.Context, sites []*Site, v publishedValue, want string, began time.Time) (d delays, err error) {
	for i, site := range sites {
		if err := r.until(ctx, v.attr+"("+want+")", v.shows(ctx, site, want)); err != nil {
			return d, err
		}
		d.longest = time.Since(began)
		if i > 0 {
			d.text += " and "
		}
		d.text += "on " + site.Name + " within " + roundedUp(d.longest)
	}
	return d, nil
}

func roundedUp(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()+0.05) }

// judgeDelay returns the description of a change, as an error if it took too long.
func (o *Options) judgeDelay(change string, d delays) (string, error) {
	text := change + " was visible " + d.text
	if d.longest > slowestChange {
		return o.tooSlow(fmt.Sprintf("%s, but the daemon waits only %s", text, slowestChange))
	}
	return text, nil
}

// publishing has the step that times a publication.
type publishing struct{ *run }

// publishedPriority measures the time until both repositories have a new CLWLPRTY.
func (r publishing) publishedPriority(ctx context.Context) (string, error) {
	p, end, err := r.connect(ctx)
	if err != nil {
		return "", err
	}
	defer end()
	if _, err := openSender(ctx, p.there, routeQueue); err != nil { // a partial repository subscribes at the first open
		return "", err
	}
	if _, err := r.publishPriority(ctx, routePriority); err != nil {
		return "", err
	}
	took, err := r.publishPriority(ctx, routePriority+1)
	if ctx.Err() != nil {
		return "", ctx.Err()
	}
	if _, resetErr := r.publishPriority(ctx, routePriority); err != nil || resetErr != nil {
		return "", errors.Join(err, resetErr)
	}
	return r.judgeDelay("a new CLWLPRTY", took)
}

// publishPriority sets the priority of the route queue, and waits until both queue managers know it.
func (r publishing) publishPriority(ctx context.Context, priority int) (delays, error) {
	began, value := time.Now(), strconv.Itoa(priority)
	if err := (object{r.Site, "QLOCAL", routeQueue}).command(ctx, "ALTER", "CLWLPRTY("+value+")"); err != nil {
		return delays{}, err
	}
	return r.awaitValue(ctx, []*Site{r.Site, r.Other}, queueRecord(r.Site, routeQueue, "CLWLPRTY"), value, began)
}

// queueRecord is an attribute in the cluster's record of a queue.
func queueRecord(owner *Site, queue, attr string) publishedValue {
	return publishedValue{owner.Name, "DISPLAY QCLUSTER('" + queue + "') CLUSQMGR", attr}
}
