package daemon

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Explain returns the reasons for the states of a situation's items.
func (op *operator) Explain(name, queue string) ([]apitype.Explanation, error) {
	if name == "" {
		return nil, badRequest("explain needs a situation")
	}
	found, suggestion := op.rules().Known(name)
	if len(found) == 0 {
		if suggestion != "" {
			suggestion = "; did you mean " + suggestion + "?"
		}
		return nil, fmt.Errorf("%w: no situation is called %s%s", apitype.ErrNotFound, name, suggestion)
	}
	items := op.runner.Explain(name, queue)
	switch {
	case len(items) > maxExplained:
		return nil, fmt.Errorf("%w: %s has %d items; name a queue", apitype.ErrBadRequest, name, len(items))
	case len(items) > 0:
	case !found[0].Enabled:
		return nil, fmt.Errorf("%w: %s is not enabled", apitype.ErrNotFound, name)
	case !found[0].Runs(op.qmgr):
		return nil, fmt.Errorf("%w: %s is not distributed to %s", apitype.ErrNotFound, name, op.qmgr)
	default:
		return nil, fmt.Errorf("%w: %s", apitype.ErrNotFound, op.whyNoItems(found[0], queue))
	}
	engine, lowered := op.engine.Snapshot(), op.engine.Lowered()
	out := make([]apitype.Explanation, 0, len(items))
	for i := range items {
		x := toExplanation(&items[i], engine.Items[items[i].Key], filterByQueue(lowered, items[i].Key.Queue))
		if items[i].Result == formula.Unknown {
			x.Remarks = append(x.Remarks, op.whyUnknown(found)...)
		}
		x.Remarks = append(x.Remarks, triage.MoveRemarks(found[0])...)
		x.Lowered = op.markSimulated(x.Lowered)
		if items[i].Observe {
			x.Lowered = append(x.Lowered, op.simulatedBy(cmp.Or(found[0].Availability, found[0].Name), items[i].Key.Queue)...)
		}
		x.LastReader = op.lastReaders.of(x.Queue)
		if x.ServiceState != "" {
			x.Others = op.servicesElsewhere(x.Queue)
		}
		out = append(out, x)
	}
	return out, nil
}

// whyUnknown explains which attributes of the situations are not measured, and how to fix that.
func (op *operator) whyUnknown(list []*rule.Situation) []string {
	latest := op.source.Latest()
	if latest == nil {
		return nil
	}
	subset := rule.Set{Situations: list}
	var out []string
	for _, u := range subset.Unmeasured(op.qmgr, string(op.config.QueueManager.Connect), latest.Observation) {
		if !slices.Contains(out, u.Reason) {
			out = append(out, u.Reason)
		}
	}
	return out
}

// whyNoItems explains why a situation has no items, or lacks the requested one.
func (op *operator) whyNoItems(s *rule.Situation, queue string) string {
	latest := op.source.Latest()
	switch err := op.ready(); {
	case latest == nil && err != nil:
		return err.Error()
	case latest == nil:
		return s.Name + " has no item yet"
	case s.Observe && op.isLeftToActingRule(s, queue, latest.Observation):
		return s.Name + " leaves out the queues that an acting rule protects; run explain for the acting rule instead"
	case queue != "":
		if why := s.WhyNot(queue, latest.Observation); why != "" {
			return fmt.Sprintf("%s, so %s does not watch %s of %s", why, s.Name, queue, op.qmgr)
		}
		return fmt.Sprintf("%s watches %s from its next sample on", s.Name, queue)
	}
	subset := rule.Set{Situations: []*rule.Situation{s}}
	if list := subset.Unfound(latest.Observation); len(list) > 0 {
		return fmt.Sprintf("%s finds nothing to watch on %s: %s", s.Name, op.qmgr, list[0].Reason)
	}
	return fmt.Sprintf("%s has no item yet", s.Name)
}

