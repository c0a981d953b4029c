package triage

import (
	"cmp"
	"slices"
	"strings"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
)

// QueueBrief is the top of a queue's page.
type QueueBrief struct {
	// Condition is "" if no rule watches the queue.
	Condition apitype.Condition
	// Good is set if the queue is normal, and no rule of it is known to be unable to work.
	Good bool
	// Summary is one short sentence.
	Summary             string
	Problem, Did, Helps Text
	Step                Step

	status apitype.QueueStatus
}

// Step is the one thing in the console that helps most. The page offers it as its first button.
type Step struct {
	Kind StepKind
	// To is the address of a StepChange or StepElsewhere, relative to the root of its console.
	To string
	// At is the member of a StepElsewhere.
	At Place
}

// StepKind is the kind of a Step.
type StepKind int

// The kinds of a Step.
const (
	StepNone      StepKind = iota
	StepChange             // a change that an operator confirms in the console
	StepReaders            // the help lies with the application; the page names it
	StepCause              // the item's page shows the cause
	StepElsewhere          // another member's console
)

// BriefOn describes a local queue. A local problem that needs a person comes first, then one on another member, and
// then whatever else is not normal. heldOn lists the members that have a hold on the queue.
func (s *Site) BriefOn(j *Judgement, queue string, heldOn []string) QueueBrief {
	items := j.Find(func(it *Item) bool { return it.Key.Queue == queue })
	row := cmp.Or(s.rowNamed[queue], &siteRow{QueueRecord: apitype.QueueRecord{Queue: queue, Condition: apitype.ConditionNormal}})
	var b QueueBrief
	switch {
	case len(items) > 0 && items[0].State != StateNormal && !items[0].Benign:
		b = briefOfItem(j, items[0])
	case len(items) > 0:
		b = briefOfNormalQueue(j, row, heldOn)
	default:
		b.Summary = "No rule watches this queue on " + j.QMgr + "."
	}
	isUrgentHere := len(items) > 0 && items[0].Group == GroupNeedsYou
	b.addOthers(s.problemsOf(row), isUrgentHere)
	b.Helps = s.WidenAdvice(b.Helps, cmp.Or(b.Step.At.QMgr, j.QMgr))
	b.status = row.Status
	return b
}

func briefOfItem(j *Judgement, it *Item) QueueBrief {
	b := QueueBrief{Condition: conditionOf(it), Summary: summaryOf(j, it), Problem: j.Problem(it), Did: j.Response(it), Helps: j.Advice(it)}
	b.Step = changeIn(b.Helps)
	switch {
	case b.Step.Kind == StepChange:
	case it.State == StateFailed, it.State == StateUnknown:
		b.Step.Kind = StepCause
	case it.Late, it.isUnserved(), it.isUneven(), it.hiddenFault() != nil, it.Waiting > 0, it.overlookedWait > 0:
		b.Step.Kind = StepReaders
	case it.Group == GroupNeedsYou:
		b.Step.Kind = StepCause
	}
	return b
}

// changeIn returns the first change in the console to which advice links, or no step.
func changeIn(advice Text) Step {
	for _, s := range advice {
		if s.Kind == LinkSpan && strings.HasPrefix(s.To, "change/") {
			return Step{Kind: StepChange, To: s.To}
		}
	}
	return Step{}
}

// summaryOf states the problem of an item in one short sentence.
func summaryOf(j *Judgement, it *Item) string {
	text := summarizeCondition(it)
	switch {
	case it.observes():
		text += "; its rule only observes"
	case j.Observe:
		text += "; situationd only observes"
	case it.Group == GroupHandled && it.aboutReaders && len(loweredBy(j, it)) > 0 && j.IsLowered(it.Key.Queue):
		text += "; situationd has lowered the instance"
	}
	return text + "."
}

func summarizeCondition(it *Item) string {
	qmgr := it.Key.QMgr
	isOwnCondition := it.IsCustom() && !it.cannotBeRead() && it.fault != incident.FaultOverlooked && it.fault != incident.FaultFull
	switch {
	case it.Late:
		return "Messages are late on " + qmgr
	case it.State == StateUnknown:
		return incident.FaultUnknown.Summary(qmgr)
	case it.State == StateFailed:
		return "An action fails on " + qmgr
	case isOwnCondition, it.fault == incident.FaultOther:
		return it.Key.Situation + " is " + it.Phase.String() + " on " + qmgr
	case it.hiddenFault() != nil:
		return "On " + qmgr + ", " + it.hiddenFault().note
	}
	return it.fault.Summary(qmgr)
}

