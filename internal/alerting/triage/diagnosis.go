package triage

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/incident"
)

type remark = incident.Remark

// diagnosis is a symptom with the sentences about its one object.
type diagnosis struct {
	symptom   incident.Symptom
	did, next Text
}

// diagnosisOf returns the source of all texts about an item. Judge has made it for each item of an incident.
func (j *Judgement) diagnosisOf(it *Item) *diagnosis {
	if it.diagnosis != nil {
		return it.diagnosis
	}
	return diagnose(j, it)
}

// diagnose describes the fault of an item, its state now, and the obstacles.
func diagnose(j *Judgement, it *Item) *diagnosis {
	if it.leader != nil {
		return diagnoseFollower(j, it)
	}
	s := bareSymptom(it, levelOf(j, it))
	if it.IsCustom() && !it.suspectLoops {
		describeCustom(j, it, &s)
	}
	if it.isOfReaders() {
		describeReaders(j, it, &s)
	}
	if concernsMoves(it) {
		s.Moved = j.Actions.MovedSince(it.Key.Queue, j.Jobs[it.Key.Queue], it.Opened)
	}
	if job := ownRun(j, it); job != nil {
		s.BackedOut = min(job.Left.BackedOut, it.Waiting)
	}
	r := remarker{j: j, it: it, s: &s, holds: decide.HoldsOn(j.Holds, it.Key.Queue, it.Row, j.At)}
	s.Movable = s.BackedOut > 0 && len(r.holds) == 0 && mayMoveBackedOut(j, it)
	r.addWork()
	r.addObstaclesToAction()
	r.addObstaclesToMove()
	r.addCauses()
	if s.Movable || r.has(incident.ByHand, incident.ByHandDry) {
		request := j.MoveRequest(s.Item)
		request.BackedOut = !r.has(incident.ByHand, incident.ByHandDry) // that step first moves the other messages
		s.MoveFlags = request.Flags()
	}
	return tell(j, &s, ownStep(j, it, &s))
}

// describeReaders adds the state of the readers, here and on the other instances.
func describeReaders(j *Judgement, it *Item, s *incident.Symptom) {
	others := surveyOthers(it.Row)
	s.Reader = readerState(it)
	s.Waiting = max(it.Waiting, it.Messages)
	s.Expiry = Sentence(it.Service.ExpiryLimit)
	if it.losesMessages() {
		s.Expiry = j.describeWait(it) + "."
	}
	s.Nowhere = others.areAllUnserved()
	s.Shared = others.areAllStalled()
	s.NoSpare = others.total-others.unserved == 1
	if job := j.lastRun(it); job != nil && job.State == actions.RunMoving { // it has found a target, whatever the last reports say
		s.Nowhere = false
	}
	if mayBeLongJob := it.hasHeldGets() && !it.Late; !mayBeLongJob && s.Reader != incident.ReaderUnmeasured {
		s.WaitS = knownWait(j, it)
	}
	if it.IsCustom() || it.Group != GroupNeedsYou {
		return
	}
	switch it.fault { // the title of the incident does not explain these
	case incident.FaultUnknown, incident.FaultOver, incident.FaultUneven, incident.FaultFailing:
		s.Problem = j.describeCondition(it).String()
	case incident.FaultHeldGets:
		if !s.Shared {
			s.Problem = j.describeCondition(it).String()
		}
	default:
	}
}

