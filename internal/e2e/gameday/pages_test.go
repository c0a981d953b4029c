package gameday

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

// silence is the reason why a late request caused no page. docs/reference/limits.md names each one.
type silence string

const (
	unexplained   silence = "unexplained"
	brieflyLate   silence = "late for less than a sample"
	movedInTime   silence = "moved"
	onGateway     silence = "on a gateway without a daemon"
	expiredUnread silence = "expired for less than two samples"
	cannotBrowse  silence = "expired where the daemon cannot browse"
	deadLetter    silence = "dead letter"
	noDaemon      silence = "daemon down"
)

// longestUnseenWait is the longest wait on one queue that no sample may find late. MSGAGE has whole seconds, and
// lacks the way from the sender.
func (l *ledger) longestUnseenWait() time.Duration {
	return l.maxWait + l.maxWait/samplesPerMaxWait + 2*time.Second
}

// silenceOf returns the reason why a request may be late without a page, or "" if it is not late.
func (l *ledger) silenceOf(r *request) silence {
	wait := l.waitOf(r)
	switch {
	case r.dead:
		return deadLetter
	case l.expired(r):
		return l.silenceOfExpired(r)
	case wait <= l.maxWait:
		return ""
	case wait <= l.longestUnseenWait():
		return brieflyLate
	case wait <= time.Duration(1+r.moves)*l.longestUnseenWait(): // a move resets MSGAGE
		return movedInTime
	case l.isDueToGateway(wait):
		return onGateway
	case l.faults.DaemonDisturbed:
		return noDaemon
	}
	return unexplained
}

// silenceOfExpired is silenceOf for a request that has expired.
func (l *ledger) silenceOfExpired(r *request) silence {
	switch {
	case l.burstFrom(r) < 2*l.maxWait/samplesPerMaxWait:
		return expiredUnread
	case l.site.noBrowse:
		return cannotBrowse
	case l.oldestOnGateway >= r.expiry/2:
		return onGateway
	case l.faults.DaemonDisturbed:
		return noDaemon
	}
	return unexplained
}

// burstFrom returns how long requests for one queue manager went on expiring after a first one, with one in each sample.
func (l *ledger) burstFrom(first *request) time.Duration {
	last := first.put
	for i := range l.requests {
		r := &l.requests[i]
		isNext := r.put.After(last) && r.put.Sub(last) <= l.maxWait/samplesPerMaxWait
		if isNext && r.to == first.to && l.expired(r) && !r.held && !r.gone && !r.dead {
			last = r.put
		}
	}
	return last.Sub(first.put)
}

// isDueToGateway reports whether the time on the gateway explains a wait, and no message was late on an instance.
func (l *ledger) isDueToGateway(wait time.Duration) bool {
	return l.oldestOnInstance <= l.maxWait && wait-l.oldestOnGateway <= l.longestUnseenWait()
}

// recordAges records where the messages wait, once a request is about to be late.
func (a *auditor) recordAges(ctx context.Context, states map[*instance]trueState) {
	if a.site.watchedGateway { // its daemon must page
		return
	}
	l := &a.ledger
	if wait, _ := l.oldestWait(); wait < min(l.maxWait, cmp.Or(l.site.expiry, l.maxWait))/2 {
		return
	}
	queues, _ := a.gateway.queues(ctx) // a gateway that is down has no queues
	transmission := queues["SYSTEM.CLUSTER.TRANSMIT.QUEUE"]
	l.mu.Lock()
	defer l.mu.Unlock()
	l.oldestOnGateway = max(l.oldestOnGateway, oldestAge(&transmission))
	for _, s := range states {
		l.oldestOnInstance = max(l.oldestOnInstance, s.held)
	}
}

// worse returns the reason that excuses less.
func (s silence) worse(other silence) silence {
	order := []silence{"", brieflyLate, movedInTime, onGateway, expiredUnread, cannotBrowse, deadLetter, noDaemon, unexplained}
	return order[max(slices.Index(order, s), slices.Index(order, other))]
}

// pageAudit counts the plays of situationd by their pages.
type pageAudit struct {
	plays, falsePage int
	unpaged          map[silence]int
}

func (a *pageAudit) add(r *result) {
	a.plays++
	if r.FalsePages > 0 {
		a.falsePage++
	}
	if r.Unpaged == "" {
		return
	}
	if a.unpaged == nil {
		a.unpaged = map[silence]int{}
	}
	a.unpaged[r.Unpaged]++
}

func (a *pageAudit) String() string {
	total, reasons := 0, []string{}
	for _, s := range slices.Sorted(maps.Keys(a.unpaged)) {
		total += a.unpaged[s]
		reasons = append(reasons, fmt.Sprintf("%s: %d", s, a.unpaged[s]))
	}
	text := fmt.Sprintf("Of %d plays of situationd, %d had a page and no late request, and %d had late requests and no page", a.plays, a.falsePage, total)
	if total > 0 {
		text += " (" + strings.Join(reasons, ", ") + ")"
	}
	return text + "."
}

func TestLedger_ExplainsALateRequestWithoutAPage(t *testing.T) {
	t.Parallel()
	put := time.Now().Add(-time.Hour)
	read := func(after time.Duration, moves int) request {
		return request{put: put, to: "QM2", read: put.Add(after), moves: moves, reads: 1}
	}
	ages := func(gateway, instance time.Duration) func(*ledger) {
		return func(l *ledger) { l.oldestOnGateway, l.oldestOnInstance = gateway, instance }
	}
	expired := func(seconds time.Duration) request {
		return request{put: put.Add(seconds * time.Second), to: "QM2", expiry: time.Second}
	}
	burst := func(puts ...time.Duration) func(*ledger) {
		return func(l *ledger) {
			for _, at := range puts {
				l.requests = append(l.requests, expired(at))
			}
		}
	}
	for name, c := range map[string]struct {
		request request
		ledger  func(*ledger)
		want    silence
	}{
		"in time":                {request: read(time.Minute, 0)},
		"between two samples":    {request: read(72*time.Second, 0), want: brieflyLate},
		"over a sample":          {request: read(73*time.Second, 0), want: unexplained},
		"on two queues":          {request: read(2*time.Minute, 1), want: movedInTime},
		"late on one of them":    {request: read(3*time.Minute, 1), want: unexplained},
		"still waiting":          {request: request{put: put, to: "QM2"}, want: unexplained},
		"a dead letter":          {request: request{put: put, to: "QM2", dead: true}, want: deadLetter},
		"expired":                {expired(0), burst(10, 19), expiredUnread},
		"expired with a pause":   {expired(0), burst(10, 21, 30), expiredUnread},
		"expired for long":       {expired(0), burst(10, 20), unexplained},
		"expired without BROWSE": {expired(0), func(l *ledger) { burst(10, 20)(l); l.site.noBrowse = true }, cannotBrowse},
		"partly on the way":      {read(90*time.Second, 0), ages(45*time.Second, 45*time.Second), onGateway},
		"briefly on the way":     {read(90*time.Second, 0), ages(time.Second, 45*time.Second), unexplained},
		"late on the way":        {read(90*time.Second, 0), ages(80*time.Second, 10*time.Second), onGateway},
		"late after the way":     {read(90*time.Second, 0), ages(25*time.Second, 65*time.Second), unexplained},
		"no daemon":              {read(time.Hour, 0), (*ledger).daemonDisturbed, noDaemon},
	} {
		l := &ledger{maxWait: time.Minute}
		if c.ledger != nil {
			c.ledger(l)
		}
		if got := l.silenceOf(&c.request); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
