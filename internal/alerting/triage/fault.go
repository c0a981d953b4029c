package triage

import (
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// faultOf returns the first fault that applies. It alone decides the fault, so that all screens and alerts name the same
// one. It needs the item's waiting messages.
func faultOf(j *Judgement, it *Item) incident.Fault {
	isQuiet := it.Phase == situations.Inactive && !it.Late
	lacksService := it.Late || it.isUnserved() || it.showsNoReader()
	switch {
	case it.Blind, it.isUnknown():
		return incident.FaultUnknown
	case lacksService && it.Row != nil && it.Row.GetDisabled():
		return incident.FaultGetDisabled
	case it.hasHeldGets():
		return incident.FaultHeldGets
	case it.waitsForReturning():
		return incident.FaultReturning
	case it.suspectLoops:
		return incident.FaultCrashLoop
	case isQuiet && it.hasFailingReader():
		return incident.FaultFailing
	case it.isUneven():
		return incident.FaultUneven
	case it.overlookedWait > 0:
		return incident.FaultOverlooked
	case it.mayHaveLostReader() && it.Service.WorksOff && !it.isClosed():
		return incident.FaultCatchingUp
	case it.mayHaveLostReader():
		return incident.FaultDoubtful
	case isQuiet, it.Benign:
		return incident.FaultOver
	case failsOnEachVisit(j, it):
		return incident.FaultCrashLoop
	case it.Phase == situations.Recovering && !it.showsNoReader(), it.hasReaderAgain():
		return incident.FaultRecovering
	case isInCrashLoop(j, it):
		return incident.FaultCrashLoop
	case it.Service.CatchingUp, it.Service.WorksOff:
		return incident.FaultCatchingUp
	case it.IsBehind() && it.Service.PollsTooSeldom:
		return incident.FaultSeldom
	case it.IsBehind():
		return incident.FaultBehind
	case lacksService && it.isClosed() && it.triggerFault() != "":
		return incident.FaultTrigger
	case lacksService && it.isClosed():
		return incident.FaultNoReader
	case it.isUnserved():
		return incident.FaultStalled
	case it.IsCustom() && isFull(it.Row):
		return incident.FaultFull
	case it.isServedAgain():
		return incident.FaultRecovering
	}
	return incident.FaultOther
}

// showsNoReader reports whether the rule has found IPPROCS at 0. A formula may also wait for its recovery, because a
// move has emptied the queue.
func (it *Item) showsNoReader() bool {
	awaitsRecovery := it.IsCustom() && it.hasOpened()
	isFound := it.Verdict == formula.True || awaitsRecovery
	return isFound && it.aboutReaders && it.Values["IPPROCS"] == 0
}

// hasReaderAgain reports whether a reader has come since a formula was last evaluated, which may be minutes ago.
func (it *Item) hasReaderAgain() bool {
	env, _ := EnvOf(it.Row)
	return it.IsCustom() && it.showsNoReader() && env.IPPROCS > 0
}

// isServedAgain reports whether an availability rule has become false, although its item has not begun to clear yet.
func (it *Item) isServedAgain() bool {
	return !it.IsCustom() && it.Phase == situations.Open && it.Verdict == formula.False
}

func (it *Item) hasOpened() bool {
	return it.Phase == situations.Open || it.Phase == situations.Recovering
}

// isClosed reports whether no application has the item's queue open for input.
func (it *Item) isClosed() bool {
	env, isSampled := EnvOf(it.Row)
	return it.showsNoReader() || (isSampled && env.IPPROCS == 0)
}

func (it *Item) mayHaveLostReader() bool {
	isCertain := it.Late || it.Phase == situations.Open
	return it.Doubtful && it.Waiting > 0 && !isCertain
}

func (it *Item) triggerFault() string {
	if it.Row == nil {
		return ""
	}
	return it.Row.TriggerFault
}

// isFull reports whether the sample shows that an application's queue takes no further message.
func isFull(row *sample.Row) bool {
	env, ok := EnvOf(row)
	return ok && !row.Transmission && env.MAXDEPTH > 0 && env.CURDEPTH >= env.MAXDEPTH
}

// HasNoReader reports whether the item's fault is a missing reader.
func (it *Item) HasNoReader() bool { return it.fault == incident.FaultNoReader }

// cannotBeRead reports whether the item's fault keeps every message from being got.
func (it *Item) cannotBeRead() bool {
	return it.fault.Reader() == incident.ReaderNone || it.fault == incident.FaultGetDisabled
}

func (it *Item) isRecovering() bool { return it.fault.Reader() == incident.ReaderBack }

// isOfReaders reports whether the item belongs to the incident about its member's readers. A formula's does if its rule
// acts or has a leader, and has found a fault that an availability rule would name too.
func (it *Item) isOfReaders() bool {
	if !it.IsCustom() || it.suspectLoops {
		return true
	}
	return it.leader != nil || (hasRemedy(it.Rule) && it.findsFaultOfReaders())
}

func (it *Item) findsFaultOfReaders() bool {
	_, countsReaders := it.Values["IPPROCS"]
	counts := !it.observes() && !it.onlyInforms()
	isCommonFault := it.cannotBeRead() || it.isRecovering()
	watchesReaders := countsReaders && it.aboutReaders
	isOpenOnQueue := it.hasOpened() && it.Row != nil
	return watchesReaders && counts && isCommonFault && isOpenOnQueue
}

// readerState returns the state under which an incident lists the item's fault.
func readerState(it *Item) incident.Reader {
	isConfirmed := it.hasOpened() || it.Group == GroupNeedsYou
	needsNoConfirmation := it.fault == incident.FaultGetDisabled || it.fault == incident.FaultOver
	switch {
	case it.Row == nil, it.State == StateUnknown, it.fault == incident.FaultUnknown:
		return incident.ReaderUnmeasured
	case it.fault == incident.FaultCatchingUp && it.Service.WorksOff: // the rule may have cleared already
	case !isConfirmed && !needsNoConfirmation:
		return incident.ReaderUnconfirmed
	}
	return it.fault.Reader()
}

// ProblemOfSeveral describes several queues with the item's fault, or returns "".
func (it *Item) ProblemOfSeveral() string { return it.fault.ProblemOfSeveral(it.Key.QMgr) }
