package triage

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// remarker adds the remarks to the symptom of one item.
type remarker struct {
	j     *Judgement
	it    *Item
	s     *incident.Symptom
	holds []decide.PersonHold // on the item
}

func (r *remarker) add(list ...remark) { r.s.Remarks = append(r.s.Remarks, list...) }

func (r *remarker) addIf(applies bool, code incident.Code) {
	if applies {
		r.add(remark{Code: code})
	}
}

func (r *remarker) has(codes ...incident.Code) bool {
	return slices.ContainsFunc(r.s.Remarks, func(m remark) bool { return slices.Contains(codes, m.Code) })
}

func (r *remarker) onlyObserves() bool { return r.j.Observe || r.it.observes() }

// addCauses adds the findings that the state of the readers does not show.
func (r *remarker) addCauses() {
	it, s := r.it, r.s
	if it.Row == nil || it.fault == incident.FaultUnknown || it.Group == GroupNoted || it.fault == incident.FaultOver {
		return
	}
	if isFull(it.Row) {
		r.add(remark{Code: incident.Full})
		r.addIf(it.fault != incident.FaultFull, incident.RaiseDepth)
	}
	if isUnread := it.isClosed() && it.Messages > 0; it.fault == incident.FaultTrigger || (isUnread && it.triggerFault() != "") {
		r.add(remark{Code: incident.BadTrigger, Detail: it.triggerFault()})
	}
	if !it.isOfReaders() {
		r.addIf(it.Row.GetDisabled(), incident.GetDisabled)
		return
	}
	if it.fault == incident.FaultBehind {
		r.addIf(it.Service.Polls, incident.MayCrash)
		r.addIf(!it.Service.Polls && s.BackedOut > 0, incident.MayFail)
	}
	r.addIf(it.fault == incident.FaultStalled && s.Waiting == 0 && len(s.To) > 0, incident.Untested)
	r.addIf(it.Service.Overran, incident.Overran)
	r.addIf(it.Service.Overran && it.HasNoReader(), incident.MayBeBlocked)
	r.addClientCauses()
	if reader := r.j.LastReaderOf(s.Item); reader != nil && it.Group == GroupNeedsYou && !it.isRecovering() {
		code := incident.LastReader
		if reader.Open {
			code = incident.OpenReader
		}
		r.add(remark{Code: code, Detail: reader.Who()})
	}
}

// addClientCauses adds the reasons why a reader can be missing although its application runs.
func (r *remarker) addClientCauses() {
	last := r.j.LastReaderOf(r.s.Item)
	wasClient := last != nil && last.Host != ""
	switch {
	case !r.it.HasNoReader():
	case r.j.RefusedLogin != "" && (wasClient || last == nil):
		r.add(remark{Code: incident.RefusedLogin, Detail: r.j.RefusedLogin})
	case wasClient && !r.it.Service.Overran:
		r.add(remark{Code: incident.MayHaveLeft})
	}
}

// addWork adds the changes that are in force now, and the other actions that the item's rule has finished.
func (r *remarker) addWork() {
	if r.onlyObserves() {
		return
	}
	r.addLevers()
	r.addIf(r.it.isUndone, incident.Undone)
	r.addIf(r.it.needsActAgain(), incident.ActAgain)
	for i, done := range r.j.Actions.Finished[r.it.Key] {
		r.addFinished(strconv.Itoa(i), done)
	}
	switch job := ownRun(r.j, r.it); {
	case job == nil:
	case job.State == actions.RunMoving && r.j.DiskHangs: // the run stands still
	case job.State == actions.RunMoving && job.Remaining > 0:
		r.add(remark{Code: incident.Moving, Count: job.Remaining, Detail: describeTimeLeft(job)})
	case r.s.Moved == 0 && !r.it.isOfReaders():
		r.add(remark{Code: incident.MovedNone, Detail: job.Reason})
	}
}

func describeTimeLeft(job *actions.Job) string {
	if job.Rate <= 0 {
		return ""
	}
	seconds := float64(job.Remaining) / job.Rate
	return "about " + wording.Duration(time.Duration(seconds*float64(time.Second))) + " left"
}

// addLevers adds the lowered values, and where new messages go.
func (r *remarker) addLevers() {
	levers := slices.DeleteFunc(loweredBy(r.j, r.it), func(s *decide.Standing) bool { return !protection.IsLever(s.Attr) || r.isOnlyClaimed(s) })
	for _, s := range levers {
		switch value := presentValue(r.j, r.it.Row, s.Attr); {
		case !slices.Contains(queueLevers, s.Attr) || r.it.Key.Item().Group != sample.GroupQueue:
			r.add(remark{Code: incident.Ran, Name: s.Attr, Detail: cmp.Or(PhraseOf(s.Action).Past, "Changed "+s.Attr)})
		case value != "" && value != s.After && s.At.Before(r.j.Sample.At):
			r.add(remark{Code: incident.Present, Name: s.Attr + "(" + value + ")"})
		default:
			r.add(remark{Code: incident.Set, Name: s.Attr + "(" + s.After + ")"})
		}
	}
	if len(levers) == 0 {
		return
	}
	r.addIf(levers[0].Repeated, incident.Repeated)
	r.addFlow()
	awaitsReader := r.it.State == StateHandled && r.it.isUnserved() && !r.it.isRecovering()
	isHeld := len(r.holds) > 0 && !r.holds[0].AllowRestore // the strictest is the first
	r.addIf(awaitsReader && levers[0].Claimed && !isHeld, incident.Restores)
	r.addIf(awaitsReader && levers[0].Claimed && isHeld, incident.StaysLowered)
}

