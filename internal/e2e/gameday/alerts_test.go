package gameday

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/internal/console"
	"github.com/situationd/situationd/mqengine"
)

// alertmanagerHost is where the daemons of a play send their alerts. No fault cuts the link to it.
const alertmanagerHost = "alerts.example"

// pager is a fake Alertmanager that stores the MessagesLate alerts of one host.
type pager struct {
	mu     sync.Mutex
	endsAt map[string]time.Time // by queue
}

// receive handles one post of alerts, and records each firing MessagesLate alert in the ledger.
func (p *pager) receive(req *http.Request, l *ledger) error {
	var alerts []struct {
		Labels map[string]string
		EndsAt time.Time
	}
	if err := json.NewDecoder(req.Body).Decode(&alerts); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, a := range alerts {
		if a.Labels["alertname"] != notify.AlertLate {
			continue
		}
		if p.endsAt == nil {
			p.endsAt = map[string]time.Time{}
		}
		if p.endsAt[a.Labels["queue"]] = a.EndsAt; a.EndsAt.After(time.Now()) {
			l.paged(a.Labels["qmgr"])
		}
	}
	return nil
}

func (p *pager) fires() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(slices.Collect(maps.Values(p.endsAt)), time.Now().Before)
}

// paged records a MessagesLate alert, and marks it as false if no message for the readers has been late.
func (l *ledger) paged(qmgr string) {
	l.logger.Info("MessagesLate fires", "qmgr", qmgr)
	l.mu.Lock()
	defer l.mu.Unlock()
	late := func(r request) bool { return r.to != "" && cmp.Or(r.committed, time.Now()).Sub(r.put) > maxWait }
	if l.falsePage == "" && !slices.ContainsFunc(l.requests, late) && !slices.ContainsFunc(l.preloaded, late) {
		l.falsePage = fmt.Sprintf("at %s MessagesLate fires for %s, but no message has been late", time.Now().Format(time.TimeOnly), qmgr)
	}
}

// hasLateRequest reports whether a request that no reader has touched has waited longer than max_wait.
func (l *ledger) hasLateRequest() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.requests, func(r request) bool { return l.waits(&r) && !r.excused && time.Since(r.put) > maxWait })
}

// endedLate reports whether a request that was older than max_wait has left a queue manager since the last audit.
// Waits that hover around max_wait can exceed it at every sample of the daemon, and at no audit.
func (l *ledger) endedLate(qmgr string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.requests, func(r request) bool {
		return r.readAt == qmgr && r.committed.Sub(r.put) > maxWait && time.Since(r.committed) < sampleInterval
	})
}

// comparePager compares the alerts of a running daemon with the messages on its queue manager.
func (a *auditor) comparePager(h *host, o *console.Overview, own trueState) {
	if !own.up || !h.at.runsOn(h.number) {
		return
	}
	switch fires := h.pager.fires(); {
	case fires && o.Headline.Good:
		a.t.Errorf("at %s the headline of %s is green while MessagesLate fires", time.Now().Format(time.TimeOnly), h.name())
	case fires && own.held <= maxWait && !a.ledger.endedLate(h.at.name):
		a.record(h, "MessagesLate", "no message is that old", maxSamplesWrong)
	case !fires && own.age >= maxWait+time.Second && a.ledger.hasLateRequest(): // MSGAGE has whole seconds
		a.record(h, "no MessagesLate", fmt.Sprintf("a message has lain for %v", own.age), maxSamplesWrong)
	}
}

// ageWithoutHeld returns the age of the oldest waiting message. The queue's own age also counts a message that a
// reader is processing.
func (a *auditor) ageWithoutHeld(r *reader, q *mqengine.QueueStatus) time.Duration {
	if q.CurDepth == 0 {
		a.emptyAt[r] = time.Now()
	}
	if q.Uncom > 0 {
		return min(oldestAge(q)-r.workTime(), time.Since(a.emptyAt[r]))
	}
	return oldestAge(q)
}
