package drain

import (
	"context"
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/situations/sample"
)

// idleMovePause is the time between two moves of a drain if the first could move nothing.
const idleMovePause = 30 * time.Second

// describeMoves sets Move of each cluster queue with messages, and returns the protected queues that count. If the request
// names a person, it starts the moves that rules allow.
func (d *Drainer) describeMoves(ctx context.Context, l *look, except func(string) bool, request actions.MoveRequest) (counted map[string]bool) {
	counted = map[string]bool{}
	jobs := d.Engine.Snapshot().Jobs
	for i := range l.Queues {
		q := &l.Queues[i]
		if q.Transmission || q.AnyName(except) {
			continue
		}
		counted[q.Queue] = q.IsProtected
		if depth, _ := triage.WaitingMessages(&q.Row); depth > 0 {
			q.Move = d.moveOff(ctx, l, &q.Row, jobs, request)
		}
	}
	return counted
}

// moveOff describes the move of a queue's messages, and may start it with the options of the queue's rule.
func (d *Drainer) moveOff(ctx context.Context, l *look, row *sample.Row, jobs []actions.Job, request actions.MoveRequest) string {
	const underWay = "the messages are being moved"
	rule, action := protection.MoveRule(d.Rules(), d.QMgr, row)
	if rule == nil {
		return "no rule allows moving its messages"
	}
	env, _ := triage.EnvOf(row)
	if env.IPPROCS > 0 && !action.Backlog {
		return "its rule moves no messages while a reader is connected"
	}
	if i := slices.IndexFunc(jobs, func(j actions.Job) bool { return j.Target.Queue == row.Queue }); i >= 0 {
		switch job := &jobs[i]; {
		case job.State == actions.RunMoving:
			return underWay
		case !job.Progressed && job.Remaining > 0 && time.Since(job.At) < idleMovePause:
			return "they cannot move: " + triage.WhyRunLeft(job)
		}
	}
	if request.By == "" || slices.Contains(l.Lowering, row.Queue) {
		return "its rule allows moving the messages"
	}
	request.Queue = row.Queue
	request.Rule = rule
	request.Action = action
	err := d.StartMove(ctx, request)
	takesLocalPuts := row.Type == "QLOCAL" && env.PUT != sample.Disabled && prefersLocal(&env, l.useQ)
	switch {
	case err == nil:
		d.SampleSoon() // the run needs a fresh sample to start
		return underWay
	case takesLocalPuts && !action.Address: // gentler than the mover's advice, PUT(DISABLED)
		return "they cannot move now: MQ would put them on this instance again; to prevent that, run " + setup.Alter("QLOCAL", row.Queue, "CLWLUSEQ", "ANY")
	}
	return "they cannot move now: " + apitype.Text(err)
}
