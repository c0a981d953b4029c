package actions

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// reloadOutcome is the result of a reload, once its actions have ended.
type reloadOutcome struct {
	before, after *rule.Set
	effects       []string
	// hasEdge is set if the item has opened or cleared. Runner.Preview predicts that.
	hasEdge bool
	hadWork bool // before the reload
}

// reloadAsPredicted reloads, and compares the dry run's prediction with the effects that follow.
func (h *editHistory) reloadAsPredicted(rules *rule.Set) {
	h.sleep(1100 * time.Millisecond) // the next sample has the last event
	predicted := h.predict(rules)
	h.t.Logf("  predicted %+v", predicted)
	o := reloadOutcome{before: h.rules, after: rules, hadWork: h.hasWork()}
	h.takeEffects()
	edges := h.edges
	h.reloadWith(rules)
	h.setHold(false)
	h.settle()
	o.effects, o.hasEdge = h.takeEffects(), h.edges > edges
	if o.hasEdge || h.isRewind { // the guard blocks and undoes lowerings, whatever the edit
		return
	}
	for _, p := range predicted {
		h.checkPrediction(&p, &o)
	}
	for _, effect := range o.effects {
		if !h.isExplained(effect, predicted, &o) {
			h.t.Errorf("%s was not predicted", effect)
		}
	}
}

// settle waits until no action is left, for a minute at most.
func (h *editHistory) settle() {
	for range 30 {
		h.SampleSoon() // as the daemon does while it has no rules
		h.sleep(2 * time.Second)
		if !h.hasWork() {
			return
		}
	}
}

func (h *editHistory) hasWork() bool {
	h.engine.mu.Lock()
	defer h.engine.mu.Unlock()
	tg := h.engine.outbox.targets[decide.Target{QMgr: localQueue.QMgr, Queue: queueName}]
	return tg != nil && (tg.hasWorker || slices.ContainsFunc(tg.entries, func(en *entry) bool { return en.live() && en.action() != nil }))
}

func hasEffect(a *rule.Action, effect string) bool {
	attr, value, _ := strings.Cut(effect, "=")
	return a.Sets(attr, value) || a.Value+strings.Join(a.Args, " ") == effect
}

func actionsOf(sets ...*rule.Set) (list []rule.Action) {
	for _, set := range sets {
		for _, s := range set.Situations {
			list = slices.Concat(list, s.Actions, s.OnClear)
		}
	}
	return list
}

// subjectOf returns the action that a prediction is about, or nil for a restore.
func (o *reloadOutcome) subjectOf(p *EditEffect) *rule.Action {
	for _, a := range actionsOf(o.after, o.before) {
		if strings.HasPrefix(p.Text, a.String()+" ") {
			return &a
		}
	}
	return nil
}

func (h *editHistory) checkPrediction(p *EditEffect, o *reloadOutcome) {
	if len(o.after.Situations) > 0 && p.Key.Situation == o.after.Situations[0].RenamedFrom {
		h.t.Errorf("%q has the old name %s", p.Text, p.Key.Situation)
	}
	a := o.subjectOf(p)
	if a == nil {
		attr, rest, isValue := strings.Cut(p.Text, "(")
		if value, _, _ := strings.Cut(rest, ")"); isValue && foundValues[attr] != "" && h.get(attr) != value {
			h.t.Errorf("%q, but it is %s", p.Text, h.get(attr))
		}
		return
	}
	hasRun := slices.ContainsFunc(o.effects, func(effect string) bool { return hasEffect(a, effect) })
	switch attr := a.Verb.Attr(); {
	case strings.Contains(p.Text, "only a retry"):
	case a.Verb == sample.VerbRevert:
		for attr, found := range foundValues {
			if p.Acts && h.get(attr) != found {
				h.t.Errorf("%q, but it has left %s(%s)", p.Text, attr, h.get(attr))
			}
		}
	case !p.Acts:
		if hasRun && foundValues[attr] != a.Value { // a restore has the same effect
			h.t.Errorf("%q, but it has run", p.Text)
		}
	case hasRun, attr != "" && h.get(attr) == a.Value:
	case !slices.ContainsFunc(o.effects, isFailure): // a failure ends the list
		h.t.Errorf("%q, but it has not run", p.Text)
	}
}

func isFailure(effect string) bool { return strings.Contains(effect, "bad") }

// isExplained reports whether an effect was predicted, or would have come without the edit.
func (h *editHistory) isExplained(effect string, predicted []EditEffect, o *reloadOutcome) bool {
	attr, value, _ := strings.Cut(effect, "=")
	for _, p := range predicted {
		if a := o.subjectOf(&p); a != nil && hasEffect(a, effect) || strings.HasPrefix(p.Text, attr+"("+value+") is restored") {
			return true
		}
	}
	isOld := slices.ContainsFunc(actionsOf(o.before), func(a rule.Action) bool { return hasEffect(&a, effect) })
	return o.hadWork && (isOld || value != "" && value == foundValues[attr])
}
