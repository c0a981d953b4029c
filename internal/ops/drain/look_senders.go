package drain

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/sample"
)

const (
	// maxNamedQueues limits the queues whose local senders one look names.
	maxNamedQueues = 20
	// maxBoundConnections limits the connections that one look displays for a queue.
	maxBoundConnections = 20
)

// markWritten finds the protected queues without MONQ that a local sender has open, and whose local instance it may choose.
func (lk *looker) markWritten(ctx context.Context, l *look) {
	l.counters.written = map[string]bool{}
	for i := range l.Queues {
		q := &l.Queues[i]
		env, _ := triage.EnvOf(&q.Row)
		_, hasPuts := l.counters.puts[q.Queue]
		mayGetPuts := env.OPPROCS > 0 && env.PUT != sample.Disabled
		if !q.IsProtected || hasPuts || !mayGetPuts {
			continue
		}
		if senders := lk.localSenders(ctx, l, q); len(senders) > 0 {
			l.counters.written[q.Queue] = !isLowered(&q.Row) || lk.mayBeBound(ctx, senders, q.Queue, env.DEFBIND)
		}
	}
}

// mayBeBound reports whether one of the named senders ignores a lowering. If that cannot be read, it may.
func (lk *looker) mayBeBound(ctx context.Context, senders []string, queue, defBind string) bool {
	handles, err := backend.Inquire(ctx, lk.Link, &mqsc.Command{
		Verb: "DISPLAY", Noun: "CONN", Name: "*", Show: []string{"OBJNAME", "OPENOPTS"},
		Params: []mqsc.Param{{Keyword: "TYPE", Values: []string{"HANDLE"}}}, Where: &mqsc.Where{Keyword: "OBJNAME", Op: "EQ", Value: queue},
	})
	if err != nil {
		return true
	}
	bound := boundConnections(handles, queue, defBind)
	if len(bound) > maxBoundConnections {
		return true
	}
	return slices.ContainsFunc(bound, func(id string) bool { // the others belong to channels and moves
		rows, err := backend.Display(ctx, lk.Link, "CONN", id)
		isSender := len(rows) > 0 && slices.Contains(senders, strings.TrimSpace(rows[0]["APPLTAG"]))
		return isSender || err != nil
	})
}

// nameSenders adds the local applications that may cause the recent arrivals on protected queues.
func (lk *looker) nameSenders(ctx context.Context, l *look) {
	named := 0
	for i := range l.Queues {
		q := &l.Queues[i]
		isRecent := !q.Arrival.At.IsZero() && l.At.Sub(q.Arrival.At) < quietTime
		if !q.IsProtected || !isRecent || named == maxNamedQueues {
			continue
		}
		named++
		q.Arrival.Applications = lk.localSenders(ctx, l, q)
	}
}

// localSenders returns the sorted names of the applications that have a queue open for output.
func (lk *looker) localSenders(ctx context.Context, l *look, q *Queue) (tags []string) {
	handles, _ := backend.Display(ctx, lk.Link, "QSTATUS", cmp.Or(q.Base, q.Queue), mqsc.Param{Keyword: "TYPE", Values: []string{"HANDLE"}}) // the next look reports a lost connection
	for _, h := range handles {
		tag := strings.TrimSpace(h["APPLTAG"])
		isApplication := !l.receivers[strings.TrimSpace(h["CHANNEL"])] && !strings.HasPrefix(tag, "situationd-")
		if h["OUTPUT"] == sample.Yes && isApplication {
			tags = append(tags, tag)
		}
	}
	slices.Sort(tags)
	return slices.Compact(tags)
}
