package rulefile

import (
	"slices"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// readAvailability reads an availability rule as the situation NAME.idle, which lowers an instance that is not
// served. It records the original values under NAME, so removing the rule restores them.
func (l *loader) readAvailability(n *yaml.Node, entries yamlfile.Entries) {
	for _, e := range entries {
		if e.Name != "availability" {
			l.Fail(l.At(e.Key), "unknown-key", "write it inside: availability: {"+e.Name+": ...}", "%s cannot be used outside the availability map", e.Name)
		}
	}
	value := entries.Get("availability")
	if l.rejectBacklogWithNever(value) {
		return
	}
	keys := l.readKeys(value, placeAvailability, "write: availability: {queue: DCQ1, cluster: C1, by: put}")
	if keys == nil {
		return
	}
	l.isBuiltIn = true
	defer func() { l.isBuiltIn = false }()
	l.group, l.table = sample.GroupQueue, sample.QueueTable
	problemsBefore := l.Count()
	by := l.readLever(value, keys)
	name, nameNode := l.readAvailabilityName(value, keys)
	if l.FailedSince(problemsBefore) || name == "" {
		return
	}
	settings := l.readSharedSettings(keys, l.defaults)
	lever := sample.Lever{Verb: by}
	lower := lowering(by)
	lower.ClaimName = name
	if x := keys.Get("allow_last"); x != nil {
		lower.AllowLast = l.Boolean(x, "allow_last")
	}
	for _, e := range keys {
		if e.Name == "even_if_bound" {
			l.readEvenIfBound(&lower, e)
		}
	}
	idle := &parsedSituation{doc: l.Document, nameNode: nameNode, lever: lever}
	idle.Situation = &rule.Situation{
		Name: name + ".idle", Availability: name, Enabled: true, Watch: l.readAvailabilityWatch(keys),
		Schedule: settings.schedule, Distribution: settings.distribution, FirstItem: settings.firstItem, ActAgain: settings.actAgain,
		For: settings.openAfter, ClearFor: settings.clearAfter, FlapMemory: rule.DefaultFlapMemory, Actions: []rule.Action{lower},
		File: l.Name, Line: n.Line, Column: n.Column,
	}
	l.current = idle
	l.lintCron(settings.sampleNode, &idle.Schedule)
	l.lintSystemPatterns(idle, keys.Get("queue"))
	if o := keys.Get("observe"); o != nil {
		idle.Observe = l.Boolean(o, "observe")
	}
	if r := keys.Get("redistribute"); r != nil {
		idle.Actions = append(idle.Actions, l.readAvailabilityMove(r, lever))
	}
	if n := keys.Get("served"); n != nil {
		idle.Served = l.readHours(n, "served")
	}
	l.add(idle)
	l.buildServiceSituation(idle, keys, &settings)
}

// readAvailabilityMove reads the key redistribute.
func (l *loader) readAvailabilityMove(n *yaml.Node, lever sample.Lever) rule.Action {
	move := rule.Action{Verb: sample.VerbRedistribute}
	l.readRedistribute(&move, n, lever, true)
	if move.OnlyIf == nil && !move.Never {
		move.OnlyIf = l.builtinFormula("READY_ELSEWHERE > 0", lever)
	}
	return move
}

func (l *loader) readLever(value *yaml.Node, keys yamlfile.Entries) sample.Verb {
	n := keys.Get("by")
	if n == nil {
		l.Fail(l.At(value), "missing", "write: by: priority\nit never fails a put and needs no peer; the other values are put and rank",
			"availability needs the key by, which names the attribute to lower")
		return ""
	}
	return sample.Verb(l.OneOf(n, "by", []string{"put", "rank", "priority"}))
}

// readAvailabilityName returns the rule's name, which defaults to the name of its queue.
func (l *loader) readAvailabilityName(value *yaml.Node, keys yamlfile.Entries) (string, *yaml.Node) {
	if n := keys.Get("name"); n != nil {
		return l.readSituationName(n), n
	}
	q := keys.Get("queue")
	if q == nil {
		l.Fail(l.At(value), "missing", "write: availability: {queue: DCQ1, by: put}", "availability needs the key queue")
		return "", value
	}
	if m := yamlfile.Follow(q); m.Kind == yaml.SequenceNode {
		l.Fail(l.At(q), "missing", "write: name: orders", "an availability rule for several queues needs a name")
		return "", q
	}
	return l.readSituationName(q), q
}

func (l *loader) readAvailabilityWatch(keys yamlfile.Entries) rule.Watch {
	w := rule.Watch{Queue: rule.NewNames(), Cluster: rule.NewNames()}
	if q := keys.Get("queue"); q != nil {
		w.Queue = l.readNames(q, "queue", false)
	} else {
		l.Fail(l.At(keys.Key("by")), "missing", "write: availability: {queue: DCQ1, by: put}", "availability needs the key queue")
	}
	if c := keys.Get("cluster"); c != nil {
		w.Cluster = l.readNames(c, "cluster", false)
	}
	return w
}

// lowering returns the action that lowers an instance.
func lowering(by sample.Verb) rule.Action {
	switch by {
	case sample.VerbRank:
		return rule.Action{Verb: by, Value: "0", Claim: true}
	case sample.VerbPriority:
		return rule.Action{Verb: by, Value: "0", Claim: true, UseQ: "any"}
	default:
		return rule.Action{Verb: sample.VerbPut, Value: "DISABLED", Claim: true}
	}
}

// buildServiceSituation completes the situation of an availability rule. It tests
// whether the instance is served, instead of evaluating a formula.
func (l *loader) buildServiceSituation(s *parsedSituation, keys yamlfile.Entries, settings *sharedSettings) {
	s.Description = rule.OutageDescription
	// The evaluator assesses the instance itself. The formula only lists the attributes, for status, checks and samples.
	s.Formula = formula.StandIn(l.builtinFormula("IPPROCS == 0", s.lever), "not served", rule.AssessedAttrs)
	s.OnClear = []rule.Action{{Verb: sample.VerbRevert, ClaimName: s.Actions[0].ClaimName}}
	l.deriveAvailabilityTimes(s, settings)
	l.lintEarly(s, keys)
	if n := keys.Get("behind"); n != nil {
		s.IgnoreBehind = l.OneOf(n, "behind", []string{"lower", "ignore"}) == "ignore"
	}
	if n := keys.Get("guard"); n != nil {
		l.readGuard(s, n)
	}
	s.Guard.DwellSet = true // no dwell: it would delay a lowering, and doubling clear_for already prevents flapping
	s.Alert = &rule.Alert{Severity: "warning", Summary: rule.OutageSummary, Description: s.Description}
	switch n := keys.Get("alert"); {
	case n == nil && s.Observe:
		s.Alert = nil
	case n == nil:
	case yamlfile.Follow(n).Kind != yaml.ScalarNode:
		l.readAlertMap(s.Alert, n)
	case yamlfile.Listed(yamlfile.Follow(n).Value, []string{"never"}) != "":
		s.Alert = nil
	default:
		l.Fail(l.At(n), "unknown-value", "leave it out for a warning, or write a map such as {severity: critical}", "alert must be a map, or the word never")
	}
}

// lintEarly reports `early: true` in a rule that states its own times, and so ignores the pulse.
func (l *loader) lintEarly(s *parsedSituation, keys yamlfile.Entries) {
	i := slices.IndexFunc(s.Actions, func(a rule.Action) bool { return a.Early })
	if i < 0 || s.Quick {
		return
	}
	names, verb := "early", "has"
	if s.Actions[i].ToIdle {
		names, verb = "early and to_idle", "have"
	}
	l.flaw(l.At(keys.Get("redistribute")), "early", "leave out the keys sample, for and clear_for, also under defaults: they follow from max_wait\nor leave out "+names,
		"%s %s no effect: the rule sets its own times with the key sample, for or clear_for", names, verb)
}

// deriveAvailabilityTimes derives the times that a rule does not state from max_wait, and checks the
// stated ones against it.
func (l *loader) deriveAvailabilityTimes(s *parsedSituation, settings *sharedSettings) {
	s.For = settings.openAfter
	s.ClearFor = settings.clearAfter
	s.MaxWait = settings.maxWait
	s.Quick = settings.sampleNode == nil && settings.forNode == nil && settings.clearForNode == nil
	if settings.clearForNode == nil {
		s.ClearFor = rule.Persistence{Samples: defaultForSamples}
	}
	if s.MaxWait == 0 {
		s.MaxWait = rule.DefaultMaxWait
	}
	if settings.sampleNode == nil {
		if minWait := rule.SamplesPerWait * rule.ShortestSample; s.MaxWait < minWait {
			l.Fail(l.At(settings.maxWaitNode), "max-wait", "write: max_wait: "+yamlfile.FormatDuration(minWait)+"\nor state a short interval, such as sample: "+
				yamlfile.FormatDuration(max(s.MaxWait/rule.SamplesPerWait, rule.MinSample).Truncate(time.Millisecond)),
				"max_wait %s is too short: it needs six samples, and they are at least 1s apart unless the rule states sample", yamlfile.FormatDuration(s.MaxWait))
			return
		}
		s.Schedule = rule.Schedule{Every: min(s.MaxWait/rule.SamplesPerWait, rule.LongestSample).Truncate(time.Millisecond)}
	}
	timeToLower := rule.TimeToOpen(s.Situation)
	if timeToLower == s.MaxWait && settings.forNode != nil {
		l.Warn(l.At(settings.forNode), "max-wait", `leave out the key "for": it follows from max_wait`,
			"with these times it can take all of max_wait (%s) to lower the instance, so its messages will be late", yamlfile.FormatDuration(timeToLower))
	}
	if timeToLower <= s.MaxWait {
		return
	}
	sufficientWait := min(2*timeToLower, yamlfile.MaxDuration)
	help := "write: max_wait: " + yamlfile.FormatDuration(sufficientWait) + "\nor leave out the keys \"sample\" and \"for\": they follow from max_wait"
	if settings.maxWaitNode != nil {
		l.Fail(l.At(settings.maxWaitNode), "max-wait", help, "max_wait is %s, but with a sample %s and \"for: %s\" it can take %s to lower the instance",
			yamlfile.FormatDuration(s.MaxWait), rule.DescribeInterval(&s.Schedule), rule.FormatPersistence(&s.For), yamlfile.FormatDuration(timeToLower))
		return
	}
	node := settings.forNode
	if node == nil {
		node = settings.sampleNode
	}
	l.Warn(l.At(node), "max-wait", help, "with these times it can take %s to lower the instance, so max_wait is %s and not its default of %s",
		yamlfile.FormatDuration(timeToLower), yamlfile.FormatDuration(sufficientWait), yamlfile.FormatDuration(rule.DefaultMaxWait))
	s.MaxWait = sufficientWait
}
