package triage

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
)

// Headline states whether anything needs a person.
type Headline struct {
	// Good is set only if no problem needs a person, no message waits on an unserved instance, every acting rule can
	// work, and nothing is unknown.
	Good bool   `json:"good"`
	Text string `json:"text"`
	More string `json:"more"`
	// NeedYou counts the problems that need a person: items, notices, and other instances of the queues.
	NeedYou int `json:"need_you"`
	// Idle is set if the only reason against Good is that no rule watches anything.
	Idle bool `json:"idle,omitempty"`
	// Unprotected is set if the only reason against Good is that an acting rule cannot work.
	Unprotected bool `json:"unprotected,omitempty"`
}

// Class returns the CSS class of the headline.
func (h Headline) Class() string {
	switch {
	case h.Good:
		return "good"
	case h.NeedYou > 0:
		return "open"
	}
	return "warn"
}

// NeedYou counts the problems that need a person.
func (j *Judgement) NeedYou() int {
	n := j.Counts[GroupNeedsYou] + len(j.Elsewhere)
	for _, found := range j.findings {
		if found.needsYou() {
			n++
		}
	}
	return n
}

// Headline returns the conclusion about the whole daemon.
func (j *Judgement) Headline() Headline { return headlineOf(j, ownIncidents(j)) }

// ownIncidents returns the incidents that the daemon knows without asking another member.
func ownIncidents(j *Judgement) []incident.Incident {
	list, _ := incident.Group(append(j.Symptoms(), hearsaySymptoms(j.Elsewhere)...))
	return list
}

// headlineOf returns the daemon's headline, followed by the titles of some incidents.
func headlineOf(j *Judgement, incidents []incident.Incident) Headline {
	titles := joinSentences(incident.Summary(incidents))
	more := func(others ...string) string {
		return strings.TrimSpace(strings.Join(slices.Concat([]string{titles}, others, describeUnknowns(j)), " "))
	}
	h := Headline{NeedYou: j.NeedYou()}
	waiting, doubt := waitingUnserved(j.Items), j.doubt()
	switch {
	case j.Standby:
		h.Text, h.More = j.QMgr+" is active on another host", "This daemon is on the standby host. Only the daemon on the active host knows the state of the queues."
		return h
	case j.stoppedAfterDrain():
		h.Text = j.QMgr + " is drained, and does not answer"
		h.More = "When the queue manager runs again, resume it with " + cmdline.For(j.QMgr, "drain", "--undo") + "."
		return h
	case j.Runner.SampledAt.IsZero():
		h.Text, h.More = "Not sampled yet", "situationd has not reached "+j.QMgr+" since it started."
		return h
	case j.sampleWaitsForDisk():
		h.Text, h.More = "The daemon of "+j.QMgr+" waits for its disk", describeStaleData(j)
		return h
	case j.Runner.SampleErr != "" || j.SampleIsLate():
		h.Text, h.More = j.QMgr+" does not answer", describeStaleData(j)
		return h
	case h.NeedYou > 0:
		h.Text = describeNeed(h.NeedYou)
	case waiting > 0:
		h.Text = wording.NumberOf(waiting, "message") + wording.Agree(waiting, " waits", " wait") + " for a reader"
		h.More = "situationd is still checking or moving them."
		return h
	case len(j.WaitingOn) > 0:
		h.Text, h.More = "Messages wait for a reader on "+wording.Series(j.WaitingOn), "situationd is still checking or moving them."
		return h
	case len(j.Stalls) > 0:
		h.Text = describeStalls(j.Stalls)
	case j.Way != nil && len(j.Way.Refusals) > 0: // also on a gateway, which watches nothing else
		h.Text = "The cluster transmission queues cannot be seen"
	case j.Drain.InEffect():
		h.Text = j.QMgr + " is drained"
	case len(j.Runner.Items)+j.OmittedItems == 0:
		h.Text, h.More = "Nothing is watched", "No rule matches anything on "+j.QMgr+"."
		h.Idle = len(missingChecks(j.Checks)) == 0
		if j.HasPeers {
			if absent := j.absentQueues(); len(absent) > 0 {
				h.More += " It has rules for " + wording.List(absent, 5) + ", but no instance."
			}
			h.More += " " + cmdline.Own("status", "--site") + " shows the other members."
		}
		return h
	case doubt != "":
		h.Text = doubt
	case len(unprotectedQueues(&j.Facts)) > 0:
		text, reason := describeBrokenRules(j)
		return Headline{Text: text, More: more(reason), Unprotected: true}
	case len(missingChecks(j.Checks)) > 0: // the checks run only without a connection, and no sample has failed yet
		return Headline{Text: "situationd is not connected to " + j.QMgr, More: more(Sentence(missingChecks(j.Checks)[0].Text))}
	case len(reminders(j)) > 0:
		return Headline{Good: true, Text: nothingUrgent, More: more(describeReminders(j.QMgr, reminders(j)) + ".")}
	default:
		h.Good, h.Text = true, AllIsWell
	}
	h.More = more()
	if h.More == "" && h.Good {
		h.More = "situationd has watched " + j.QMgr + " for " + wording.Duration(j.At.Sub(j.Started)) + "."
	}
	return h
}

