package console

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/wording"
)

// Headline states whether anything needs a person.
type Headline struct {
	// Good is set only if the sample is fresh, no problem needs a person, and no message waits on an unserved instance.
	Good bool   `json:"good"`
	Text string `json:"text"`
	More string `json:"more"`
	// NeedYou counts the problems that need a person: items, notices, and other instances of the queues.
	NeedYou int `json:"need_you"`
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

// maxConcerns limits the problems that Attention lists.
const maxConcerns = 50

// Attention returns the overview's conclusion, for the status.
func (c *Console) Attention() *httpapi.Attention {
	snap := c.snapshots.judge(c.source.BriefFacts())
	h := snap.headline()
	out := &httpapi.Attention{
		Good: h.Good, Headline: h.Text, More: h.More, NeedYou: h.NeedYou - len(snap.Elsewhere), Elsewhere: len(snap.Elsewhere),
		Problems: []httpapi.Concern{},
	}
	for _, n := range snap.notices() {
		if n.NeedsYou {
			out.Problems = append(out.Problems, httpapi.Concern{QMgr: snap.QMgr, Note: strings.ToLower(n.Title), Problem: n.Text.String()})
		}
	}
	for _, it := range snap.items[:min(snap.counts[GroupNeedsYou], maxConcerns)] {
		p := snap.problemOf(it)
		out.Problems = append(out.Problems, httpapi.Concern{
			QMgr: p.QMgr, Item: p.Item, Situation: p.Situation, Note: it.note(),
			Problem: p.Problem.String(), Did: strings.TrimSpace(p.ActionTaken.String()), Helps: p.Advice.String(),
		})
	}
	out.Problems = append(out.Problems, snap.Elsewhere...)
	out.Problems = out.Problems[:min(len(out.Problems), maxConcerns)]
	return out
}

// NeedsPerson returns a note for each queue whose local instance needs a person. Peers poll often, so they share a
// result for a moment. The map must not be modified.
func (c *Console) NeedsPerson() map[string]string { return c.snapshots.notesByQueue() }

// note names the reason why an item needs a person, in a few words.
func (it *judgedItem) note() string {
	switch {
	case it.state == StateUnknown:
		return "cannot be evaluated"
	case it.state == StateFailed:
		return "cannot " + phraseOf(it.action.Intent).infinitive
	case it.hasNoBetterInstance():
		return string(it.Service.State) + ", and no other instance is better"
	case it.state == StateHeld:
		return blockReason(it)
	case it.stranded != nil:
		why, _, _ := strings.Cut(it.stranded.why, ";") // a remedy may follow
		return pluralize(it.waiting, "message") + " stranded (" + why + ")"
	case it.stray > 0:
		return pluralize(it.stray, "moved message") + " did not arrive"
	case it.isBehind():
		return "behind"
	case it.isUnserved():
		return "unserved"
	}
	return it.Key.Situation + " is open"
}

// needYou counts the problems that need a person.
func (snap *snapshot) needYou() int {
	n := snap.counts[GroupNeedsYou] + len(snap.Elsewhere)
	for _, notice := range snap.notices() {
		if notice.NeedsYou {
			n++
		}
	}
	return n
}

func (snap *snapshot) headline() Headline {
	h := Headline{NeedYou: snap.needYou()}
	waiting := waitingUnserved(snap.items)
	switch {
	case snap.Standby:
		h.Text, h.More = snap.QMgr+" is active on another host", "This daemon stands by. Only the daemon on that host knows the state of the queues."
		return h
	case snap.Runner.SampledAt.IsZero():
		h.Text, h.More = "Not sampled yet", "situationd has not reached "+snap.QMgr+" since it started."
		return h
	case snap.Runner.SampleErr != "" || snap.sampleIsLate():
		h.Text, h.More = snap.QMgr+" does not answer", "The data below is from the last successful sample."
		return h
	case h.NeedYou > 0:
		h.Text = pluralize(h.NeedYou, "problem") + wording.Agree(h.NeedYou, " needs you", " need you")
	case waiting > 0:
		h.Text = pluralize(waiting, "message") + wording.Agree(waiting, " waits", " wait") + " for a reader"
		h.More = "situationd is still checking or moving them."
		return h
	case len(snap.Runner.Items)+snap.OmittedItems == 0:
		h.Text, h.More = "Nothing is watched", "No rule matches anything on "+snap.QMgr+"."
		return h
	default:
		h.Good, h.Text = true, "Nothing needs you"
	}
	h.More = strings.Join(otherCounts(snap, h.NeedYou), " ")
	if h.More == "" && h.Good {
		h.More = "situationd has watched " + snap.QMgr + " for " + formatDuration(snap.At.Sub(snap.Started)) + "."
	}
	return h
}

// waitingUnserved counts the messages that wait on unserved or doubtful instances.
func waitingUnserved(items []*judgedItem) (messages int) {
	byQueue := map[string]int{} // an alias and its base queue have the same messages
	for _, it := range items {
		if it.waiting > 0 {
			byQueue[cmp.Or(it.row.Base, it.Key.Queue)] = it.waiting
		}
	}
	for n := range maps.Values(byQueue) {
		messages += n
	}
	return messages
}

// otherCounts returns the sentences below the headline: the problems that need no person, and the gaps in the
// daemon's knowledge.
func otherCounts(snap *snapshot, needYou int) []string {
	var out []string
	if n := len(snap.Elsewhere); n > 0 {
		var names []string
		for i := range snap.Elsewhere {
			names = append(names, snap.Elsewhere[i].QMgr)
		}
		slices.Sort(names)
		subject := wording.Agree(n, "One is", formatCount(n)+" are")
		if n == needYou {
			subject = wording.Agree(n, "It is", "They are")
		}
		out = append(out, subject+" on "+joinNames(slices.Compact(names))+".")
	}
	switch n := snap.counts[GroupHandled]; {
	case n > 0 && needYou > 0:
		out = append(out, wording.Agree(n, "One more is", formatCount(n)+" more are")+" handled.")
	case n > 0:
		out = append(out, wording.Agree(n, "One problem is handled. Its cause is", formatCount(n)+" problems are handled. Their causes are")+" still there.")
	}
	if n := snap.counts[GroupPending]; n > 0 {
		out = append(out, wording.Agree(n, "One change is", formatCount(n)+" changes are")+" pending.")
	}
	if n := snap.counts[GroupObserved]; n > 0 {
		out = append(out, wording.Agree(n, "One problem is", formatCount(n)+" problems are")+" only observed.")
	}
	if n := snap.counts[GroupUnknown]; n > 0 {
		out = append(out, "The state of "+pluralize(n, "item")+" is unknown.")
	}
	if len(snap.Unreported) > 0 {
		out = append(out, "The state of the instances on "+joinNames(snap.Unreported)+" is unknown here: no daemon reports it.")
	}
	return out
}

// addElsewhere adds the other instances that need a person to the top of a queue's page.
func (v *QueueView) addElsewhere(concerns []httpapi.Concern) {
	for i := range concerns {
		if concerns[i].Item != v.Queue {
			continue
		}
		if stateRank(StateOpen) < stateRank(v.State) {
			v.State = StateOpen
		}
		if len(v.Problem) > 0 {
			v.Problem = append(v.Problem, plain(" "))
		}
		v.Problem = append(v.Problem, nameSpan(concerns[i].Problem))
	}
}
