package console

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
)

func confirmMove(s *site, r *http.Request, snap *snapshot, item string) (*Question, error) {
	if id := r.Form.Get("run"); id != "" {
		run, err := s.operations.Redistribution(r.Context(), id, 0)
		return describeRun(&run), err
	}
	request, err := apitype.MoveOfQuery(r.Form)
	if err != nil {
		return nil, err
	}
	f, err := s.operations.Foresee(r.Context(), request)
	if errors.Is(err, apitype.ErrRefused) {
		return &Question{Title: "Move the messages of", Refused: triage.Text{triage.Plain(triage.Sentence(apitype.Text(err)))}}, nil
	}
	if err != nil {
		return nil, err
	}
	needed := snap.MoveRequest(item)
	q := &Question{Title: "Move the messages of", Button: "Move", Reason: true, Forecast: true}
	q.Bound = request.EvenIfBound || needed.EvenIfBound || f.Skipped.Bound > 0
	q.Address = request.Address || needed.Address
	q.BackedOut = request.BackedOut || f.Left.BackedOut > 0
	q.Facts = []Fact{
		{"Waiting", triage.Text{triage.Plain(wording.NumberOf(f.Depth, "message") + " on " + snap.QMgr)}},
		{"Would move", describeTargets(f.Move, f.To)},
	}
	for _, r := range f.Staying() {
		q.Facts = append(q.Facts, Fact{"Would stay", triage.Text{triage.Plain(wording.Number(r.Count) + ", " + r.Text)}})
	}
	q.Facts = append(q.Facts, Fact{"Order", triage.Text{triage.Plain("The messages may be read in another order.")}})
	if f.Prevented != nil {
		q.Refused = triage.Text{triage.Plain(triage.Sentence(f.Prevented.Reason))}
		if (needed.EvenIfBound && !request.EvenIfBound) || (needed.Address && !request.Address) {
			request.EvenIfBound, request.Address = q.Bound, q.Address
			again := triage.Link("Check again with "+strings.Join(request.Flags(), " "), triage.MovePath(&request))
			q.Refused = append(q.Refused, triage.Plain(" "), again, triage.Plain("."))
		}
	}
	return q, nil
}

// describeTargets returns a number of messages, and how many of them go to each queue manager.
func describeTargets(total int, to map[string]int) triage.Text {
	var parts []string
	for _, qmgr := range slices.Sorted(maps.Keys(to)) {
		parts = append(parts, wording.Number(to[qmgr])+" to "+qmgr)
	}
	return triage.Text{triage.Plain(wording.NumberOf(total, "message") + textIf(len(parts) > 0, " ("+wording.Series(parts)+")"))}
}

// runPatience is how long a form waits for the end of its move. The page of a longer run updates itself.
const runPatience = 3 * time.Second

func doMove(ctx context.Context, s *site, r *http.Request, by, item string) (outcome, error) {
	request, err := apitype.MoveOfQuery(r.PostForm)
	if err != nil {
		return outcome{}, err
	}
	request.Queue = item
	request.Reason = r.PostForm.Get("reason")
	run, err := s.operations.Redistribute(ctx, by, request)
	if err != nil {
		return outcome{}, err
	}
	_, _ = s.operations.Redistribution(ctx, run.ID, runPatience) // the next page reports an error
	return outcome{page: "change/redistribute?" + url.Values{"queue": {item}, "run": {run.ID}}.Encode()}, nil
}

// describeRun returns the result of a move. All its figures are the run's own, because the last sample may be older.
func describeRun(run *apitype.Redistribution) *Question {
	q := &Question{Title: "Move of", Run: &Move{State: run.State, Running: !run.Over}}
	add := func(name, text string) { q.Facts = append(q.Facts, Fact{name, triage.Text{triage.Name(text)}}) }
	if hasReadDepth := run.Start+run.Arrived > 0 || run.State == actions.RunEmpty; hasReadDepth {
		add("Before", wording.NumberOf(run.Start, "message")+" on "+run.QMgr)
		q.Facts = append(q.Facts, Fact{"Moved", describeTargets(run.Moved, run.To)})
		add(cmp.Or(textIf(run.Over, "After"), "Now"), wording.NumberOf(run.Remaining, "message")+" on "+run.QMgr)
	}
	for _, r := range run.Left.Reasons(run.QMgr) {
		add(cmp.Or(textIf(r.Gone, "Not arrived"), "Not moved"), wording.Number(r.Count)+", "+r.Text)
	}
	if run.InDoubt {
		add("In doubt", "One batch may or may not have moved. No message is lost.")
	}
	if run.Reason != "" {
		add("Details", run.Reason)
	}
	add("Started by", run.By)
	return q
}

func confirmCancel(_ *site, _ *http.Request, snap *snapshot, item string) (*Question, error) {
	q := &Question{Title: "Stop moving the messages of", Button: "Stop moving"}
	job := snap.Jobs[item]
	if job == nil {
		q.Refused = triage.Text{triage.Plain("No messages are being moved off this queue.")}
		return q, nil
	}
	q.Facts = []Fact{
		{"Moved so far", triage.Text{triage.Plain(wording.NumberOf(job.Moved, "message"))}},
		{"Stays", triage.Text{triage.Plain(wording.NumberOf(job.Remaining, "message") + " on " + snap.QMgr)}},
		{"Rules", triage.Text{triage.Plain("move no more messages during this outage")}},
	}
	return q, nil
}

func doCancel(_ context.Context, s *site, _ *http.Request, by, item string) (outcome, error) {
	_, err := s.operations.CancelRedistribute(by, apitype.CancelRequest{Queue: item})
	return outcome{}, err
}
