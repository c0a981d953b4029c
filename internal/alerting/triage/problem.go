package triage

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Problem describes the problem of an item.
func (j *Judgement) Problem(it *Item) Text {
	isCauseKnown := it.fault == incident.FaultHeldGets || it.fault == incident.FaultGetDisabled || it.fault == incident.FaultTrigger ||
		it.fault == incident.FaultReturning
	switch {
	case it.IsCustom():
		return customProblem(j, it)
	case !it.Late:
		return withExpiryLimit(j.describeCondition(it), it)
	case it.Reason == "" && !isCauseKnown: // the rule has no verdict, or could not store it
		return slices.Concat(Text{Strong("Messages are late."), Plain(" " + j.describeWait(it) + ".")}, j.describeBacklog(it))
	case it.losesMessages():
		return append(Text{Strong("Messages are late."), Plain(" " + j.describeWait(it) + ". ")}, j.describeCondition(it)...)
	}
	return append(Text{Strong("Messages are late."), Plain(" ")}, j.describeCondition(it)...)
}

// Note names the reason why an item needs a person, in a few words.
func (it *Item) Note() string {
	switch {
	case it.State == StateUnknown:
		return "cannot be evaluated"
	case it.State == StateFailed:
		return "cannot " + PhraseOf(it.Action.Intent).Infinitive
	case it.hiddenFault() != nil && !it.Late:
		return it.hiddenFault().note
	case it.isRecovering() && it.Late:
		return "messages are late, and the reader is recovering"
	case it.hasNoBetterInstance():
		return cmp.Or(it.fault.Note(), "unserved") + ", and no other instance is better"
	case it.State == StateHeld:
		return blockReason(it)
	case it.stranded != nil:
		return wording.NumberOf(it.Waiting, "message") + " stranded (" + it.stranded.note() + ")"
	case it.Late:
		return "messages are late"
	case it.stray > 0:
		return wording.NumberOf(it.stray, "moved message") + " did not arrive"
	}
	return cmp.Or(it.fault.Note(), it.Key.Situation+" is open")
}

func blockReason(it *Item) string {
	if len(it.Action.Holds) == 0 {
		return strings.Join(it.Action.Held, ", ")
	}
	return strings.TrimSuffix(it.Action.Holds[0].Text, ".")
}

// withExpiryLimit explains why the rule acts before half of max_wait, unless the problem quotes the rule's own reason.
func withExpiryLimit(problem Text, it *Item) Text {
	if limit := it.Service.ExpiryLimit; limit != "" && !strings.Contains(problem.String(), limit) {
		return append(problem, Plain(" "+Sentence(limit)))
	}
	return problem
}

// describeWait compares the wait of a late item with its limit, without a full stop.
func (j *Judgement) describeWait(it *Item) string {
	if it.suspectLoops {
		return "A message has been backed out or released repeatedly for over " + yamlfile.FormatDuration(maxNormalAge)
	}
	if it.isUndone {
		return "Messages have waited for over " + yamlfile.FormatDuration(maxNormalAge) + ", and the lowering was undone"
	}
	if it.IsCustom() {
		return "Backed-out messages have stayed for over " + yamlfile.FormatDuration(maxNormalAge)
	}
	if it.losesMessages() {
		return "Messages expire unread after about " + yamlfile.FormatDuration(it.Service.ExpiringAfter)
	}
	return describeWait(j.LongestWait(it.ItemStatus), it.Rule.MaxWait)
}

func describeWait(wait, maxWait time.Duration) string {
	return "The oldest has waited " + yamlfile.FormatDuration(wait.Round(time.Second)) + ", and max_wait is " + yamlfile.FormatDuration(maxWait)
}

