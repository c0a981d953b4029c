package triage

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// Symptoms lists all faults that the daemon sees, whether or not they need a person.
func (j *Judgement) Symptoms() []incident.Symptom {
	out := findingSymptoms(j)
	if j.Standby {
		return out
	}
	out = append(out, channelSymptoms(j.QMgr, StalledChannels(&j.Facts))...)
	out = slices.Grow(out, j.Counts[GroupNeedsYou])
	counted := map[string]bool{}
	for _, it := range j.withFollowers() {
		isUnsampled := j.Runner.SampledAt.IsZero() && !goesOnWhileDown(j, it.Key)
		level := levelOf(j, it)
		hasFinding := it.Verdict == formula.Unknown && j.isTooSlowFor(it.Key.Situation)
		if level == "" || isUnsampled || isOutdated(j, it.Key) || hasFinding {
			continue
		}
		s := symptomOf(j, it, level)
		if it.isOfReaders() && level != incident.Standing {
			if counted[s.Item] { // several situations can watch one queue
				s.Waiting, s.BackedOut = 0, 0
			}
			if counted[s.Item] && !it.IsCustom() { // the timeline counts the moves of each formula rule
				s.Moved = 0
			}
			counted[s.Item] = true
		}
		out = append(out, s)
	}
	return out
}

// levelOf returns "" for an item without a fault.
func levelOf(j *Judgement, it *Item) incident.Level {
	switch {
	case it.Group == GroupNeedsYou:
		return incident.NeedsYou
	case it.Group == GroupUnknown, it.Group == GroupNoted, it.Group == GroupObserved:
		return incident.Standing
	case it.Group == GroupNormal, it.observes(), it.onlyInforms(), j.isUnusedReserve(it):
		return ""
	case it.Group == GroupHandled:
		return incident.Handled
	case it.hasOpened(), it.Waiting > 0 && hasRemedy(it.Rule):
		return incident.Pending
	}
	return ""
}

// subjectOf returns the subject under which an item's symptom is grouped.
func subjectOf(it *Item) incident.Subject {
	if it.fault == incident.FaultOverlooked {
		return incident.Subject{Kind: incident.KindRule, QMgr: it.Key.QMgr, Item: it.Key.Queue, Rule: longWait}
	}
	if it.IsCustom() {
		return incident.Subject{Kind: incident.KindRule, QMgr: it.Key.QMgr, Item: it.Key.Queue, Rule: it.Key.Situation}
	}
	return incident.Subject{Kind: incident.KindReaders, QMgr: it.Key.QMgr, Item: it.Key.Queue}
}

func bareSymptom(it *Item, level incident.Level) incident.Symptom {
	subject := subjectOf(it)
	return incident.Symptom{
		Kind: subject.Kind, QMgr: subject.QMgr, Item: subject.Item, Rule: subject.Rule, Level: level, Since: onsetOf(it), Late: it.Late, Runbook: it.Runbook(),
	}
}

func symptomOf(j *Judgement, it *Item, level incident.Level) incident.Symptom {
	if level != incident.Standing {
		return j.diagnosisOf(it).symptom
	}
	s := bareSymptom(it, level)
	switch {
	case it.Group == GroupUnknown:
		s.Kind = incident.KindUnknown
		s.Problem = "The state is unknown. " + j.describeUnknown(it).String()
	case it.IsCustom():
		s.Problem = j.Problem(it).String()
		if it.actionPhrases() != "" {
			s.Did = j.Response(it).String()
		}
	default:
		s.Problem = "Not served; the rule only observes."
	}
	return s
}

// onsetOf returns when an item's condition became true, or zero if the fault is not that of its condition.
func onsetOf(it *Item) time.Time {
	switch {
	case it.Phase == situations.Inactive, it.suspectLoops:
		return cmp.Or(it.Service.Failure.Since, it.Service.UnevenSince)
	case it.Opened.IsZero(), !it.Since.IsZero() && it.Since.Before(it.Opened):
		return it.Since
	}
	return it.Opened
}

