package accept

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// suspender has the steps that suspend the queue manager. That also steers the messages of applications, so they run
// only on request, and resume it whatever happens.
type suspender struct{ *run }

// suspension is a SUSPEND QMGR of the test that is not yet known to be undone.
type suspension struct {
	cluster string
	sentAt  time.Time
	seen    bool // the queue manager has shown it
}

// suspensionIn is the SUSPEND attribute of the queue manager under test in one cluster.
func (r suspender) suspensionIn(cluster string) publishedValue {
	return publishedValue{r.Site.Name, "DISPLAY CLUSQMGR('" + r.Site.Name + "') CLUSTER('" + cluster + "')", "SUSPEND"}
}

func membershipCommand(verb, cluster string) string {
	return verb + " QMGR CLUSTER('" + cluster + "')"
}

// clusterToLeave returns the cluster in which the test may suspend the queue manager, or the reason to skip.
func (r suspender) clusterToLeave(ctx context.Context) (string, error) {
	if !r.Suspend {
		return "", skip("to run this step, add --suspend; the suspension also keeps your applications' messages away from " + r.Site.Name)
	}
	if r.suspension != nil {
		return "", skip(r.Site.Name + " could not be resumed after an earlier step")
	}
	rows, err := r.Site.Command(ctx, "DISPLAY CLUSQMGR('"+r.Site.Name+"') SUSPEND")
	if err != nil {
		return "", err
	}
	var clusters []string
	for _, row := range rows {
		if row["SUSPEND"] != "NO" {
			return "", skip(r.Site.Name + " was already suspended in " + row["CLUSTER"] + ", and the test does not resume it")
		}
		clusters = append(clusters, row["CLUSTER"])
	}
	if len(clusters) == 0 {
		return "", skip(r.Site.Name + " is in no cluster")
	}
	return cmp.Or(r.cluster, slices.Min(clusters)), nil
}

// observers returns the queue managers that must learn of a suspension. The other one knows the queue manager under
// test once a sender there has opened a queue of both.
func (r suspender) observers() []*Site {
	if r.canMove() != nil {
		return []*Site{r.Site}
	}
	return []*Site{r.Site, r.Other}
}

// The results of the queue manager's authority check for a SUSPEND.
const suspendAccepted, suspendRefused = "accepted", "refused"

var notAuthorized = regexp.MustCompile(`\b(AMQ8135[IE]?|CSQ9016E|MQRC_NOT_AUTHORIZED)\b`)

// whileSuspended suspends the queue manager, runs check, and resumes the queue manager, even if ctx has ended.
func (r suspender) whileSuspended(ctx context.Context, cluster string, check func() error) (out, back delays, err error) {
	r.suspension = &suspension{cluster: cluster, sentAt: time.Now()} // before the command, whose reply may be lost
	_, err = r.Site.Command(ctx, membershipCommand("SUSPEND", cluster))
	if err != nil && notAuthorized.MatchString(err.Error()) {
		r.suspension = nil
		r.suspendAnswer = suspendRefused
		return out, back, skip("SUSPEND was refused; it needs the authority CHG on " + r.Site.Name + ", or perhaps the group mqm")
	}
	if err == nil {
		r.suspendAnswer = suspendAccepted
		out, err = r.awaitValue(ctx, r.observers(), r.suspensionIn(cluster), "YES", r.suspension.sentAt)
	}
	if err == nil {
		r.suspension.seen = true
		err = check()
	}
	resumedAt, resumeErr := r.resume(context.WithoutCancel(ctx))
	if err != nil || resumeErr != nil {
		return out, back, errors.Join(err, resumeErr)
	}
	back, err = r.awaitValue(ctx, r.observers(), r.suspensionIn(cluster), "NO", resumedAt)
	return out, back, err
}

// resume undoes the test's suspension, if there is one, and waits until the queue manager shows that. It returns
// the time of the command.
func (r suspender) resume(ctx context.Context) (sentAt time.Time, err error) {
	s := r.suspension
	if s == nil {
		return sentAt, nil
	}
	ctx, cancel := context.WithTimeout(ctx, slowestChange+2*r.Patience) // for a command that hangs
	defer cancel()
	value, command := r.suspensionIn(s.cluster), membershipCommand("RESUME", s.cluster)
	if !s.seen {
		// SUSPEND(NO) proves nothing while the SUSPEND may still be on its way. If it never shows, it was not accepted.
		_ = r.within(ctx, slowestChange-time.Since(s.sentAt), "suspended", value.shows(ctx, r.Site, "YES"))
	}
	accepted := false
	err = r.until(ctx, "RESUME QMGR to succeed", func() (bool, string) {
		if !accepted { // a SIGTERM may also have ended the helper, so the first try may fail
			sentAt = time.Now()
			if _, err := r.Site.Command(ctx, command); err != nil {
				return false, err.Error()
			}
			accepted = true
		}
		return value.shows(ctx, r.Site, "NO")()
	})
	if err != nil {
		return sentAt, fmt.Errorf("%s may still be suspended; run %s there: %w", r.Site.Name, command, err)
	}
	r.suspension = nil
	return sentAt, nil
}

