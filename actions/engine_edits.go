package actions

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/revise"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// UseRules makes the unfinished intents and the changed values follow the rules in force. No action begins in an
// older form once it has returned. A situations.Runner calls it at its start and at each reload. It does not block.
func (e *Engine) UseRules(set *rule.Set) {
	rules := revise.NewRules(e.opt.QMgr, set)
	for _, part := range []*Engine{e, e.observer} {
		part.mu.Lock()
		part.reconciler.useRules(rules, time.Now())
		part.mu.Unlock()
		part.wakeLoop()
	}
}

// EditEffect is one effect of an edited rule on an item that is open, or has work left.
type EditEffect struct {
	Key  rule.Key // with the situation's new name
	Text string
	// Acts is set if an action will run because of the edit.
	Acts bool
}

// PreviewEdits returns the effects that UseRules would have, sorted by situation and item. open lists the items that
// have acted under the rules before. It changes nothing, and ignores observing rules.
func (e *Engine) PreviewEdits(before, after *rule.Set, open []rule.Key) []EditEffect {
	p := editPreview{reconciler: &e.reconciler, before: revise.NewRules(e.opt.QMgr, before), after: revise.NewRules(e.opt.QMgr, after)}
	e.mu.Lock()
	defer e.mu.Unlock()
	finished := map[decide.Target][]*entry{}
	for _, k := range open {
		if en := p.finishedEntry(k); en != nil {
			finished[en.target] = append(finished[en.target], en)
		}
	}
	for t, tg := range e.outbox.targets {
		p.addTarget(&target{Target: t, entries: slices.Concat(tg.entries, finished[t])})
		delete(finished, t)
	}
	for t, entries := range finished {
		p.addTarget(&target{Target: t, entries: entries})
	}
	slices.SortStableFunc(p.effects, func(a, b EditEffect) int {
		return cmp.Or(cmp.Compare(a.Key.Situation, b.Key.Situation), cmp.Compare(a.Key.Queue, b.Key.Queue))
	})
	return p.effects
}

// editPreview collects the result of PreviewEdits. The lock is held.
type editPreview struct {
	*reconciler
	before, after *revise.Rules
	effects       []EditEffect
}

// finishedEntry rebuilds the entry of an open item whose actions have all finished. It returns nil for other items.
func (p *editPreview) finishedEntry(k rule.Key) *entry {
	t, s := decide.Target{QMgr: k.QMgr, Queue: k.Queue}, p.before.Named(k.Situation)
	tg := cmp.Or(p.outbox.targets[t], &target{Target: t})
	if !followsEdits(s, tg) || tg.entryOf(k, (*entry).isOpening) != nil {
		return nil
	}
	en := &entry{intent: s.IntentFor(k), target: t, progress: statedb.Progress{Next: len(s.Actions)}}
	en.intent.Edge, en.intent.Row = rule.EdgeOpen, p.newestRow(tg)
	return en
}

func (p *editPreview) add(k rule.Key, acts bool, format string, args ...any) {
	if s := p.after.Named(k.Situation); s != nil {
		k.Situation = s.Name
	}
	p.effects = append(p.effects, EditEffect{Key: k, Text: fmt.Sprintf(format, args...), Acts: acts})
}

func (p *editPreview) addTarget(tg *target) {
	row, values := p.newestRow(tg), p.unwantedValues(tg, p.after)
	for _, en := range tg.entries {
		s := p.after.Named(en.intent.Key.Situation)
		onlyAlerted := en.isOpening() && len(en.intent.Actions) == 0 && followsEdits(s, tg)
		if !onlyAlerted && (!en.live() || !p.after.Applies(&en.intent)) {
			continue
		}
		var replacements, gained []int
		if i := slices.IndexFunc(values, func(u unwanted) bool { return u.key == en.intent.Key }); i >= 0 && en.isOpening() {
			replacements = p.replacementsOf(tg, &values[i], &row)
		}
		if en.isOpening() && followsEdits(s, tg) {
			list := p.opt.Items.GainedActions(en.intent.Key, s.Actions)
			if earlier := tg.entryOf(en.intent.Key, (*entry).hasGainedActions); earlier != nil { // it waits for a running step
				list = append(list, earlier.intent.Actions...)
			}
			gained = p.placesOfGained(tg, s, list)
		}
		text := p.after.TextFor(en.stored())
		if isUnwatched(s, &row) && en.isOpening() {
			text.Actions = nil
			p.addAbandoned(tg, en.intent.Key)
		}
		for _, n := range revise.To(en.stored(), &text, replacements, gained...).Notes {
			p.addNote(en, &n)
		}
	}
	for _, name := range p.disabledOwners(tg) {
		p.addDisabled(tg, tg.keyOf(name), values, &row)
	}
	for i := range values {
		p.addRestores(tg, &values[i])
	}
	p.addUnrestored(tg)
}

func isUnwatched(s *rule.Situation, row *sample.Row) bool {
	if s == nil {
		return true
	}
	return row.Env != nil && len(s.Expect) == 0 && !s.Watch.Match(row)
}

