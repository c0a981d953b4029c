package accept

import (
	"context"
	"errors"
	"fmt"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The steps in this file check where the cluster sends new messages.

const (
	// routePuts is the number of puts used to check that the cluster chooses by priority.
	routePuts = 10
	// balancedTries covers two rounds of the balancing with CLWLWGHT 1 against 99.
	balancedTries = 200
	// routePriority is the CLWLPRTY in routeUp.
	routePriority = 5
)

var (
	routeDown = []string{"CLWLPRTY(0)", "CLWLUSEQ(ANY)"}
	routeUp   = []string{"CLWLPRTY(5)", "CLWLUSEQ(LOCAL)"}
)

// sender is an application that keeps a cluster queue open, without a binding.
type sender struct {
	conn   local.Conn
	handle local.Handle
}

func openSender(ctx context.Context, conn local.Conn, queue string) (sender, error) {
	h, _, err := conn.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_OUTPUT|mqi.MQOO_BIND_NOT_FIXED)
	return sender{conn, h}, err
}

// destinations puts messages, and counts them by the queue manager that the cluster chose. It backs
// them out, so none of them uses a channel.
func (s sender) destinations(ctx context.Context, count int) (map[string]int, error) {
	chosen := map[string]int{}
	for range count {
		res, err := s.conn.Put(ctx, s.handle, persistent(""), mqi.PMO{Options: mqi.MQPMO_NEW_MSG_ID | mqi.MQPMO_SYNCPOINT})
		if err != nil {
			return nil, errors.Join(err, s.conn.Back(context.WithoutCancel(ctx)))
		}
		chosen[res.ResolvedQMgrName]++
	}
	return chosen, s.conn.Back(context.WithoutCancel(ctx))
}

// reaches returns a condition that is met if a queue manager gets at least the given number of routePuts
// messages.
func (s sender) reaches(ctx context.Context, site *Site, least int) func() (bool, string) {
	return func() (bool, string) {
		chosen, err := s.destinations(ctx, routePuts)
		if err != nil {
			return false, err.Error()
		}
		return chosen[site.Name] >= least, fmt.Sprintf("%d of %d messages go to %s", chosen[site.Name], routePuts, site.Name)
	}
}

// whileLowered makes the daemon lower the priority of the route queue, runs check, and makes the daemon
// restore the queue.
func (r *run) whileLowered(ctx context.Context, check func() error) error {
	err := r.switchRules(ctx, routeQueue, openRules, routeDown)
	if err == nil {
		err = check()
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return errors.Join(err, r.switchRules(ctx, routeQueue, clearRules, routeUp))
}

// remoteSender checks that a sender on the other queue manager leaves the lowered instance, and
// returns to it. The other instance has a priority between the two, so weights do not matter.
func (r *run) remoteSender(ctx context.Context) (string, error) {
	p, end, err := r.connect(ctx)
	if err != nil {
		return "", err
	}
	defer end()
	s, err := openSender(ctx, p.there, routeQueue)
	if err != nil {
		return "", err
	}
	if err := r.until(ctx, "puts to reach the instance before it is lowered", s.reaches(ctx, r.Site, 1)); err != nil {
		return "", fmt.Errorf("%w; check SUSPEND, and the state, CLWLRANK and CLWLPRTY of the cluster channels", err)
	}
	err = r.whileLowered(ctx, func() error {
		return r.until(ctx, "puts to avoid the lowered instance", s.reaches(ctx, r.Other, routePuts))
	})
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("an application's puts on %s avoided %s while its instance had CLWLPRTY(0), and reached it again after the restore", r.Other.Name, r.Site.Name),
		r.until(ctx, "puts to reach the restored instance", s.reaches(ctx, r.Site, 1))
}

// localSender checks that a handle opened under CLWLUSEQ(LOCAL) stops using the local instance once it is
// lowered. IBM's documentation does not specify this.
func (r *run) localSender(ctx context.Context) (string, error) {
	p, end, err := r.connect(ctx)
	if err != nil {
		return "", err
	}
	defer end()
	if err := r.awaitInstance(ctx, routeQueue); err != nil {
		return "", err
	}
	old, err := openSender(ctx, p.here, routeQueue)
	if err != nil {
		return "", err
	}
	if err := r.until(ctx, "puts to stay local before the instance is lowered", old.reaches(ctx, r.Site, routePuts)); err != nil {
		return "", err
	}
	err = r.whileLowered(ctx, func() error {
		fresh, err := openSender(ctx, p.here, routeQueue)
		if err != nil {
			return err
		}
		if err := r.until(ctx, "puts on a new handle to avoid the lowered instance", fresh.reaches(ctx, r.Other, routePuts)); err != nil {
			return err
		}
		return r.soon(ctx, "puts on the open handle to avoid the lowered instance, as those on a new handle do", old.reaches(ctx, r.Other, routePuts))
	})
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("an application's puts on %s went to %s while the local instance was lowered, and stayed local again after the restore", r.Site.Name, r.Other.Name),
		r.soon(ctx, "puts to stay local after the restore", old.reaches(ctx, r.Site, routePuts))
}

// boundOpens checks that an open with MQOO_BIND_ON_OPEN advances the balancing, even without a put.
// The mover repeats such opens until it gets a suitable target.
func (r *run) boundOpens(ctx context.Context) (string, error) {
	p, end, err := r.connect(ctx)
	if err != nil {
		return "", err
	}
	defer end()
	if err := r.awaitInstance(ctx, bindQueue); err != nil {
		return "", err
	}
	chosen := map[string]bool{}
	for i := range balancedTries {
		h, opened, err := p.here.Open(ctx, mqi.OD{ObjectName: bindQueue}, mqi.MQOO_OUTPUT|mqi.MQOO_BIND_ON_OPEN)
		if err == nil {
			err = p.here.Close(ctx, h, 0)
		}
		if err != nil {
			return "", err
		}
		chosen[opened.ResolvedQMgrName] = true
		if chosen[r.Site.Name] && chosen[r.Other.Name] {
			return fmt.Sprintf("%d opens with MQOO_BIND_ON_OPEN were spread over both instances, without any put", i+1), nil
		}
	}
	s, err := openSender(ctx, p.here, bindQueue)
	if err != nil {
		return "", err
	}
	puts, err := s.destinations(ctx, balancedTries)
	switch {
	case err != nil:
		return "", err
	case len(puts) < 2:
		return "", skip("the cluster does not balance puts between " + r.Site.Name + " and " + r.Other.Name + "; their channels may differ in state, rank or priority")
	}
	return "", fmt.Errorf("%d bound opens did not reach both instances, although puts do", balancedTries)
}