// briefOfNormalQueue describes a queue whose local items are all normal.
func briefOfNormalQueue(j *Judgement, row *siteRow, heldOn []string) QueueBrief {
	b := QueueBrief{Condition: apitype.ConditionNormal}
	hold := decide.StrictestHold(j.Holds, row.Queue, j.Rows[row.Queue], j.At)
	switch {
	case !seesQueueManager(j):
		b.Condition = apitype.ConditionUnknown
		b.Summary = "The state on " + j.QMgr + " is unknown."
	case hold != nil:
		b.Summary = summarizeHold(row, append([]string{j.QMgr}, heldOn...))
		b.Problem = Text{Plain("situationd would not act if the reader failed. "), Name(Sentence(hold.SentenceFor(row.Queue)))}
		b.Helps = stepsFor(j, row.Queue, holdRemark(j, hold))
		b.Step = changeIn(b.Helps)
	case len(heldOn) > 0 && row.Reason == apitype.ReasonOnHold:
		b.Summary = summarizeHold(row, heldOn)
		b.Problem, b.Helps = peerText(Sentence(row.Detail)), peerText(row.Fix)
	case row.worstElsewhere() != nil:
		in := row.worstElsewhere()
		b.Condition = in.Condition
		b.Summary = summarizeElsewhere(in)
		b.Step = Step{Kind: StepElsewhere, At: in.Place, To: QueuePath(row.Queue)}
	case row.Condition != apitype.ConditionNormal:
		b.Condition = row.Condition
		b.Summary = "Messages wait for a channel."
	case row.state == rating.Unprotected, row.Reason == apitype.ReasonOnHold:
		b.Summary = "The queue is " + row.ProtectionText() + "."
		b.Problem, b.Helps = peerText(Sentence(row.Detail)), peerText(Sentence(row.Fix))
	case row.isOnlyObserved(), j.Observe:
		b.Summary = "The queue is only observed."
	case slices.ContainsFunc(row.reports, func(r instanceReport) bool { return hasUnknownWait(r.instance) && !lacksReader(r.instance) }):
		b.Summary = "The queue has readers; it is unknown how long its messages have waited."
	case row.Guarded:
		b.Summary = "The queue is " + row.Protection.Phrase() + row.Reason.Note() + "."
		b.Good = row.Protection != apitype.NotProtected
	default:
		b.Summary = "The queue is ok."
		b.Good = true
	}
	return b
}

// summarizeHold names the members that have a hold. It adds a problem elsewhere, which the hold must not hide.
func summarizeHold(row *siteRow, qmgrs []string) string {
	const maxNamed = 4
	slices.Sort(qmgrs)
	text := "The queue is on hold on " + wording.List(slices.Compact(qmgrs), maxNamed) + "."
	if in := row.worstElsewhere(); in != nil {
		text += " " + summarizeElsewhere(in)
	}
	return text
}

// summarizeElsewhere states the condition of another member's instance in one short sentence.
func summarizeElsewhere(in *apitype.InstanceRecord) string {
	switch in.Condition {
	case apitype.ConditionLate:
		return "Messages are late on " + in.QMgr + "."
	case apitype.ConditionNeedsYou:
		return "The instance on " + in.QMgr + " needs you."
	case apitype.ConditionHandled:
		return "situationd has handled an outage on " + in.QMgr + "."
	case apitype.ConditionPending:
		return "A change is pending on " + in.QMgr + "."
	case apitype.ConditionObserved:
		return "The instance on " + in.QMgr + " has a problem; its rule only observes."
	default:
		return "The state on " + in.QMgr + " is unknown."
	}
}

// worstElsewhere returns the worst instance on another queue manager, or nil if all are normal.
func (q *siteRow) worstElsewhere() *apitype.InstanceRecord {
	i := slices.IndexFunc(q.Instances, func(in apitype.InstanceRecord) bool {
		return !in.Local && in.Condition != apitype.ConditionNormal && !slices.Contains(q.unasked, in.QMgr)
	})
	if i < 0 {
		return nil
	}
	return &q.Instances[i]
}

// queueProblem is a problem of a queue that does not lie with the local instance.
type queueProblem struct {
	SiteProblem
	condition apitype.Condition
	summary   string
}