// StateSince returns since when an item has had its state. An item that waits for clear_for is still open, although
// its verdict has changed.
func (it *Item) StateSince() time.Time {
	if it.Opened.IsZero() || it.State == StatePending || it.State == StateUnknown {
		return it.Since
	}
	return it.Opened
}

func describeCustom(j *Judgement, it *Item, s *incident.Symptom) {
	switch {
	case it.isOfReaders():
		s.Problem = describeRuleState(it).String()
	case it.Phase == situations.Open && it.Verdict != formula.Unknown: // the title has the rule and its state
		s.Problem = it.summary() + "."
	default:
		s.Problem = j.Problem(it).String()
	}
	if it.Phase == situations.Pending && s.Level == incident.Pending {
		s.Reader = incident.ReaderUnconfirmed
	}
	if it.State == StateUnknown && it.Opened.IsZero() {
		s.Reader = incident.ReaderUnmeasured
	}
	if it.aboutReaders {
		s.WaitS = knownWait(j, it)
	}
	s.CanWait = !it.aboutReaders && !it.isUrgent() && it.State != StateFailed
	if channel := it.stoppedChannel(); channel != nil {
		s.Partner, s.State = channel.RQMNAME, channel.STATUS
	}
	if it.Key.Item().Group == sample.GroupQMgr {
		s.Partner = j.QMgr
	}
}

// setAdvice replaces the usual next step of a symptom.
func setAdvice(s *incident.Symptom, advice Text) {
	s.Helps = advice.String()
	s.Commands = advice.commands()
}

// findingSymptoms returns the problems that no item has. The status has the standing ones in lists of its own.
func findingSymptoms(j *Judgement) []incident.Symptom {
	out := []incident.Symptom{}
	for _, f := range j.findings {
		s := incident.Symptom{Kind: f.kind.Code, Level: urgencyOf(f.kind), QMgr: j.QMgr, Problem: f.text.String()}
		setAdvice(&s, f.next)
		if len(f.alerts) > 0 {
			s.Since = f.alerts[0].StartsAt
		}
		switch code := f.kind.Code; {
		case code == catalog.Stalled, code == catalog.LateOnTheWay: // channelSymptoms has all of them
		case code == catalog.LostMove:
			s.Item, s.Late = itemOfAlert(&f.alerts[0]).Queue, true
			out = append(out, s)
		case code == catalog.PeerSilent:
			out = append(out, silentPeerSymptoms(j, s)...)
		case code == catalog.NoAnswer, code == catalog.SampleOverdue:
			out = append(out, connectionSymptom(j, s))
		case f.kind.IsWarning && f.needsYou():
			out = append(out, warningSymptoms(j, s)...)
		case f.needsYou():
			out = append(out, s)
		case code == catalog.Flapping:
			s.Level = incident.Standing
			out = append(out, s)
		}
	}
	return out
}

func urgencyOf(kind *catalog.Kind) incident.Level {
	if kind.IsUrgent() {
		return incident.NeedsYou
	}
	return incident.Warning
}

func silentPeerSymptoms(j *Judgement, s incident.Symptom) (out []incident.Symptom) {
	s.Kind, s.SeenFrom = incident.KindDaemon, j.QMgr
	setAdvice(&s, Text{Code(j.DoctorCommand()), Plain(cmdline.OnHostOf(j.QMgr) + " shows the cause.")})
	for _, p := range j.Peers {
		if p.State == PeerSilent {
			s.QMgr = p.QMgr
			s.Since = p.Since
			s.Problem = p.Text
			out = append(out, s)
		}
	}
	return out
}