// ownStep returns the step for the fault itself. It is nil if the usual step for the readers fits, or if there is none.
func ownStep(j *Judgement, it *Item, s *incident.Symptom) Text {
	qmgr := it.Key.QMgr
	isUnread := it.cannotBeRead() || it.fault == incident.FaultStalled
	switch {
	case it.State == StateUnknown:
		return j.diagnosisAdvice(it)
	case it.Group == GroupNoted, it.fault == incident.FaultOver, it.fault == incident.FaultHeldGets && s.Shared:
		return nil
	case it.hiddenFault() != nil:
		return it.hiddenFault().remedy
	case it.fault == incident.FaultOverlooked:
		return overlookedWaitAdvice(it)
	case it.fault == incident.FaultGetDisabled && it.Row.Type == "QALIAS":
		return Text{Plain("Enable get for the base queue " + it.Row.Base + " on " + qmgr + ".")}
	case isUnread && it.Row != nil && it.Row.Transmission && !it.Row.GetDisabled():
		return Text{Plain("Check the channel that serves " + it.Key.Queue + ".")}
	case j.diskDelaysReader(s.Reader):
		return j.slowDiskStep()
	case it.followsPause && isBehind(s.Reader):
		return pauseStep(qmgr)
	case it.isRecovering() && it.Service.Overran:
		return Text{Plain("If that job has not ended on " + qmgr + ", find out what the application waits for, or restart it. A client that has reconnected may still be blocked.")}
	case it.fault.Step(qmgr) != "":
		return Text{Plain(it.fault.Step(qmgr))}
	case it.isOfReaders():
		return nil
	case isUnread:
		return Text{Plain(it.fault.Reader().Step(qmgr))}
	}
	return customRemedy(j, it)
}

// tell completes a symptom that has its remarks. It repeats them in Did and Helps, which other releases quote.
func tell(j *Judgement, s *incident.Symptom, step Text) *diagnosis {
	s.Diagnosed = true
	s.Step = step.String()
	account := incident.Tell(s)
	if step == nil && account.Step != "" {
		step = Text{Plain(account.Step)}
	}
	d := &diagnosis{symptom: *s, did: appendSentences(j, s.Item, nil, account.Did), next: appendSentences(j, s.Item, step, account.Further)}
	d.symptom.Did = account.Quoted
	if account.NeedsSteps {
		setAdvice(&d.symptom, d.next)
	}
	return d
}

// stepsFor returns the steps for obstacles that belong to no fault.
func stepsFor(j *Judgement, item string, remarks ...remark) Text {
	return tell(j, &incident.Symptom{QMgr: j.QMgr, Item: item, Remarks: remarks}, nil).next
}

// appendSentences adds sentences about an item to a text, with their links and commands.
func appendSentences(j *Judgement, item string, out Text, list []incident.Sentence) Text {
	out = slices.Grow(out, 3*len(list))
	for _, s := range list {
		if len(out) > 0 {
			out = append(out, Plain(" "))
		}
		before, after := s.Text, ""
		if s.Command != "" {
			before, after, _ = strings.Cut(s.Text, s.Command)
		}
		if i := strings.LastIndex(before, s.Link.Words); s.Link.Page != incident.PageNone && i >= 0 {
			out = append(out, Plain(before[:i]), Link(s.Link.Words, pathOf(j, item, s.Link.Page, s.Remark)))
			before = before[i+len(s.Link.Words):]
		}
		out = append(out, Plain(before))
		if s.Command != "" {
			out = append(out, Code(s.Command), Plain(after))
		}
	}
	return slices.Clip(out) // all views share it
}

// Response describes the daemon's work on an item, and its obstacles.
func (j *Judgement) Response(it *Item) Text {
	if did := j.diagnosisOf(it).did; len(did) > 0 {
		return did
	}
	return Text{Plain(remark{Code: incident.NoChange}.Statement())}
}

// Remedy returns the next steps for an item. They may be read on any host.
func (j *Judgement) Remedy(it *Item) Text {
	switch next := j.diagnosisOf(it).next; {
	case len(next) > 0:
		return next
	case onlyRunbookHelps(j, it):
		return Text{Plain("Follow the runbook.")}
	}
	return Text{Plain("Nothing to do.")}
}

func onlyRunbookHelps(j *Judgement, it *Item) bool {
	return it.Runbook() != "" && it.Group != GroupNoted && len(j.diagnosisOf(it).next) == 0
}

// Advice is Remedy with the runbook's address. No full stop follows it, which a terminal would take into the link.
func (j *Judgement) Advice(it *Item) Text {
	address := Name(it.Runbook())
	if link := RunbookURL(it); link != "" {
		address = Link(link, link)
	}
	switch {
	case address.Text == "":
		return j.Remedy(it)
	case onlyRunbookHelps(j, it):
		return Text{Plain("Follow the runbook: "), address}
	}
	return slices.Concat(j.Remedy(it), Text{Plain(" Runbook: "), address})
}
