package console

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/situations"
)

// stranding is the reason why the messages of an unserved instance stay until a person acts.
type stranding struct {
	why    string // completes the sentence "The messages stay: ..."
	remedy Text   // an alternative to starting the reader; nil if there is none
}

// isUnserved reports whether the item's condition shows that no application takes the queue's messages.
func (it *judgedItem) isUnserved() bool {
	env, ok := envOf(it.row)
	switch {
	case !ok || it.Phase == situations.Inactive || it.Verdict == situations.False || it.Verdict == situations.Gone:
		return false
	case it.Reason != "":
		return true
	}
	return env.IPPROCS == 0 && !slices.Contains(it.row.Missing, "IPPROCS") && !it.row.CanTrigger()
}

// lastRun returns the newest run on the item's queue since the item opened, or nil.
func (snap *snapshot) lastRun(it *judgedItem) *actions.Job {
	if job := snap.jobs[it.Key.Queue]; job != nil && !job.At.Before(it.Opened) {
		return job
	}
	return nil
}

// moveOutlook predicts whether the daemon will move the messages that wait on an unserved instance.
type moveOutlook struct {
	snap *snapshot
	it   *judgedItem
	// active lists the items of the same queue that are not inactive, because another rule may do the move.
	active []*judgedItem
}

// obstacle returns the reason why the messages stay, or nil if the daemon is expected to move them in time.
func (o moveOutlook) obstacle() *stranding {
	out := o.obstacleToMove()
	if out == nil && o.it.Service.Late && o.it.Phase == situations.Open {
		if env, _ := envOf(o.it.row); env.IPPROCS > 0 { // MSGAGE includes a message that the reader has got under syncpoint
			return &stranding{why: "the oldest, which the reader may hold, has waited longer than max_wait; the others move as fast as other instances take them"}
		}
		return &stranding{why: "they have waited longer than max_wait, and can move only as fast as other instances take them"}
	}
	return out
}

func (o moveOutlook) obstacleToMove() *stranding {
	snap, it := o.snap, o.it
	job := snap.lastRun(it)
	switch {
	case it.Phase != situations.Open, len(it.Suppressed) > 0, it.action.Running, job != nil && job.State == actions.RunMoving:
		return nil
	case snap.Observe:
		return &stranding{why: "the daemon only observes"}
	case it.observes():
		return &stranding{why: "the rule only observes"}
	}
	if hold := actions.HoldOf(snap.Holds, it.Key.Queue, snap.At); hold != nil {
		return &stranding{why: "the queue is on hold", remedy: Text{releaseLink("release the hold", hold.Queue)}}
	}
	mover, move := o.mover()
	env, _ := envOf(it.row)
	switch {
	case snap.CannotMove != "":
		return &stranding{why: "connect: " + snap.CannotMove + " cannot move messages"}
	case move == nil && snap.Rules.NeverRedistribute(snap.QMgr, it.row):
		return &stranding{why: "a rule sets redistribute: never"}
	case move == nil:
		return &stranding{why: "no rule moves them", remedy: Text{link("move them by hand", queuePath(it.Key.Queue))}}
	case it.hasNoBetterInstance():
		return &stranding{why: "nothing moves off an instance that is not lowered"}
	case env.IPPROCS > 0 && !move.Backlog:
		return readerObstacle(mover.rule)
	case it.Service.OnTrial && !it.Service.Late:
		return nil
	case env.IPPROCS > 0 && job != nil && actions.Outcome(job.State) == actions.MoveReader:
		return &stranding{why: cmp.Or(job.Reason, "the last run could not get them from behind the reader")}
	case it.row.InstancesKnown && actions.ReadyElsewhere(*it.row, actions.LeverOf(mover.rule.Actions, snap.V6)) == 0:
		return &stranding{why: "no other instance can take them"}
	case job != nil:
		return runObstacle(job)
	case mover.Phase != situations.Open || !o.overdue(mover):
		return nil
	case move.OnlyIf != nil && move.OnlyIf.Eval(it.row) != situations.True:
		return &stranding{why: "the move's condition " + move.OnlyIf.String() + " is not true"}
	}
	return &stranding{why: "their move has not begun"}
}

// readerObstacle is the reason why messages stay behind a connected reader under a rule without backlog: true.
func readerObstacle(rule *situations.Situation) *stranding {
	out := &stranding{why: "they cannot move while an application has the queue open for input"}
	if rule.MaxWait > 0 && !rule.IgnoreBehind {
		out.why = "the rule moves none while an application has the queue open for input"
		out.remedy = Text{plain("write "), code("redistribute: {backlog: true}"), plain(" in the rule")}
	}
	return out
}

// mover returns an active item of the queue whose rule moves messages, with that action.
func (o moveOutlook) mover() (*judgedItem, *situations.Action) {
	for _, it := range o.active {
		if it.rule == nil || it.observes() {
			continue
		}
		i := slices.IndexFunc(it.rule.Actions, func(a situations.Action) bool { return a.Verb == situations.VerbRedistribute && !a.Never })
		if i >= 0 && !o.snap.Rules.NeverRedistribute(o.snap.QMgr, it.row) {
			return it, &it.rule.Actions[i]
		}
	}
	return nil, nil
}

// minPatience is the time that the actions of a rule with a very short interval get before their move is overdue.
const minPatience = 5 * time.Second

// overdue reports whether the first run should have begun. An availability rule moves after half of max_wait.
func (o moveOutlook) overdue(mover *judgedItem) bool {
	patience := mover.rule.MaxWait/2 + max(2*mover.rule.Schedule.Interval(o.snap.At), minPatience)
	return o.snap.At.Sub(mover.Opened) > patience
}

// runObstacle returns the reason why a finished run left messages behind. It returns nil if the next run is
// expected to move them.
func runObstacle(job *actions.Job) *stranding {
	switch actions.Outcome(job.State) {
	case actions.MoveEmpty, actions.MoveReader:
		return nil
	case actions.MoveLeft:
		for _, r := range job.Left.Reasons(job.Target.QMgr) {
			if !r.Gone {
				return &stranding{why: "the last run left " + formatCount(r.Count) + " behind (" + r.Text + ")"}
			}
		}
		if job.Progressed {
			return nil
		}
	case actions.MoveCancelled:
		return &stranding{why: "their move was stopped"}
	case actions.MoveRefused, actions.MoveWaiting, actions.MoveFailed:
	}
	if job.Reason == "" {
		return &stranding{why: "the last run moved none of them"}
	}
	return &stranding{why: job.Reason}
}

// strayMessages returns the number of messages that the last run took off the queue, and that became dead letters
// or have not arrived within two samples.
func (snap *snapshot) strayMessages(it *judgedItem) int {
	job := snap.lastRun(it)
	if job == nil || it.Phase != situations.Open || it.rule == nil || job.State == actions.RunMoving {
		return 0
	}
	if snap.At.Sub(job.At) > max(2*it.rule.Schedule.Interval(snap.At), minPatience) {
		return job.Left.DeadLetter + job.Left.InTransit
	}
	return job.Left.DeadLetter
}

// awaitsMove reports whether messages wait for a run that is expected, but has not begun.
func (snap *snapshot) awaitsMove(it *judgedItem) bool {
	job := snap.lastRun(it)
	return it.Phase == situations.Open && it.waiting > 0 && it.stranded == nil && !it.readerTakes && !it.isSpared() &&
		!it.action.Running && (job == nil || job.State != actions.RunMoving)
}
