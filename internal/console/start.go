package console

import (
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/wording"
)

// Step is a recommended first step that helps many items at once.
type Step struct {
	Do    string      `json:"do"`
	Why   triage.Text `json:"why"`
	Items int         `json:"items"` // the number of items that wait for this step
}

// firstSteps returns the steps that many items wait for, most important first. A step that helps only a few
// items is left out.
func (snap *snapshot) firstSteps() []Step {
	out := []Step{}
	type guardStep struct {
		code decide.Code
		text string
	}
	guards := map[guardStep]int{}
	var readerless []*triage.Item
	for _, it := range snap.Items {
		if it.Group != triage.GroupNeedsYou {
			continue
		}
		if it.HasNoReader() {
			readerless = append(readerless, it)
		}
		for _, h := range it.Action.Holds {
			if text := it.GuardStep(h); text != "" {
				guards[guardStep{h.Code, text}]++
				break
			}
		}
	}
	for guard, n := range guards {
		if n < minMerged {
			continue
		}
		step := Step{Do: guard.text, Items: n, Why: triage.Text{triage.Plain(wording.NumberOf(n, "action") + " wait for it.")}}
		if guard.code == decide.HoldRepository {
			step.Why = append(append(step.Why, snap.describeLostRepositories()...), triage.Plain(" See the "), triage.Link("cluster", "cluster"), triage.Plain("."))
		}
		out = append(out, step)
	}
	slices.SortFunc(out, func(x, y Step) int { return y.Items - x.Items })
	if len(readerless) >= minMerged {
		out = slices.Insert(out, 0, Step{Do: incident.ReaderNone.Step(snap.QMgr), Items: len(readerless), Why: describeLostReaders(readerless)})
	}
	return out
}

// describeLostRepositories names the full repositories that do not answer. It finds them only if a rule watches
// channels.
func (snap *snapshot) describeLostRepositories() triage.Text {
	var out triage.Text
	if snap.Sample == nil {
		return nil
	}
	for i := range snap.Sample.Others {
		env, ok := snap.Sample.Others[i].ChannelAttrs()
		if ok && env.QMTYPE == "REPOS" && slices.Contains(blockedChannelStates, env.STATUS) && env.RQMNAME != "" {
			out = append(out, triage.Plain(" "), triage.Name(env.RQMNAME), triage.Plain(" at "), triage.Name(env.CONNAME), triage.Plain(" does not answer: check that it and its listener run."))
		}
	}
	return out
}

// describeLostReaders reports when the queues lost their readers. If they did so together, there is probably
// one cause.
func describeLostReaders(list []*triage.Item) triage.Text {
	first, last := list[0].Since, list[0].Since
	for _, it := range list {
		if it.Since.Before(first) {
			first = it.Since
		}
		if it.Since.After(last) {
			last = it.Since
		}
	}
	subject := "All " + wording.NumberOf(len(list), "queue")
	switch {
	case last.Sub(first) < time.Second:
		return triage.Text{triage.Plain(subject + " lost their readers at " + wording.Time(first) + ": look for a common cause.")}
	case last.Sub(first) < time.Minute:
		return triage.Text{triage.Plain(subject + " lost their readers between " + wording.Time(first) + " and " + wording.Time(last) + ": look for a common cause.")}
	}
	return triage.Text{triage.Plain(subject + " have no reader.")}
}

// Unwatched summarizes what the rules do not cover, to explain why a queue is not listed.
type Unwatched struct {
	Queues int  `json:"queues"`        // the number of queues that no rule watches
	System int  `json:"system_queues"` // the number of system queues, which a rule must name exactly
	Ages   bool `json:"no_ages"`       // the queue manager does not measure the age of messages
	Alerts bool `json:"no_alertmanager"`
}

func (snap *snapshot) unwatched() Unwatched {
	u := Unwatched{Alerts: snap.Alertmanagers == 0}
	if snap.Sample == nil {
		return u
	}
	watched := map[string]bool{}
	for _, list := range [][]*triage.Item{snap.Items, snap.BenignItems} {
		for _, it := range list {
			watched[it.Key.Queue] = true
		}
	}
	measured := false
	for i := range snap.Sample.Rows {
		row := &snap.Sample.Rows[i]
		switch {
		case row.System:
			u.System++
			continue
		case !watched[row.Queue]:
			u.Queues++
		}
		measured = measured || !slices.Contains(row.Missing, "MSGAGE")
	}
	u.Ages = !measured && len(snap.Sample.Rows) > u.System
	return u
}