func connectionSymptom(j *Judgement, s incident.Symptom) incident.Symptom {
	s.Kind = incident.KindConnection
	s.Since = cmp.Or(j.Runner.SampledAt, j.Started)
	s.Problem = cmp.Or(j.Runner.SampleErr, s.Problem)
	if j.Runner.SampleErr != "" {
		s.Did = describeLastLate(j)
	}
	if !incident.IsUnavailable(s.Problem) {
		return s
	}
	command := cmdline.Own("dspmq", "-m", j.QMgr)
	if j.OnIBM {
		command = cmdline.Shell("dspmq", "-m", j.QMgr)
	}
	setAdvice(&s, Text{Plain("On " + j.QMgr + "'s host, run "), Code(command), Plain(". Start " + j.QMgr + " if it has ended.")})
	return s
}

// warningSymptoms returns a symptom for each warning behind a finding. Warnings with the same alert are one problem.
func warningSymptoms(j *Judgement, s incident.Symptom) (out []incident.Symptom) {
	alert := catalog.KindOf(s.Kind).Alert
	for _, w := range j.Warnings {
		if w.Code == s.Kind || (alert != "" && catalog.KindOf(w.Code).Alert == alert) {
			s.Problem = Sentence(w.Text)
			s.Since = w.Since
			s.Partner = w.Partner
			if w.Next != "" {
				setAdvice(&s, warningStep(&w))
			}
			out = append(out, s)
		}
	}
	return out
}

func channelSymptoms(sender string, stalled []apitype.StalledChannel) (out []incident.Symptom) {
	for _, c := range stalled {
		s := incident.Symptom{
			Kind: incident.KindChannel, Level: urgencyOf(catalog.KindOf(catalog.Stalled)), QMgr: sender, Item: c.XmitQ, State: c.State,
			Late: c.Level == apitype.StallLate, Problem: c.Problem, Helps: c.Helps, Commands: c.Commands,
		}
		if c.Channel != "" {
			s.Item = sample.ChannelItem(c.Channel).String()
		}
		if c.Member != "" {
			s.QMgr = c.Member
			s.Partner = c.Member
			s.SeenFrom = sender
		}
		if len(c.Queues) > 0 {
			s.WaitS = &c.Queues[0].WaitS
		}
		out = append(out, s)
	}
	return out
}

// IncidentView returns the judgement for an incident.Tracker.
func IncidentView(j *Judgement) *incident.View {
	items := map[incident.Subject]*Item{}
	for _, it := range slices.Backward(j.withFollowers()) { // the worst item of a queue comes last
		items[subjectOf(it)] = it
	}
	return &incident.View{
		At: j.At, Symptoms: j.Symptoms(), IsCurrent: seesQueueManager(j),
		IsOver: func(s incident.Subject) bool { return isOver(j, s, items[s]) },
		RaisesAlert: func(s incident.Subject) bool {
			return j.Alertmanagers > 0 && items[s] != nil && items[s].mayAlert(j.Observe)
		},
	}
}

// isOver reports whether a subject without a symptom is seen to be well. Its item is nil if that is normal or gone.
func isOver(j *Judgement, s incident.Subject, it *Item) bool {
	if it != nil && it.Phase == situations.Open {
		return false
	}
	switch s.Kind {
	case incident.KindRule:
		return j.RuleNamed[s.Rule] != nil || s.Rule == longWait
	case incident.KindDaemon:
		return !slices.Contains(j.peersIn(PeerDrained), s.QMgr)
	case incident.KindReaders:
		row := j.Rows[s.Item]
		env, isSampled := EnvOf(row)
		hasPolled := isSampled && !slices.Contains(row.Missing, "LGETAGE") && time.Duration(env.LGETAGE)*time.Second < time.Minute
		return env.IPPROCS > 0 || (hasPolled && isWatchedForReaders(j, row))
	}
	return true
}

func isWatchedForReaders(j *Judgement, row *sample.Row) bool {
	ruleOf := situations.AvailabilityOf(j.Rules, j.QMgr)
	if ruleOf == nil { // the last such rule has been removed
		return false
	}
	rule := ruleOf(row)
	return rule != nil && rule.Served.Includes(j.At)
}
