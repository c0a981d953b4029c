package triage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// stranding is the reason why the messages of an unserved instance stay until a person acts.
type stranding struct {
	why  remark
	ways []remark // the alternatives to repairing the reader
}

func strandedBy(code incident.Code) *stranding { return &stranding{why: remark{Code: code}} }

// strandedFor quotes a reason that has no code.
func strandedFor(reason string) *stranding {
	return &stranding{why: remark{Code: incident.Stays, Detail: reason}}
}

// note returns the reason in a few words.
func (s *stranding) note() string {
	const maxQuoted = 100
	short := s.why
	short.Detail = ""
	return cmp.Or(short.Clause(), wording.Clip(s.why.Detail, maxQuoted))
}

// isUnserved reports whether the item's condition shows that no application takes the queue's messages.
func (it *Item) isUnserved() bool { return it.aboutReaders && it.lacksReader() }

// lacksReader reports whether the item is active while no application takes the queue's messages.
func (it *Item) lacksReader() bool {
	_, ok := EnvOf(it.Row)
	switch {
	case !ok || it.Phase == situations.Inactive || it.Verdict == formula.False || it.Verdict == formula.Gone:
		return false
	case it.Reason != "":
		return true
	}
	return availability.AssessRow(it.Row).Unread
}

// lastRun returns the newest run on the item's queue since the item opened, or nil.
func (j *Judgement) lastRun(it *Item) *actions.Job {
	if job := j.Jobs[it.Key.Queue]; job != nil && !job.At.Before(it.Opened) {
		return job
	}
	return nil
}

// moveOutlook predicts whether the daemon will move the messages that wait on an unserved instance.
type moveOutlook struct {
	j  *Judgement
	it *Item
	// active lists the items of the same queue that are not inactive, because another rule may do the move.
	active []*Item
}

// obstacle returns the reason why the messages stay, or nil if the daemon is expected to move them in time.
func (o moveOutlook) obstacle() *stranding {
	out := o.obstacleToMove()
	if out == nil && o.it.Late && o.it.Phase == situations.Open {
		out = strandedBy(incident.SlowMove)
		if env, _ := EnvOf(o.it.Row); env.IPPROCS > 0 { // MSGAGE includes a message that the reader has got under syncpoint
			out.why.Detail = "the reader may be working on the oldest one"
		}
	}
	return out
}

func (o moveOutlook) obstacleToMove() *stranding {
	j, it := o.j, o.it
	job := j.lastRun(it)
	switch {
	case it.Phase != situations.Open, len(it.Suppressed) > 0, it.Action.Running, job != nil && job.State == actions.RunMoving:
		return nil
	case j.Observe:
		return strandedFor("the daemon only observes")
	case it.observes():
		return strandedBy(incident.RuleObserves)
	}
	if hold := decide.StrictestHold(j.Holds, it.Key.Queue, j.Rows[it.Key.Queue], j.At); hold != nil {
		return strandedFor("the queue is on hold")
	}
	mover, move := o.mover()
	env, _ := EnvOf(it.Row)
	switch {
	case j.CannotMove != "":
		return &stranding{why: remark{Code: incident.ConnectMode, Name: j.CannotMove}}
	case move == nil && j.Rules.NeverRedistribute(j.QMgr, it.Row):
		return strandedBy(incident.NeverMoves)
	case move == nil:
		return &stranding{why: remark{Code: incident.NoMover}, ways: j.adviceWithoutMover(it)}
	case it.hasNoBetterInstance():
		return strandedBy(incident.NoneSooner)
	case env.IPPROCS > 0 && !move.Backlog:
		return readerObstacle(mover.Rule)
	case it.Service.OnTrial && !it.Late:
		return nil
	case env.IPPROCS > 0 && job != nil && job.State == actions.RunReader:
		return strandedFor(cmp.Or(job.Reason, "the last move could not get them while the reader had the queue open"))
	case it.Row.InstancesKnown && decide.ReadyElsewhere(*it.Row, decide.LeverOf(mover.Rule.Actions, j.V6)) == 0:
		return strandedBy(incident.NoTarget)
	case mover.Overruled && (job == nil || runObstacle(job) == nil):
		return strandedBy(incident.MoveStopped)
	case job != nil:
		out := runObstacle(job)
		if out != nil && j.manualMoveGetsFurther(it, move, job) {
			out.ways = j.manualMoveAdvice(it)
		}
		return out
	case mover.Phase != situations.Open || !o.overdue(mover):
		return nil
	case move.OnlyIf != nil && move.OnlyIf.Eval(it.Row) != formula.True:
		return &stranding{why: remark{Code: incident.OnlyIf, Name: wording.Formula(move.OnlyIf.String())}}
	}
	return strandedBy(incident.NotBegun)
}

