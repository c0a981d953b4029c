package protect

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection/setup"
)

// Removal describes one daemon's instances before unprotect removes their rules.
type Removal struct {
	// These sets have the queues that their stored rule has lowered, that have no reader, and that only got MONQ.
	Lowered, Unread, OnlyMonitored map[string]bool
	// Raised has the queues whose priority of 0 is raised for an outage.
	Raised map[string]bool
	// Levelling has the commands that give equal instances IBM's default priority. A deployment cannot starve one of
	// them after that. Each names its queue managers, because some may lack the rule or a daemon.
	Levelling []QueueText
	// Unshifting has the commands that give a reserve and its primaries the priorities from before protect, one a line.
	Unshifting []QueueText
}

// InspectRemoval asks a daemon about some queues or patterns. After an error, the result is incomplete.
func InspectRemoval(ctx context.Context, d *estate.Daemon, queues []string) (Removal, error) {
	limit := 3*time.Second + time.Duration(d.Status.Rules.Situations)*sampleTimePerQueue // unprotect must work while the queue manager hangs
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	out := Removal{Lowered: map[string]bool{}, Unread: map[string]bool{}, OnlyMonitored: map[string]bool{}, Raised: map[string]bool{}}
	lowered, loweredErr := estate.ReadLowered(ctx, d)
	for _, value := range lowered {
		isOfRule := value.Situation == value.Queue || value.Situation == setup.SituationOf(value.Queue) // the second for a lost rule
		switch {
		case value.Action == raisedAction:
			out.Raised[value.Queue] = true
		case isOfRule && value.Back != apitype.BackWould:
			out.Lowered[value.Queue] = true
		}
	}
	found, err := inspect(ctx, d, queues)
	rules := byQueue(found.Stored)
	for queue, r := range rules {
		out.OnlyMonitored[queue] = r.OnlyMonitors()
	}
	for _, in := range found.Instances {
		r := rules[in.Queue]
		if r == nil || !r.CoversAny(in.Clusters) || r.OnlyMonitors() {
			continue
		}
		out.Unread[in.Queue] = !in.IsRead()
		switch {
		case r.Prepared.HasReserve():
			if commands := unshifting(&in, r.Prepared.BeforeShift()); len(commands) > 0 {
				out.Unshifting = append(out.Unshifting, QueueText{in.Queue, strings.Join(commands, "\n")})
			}
		case in.Priority > 0 && !out.Raised[in.Queue]:
			qmgrs := slices.Sorted(slices.Values(append(in.Others, in.QMgr)))
			out.Levelling = append(out.Levelling, QueueText{in.Queue, "on " + strings.Join(qmgrs, ", ") + ": " + setup.Alter(in.Type, in.Queue, setup.AttrPriority, 0)})
		}
	}
	return out, errors.Join(loweredErr, err)
}

// Unprotect has a daemon remove stored rules, and waits while it makes progress. timeout is that of a request without work.
func Unprotect(ctx context.Context, d *estate.Daemon, request apitype.UnprotectRequest, timeout time.Duration) (answer apitype.Unprotected, err error) {
	wait := patience{daemons: []*estate.Daemon{d}, id: "unprotect", limit: timeout + time.Duration(d.Status.Rules.Situations)*sampleTimePerQueue}
	ctx, stop := wait.watch(ctx)
	defer stop()
	err = d.Post(ctx, "/api/v1/unprotect", request, &answer)
	return answer, err
}

// unshifting returns a command for each priority. The lowest comes first, so that the order holds in between.
func unshifting(in *setup.Instance, priorities map[string]int) (commands []string) {
	qmgrs := slices.Sorted(maps.Keys(priorities))
	slices.SortStableFunc(qmgrs, func(x, y string) int { return priorities[x] - priorities[y] })
	for _, qmgr := range qmgrs {
		commands = append(commands, "on "+qmgr+": "+setup.Alter(in.Type, in.Queue, setup.AttrPriority, priorities[qmgr]))
	}
	return commands
}
