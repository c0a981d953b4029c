package situations

import (
	"slices"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Preview is the effect that new rules would have on one sample, if its conditions lasted.
type Preview struct {
	// Intents are those of the reload itself, and of the items that would open or clear.
	Intents []rule.Intent
	// Open are the items that are open already, and would not act again.
	Open []rule.Key
	// Unknown are the items for which the sample has no verdict.
	Unknown []rule.Key
}

// Preview evaluates new rules on a sample, starting from the present states of the items. It changes nothing.
func (r *Runner) Preview(rules *rule.Set, obs *sample.Observation) (Preview, error) {
	r.mu.Lock()
	records, err := r.evaluator.records()
	r.mu.Unlock()
	if err != nil {
		return Preview{}, err
	}
	return preview(r.opts.QMgr, rules, records, obs)
}

// records returns the states of all items in their stored form.
func (ev *evaluator) records() ([]ItemRecord, error) {
	var out []ItemRecord
	add := func(k rule.Key, st *State) error {
		data, err := st.encode()
		out = append(out, ItemRecord{Key: k, Data: data})
		return err
	}
	for _, sl := range ev.slots {
		for _, it := range sl.items {
			if it.state == nil {
				continue
			}
			if err := add(ev.key(it.situation, sl.queue), it.state); err != nil {
				return nil, err
			}
		}
	}
	for k, st := range ev.disabledStates {
		if err := add(k, st); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func preview(qmgr string, rules *rule.Set, records []ItemRecord, obs *sample.Observation) (Preview, error) {
	ev := newEvaluator(qmgr, withoutWaiting(rules, obs.At), obs.At)
	if err := ev.loadRecords(records); err != nil {
		return Preview{}, err
	}
	for _, s := range ev.live {
		s.due = true
	}
	out := ev.tick(obs, obs.At)
	p := Preview{Intents: slices.Concat(ev.unstored.intents, out.intents, out.suppressed)}
	ev.apply(&out)
	hasIntent := map[rule.Key]bool{}
	for i := range p.Intents {
		in := &p.Intents[i]
		hasIntent[in.Key] = true
		if it := ev.findItem(in.Key); it != nil && in.Edge == rule.EdgeOpen && it.situation.IsAvailability() && it.situation.serviceRule.Moves {
			in.Actions = ev.applyNeverRedistribute(it.situation.Actions, &in.Row) // with the second stage of the outage
		}
	}
	for _, d := range out.decisions {
		if !hasIntent[d.Key] && d.Edge == rule.EdgeOpen { // the rule has only an alert
			hasIntent[d.Key] = true
			p.Intents = append(p.Intents, rule.Intent{Key: d.Key, Edge: d.Edge})
		}
	}
	for _, sl := range ev.slots {
		for _, it := range sl.items {
			switch k := ev.key(it.situation, sl.queue); {
			case it.verdict == formula.Unknown:
				p.Unknown = append(p.Unknown, k)
			case it.state != nil && it.state.isOpen() && !hasIntent[k]:
				p.Open = append(p.Open, k)
			}
		}
	}
	return p, nil
}

// withoutWaiting returns a copy of the rules in which one sample opens or clears an item.
func withoutWaiting(rs *rule.Set, now time.Time) *rule.Set {
	out := withMinInterval(rs, 0, now)
	for _, s := range out.Situations {
		s.For, s.ClearFor = rule.Persistence{Samples: 1}, rule.Persistence{Samples: 1}
	}
	return out
}