// disabledOwners lists the disabled rules that keep a value of an outage. The runner does not report their items as open.
func (p *editPreview) disabledOwners(tg *target) (names []string) {
	for _, v := range decide.MergeChangedValues(p.own.copyOf(tg.Target)) {
		for _, name := range v.Rules {
			if s := p.before.Named(name); s != nil && !s.Enabled && (v.Claimed || v.AtOpening) && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// addDisabled reports the effects on a disabled rule's item that has no entry left.
func (p *editPreview) addDisabled(tg *target, k rule.Key, values []unwanted, row *sample.Row) {
	s, i := p.after.Named(k.Situation), slices.IndexFunc(values, func(u unwanted) bool { return u.key == k })
	switch {
	case tg.entryOf(k, (*entry).isOpening) != nil, s != nil && !s.Enabled:
	case isUnwatched(s, row):
		p.addAbandoned(tg, k)
	case i >= 0:
		for _, place := range p.replacementsOf(tg, &values[i], row) {
			p.add(k, true, "%s runs at once", s.Actions[place].String())
		}
	}
}

func (p *editPreview) addNote(en *entry, n *revise.Note) {
	k, action := en.intent.Key, n.Action.String()
	flight := en.progress.Flight
	isRunning := flight != nil && flight.Index == n.From && !flight.Moving
	switch {
	case isRunning && n.Fate == revise.Changed:
		p.add(k, false, "%s has started with its old settings; only a retry uses the new settings", action)
	case isRunning:
		p.add(k, false, "%s has begun, and is not tried again", en.intent.Actions[n.From].String())
	case n.Fate == revise.Dropped, n.Fate == revise.Changed && n.Action.Never:
		p.add(k, false, "%s is dropped", action)
	case n.Action.Verb == sample.VerbRedistribute && en.progress.Cancelled != "":
		p.add(k, false, "%s was cancelled, and waits until the rule opens again", action)
	case n.Fate == revise.Changed:
		p.add(k, true, "%s replaces the action that waits", action)
	case n.Fate == revise.Replacing:
		p.add(k, true, "%s runs at once", action)
	case n.Fate == revise.Following:
		p.add(k, true, "%s runs once the actions before it have succeeded", action)
	case n.Fate == revise.Spent:
		p.add(k, false, "%s has already run, and is not repeated", action)
	case en.intent.Edge == rule.EdgeClear:
		p.add(k, false, "%s waits until the rule clears again", action)
	default:
		p.add(k, false, "%s waits until the rule opens again", action)
	}
}

func (p *editPreview) addRestores(tg *target, u *unwanted) {
	isOpen := p.isOpen(u.rule, u.key) || slices.Contains(p.disabledOwners(tg), u.key.Situation)
	for _, v := range u.values {
		setsAnother := slices.ContainsFunc(u.rule.Actions, func(a rule.Action) bool { return a.Verb.Attr() == v.Attr })
		if !setsAnother || !isOpen {
			p.addRestore(u.key, &v)
		}
	}
}

func (p *editPreview) addRestore(k rule.Key, v *decide.Out) {
	switch cl := p.own.claims.Get(v.Target, v.Attr); {
	case cl != nil && cl.Foreign:
	case cl != nil && len(cl.Holders) > 1:
		p.add(k, false, "%s(%s) is restored once no other rule sets %[1]s", v.Attr, v.Before)
	default:
		p.add(k, true, "%s(%s) is restored, because the rule no longer sets %[1]s(%[3]s)", v.Attr, v.Before, v.After)
	}
}

// addAbandoned reports the values of an item that its rule no longer watches.
func (p *editPreview) addAbandoned(tg *target, k rule.Key) {
	for _, v := range p.valuesLeftBy(tg, k.Situation, p.after) {
		p.addRestore(k, &v)
	}
}

// addUnrestored reports the values that a rule still sets, but no longer undoes when it clears.
func (p *editPreview) addUnrestored(tg *target) {
	for _, v := range decide.MergeChangedValues(p.own.copyOf(tg.Target)) {
		sets := func(a rule.Action) bool { return a.Sets(v.Attr, v.After) }
		undoes := func(a rule.Action) bool {
			return a.Verb == sample.VerbRevert || a.Verb.Attr() == decide.BaseAttr(v.Attr)
		}
		for _, name := range v.Rules {
			old, s := p.before.Named(name), p.after.Named(name)
			if old == nil || s == nil || v.Attr == decide.AttrUseQ || !p.isOpen(s, tg.keyOf(name)) {
				continue
			}
			losesUndo := slices.ContainsFunc(old.OnClear, undoes) && !slices.ContainsFunc(s.OnClear, undoes)
			if losesUndo && slices.ContainsFunc(s.Actions, sets) {
				p.add(tg.keyOf(name), false, "%s(%s) stays when the rule clears, because on_clear no longer undoes it; restore the original value with situationd revert", v.Attr, v.After)
			}
		}
	}
}