// AllIsWell is the best headline.
const AllIsWell = "Nothing needs you"

// nothingUrgent replaces AllIsWell while an alert asks for a step that can wait.
const nothingUrgent = "Nothing is urgent"

func describeReminders(qmgr string, titles []string) string {
	return qmgr + " has " + wording.Agree(len(titles), "a warning: ", "warnings: ") + wording.List(titles, maxNamedQueues)
}

// missingChecks returns the requirements without which the daemon cannot work.
func missingChecks(checks []apitype.Check) []apitype.Check {
	return slices.DeleteFunc(slices.Clone(checks), func(c apitype.Check) bool { return c.State != apitype.CheckMissing })
}

// absentQueues returns the queues that rules name and this queue manager lacks.
func (j *Judgement) absentQueues() []string {
	if j.Rules == nil {
		return nil
	}
	return rule.AbsentQueues(j.Rules.Unfound(j.Sample))
}

// doubt returns the reason why the daemon cannot be sure that there is no problem, or "".
func (j *Judgement) doubt() string {
	silent := j.peersIn(PeerSilent)
	blind := j.peersIn(PeerBlind)
	observing := j.peersIn(PeerObserves)
	switch {
	case len(silent) > 0:
		return describeSilence(silent)
	case len(blind) > 0:
		return wording.Series(blind) + wording.Agree(len(blind), " does not answer its daemon", " do not answer their daemons")
	case j.Observe:
		return "situationd only observes"
	case len(observing) > 0:
		return daemonsOf(observing) + wording.Agree(len(observing), " only observes", " only observe")
	case j.Counts[GroupUnknown] > 0:
		return "Not everything is known"
	}
	return ""
}

// waitingUnserved counts the messages that wait on unserved or doubtful instances.
func waitingUnserved(items []*Item) (messages int) {
	byQueue := map[string]int{} // an alias and its base queue have the same messages
	for _, it := range items {
		if it.Waiting > 0 {
			byQueue[cmp.Or(it.Row.Base, it.Key.Queue)] = it.Waiting
		}
	}
	for n := range maps.Values(byQueue) {
		messages += n
	}
	return messages
}

// describeBrokenRules names the queues whose acting rules cannot work, with the reason of the first. Only a rule about
// readers protects.
func describeBrokenRules(j *Judgement) (text, reason string) {
	queues := unprotectedQueues(&j.Facts)
	var all, broken, guarded []string
	for _, p := range queues {
		all = append(all, p.Queue)
		gap := mainGap(p)
		if followsOutage(gap, surveyOthers(j.Rows[p.Queue]).out > 0) {
			continue
		}
		broken = append(broken, p.Queue)
		if isGuarded(p) {
			guarded = append(guarded, p.Queue)
		}
		if gap != nil && reason == "" {
			reason = "The rule of " + p.Queue + " cannot work: " + gap.Text + "."
		}
	}
	if len(broken) == 0 {
		return describeNoSpare(all), Sentence(mainGap(queues[0]).Text)
	}
	return cmp.Or(describeUnprotected(guarded), "A rule of "+wording.Series(broken)+" cannot work"), reason
}

func joinSentences(sentences []string) string {
	if len(sentences) == 0 {
		return ""
	}
	return strings.Join(sentences, ". ") + "."
}

// describeUnknowns returns the sentences about the gaps in the daemon's knowledge.
func describeUnknowns(j *Judgement) (out []string) {
	if n := j.Counts[GroupUnknown]; n > 0 {
		out = append(out, "The state of "+wording.NumberOf(n, "object")+" is unknown.")
	}
	if len(j.Unreported) > 0 {
		out = append(out, "The state of the instances on "+wording.Series(j.Unreported)+" is unknown here: no daemon reports it.")
	}
	return out
}
