package triage

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// addObstaclesToAction adds the reasons why the item's next action does not run, or else its progress.
func (r *remarker) addObstaclesToAction() {
	j, it := r.j, r.it
	switch {
	case it.State == StateUnknown:
		r.add(remark{Code: incident.Unmeasured})
	case it.hiddenFault() != nil && it.Phase == situations.Inactive:
		r.add(remark{Code: it.hiddenFault().response})
	case it.fault == incident.FaultUneven:
		r.add(remark{Code: incident.InTime})
	case it.fault == incident.FaultOverlooked, it.suspectLoops && !it.hasOpened():
	case it.fault == incident.FaultReturning && it.Phase == situations.Inactive:
		r.addIf(!it.IsCustom(), incident.StaysInUse)
	case r.onlyObserves() && it.Phase == situations.Open && it.actionPhrases() != "":
		code := incident.Observes
		if it.observes() {
			code = incident.RuleObserves
		}
		r.add(remark{Code: code, Detail: "it would " + it.actionPhrases()})
	default:
		before := len(r.s.Remarks)
		isStuck := j.DiskHangs && (it.Action.Intent != "" || it.Service.State == sample.StateUnserved)
		if isStuck || (j.Storage.Text != "" && it.Late) || j.waitsForDisk(it) {
			r.add(j.diskRemark())
		}
		r.addFailure()
		r.addHolds()
		r.addGuards()
		if len(r.s.Remarks) == before && !it.isSpared() {
			r.addProgress()
		}
	}
}

func (j *Judgement) diskRemark() remark {
	if j.DiskHangs {
		return remark{Code: incident.DiskHangs}
	}
	return remark{Code: incident.CannotWrite, Detail: cmp.Or(j.Storage.Text, j.Runner.CommitErr)}
}

// waitsForDisk reports whether a formula has opened or cleared, and the daemon cannot store the decision to act.
func (j *Judgement) waitsForDisk(it *Item) bool {
	canStore := j.Runner.CommitErr == "" && !j.DiskHangs
	if !it.IsCustom() || canStore || j.Observe || len(it.Suppressed) > 0 {
		return false
	}
	if it.hasOpened() {
		return !it.Acted && len(it.Rule.Actions) > 0
	}
	return it.Acted && len(it.Rule.OnClear) > 0
}

func (r *remarker) addFailure() {
	action := &r.it.Action
	if r.it.State != StateFailed {
		return
	}
	failure := remark{Code: incident.Failed, Name: r.it.intent(), Detail: strings.TrimSuffix(action.Failure, ".")}
	if action.RanInVain {
		failure.Code = incident.RanInVain
	} else if action.GaveUp {
		failure.Code = incident.GaveUp
	}
	if action.Attempt > 1 {
		failure.Detail += " (" + wording.NumberOf(action.Attempt, "attempt") + ")"
	}
	r.add(failure)
}

// intent returns the item's current action in words that do not name its object.
func (it *Item) intent() string {
	if verbOf(it.Action.Intent) == sample.VerbMQSC {
		return "run its MQSC command"
	}
	return PhraseOf(it.Action.Intent).Infinitive
}

// maxNamedHolds limits the holds of one item, so that they leave room for its other remarks.
const maxNamedHolds = 3

// addHolds adds the holds that stop an action or a move.
func (r *remarker) addHolds() {
	stopsAction := slices.ContainsFunc(r.it.Action.Holds, func(h decide.Hold) bool { return h.Code == decide.HoldPerson })
	stopsMove := r.it.stranded != nil && !r.it.isRecovering()
	if stopsAction || stopsMove {
		for i := range min(len(r.holds), maxNamedHolds) {
			r.add(holdRemark(r.j, &r.holds[i]))
		}
	}
}

// holdRemark offers a release only if that ends no other hold, and no drain.
func holdRemark(j *Judgement, h *decide.PersonHold) remark {
	if isOfDrain := !h.EndedBy("*", ""); isOfDrain {
		return remark{Code: incident.Drained, Member: j.QMgr}
	}
	hold := remark{Code: incident.Hold, Name: h.Queue, By: h.By, Reason: h.Reason, Until: h.Until}
	if !protection.CanEndAlone(h, j.Holds) {
		hold.Code = incident.HoldAmong
	}
	return hold
}

// addGuards adds each guard that lasts. One that passes is worth a line only if it is the sole obstacle.
func (r *remarker) addGuards() {
	it := r.it
	if it.isSpared() {
		r.addSparing()
		return
	}
	isExplained := r.has(incident.Hold, incident.HoldAmong, incident.Drained, incident.Failed, incident.GaveUp, incident.RanInVain, incident.CannotWrite, incident.DiskHangs)
	for _, h := range it.Action.Holds {
		guard := guardRemark(it, h)
		isRepeated := r.has(guard.Code) || (guard.Code == incident.Journal && r.has(incident.CannotWrite, incident.DiskHangs))
		if guard.Code != incident.Blocked && !isRepeated {
			r.add(guard)
			isExplained = true
		}
		if h.Cure != "" && !isRepeated {
			r.add(remark{Code: incident.MakeItSteer, Detail: h.Cure})
		}
	}
	if len(it.Action.Holds) > 0 && !isExplained {
		r.add(guardRemark(it, it.Action.Holds[0]))
	}
	r.addIf(len(it.Suppressed) > 0 && !r.has(incident.Maintenance), incident.Maintenance)
}

