package judgement

import (
	"cmp"
	"strings"

	"github.com/situationd/situationd/internal/incident"
	"github.com/situationd/situationd/situations"
)

// describeInstanceFault completes the symptom of an availability rule's item.
func describeInstanceFault(j *Judgement, it *Item, s *incident.Symptom) {
	others := surveyOthers(it.Row)
	s.Reader = readerState(it)
	s.Waiting = max(it.Waiting, it.Messages)
	if mayBeLongJob := it.hasHeldGets() && !it.Late; !mayBeLongJob && s.Reader != incident.ReaderUnmeasured {
		s.WaitS = knownWait(j, it)
	}
	s.Nowhere, s.Shared, s.NoSpare = others.areAllUnserved(), others.areAllStalled(), others.total-others.unserved == 1
	if j.IsLowered(s.Item) {
		flow := j.FlowOf(it.Row)
		s.To, s.Bound = flow.To, flow.Bound
	}
	if job := j.lastRun(it); job != nil && !it.Opened.IsZero() {
		s.Moved = job.Moved
		s.BackedOut = min(job.Left.BackedOut, it.Waiting)
	}
	s.Movable = s.BackedOut > 0 && mayMoveBackedOut(j, it)
	if s.Movable {
		request := j.MoveRequest(s.Item)
		s.MoveFlags = request.Flags()
	}
	if s.Reader == incident.ReaderSlow {
		s.Problem = crashLoopHint(it, s.BackedOut)
	}
	if isIdle := s.Waiting == 0 && !it.hasHeldGets() && len(s.To) > 0; isIdle && s.Reader == incident.ReaderStalled {
		s.Problem = "No message is left to show whether the reader works again."
	}
	if s.Reader == incident.ReaderGetDisabled && it.Row.Type == "QALIAS" { // the usual step lacks the base queue
		s.Helps = readerRemedy(it) + "."
	}
	if isExplained(j, it, s) {
		also := adviceOnOthers(j, it)
		s.Also, s.Commands = also.String(), also.commands()
		return
	}
	s.Did = describeObstacle(j, it, len(s.To) > 0)
	if it.Group != GroupNeedsYou {
		return
	}
	isVague := s.Reader == incident.ReaderUnknown || s.Reader == incident.ReaderUnmeasured
	if isVague || it.diagnosis() != nil || it.isUneven() {
		s.Problem = j.describeCondition(it).String()
	}
	s.Problem = cmp.Or(s.Problem, DescribeLastReader(j.LastReaderOf(s.Item), j.At).String())
	setAdvice(s, j.Remedy(it))
}

// isExplained reports whether the typed fields of a symptom have all that a person needs.
func isExplained(j *Judgement, it *Item, s *incident.Symptom) bool {
	isHindered := it.State == StateFailed || it.State == StateUnknown || it.stray > 0 || j.Storage.Text != ""
	isBlocked := it.State == StateHeld && !it.hasNoBetterInstance()
	switch {
	case isHindered, it.waitsForPerson(), j.Observe, it.observes():
		return false
	case s.Nowhere:
		return it.diagnosis() == nil || s.Shared
	case isBlocked, it.diagnosis() != nil:
		return false
	}
	onlyBackedOutStay := s.BackedOut > 0 && s.BackedOut == it.Waiting
	onlyItsOwnStays := it.keepsLeaving && it.Waiting <= 1
	return onlyBackedOutStay || onlyItsOwnStays || s.Reader == incident.ReaderBack
}

// describeObstacle returns the response to an item, without the part that the typed fields describe.
func describeObstacle(j *Judgement, it *Item, isFlowKnown bool) string {
	response := j.Response(it).String()
	if isFlowKnown {
		response = strings.TrimPrefix(response, strings.TrimSpace(j.describeLowerings(it).String()))
	}
	return withSubject(response)
}

func readerState(it *Item) incident.Reader {
	env, isSampled := EnvOf(it.Row)
	state := it.words().reader
	isConfirmed := it.Phase == situations.Open || it.Group == GroupNeedsYou
	isCertain := it.fault == faultRecovering || it.fault == faultGetDisabled || it.fault == faultUnknown
	switch {
	case !isSampled, it.State == StateUnknown:
		return incident.ReaderUnmeasured
	case !isConfirmed && !isCertain:
		return incident.ReaderUnconfirmed
	case state == incident.ReaderUnknown && env.IPPROCS == 0:
		return incident.ReaderNone
	}
	return state
}

// otherInstances counts the instances on other queue managers, by the reports of their daemons.
type otherInstances struct {
	total    int
	unserved int
	stalled  int // unserved, although readers are connected
	out      int // lowered or withdrawn
}

func surveyOthers(row *situations.Row) (o otherInstances) {
	for in := range cmp.Or(row, &situations.Row{}).OtherInstances() {
		o.total++
		if in.Peer.Lowered || in.Peer.Withdrawn {
			o.out++
		}
		if state := in.ServiceState(); state != situations.StateUnserved && state != situations.StateBehind {
			continue
		}
		o.unserved++
		if in.Readers > 0 {
			o.stalled++
		}
	}
	return o
}

func (o otherInstances) areAllUnserved() bool { return o.total > 0 && o.unserved == o.total }

// areAllStalled ignores the instances without a reader, such as a cold reserve.
func (o otherInstances) areAllStalled() bool { return o.areAllUnserved() && o.stalled > 0 }