// isOnlyClaimed reports whether a value is listed although its change has not succeeded yet. The claim is stored first.
func (r *remarker) isOnlyClaimed(s *decide.Standing) bool {
	isUnderWay := s.Action == "" && verbOf(r.it.Action.Intent).Attr() == s.Attr
	return isUnderWay && presentValue(r.j, r.it.Row, s.Attr) != s.After
}

func (r *remarker) addFlow() {
	flow := r.j.FlowOf(r.it.Row)
	cutOff := slices.DeleteFunc(slices.Clone(flow.Unsure), func(qmgr string) bool { return slices.Contains(flow.To, qmgr) })
	if slices.Contains(flow.To, r.j.QMgr) && len(cutOff) > 0 { // the channel may be down only from here
		r.add(remark{Code: incident.CutOff, Member: wording.Series(cutOff)})
	} else {
		r.s.To, r.s.Bound = flow.To, flow.Bound
		r.s.Bypasses = flow.Bypasses
	}
	for in := range cmp.Or(r.it.Row, &sample.Row{}).OtherInstances() {
		if in.Peer.Fault != "" && slices.Contains(flow.To, in.QMgr) {
			r.add(faultRemark(in))
		}
	}
	if len(flow.Namesakes) > 0 {
		r.add(remark{Code: incident.Namesake, Member: wording.Series(flow.Namesakes)})
	}
	isNoTarget := func(qmgr string) bool { return !slices.Contains(flow.To, qmgr) && !slices.Contains(cutOff, qmgr) }
	if silent := slices.DeleteFunc(append(r.j.peersIn(PeerSilent), r.j.peersIn(PeerBlind)...), isNoTarget); len(silent) > 0 {
		r.add(remark{Code: incident.NotConfirmed, Member: wording.Series(silent)})
	}
}

func faultRemark(in *sample.Instance) remark {
	return remark{Code: incident.Faulty, Member: in.QMgr, Name: in.Peer.Fault.Clause()}
}

// addFinished adds an action of a custom rule. A change that is not among the lowered values may have been undone, so
// the present value stands for it.
func (r *remarker) addFinished(place string, done actions.Finished) {
	if done.Action == "" || r.j.hasLowered(r.it, done.Action) {
		return
	}
	attr, phrase := verbOf(done.Action).Attr(), PhraseOf(done.Action)
	wasLowering := func(a rule.Action) bool { return a.String() == done.Action && (a.Lowest() || a.Claim) }
	switch value := presentValue(r.j, r.it.Row, attr); {
	case done.Skipped != "":
		r.add(remark{Code: incident.Ran, Name: place, Detail: "Did not " + phrase.Infinitive + ": " + done.Skipped})
	case value != "":
		r.add(remark{Code: incident.Present, Name: attr + "(" + value + ")"})
	case r.it.Rule == nil || !slices.ContainsFunc(r.it.Rule.Actions, wasLowering):
		r.add(remark{Code: incident.Ran, Name: place, Detail: phrase.Past})
	}
}

var queueLevers = []string{sample.AttrPut, "CLWLRANK", "CLWLPRTY"}

// presentValue returns the newest known value of a queue's lever, or "".
func presentValue(j *Judgement, row *sample.Row, attr string) string {
	env, isQueue := EnvOf(row)
	if !isQueue || slices.Contains(row.Missing, attr) {
		return ""
	}
	if change := j.Actions.Changed[row.Queue]; !change.At.Before(j.Sample.At) {
		if i := slices.IndexFunc(change.Values, func(v decide.Value) bool { return v.Attr == attr }); i >= 0 {
			return change.Values[i].Value
		}
		return "" // an earlier change since the sample may have set it
	}
	switch attr {
	case sample.AttrPut:
		return env.PUT
	case "CLWLRANK":
		return strconv.Itoa(env.CLWLRANK)
	case "CLWLPRTY":
		return strconv.Itoa(env.CLWLPRTY)
	}
	return ""
}

// concernsMoves reports whether the moves off an item's queue belong to its incident.
func concernsMoves(it *Item) bool {
	return it.hasOpened() && (it.isOfReaders() || movesMessages(it.Rule))
}

// ownRun returns the last run on an item's queue, unless the item's rule has nothing to do with it.
func ownRun(j *Judgement, it *Item) *actions.Job {
	if !concernsMoves(it) {
		return nil
	}
	return j.lastRun(it)
}

// loweredBy returns the lowered values of an item. A custom rule does not report the work of other rules.
func loweredBy(j *Judgement, it *Item) []*decide.Standing {
	isOfOthers := func(s *decide.Standing) bool { return it.IsCustom() && !slices.Contains(s.Rules, it.Key.Situation) }
	return slices.DeleteFunc(slices.Clone(j.LoweredOn[it.Key.Queue]), isOfOthers)
}

// hasLowered reports whether an action's value is already set. The second stage of an outage repeats that
// action.
func (j *Judgement) hasLowered(it *Item, action string) bool {
	return slices.ContainsFunc(loweredBy(j, it), func(s *decide.Standing) bool { return s.Action == action })
}