func (r *remarker) addSparing() {
	switch it := r.it; {
	case it.Service.OnTrial:
		r.add(remark{Code: incident.OnTrial})
	case it.isRecovering(), r.s.Nowhere: // the incident has a line for that
	default:
		r.add(remark{Code: incident.Spared, Detail: it.Service.Spared})
		others := surveyOthers(it.Row)
		r.addIf(it.IsBehind() && others.total > 0 && others.reported == 0, incident.NoReports)
	}
}

// guardRemarks has the code of each guard that lasts. isQuoted is set if the guard's text says more than that code.
var guardRemarks = map[decide.Code]struct {
	code     incident.Code
	isQuoted bool
}{
	decide.HoldJournal:      {incident.Journal, false},
	decide.HoldMaintenance:  {incident.Maintenance, false},
	decide.HoldDisabled:     {incident.Disabled, false},
	decide.HoldBreaker:      {incident.Breaker, true},
	decide.HoldConflict:     {incident.Conflict, true},
	decide.HoldTrigger:      {incident.TriggerQueue, false},
	decide.HoldDynamic:      {incident.DynamicQueue, false},
	decide.HoldChannelType:  {incident.ChannelType, true},
	decide.HoldFlapping:     {incident.Flapping, false},
	decide.HoldRepository:   {incident.NoRepository, false},
	decide.HoldLastInstance: {incident.LastInstance, true},
	decide.HoldBound:        {incident.WouldRefuse, true},
	decide.HoldSpared:       {incident.Spared, true},
	decide.HoldPeers:        {incident.NoConsent, true},
	decide.HoldDown:         {incident.Down, false},
}

func guardRemark(it *Item, h decide.Hold) remark {
	known, lasts := guardRemarks[h.Code]
	guard := remark{Code: cmp.Or(known.code, incident.Blocked), Name: it.intent()}
	if known.isQuoted || !lasts {
		guard.Detail = h.Text
	}
	switch {
	case h.Code == decide.HoldBreaker:
		guard.Name = it.Key.Situation
	case h.Code != decide.HoldLastInstance:
	case !it.aboutReaders:
		guard.Code = incident.AllowLast
	case it.Row != nil && it.Row.InstancesKnown && it.Row.InstanceCount() == 1:
		return remark{Code: incident.OnlyInstance, Name: guard.Name}
	case surveyOthers(it.Row).areAllUnserved(): // the incident has a line for that
		guard.Detail = ""
	}
	return guard
}

// GuardStep returns the step that removes a guard of the item, or "".
func (it *Item) GuardStep(h decide.Hold) string {
	if h.Cure != "" {
		return remark{Code: incident.MakeItSteer, Detail: h.Cure}.Step(it.Key.QMgr).Text
	}
	return guardRemark(it, h).Step(it.Key.QMgr).Text
}

// addProgress describes an item whose actions nothing hinders.
func (r *remarker) addProgress() {
	j, it := r.j, r.it
	isMoving := it.Action.Running && verbOf(it.Action.Intent) == sample.VerbRedistribute
	hasResult := len(r.s.Remarks) > 0 || r.s.Moved > 0
	switch {
	case it.Action.Intent != "" && !isMoving && !j.hasLowered(it, it.Action.Intent):
		r.add(remark{Code: incident.Acting, Name: it.intent()})
	case !hasResult && len(ActionPhrases(it.Rule)) == 0:
		r.add(remark{Code: incident.NoAction})
	case !it.hasOpened():
		r.addIf(it.fault != incident.FaultOver, incident.Confirming)
	case it.isRecovering():
	case j.awaitsMove(it) && it.fault != incident.FaultGetDisabled:
		r.add(remark{Code: incident.MoveDue})
	case hasResult:
	case !it.IsCustom():
		r.add(remark{Code: incident.NotLowered})
	case it.Acted && it.Opened.Before(j.Started):
		r.add(remark{Code: incident.RanEarlier, Detail: it.actionPhrases()})
	default:
		r.addIf(!j.IsLowered(it.Key.Queue), incident.NoChange)
	}
}

