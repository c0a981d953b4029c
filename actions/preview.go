package actions

import (
	"strings"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// Preview decides the actions of intents on a sample, with the engine's present claims and holds. The result of
// each is would, blocked or no_change. Preview changes nothing, ignores the grace period, and does not ask the peers or
// look at messages.
func (e *Engine) Preview(obs *situations.Observation, intents []situations.Intent) []situations.ActionOutcome {
	var out []situations.ActionOutcome
	holds := e.Holds()
	assumed := map[Target][]Value{} // the changes of the earlier actions
	for i := range intents {
		in := &intents[i]
		for index := range in.Actions {
			o := e.engineFor(in).previewAction(obs, in, index, holds, assumed)
			if out = append(out, o); o.Result == string(journal.Blocked) {
				break // the later actions wait for this one
			}
		}
	}
	return out
}

func (st *state) previewAction(obs *situations.Observation, in *situations.Intent, index int, holds []PersonHold, assumed map[Target][]Value) situations.ActionOutcome {
	st.mu.Lock()
	defer st.mu.Unlock()
	now, a, t := time.Now(), &in.Actions[index], decide.TargetOf(in)
	f := st.factsFor(&target{Target: t}, &entry{intent: *in}, a, now)
	f.Sampled, f.Grace, f.Repository, f.Queues, f.NeverMove = true, 0, obs.Repository, obs.Rows, false
	f.Row, f.Present = decide.RowOf(obs, t.Queue)
	f.Person = decide.StrictestHold(holds, t.Queue, &f.Row, now)
	if tg := st.outbox.targets[t]; tg != nil {
		decide.OverlayValues(&f.Row, tg.simulated)
	}
	decide.OverlayValues(&f.Row, assumed[Target{QMgr: t.QMgr, Queue: t.Queue}]) // an observing rule sees the real changes too
	decide.OverlayValues(&f.Row, assumed[t])
	d := decide.Action(in, index, f)
	o := situations.ActionOutcome{Key: in.Key, Edge: in.Edge, Action: decide.DescribeAction(a, &f.Row), Verb: a.Verb, Value: a.Value, Result: string(journal.Would)}
	switch {
	case d.Result == decide.Wait:
		o.Result, o.Reason = string(journal.Blocked), decide.DescribeHolds(d.Holds)
	case d.Result == decide.NoChange:
		o.Result, o.Reason = string(journal.NoChange), d.Reason
	case a.Verb == situations.VerbRedistribute:
		if m, found := st.moveObstacle(in, a, &f.Row); m.Outcome == MoveEmpty {
			o.Result, o.Reason = string(journal.NoChange), "the queue is empty"
		} else if found {
			o.Result, o.Reason = string(journal.Blocked), m.Reason
		}
	default:
		var texts []string
		for _, c := range d.Changes {
			assumed[t] = append(assumed[t], Value{Attr: c.Attr, Value: c.After})
			texts = append(texts, c.Attr+" from "+c.Before+" to "+c.After)
		}
		o.Reason = strings.Join(texts, ", ")
	}
	return o
}
