package gameday

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/console"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/qmgr"
)

// maxSamplesWrong is the number of samples in a row at which a console may differ from the cluster.
const maxSamplesWrong = 2

// auditor compares each console with the cluster, once for each sample.
type auditor struct {
	*play
	wrong map[string]int // samples in a row with a difference, by host and subject
	calm  bool           // all queue managers run, and all their readers are healthy
}

// audit runs until ctx ends.
func (p *play) audit(ctx context.Context) {
	a := &auditor{play: p, wrong: map[string]int{}}
	for pause(ctx, sampleInterval) {
		a.compareAll(context.WithoutCancel(ctx))
	}
}

// reality is the state of one instance.
type reality struct {
	up        bool
	unread    int           // messages that wait for a reader that is not there
	unreadFor time.Duration // the age of the oldest request among them
	oldest    time.Duration // the same, whether or not the failed reader has the queue open
	healthy   bool          // all its readers are
}

func (a *auditor) compareAll(ctx context.Context) {
	states, calm := map[*instance]reality{}, true
	for _, in := range a.instances {
		r := a.realityOf(ctx, in)
		states[in], calm = r, calm && (in.lost.Load() || r.up && r.healthy)
	}
	a.calm = calm
	routes := map[string][]string{}
	for _, in := range a.instances {
		for _, h := range in.hosts {
			o := h.overview()
			if o == nil {
				continue
			}
			a.logger.Info("the console shows", "host", h.name(), "headline", o.Headline.Text, "more", o.Headline.More)
			a.record(h, "headline", a.checkHeadline(h, &o.Headline, states))
			for i := range o.Queues.Rows {
				row := &o.Queues.Rows[i]
				if !strings.HasPrefix(row.Queue, "PAY.") {
					continue
				}
				if routes[row.Queue] == nil {
					routes[row.Queue] = a.realRoute(ctx, row.Queue)
				}
				a.record(h, "new messages to "+row.Queue, checkFlow(&row.Flow, routes[row.Queue], states[in].up && in.runsOn(h.number)))
			}
		}
	}
}

// record counts a difference, or ends the count if difference is blank.
func (a *auditor) record(h *host, subject, difference string) {
	key := h.name() + ": " + subject
	if difference == "" {
		delete(a.wrong, key)
		return
	}
	a.logger.Info("the console differs", "where", key, "difference", difference)
	if a.wrong[key]++; a.wrong[key] == maxSamplesWrong+1 {
		a.t.Errorf("the console of %s, for more than %d samples: %s", key, maxSamplesWrong, difference)
	}
}

func (a *auditor) realityOf(ctx context.Context, in *instance) reality {
	queues, err := in.queues(ctx)
	r := reality{up: err == nil, healthy: true}
	for _, reader := range in.readers {
		if reader.healthy.Load() {
			continue
		}
		r.healthy = false
		q := queues[reader.queue]
		var age time.Duration
		if q.CurDepth > 0 && q.Oldest != 0 {
			age = time.Since(time.UnixMilli(q.Oldest))
		}
		r.oldest = max(r.oldest, age)
		if !slices.ContainsFunc(q.Readers, func(r qmgr.Reader) bool { return r.Tag == "pay-server" }) {
			r.unread, r.unreadFor = r.unread+q.CurDepth, max(r.unreadFor, age)
		}
	}
	return r
}

// checkHeadline describes the way in which a headline is wrong, or returns "".
func (a *auditor) checkHeadline(h *host, headline *console.Headline, states map[*instance]reality) string {
	own, shown := states[h.at], fmt.Sprintf("%q, %q", headline.Text, headline.More)
	switch {
	case !own.up || !h.at.runsOn(h.number):
		if headline.Good {
			return shown + ", but the queue manager does not run on this host"
		}
		return ""
	case headline.Good && own.unread > 0:
		return fmt.Sprintf("%s, but %d messages wait without a reader", shown, own.unread)
	case headline.Good && own.oldest > maxWait:
		return fmt.Sprintf("%s, but a message has waited %v for a failed reader", shown, own.oldest)
	case headline.NeedYou == 0 && own.unreadFor > maxWait:
		return fmt.Sprintf("%s, but a message has waited %v without a reader", shown, own.unreadFor)
	case !headline.Good && a.calm && a.ledger.oldestWait() < sampleInterval:
		return shown + ", but all readers work"
	}
	for other, r := range states {
		if headline.Good && r.oldest > maxWait && !strings.Contains(headline.More, other.name) {
			return fmt.Sprintf("%s, but a message has waited %v on %s", shown, r.oldest, other.name)
		}
	}
	return ""
}

// realRoute asks the gateway which queue managers get its next messages.
func (a *auditor) realRoute(ctx context.Context, queue string) []string {
	to := []string{}
	a.check(a.gateway.session(ctx, "observer", func(conn mqengine.Conn) error {
		x, err := conn.Explain(ctx, qmgr.ExplainReq{Queue: queue})
		if err == nil {
			to = append(to, slices.Sorted(maps.Keys(x.Share))...)
		}
		return err
	}))
	return to
}

// checkFlow describes the difference between the console's destinations and the real ones, or returns "". The
// console may be unsure of a queue manager, but only a daemon without its queue manager may know nothing.
func checkFlow(f *console.Flow, actual []string, connected bool) string {
	sure := func(names []string) []string {
		return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(f.Unsure, name) })
	}
	switch {
	case f.To == nil && !connected:
	case f.To != nil && slices.Equal(sure(f.To), sure(actual)):
	case len(f.Unsure) > 0 && (len(sure(f.To)) == 0 || len(sure(actual)) == 0): // the others get messages only if these cannot
	default:
		return fmt.Sprintf("it shows %s (unsure: %v), but they go to %v", f.Targets(), f.Unsure, actual)
	}
	return ""
}

// overview returns the first page of the host's console, or nil if no daemon runs.
func (h *host) overview() *console.Overview {
	handler := h.handler.Load()
	if handler == nil {
		return nil
	}
	rec := httptest.NewRecorder()
	(*handler).ServeHTTP(rec, httptest.NewRequest(http.MethodGet, "/api/v1/overview", http.NoBody))
	var o console.Overview
	if err := json.Unmarshal(rec.Body.Bytes(), &o); err != nil || rec.Code != http.StatusOK {
		o.Headline.Text = fmt.Sprintf("status %d: %v", rec.Code, err)
	}
	return &o
}