// suspending measures SUSPEND and RESUME, and checks that a sender on the other queue manager follows them.
func (r suspender) suspending(ctx context.Context) (string, error) {
	cluster, err := r.clusterToLeave(ctx)
	if err != nil {
		return "", err
	}
	isAvoided, senders := func() error { return nil }, ""
	if r.canMove() == nil {
		p, end, err := r.connect(ctx)
		if err != nil {
			return "", err
		}
		defer end()
		s, err := openSender(ctx, p.there, routeQueue)
		if err != nil {
			return "", err
		}
		if err := r.until(ctx, "puts to reach the queue manager before it is suspended", s.reaches(ctx, r.Site, 1)); err != nil {
			return "", err
		}
		isAvoided = func() error {
			return r.soon(ctx, "puts to avoid the suspended queue manager", s.reaches(ctx, r.Other, routePuts))
		}
		senders = "; an application's puts on " + r.Other.Name + " avoided " + r.Site.Name + " meanwhile"
	}
	out, back, err := r.whileSuspended(ctx, cluster, isAvoided)
	if err != nil {
		return "", err
	}
	outText, outErr := r.judgeDelay("SUSPEND", out)
	backText, backErr := r.judgeDelay("RESUME", back)
	return outText + ", " + backText + senders, errors.Join(outErr, backErr)
}

// localPutsWhileSuspended checks that a suspension does not steer the puts of local applications, and that a
// lowering does.
func (r suspender) localPutsWhileSuspended(ctx context.Context) (string, error) {
	cluster, err := r.clusterToLeave(ctx)
	if err != nil {
		return "", err
	}
	p, end, err := r.connect(ctx)
	if err != nil {
		return "", err
	}
	defer end()
	if err := r.awaitInstance(ctx, routeQueue); err != nil {
		return "", err
	}
	goesTo := func(site *Site, what string) error {
		s, err := openSender(ctx, p.here, routeQueue) // a new handle, because an old one may keep its CLWLUSEQ
		if err != nil {
			return err
		}
		return r.until(ctx, what, s.reaches(ctx, site, routePuts))
	}
	_, _, err = r.whileSuspended(ctx, cluster, func() error {
		for _, useQ := range []string{"CLWLUSEQ(ANY)", "CLWLUSEQ(LOCAL)"} { // the queue keeps the last one
			if err := (object{r.Site, "QLOCAL", routeQueue}).command(ctx, "ALTER", useQ); err != nil {
				return err
			}
			if err := goesTo(r.Site, "puts to stay local with "+useQ); err != nil {
				return err
			}
		}
		return r.whileLowered(ctx, func() error { return goesTo(r.Other, "puts to avoid the instance with CLWLPRTY(0)") })
	})
	return "local puts stay on " + r.Site.Name + " with CLWLUSEQ(LOCAL) and ANY, and go elsewhere when the instance has CLWLPRTY(0)", err
}

// authority reports the user's authorities on the queue manager, and whether they sufficed for the SUSPEND of the
// earlier steps. It changes nothing itself.
func (r suspender) authority(ctx context.Context) (string, error) {
	if r.suspendAnswer == "" {
		_, err := r.clusterToLeave(ctx)
		return "", cmp.Or(err, error(skip("no SUSPEND of the earlier steps was accepted or refused")))
	}
	user := r.Daemon.Authorities(ctx)
	text := r.Site.Name + " " + r.suspendAnswer + " SUSPEND QMGR from a user "
	if len(user.OnQMgr) == 0 {
		return "", skip(text + "whose authorities it does not show")
	}
	held := strings.Join(user.OnQMgr, ",")
	if user.IsAdministrator {
		held = "an administrator's authorities"
	}
	text += "with " + held + " on the queue manager"
	hasCHG := user.IsAdministrator || slices.Contains(user.OnQMgr, "CHG")
	switch isRefused := r.suspendAnswer == suspendRefused; {
	case isRefused && hasCHG:
		return "", errors.New(text + ", so CHG does not suffice; to run the steps that suspend, repeat the test as a member of mqm")
	case isRefused:
		return "", skip(text + "; to learn whether CHG suffices, grant it for one run on a test system")
	case user.IsAdministrator:
		return text + "; only a run as another user shows whether CHG suffices", nil
	case hasCHG:
		return text + ", so SUSPEND does not need the group mqm", nil
	}
	return text + ", so SUSPEND needs neither CHG nor the group mqm", nil
}
