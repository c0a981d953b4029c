package cli

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxBackedOutRows keeps a forecast on one screen.
const maxBackedOutRows = 10

// moveTotals adds up the runs or the forecasts of several queues.
type moveTotals struct {
	qmgr                  string
	queues, moved, remain int
	to                    map[string]int
	reasons, remarks      wording.Alike
	counts                map[int]int // messages by group of reasons
}

func (t *moveTotals) add(qmgr, queue string, moved, remain int, to map[string]int, left []countedText) {
	t.qmgr = qmgr
	t.queues++
	t.moved += moved
	t.remain += remain
	for target, n := range to {
		t.to[target] += n
	}
	for _, l := range left {
		t.counts[t.reasons.Add(queue, l.text)] += l.count
	}
}

func (t *moveTotals) addForecast(f *apitype.Forecast) {
	if f.Prevented != nil {
		t.add(f.QMgr, f.Queue, 0, f.Depth, nil, []countedText{{f.Depth, "stay: " + f.Prevented.Reason}})
		return
	}
	t.add(f.QMgr, f.Queue, f.Move, f.Depth-f.Move, f.To, leftByForecast(f))
}

func (t *moveTotals) addRun(r *apitype.Redistribution, hasError bool) {
	if neverLooked(r) {
		return
	}
	t.add(r.QMgr, r.Queue, r.Moved, r.Remaining, r.To, leftByRun(r))
	if r.InDoubt {
		t.remarks.Add(r.Queue, unitInDoubt)
	}
	leftMovable := r.Remaining > r.Left.Unmovable()+r.Uncommit
	if leftMovable && r.Reason != "" && !hasError {
		t.remarks.Add(r.Queue, "ended: "+r.Reason)
	}
}

// printTotals prints the results of several queues as one. It names the queues on which messages stay.
func printTotals(w io.Writer, results []queueMove) error {
	var b bytes.Buffer
	var forecasts []*apitype.Forecast
	t := moveTotals{to: map[string]int{}, counts: map[int]int{}}
	for _, m := range results {
		switch {
		case m.Forecast != nil:
			t.addForecast(m.Forecast)
			forecasts = append(forecasts, m.Forecast)
		case m.Run != nil:
			t.addRun(m.Run, m.err != nil)
		case m.Cancelled != nil:
			for _, owner := range m.Cancelled.Moved {
				t.remarks.Add(m.Queue, runEnds(owner))
			}
		}
	}
	subject := wording.Count(t.queues, "queue") + " on " + t.qmgr
	switch {
	case len(forecasts) > 0:
		fmt.Fprintf(&b, "%s: %s, %d would move, %d would stay\n", subject, wording.Count(t.moved+t.remain, "message"), t.moved, t.remain)
	case t.queues > 0:
		fmt.Fprintf(&b, "%s: %s moved, %d there now\n", subject, wording.Count(t.moved, "message"), t.remain)
	}
	for _, target := range slices.Sorted(maps.Keys(t.to)) {
		writeCounts(&b, countedText{t.to[target], "to " + target})
	}
	for i, g := range t.reasons.Groups {
		writeCounts(&b, countedText{t.counts[i], g.Text() + " (" + wording.List(g.Queues, fewNamed) + ")"})
	}
	writeRemarks(&b, &t.remarks)
	writeBackedOut(&b, forecasts...)
	_, err := b.WriteTo(w)
	return err
}

func writeRemarks(b *bytes.Buffer, remarks *wording.Alike) {
	for _, g := range remarks.Groups {
		fmt.Fprintln(b, cmdutil.OneLine(wording.List(g.Queues, fewNamed)+": "+g.Text()))
	}
}

// writeBackedOut lists the messages with the most backouts, so that a person can search the reader's log for them.
func writeBackedOut(b *bytes.Buffer, forecasts ...*apitype.Forecast) {
	type row struct {
		apitype.BackedOutMessage
		queue string
	}
	var rows []row
	var gaps wording.Alike
	total := 0
	for _, f := range forecasts {
		if f.BackedOut == nil {
			continue
		}
		total += f.BackedOut.Count
		for _, m := range f.BackedOut.Messages {
			rows = append(rows, row{m, f.Queue})
		}
		if f.BackedOut.Incomplete != "" {
			gaps.Add(f.Queue, f.BackedOut.Incomplete)
		}
	}
	slices.SortStableFunc(rows, func(x, y row) int { return y.BackoutCount - x.BackoutCount })
	rows = rows[:min(len(rows), maxBackedOutRows)]
	if total > 0 {
		fmt.Fprintf(b, "%s backed out, and may crash the next reader:\n", wording.CountAs(total, "message was", "messages were"))
	}
	for _, r := range rows {
		fmt.Fprintln(b, cmdutil.OneLine(fmt.Sprintf("  %s  MsgId %s  backout count %d", r.queue, r.MsgID, r.BackoutCount)))
	}
	if more := total - len(rows); more > 0 {
		fmt.Fprintf(b, "  and %d more; -o json lists up to %d for each queue\n", more, apitype.MaxBackedOutListed)
	}
	writeRemarks(b, &gaps)
}