func (j *Judgement) describeCondition(it *Item) Text {
	reader := DescribeLastReader(j.LastReaderOf(it.Key.Queue))
	if reader == nil && it.HasNoReader() && it.Messages == 0 {
		reader = Text{Plain(" No sample has shown a reader. A reader that polls is noticed only when messages arrive.")}
	}
	problem := Text{Plain(cmp.Or(it.fault.Problem(j.QMgr), Sentence(it.Reason)))}
	switch it.fault {
	case incident.FaultUnknown:
		return j.describeUnknown(it)
	case incident.FaultHeldGets, incident.FaultFailing:
		return it.hiddenFault().problem
	case incident.FaultUneven, incident.FaultReturning, incident.FaultOver, incident.FaultRecovering:
		return problem
	case incident.FaultCatchingUp:
		return slices.Concat(problem, j.describeBacklog(it))
	case incident.FaultDoubtful, incident.FaultCrashLoop:
		return slices.Concat(problem, j.describeBacklog(it), reader)
	case incident.FaultTrigger:
		problem = Text{Plain(remark{Code: incident.BadTrigger, Detail: it.triggerFault()}.Statement())}
	case incident.FaultNoReader:
		problem = describeNoReader(it)
	default:
	}
	if problem.String() != "" {
		return slices.Concat(problem, j.describeBacklog(it), reader, describeReadersElsewhere(it.Row))
	}
	if it.Rule != nil && it.Rule.Description != "" {
		return Text{Plain(Sentence(it.Rule.Description))}
	}
	return Text{Plain("The condition is true: "), Code(FormulaOf(it.Rule)), Plain(".")}
}

// describeNoReader names the instance without a reader, because other instances of the queue may have one.
func describeNoReader(it *Item) Text {
	if row := it.Row; row != nil && len(row.Clusters) > 0 && (!row.InstancesKnown || slices.ContainsFunc(row.Instances, isRemote)) {
		return Text{Plain(it.fault.Problem(it.Key.QMgr))}
	}
	return Text{Plain("No application reads this queue.")}
}

func isRemote(in sample.Instance) bool { return !in.Local }

// describeReadersElsewhere names the other instances that their daemons report as served.
func describeReadersElsewhere(row *sample.Row) Text {
	var names []string
	for in := range cmp.Or(row, &sample.Row{}).OtherInstances() {
		if in.IsServed() && in.Peer.Fault == "" {
			names = append(names, in.QMgr)
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return Text{Plain(" The queue is served on " + wording.Series(slices.Compact(names)) + ".")}
}

// FormulaOf returns a situation's formula for display, without the entries of large tables, or "".
func FormulaOf(s *rule.Situation) string {
	if s == nil || s.Formula == nil {
		return ""
	}
	return wording.Formula(s.Formula.String())
}

// Sentence capitalizes a text and ends it with a full stop.
func Sentence(s string) string {
	s = strings.TrimSpace(s)
	if s == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(s)
	s = string(unicode.ToUpper(first)) + s[size:]
	if strings.ContainsAny(s[len(s)-1:], ".!?") {
		return s
	}
	return s + "."
}

func (j *Judgement) describeUnknown(it *Item) Text {
	if limit, isSlow := j.SlowSamples[it.Key.Situation]; isSlow {
		return Text{Plain("Each sample takes longer than " + wording.Duration(limit) + ", so its values are too old for the rule.")}
	}
	var unknown []string
	for _, name := range slices.Sorted(maps.Keys(it.Values)) {
		if it.Values[name] == nil {
			unknown = append(unknown, name)
		}
	}
	duration := ""
	if it.Blind {
		duration = " for 3 samples or more"
	}
	if len(unknown) == 0 {
		return Text{Plain("The rule could not be evaluated" + duration + ".")}
	}
	return Text{Code(strings.Join(unknown, ", ")), Plain(" has not been known" + duration + ".")}
}

// describeBacklog describes the messages that wait on a queue.
func (j *Judgement) describeBacklog(it *Item) Text {
	if _, ok := EnvOf(it.Row); !ok || !it.MessagesKnown || it.Messages == 0 {
		return nil
	}
	text := " " + wording.NumberOf(it.Messages, "message") + wording.Agree(it.Messages, " waits", " wait")
	if slices.Contains(j.FlowOf(it.Row).To, j.QMgr) && !j.Observe {
		text += ", and new ones can still arrive"
	}
	return Text{Plain(text + ".")}
}

// EnvOf returns the attributes of a queue, or false for any other row.
func EnvOf(row *sample.Row) (sample.Attributes, bool) {
	if row == nil {
		return sample.Attributes{}, false
	}
	env, ok := row.QueueAttrs()
	return env, ok
}

// DescribeLastReader returns a sentence about a reader, with a leading space. It returns nil for nil.
func DescribeLastReader(r *apitype.LastReader) Text {
	switch {
	case r == nil:
		return nil
	case r.Open:
		return Text{Plain(" It is open for input by "), Name(r.Who()), Plain(".")}
	}
	return Text{Plain(" The last reader was "), Name(r.Who()), Plain(", last seen at " + wording.Time(r.Seen) + ".")}
}