// addObstaclesToMove adds the reasons why messages stay, and the ways around them.
func (r *remarker) addObstaclesToMove() {
	it := r.it
	if it.stray > 0 {
		r.add(remark{Code: incident.Stray, Count: it.stray})
	}
	if it.isRecovering() || r.onlyObserves() {
		return
	}
	isStuck := it.Late || it.stranded != nil
	needsTarget := it.hasOpened() && it.isUnserved() && hasRemedy(it.Rule) && it.Row.InstancesKnown
	lacksTarget := needsTarget && (r.s.Nowhere || r.lacksTarget())
	if isStuck || lacksTarget { // the next message would be stuck
		r.addOtherMembers()
	}
	if !isStuck {
		return
	}
	if it.stranded != nil && !r.isStrandingExplained() {
		r.add(it.stranded.why)
		r.add(it.stranded.ways...)
	}
	mayBeEnded := it.fault == incident.FaultStalled && !r.s.Shared && len(r.holds) == 0 // a hold blocks stop-connection
	r.addIf(mayBeEnded && LooksHung(it.ItemStatus, it.Row), incident.Hangs)
	r.addPoison()
}

// isStrandingExplained reports whether other lines already show why the messages stay.
func (r *remarker) isStrandingExplained() bool {
	it, s := r.it, r.s
	onlyBackedOutStay := s.BackedOut > 0 && s.BackedOut == it.Waiting
	onlyItsOwnStays := it.fault == incident.FaultCrashLoop && it.Waiting <= 1
	stopsEveryMove := len(r.holds) > 0 || it.fault == incident.FaultGetDisabled
	if s.Nowhere || onlyBackedOutStay || onlyItsOwnStays || stopsEveryMove {
		return true
	}
	switch it.stranded.why.Code {
	case incident.NoTarget:
		return r.has(incident.Drained, incident.Suspended, incident.ChannelDown, incident.OnlyInstance, incident.LastInstance)
	case incident.NoneSooner:
		return it.IsBehind()
	case incident.NotBegun, incident.OnlyIf, incident.SlowMove:
		return it.State != StateOpen || r.has(incident.CannotWrite, incident.DiskHangs, incident.OnTrial, incident.Maintenance, incident.Blocked, incident.NoConsent)
	default:
		return it.State != StateOpen // a move by hand would meet the same obstacle
	}
}

// addOtherMembers adds the members that could take the messages after a step by a person.
func (r *remarker) addOtherMembers() {
	row := r.it.Row
	if row == nil {
		return
	}
	members := resumableMembers(suspendedMembers(&r.j.Facts, row.Queue, row))
	if qmgr, command := protection.StarvedElsewhere(row, r.usualPriority()); qmgr != "" {
		members = append(members, remark{Code: incident.Starved, Member: qmgr, Detail: command})
	}
	for in := range row.OtherInstances() {
		if in.Peer.Fault != "" && in.Put && !r.has(incident.Faulty, incident.LastInstance) {
			members = append(members, faultRemark(in))
		}
		isCutOff := !in.Reachable && in.Channel != "" && !in.Peer.Withdrawn
		isNamed := slices.ContainsFunc(members, func(m remark) bool { return m.Member == in.QMgr })
		if isCutOff && !isNamed && r.lacksTarget() {
			members = append(members, remark{Code: incident.ChannelDown, Name: in.Channel, Member: in.QMgr})
		}
	}
	r.add(members[:min(len(members), maxNamedMembers)]...)
}

// usualPriority returns the priority that a rule by priority restores, or that protect would choose. It is 0 for other rules.
func (r *remarker) usualPriority() int {
	if r.it.Rule == nil || decide.LeverOf(r.it.Rule.Actions, r.j.V6).Verb != sample.VerbPriority {
		return 0
	}
	for _, s := range r.j.LoweredOn[r.it.Key.Queue] {
		if before, err := strconv.Atoi(s.Before); s.Attr == sample.AttrPriority && err == nil {
			return before
		}
	}
	return setup.Priority
}

func (r *remarker) lacksTarget() bool {
	if stranded := r.it.stranded; stranded != nil && stranded.why.Code == incident.NoTarget {
		return true
	}
	return decide.ReadyElsewhere(*r.it.Row, decide.LeverOf(nil, r.j.V6)) == 0
}

// addPoison warns of a message that may have ended the reader, and would end it again. Only a move reads the backout
// counts, so without one the advice names the symptom.
func (r *remarker) addPoison() {
	it := r.it
	var left journal.Left
	if job := r.j.lastRun(it); job != nil {
		left = job.Left
	}
	moveStepWarns := r.s.Movable && !r.s.Nowhere && left.Poison == 0 && !r.has(incident.ByHand, incident.ByHandDry)
	if n := left.BackedOut + left.Poison; n > 0 {
		ownStepSuffices := it.fault == incident.FaultCrashLoop || it.fault == incident.FaultGetDisabled
		if !moveStepWarns && !ownStepSuffices {
			r.add(remark{Code: incident.Poison, Count: n})
		}
		return
	}
	hasLostReader := it.HasNoReader() && r.j.LastReaderOf(it.Key.Queue) != nil
	wereAllRead := left.Unmovable() >= it.Waiting
	hasOtherCause := it.State == StateHeld || len(r.holds) > 0 ||
		r.has(incident.Drained, incident.Suspended, incident.ChannelDown, incident.TooLong, incident.CannotWrite, incident.DiskHangs, incident.NoConsent)
	r.addIf(hasLostReader && !wereAllRead && !hasOtherCause, incident.MayBePoison)
}