// readerObstacle is the reason why messages stay behind a connected reader under a rule without backlog: true.
func readerObstacle(rule *rule.Situation) *stranding {
	if rule.MaxWait > 0 && !rule.IgnoreBehind {
		return strandedBy(incident.NoBacklog)
	}
	return strandedBy(incident.BehindReader)
}

// mover returns an active item of the queue whose rule moves messages, with that action.
func (o moveOutlook) mover() (*Item, *rule.Action) {
	for _, it := range o.active {
		if it.Rule == nil || it.observes() {
			continue
		}
		i := slices.IndexFunc(it.Rule.Actions, func(a rule.Action) bool { return a.Verb == sample.VerbRedistribute && !a.Never })
		if i >= 0 && !o.j.Rules.NeverRedistribute(o.j.QMgr, it.Row) {
			return it, &it.Rule.Actions[i]
		}
	}
	return nil, nil
}

// minPatience is the minimum time before a move counts as overdue. It matters for rules with a very short
// interval.
const minPatience = 5 * time.Second

// overdue reports whether the first run should have begun. An availability rule moves after half of max_wait.
func (o moveOutlook) overdue(mover *Item) bool {
	patience := mover.Rule.MaxWait/2 + max(2*mover.Rule.Schedule.Interval(o.j.At), minPatience)
	return o.j.At.Sub(mover.Opened) > patience
}

// runObstacle returns the reason why a finished run left messages behind. It returns nil if the next run is
// expected to move them.
func runObstacle(job *actions.Job) *stranding {
	switch job.State {
	case actions.RunEmpty, actions.RunReader:
		return nil
	case actions.RunLeft:
		if long := job.TooLong; long.Count > 0 {
			why := remark{Code: incident.TooLong, Count: long.Count, Detail: long.Why}
			return &stranding{why: why, ways: []remark{{Code: incident.RaiseLength, Detail: long.Remedy}}}
		}
		staying := job.Left
		staying.Deferred = 0
		left, reasons := 0, []string{}
		for _, r := range staying.Reasons(job.Target.QMgr) {
			if !r.Gone {
				left += r.Count
				reasons = append(reasons, r.Text)
			}
		}
		if left > 0 {
			return &stranding{why: remark{Code: incident.Left, Name: strings.Join(reasons, "; "), Count: left}}
		}
		if job.Progressed || job.Left.Deferred > 0 {
			return nil
		}
	case actions.RunCancelled:
		return strandedBy(incident.MoveStopped)
	case actions.RunRefused, actions.RunNoTarget, actions.RunFailed, actions.RunWaiting, actions.RunMoving:
	}
	if job.Reason == "" {
		return strandedFor("the last attempt moved none of them")
	}
	return strandedFor(job.Reason)
}

// strayMessages returns the number of messages that the last run took off the queue, and that became dead letters
// or have not arrived within two samples.
func (j *Judgement) strayMessages(it *Item) int {
	job := j.lastRun(it)
	if job == nil || it.Phase != situations.Open || it.Rule == nil || job.State == actions.RunMoving {
		return 0
	}
	if j.At.Sub(job.At) > max(2*it.Rule.Schedule.Interval(j.At), minPatience) {
		return job.Left.DeadLetter + job.Left.InTransit
	}
	return job.Left.DeadLetter
}

// awaitsMove reports whether messages wait for a run that is expected, but has not begun.
func (j *Judgement) awaitsMove(it *Item) bool {
	job := j.lastRun(it)
	return it.Phase == situations.Open && it.Waiting > 0 && it.stranded == nil && !it.readerTakes && !it.isSpared() &&
		!it.Action.Running && (job == nil || job.State != actions.RunMoving)
}
