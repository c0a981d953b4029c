package daemon

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/sleep"
)

const (
	// incidentPause is the time between two judgements while an incident is open, and the least between any two.
	incidentPause = 2 * time.Second
	// quietPause limits the delay of an incident that no sample announces.
	quietPause = 10 * time.Second
	// maxResumedLines limits the search for open incidents at the start.
	maxResumedLines = 1000
)

// incidentJournal writes a line when an incident begins, spreads, makes messages late, or ends.
type incidentJournal struct {
	qmgr    string
	path    string
	journal actions.Recorder
	judge   func() *triage.Judgement
	logger  hclog.Logger
	sampled chan struct{}

	tracker incident.Tracker

	mu     sync.Mutex
	latest []incident.Event // in memory, so that no page searches the journal
}

func (j *incidentJournal) latestEvents() []incident.Event {
	j.mu.Lock()
	defer j.mu.Unlock()
	return incident.Latest(j.latest)
}

func (j *incidentJournal) remember(events []incident.Event) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.latest = incident.Latest(j.latest, events)
}

func (j *incidentJournal) notifySample() {
	select {
	case j.sampled <- struct{}{}:
	default: // a signal is pending
	}
}

func (j *incidentJournal) run(ctx context.Context) {
	j.resume()
	var last *incident.View
	for j.wait(ctx) {
		view := triage.IncidentView(j.judge())
		if ctx.Err() != nil { // the parts are stopping, which is no fault
			break
		}
		last = view
		j.write(j.tracker.Step(view))
	}
	if last != nil {
		j.write(j.tracker.Flush(last))
	}
}

// wait returns when the next judgement is due, or false when the daemon stops.
func (j *incidentJournal) wait(ctx context.Context) bool {
	if j.tracker.IsIdle() {
		select {
		case <-ctx.Done():
		case <-j.sampled:
		case <-time.After(quietPause):
		}
	}
	return sleep.For(ctx, incidentPause)
}

// resume finds the incidents without an end, so that a restart neither repeats nor forgets them.
func (j *incidentJournal) resume() {
	page, err := journal.FindLast(j.path, "", maxResumedLines, journal.Filter{Result: string(journal.Noted)})
	if err != nil {
		j.logger.Warn("cannot read the open incidents; the timeline will show them as new", "error", err)
	}
	j.remember(incident.Timeline(page.Lines))
	for _, line := range page.Lines {
		var e journal.Entry
		if json.Unmarshal(line, &e) == nil && e.Incident != nil && e.QMgr == j.qmgr {
			j.tracker.Resume(*e.Incident)
		}
	}
}

func (j *incidentJournal) write(events []incident.Event) {
	j.remember(events)
	for i := range events {
		e, now := &events[i], time.Now().UTC()
		line := journal.Entry{
			Time:      now,
			ID:        fmt.Sprintf("%s:incident:%d:%d", j.qmgr, now.UnixNano(), i),
			Attempt:   1,
			Situation: e.Rule,
			QMgr:      j.qmgr,
			Edge:      "incident",
			Action:    e.Event,
			By:        "daemon",
			Result:    journal.Noted,
			Reason:    e.Text,
			Incident:  &e.Incident,
		}
		if err := j.journal.Append(line, false); err != nil {
			j.logger.Warn("cannot write an incident to the journal", "incident", e.Key, "error", err)
		}
	}
}