// isLeftToActingRule reports whether an acting availability rule has a queue of a survey. A blank queue means any.
func (op *operator) isLeftToActingRule(s *rule.Situation, queue string, obs *sample.Observation) bool {
	actingRuleOf := situations.AvailabilityOf(op.rules(), op.qmgr)
	if actingRuleOf == nil || !s.IsAvailability() {
		return false
	}
	return slices.ContainsFunc(obs.Rows, func(row sample.Row) bool {
		return cmp.Or(queue, row.Queue) == row.Queue && s.Watch.Match(&row) && actingRuleOf(&row) != nil
	})
}

func toExplanation(x *situations.Explained, engine actions.ItemState, lowered []decide.Standing) apitype.Explanation {
	out := apitype.Explanation{
		Situation:     x.Key.Situation,
		QMgr:          x.Key.QMgr,
		Queue:         x.Key.Item().Queue(),
		Channel:       x.Key.Item().Channel(),
		Other:         x.Key.Item().Other(),
		State:         apitype.ItemStateOf(x.Phase),
		Verdict:       apitype.VerdictOf(x.Verdict),
		Since:         optionalTime(x.Since),
		Opened:        optionalTime(x.Opened),
		Sampled:       optionalTime(x.Sampled),
		Next:          optionalTime(x.Next),
		Acted:         optionalTime(x.LastActed),
		Formula:       toExplainedFormula(x.Formula, x.Result, x.Parts),
		Progress:      x.Progress,
		Intent:        engine.Intent,
		Held:          []apitype.ExplainHold{},
		Failure:       engine.Failure,
		Remarks:       itemRemarks(x),
		Observe:       x.Observe,
		WarmsUp:       x.WarmsUp,
		Lowered:       toLoweredItems(lowered),
		ServiceStatus: apitype.ServiceStatusOf(&x.Service),
	}
	if engine.MaxRuns > 0 {
		out.Remarks = append(out.Remarks, fmt.Sprintf("the program has used %d of %d attempts; the count is reset when the rule clears", engine.Runs, engine.MaxRuns))
	}
	if engine.GaveUp && engine.Runs < max(engine.MaxRuns, 1) {
		out.Remarks = append(out.Remarks, "the action has no attempt left; it runs again only when the rule acts again")
	}
	if x.Recovery != nil {
		recovery := toExplainedFormula(x.Recovery, x.RecoveryResult, x.RecoveryParts)
		out.Recovery = &recovery
	}
	for _, h := range engine.Holds {
		out.Held = append(out.Held, apitype.ExplainHold{Guard: h.Code, Reason: h.Text})
	}
	if len(x.Suppressed) > 0 && out.Intent == "" {
		out.Intent = x.Suppressed[0].String()
		out.Held = append(out.Held, apitype.ExplainHold{Guard: decide.HoldMaintenance, Reason: "a maintenance window is open"})
	}
	return out
}

func optionalTime(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	t = t.UTC()
	return &t
}

func toExplainedFormula(f *formula.Formula, result formula.Verdict, parts []formula.Part) apitype.ExplainedFormula {
	out := apitype.ExplainedFormula{Text: f.String(), Result: apitype.VerdictOf(result), Parts: []apitype.ExplainedTip{}}
	for _, p := range parts {
		out.Parts = append(out.Parts, apitype.ExplainedTip{Text: p.Text, Values: p.Values, Result: apitype.VerdictOf(p.Result)})
	}
	return out
}

// itemRemarks lists the conditions besides the formula that affect an item's state, such as flapping or a
// maintenance window.
func itemRemarks(x *situations.Explained) []string {
	out := []string{}
	add := func(applies bool, text string) {
		if applies {
			out = append(out, text)
		}
	}
	add(x.Observe, "the rule only observes: it journals what it would do, and changes nothing")
	add(x.Blind, "the rule's result has been unknown for three intervals or more")
	add(x.Flapping, "the state changes too often, so a custom rule lowers the object only when the condition stays true")
	add(x.Disarmed, "the rule's key until has closed the situation; it can open again after its formula has been false")
	add(x.Maintained, "a maintenance window is open; the rule does not act")
	add(x.Verdict == formula.Unknown && !x.Blind && !x.WarmsUp, "the rule's result is unknown for the last sample")
	add(x.Expected && x.Sampled.IsZero(), "the object should exist, but does not")
	return out
}