// problemsOf lists the stalled channels and the other instances of a queue that need a person, worst first.
func (s *Site) problemsOf(row *siteRow) (out []queueProblem) {
	for i := range s.Stalled {
		c := &s.Stalled[i]
		for _, q := range c.Queues {
			if q.Queue == row.Queue && q.Late {
				problem := SiteProblem{Place: c.Place, Problem: c.Problem, Helps: c.Helps}
				out = append(out, queueProblem{problem, apitype.ConditionLate, "Messages are late on a transmission queue of " + c.QMgr + "."})
			}
		}
	}
	for _, p := range s.Problems {
		if p.Item != row.Queue || p.Local {
			continue
		}
		there := apitype.InstanceRecord{Place: p.Place, Condition: apitype.ConditionNeedsYou}
		if slices.ContainsFunc(row.Instances, func(in apitype.InstanceRecord) bool {
			return in.QMgr == p.QMgr && in.Condition == apitype.ConditionLate
		}) {
			there.Condition = apitype.ConditionLate
		}
		out = append(out, queueProblem{p, there.Condition, summarizeElsewhere(&there)})
	}
	slices.SortStableFunc(out, func(x, y queueProblem) int { return cmp.Compare(x.condition.Rank(), y.condition.Rank()) })
	return out
}

// addOthers makes the worst problem elsewhere the subject, unless the local instance needs a person too. It names the
// places of the remaining problems.
func (b *QueueBrief) addOthers(problems []queueProblem, isUrgentHere bool) {
	if len(problems) > 0 && !isUrgentHere {
		p := &problems[0]
		*b = QueueBrief{Condition: p.condition, Summary: p.summary, Problem: peerText(p.Problem), Did: peerText(p.Did), Helps: peerText(p.Helps)}
		b.Step = Step{Kind: StepElsewhere, At: p.Place}
		if p.Item != "" { // a gateway has no page of the queue
			b.Step.To = QueuePath(p.Item)
		}
		problems = problems[1:]
	}
	var places []string
	for i := range problems {
		if !slices.Contains(places, problems[i].QMgr) {
			places = append(places, problems[i].QMgr)
		}
	}
	if len(places) > 0 {
		b.Problem = append(b.Problem, Plain(" The queue also needs you on "), Name(wording.Series(places)), Plain("."))
	}
}

func peerText(sentence string) Text {
	if sentence == "" {
		return nil
	}
	return Text{Name(sentence)}
}

// Class returns the CSS class of the summary.
func (b *QueueBrief) Class() string {
	switch {
	case b.Good:
		return "good"
	case b.Condition == "", b.Condition == apitype.ConditionNormal && len(b.Problem) == 0,
		b.Condition == apitype.ConditionObserved && b.status == apitype.QueueOK:
		return "normal"
	case b.Condition == apitype.ConditionNormal:
		return "warn"
	}
	return b.Condition.Class()
}

// QueueRule is a rule that watches a queue.
type QueueRule struct {
	Situation string `json:"situation"`
	Observes  bool   `json:"observes"`
	// Effect states the rule's actions in one sentence.
	Effect string `json:"effect"`
	// Remarks describe the keys early and backed_out.
	Remarks []string `json:"remarks"`
}

// RulesOf describes the rules that watch a local queue, the acting ones first.
func RulesOf(j *Judgement, queue string) []QueueRule {
	out := []QueueRule{}
	for _, it := range j.Find(func(it *Item) bool { return it.Key.Queue == queue && it.Rule != nil }) {
		r := QueueRule{Situation: it.Key.Situation, Observes: it.observes() || j.Observe, Remarks: []string{}}
		r.Effect = describeEffect(it.Rule, r.Observes)
		for _, remark := range MoveRemarks(it.Rule) {
			r.Remarks = append(r.Remarks, Sentence(remark))
		}
		out = append(out, r)
	}
	slices.SortFunc(out, func(x, y QueueRule) int {
		return cmp.Or(falseFirst(x.Observes, y.Observes), cmp.Compare(x.Situation, y.Situation))
	})
	return out
}

func describeEffect(rule *rule.Situation, observes bool) string {
	plan := wording.Series(PlanPhrases(rule))
	when := "When its condition is true"
	switch {
	case rule.IsAvailability():
		when = "When the instance is not served"
	case rule.IsPlanned():
		when = "At its planned times"
	}
	text := when + ", situationd will " + plan + "."
	switch {
	case plan == "":
		text = "It has no action."
	case observes && len(ActionPhrases(rule)) > 0:
		text = "It changes nothing. If it acted, it would " + wording.Series(ActionPhrases(rule)) + "."
	}
	if rule.MaxWait > 0 {
		text += " max_wait is " + yamlfile.FormatDuration(rule.MaxWait) + "."
	}
	return text
}
