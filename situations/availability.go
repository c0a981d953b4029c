package situations

import (
	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/yamlfile"
)

// availabilityLoader reads availability rules.
type availabilityLoader struct{ *loader }

// readAvailability reads an availability rule, a short form that expands to situations. The situation NAME.idle
// lowers an instance that no application reads. In a version 1 rule file a second situation, NAME.read,
// raises the instance again. Both record the original values under NAME, so removing the rule restores them.
func (l availabilityLoader) readAvailability(n *yaml.Node, entries yamlfile.Entries) {
	for _, e := range entries {
		if e.Name != "availability" {
			l.Fail(l.At(e.Key), "unknown-key", "write it inside: availability: {"+e.Name+": ...}", "%s cannot be used beside availability", e.Name)
		}
	}
	value := entries.Get("availability")
	if actionLoader(l).rejectBacklogWithNever(value) {
		return
	}
	keys := l.mappingForVersion(value, placeAvailability, "write: availability: {queue: DCQ1, cluster: C1, by: put}")
	if keys == nil {
		return
	}
	l.group, l.table = GroupQueue, queueTable
	problemsBefore := l.Count()
	by := l.readLever(value, keys)
	name, nameNode := l.readAvailabilityName(value, keys)
	if l.FailedSince(problemsBefore) || name == "" {
		return
	}
	settings := l.readSharedSettings(keys, l.defaults)
	lever := Lever{Verb: by}
	lower, raise := leverActions(by, l.standards.Restore)
	lower.ClaimName, raise.ClaimName = name, name
	if x := keys.Get("allow_last"); x != nil {
		lower.AllowLast = l.Boolean(x, "allow_last")
	}
	idle := &Situation{
		Name: name + ".idle", Availability: name, Version: l.version, Enabled: true, Watch: l.readAvailabilityWatch(keys),
		Schedule: settings.schedule, Distribution: settings.distribution, FirstItem: settings.firstItem, ActAgain: settings.actAgain,
		For: settings.openAfter, ClearFor: settings.clearAfter, FlapMemory: flapMemory, Actions: []Action{lower},
		File: l.Name, Line: n.Line, Column: n.Column, doc: l.Document, nameNode: nameNode, lever: lever,
	}
	if o := keys.Get("observe"); o != nil {
		idle.Observe = l.Boolean(o, "observe")
	}
	if r := keys.Get("redistribute"); r != nil || l.version == 1 {
		idle.Actions = append(idle.Actions, l.readAvailabilityMove(r, lever))
	}
	if n := keys.Get("served"); n != nil {
		idle.Served = l.readServed(n)
	}
	l.rules.Situations = append(l.rules.Situations, idle)
	if l.version >= 2 {
		l.buildServiceSituation(idle, keys, &settings)
		return
	}
	idle.usesStandards = settings.sampleNode == nil || settings.forNode == nil || by != VerbPut
	read := *idle
	read.Name, read.Description = name+".read", "at least one application has the queue open for input"
	read.Formula, read.Actions = l.builtinFormula("IPPROCS > 0", lever), []Action{raise}
	read.For, read.Served, read.FlapMemory = Persistence{Samples: 1}, Served{}, 0
	l.rules.Situations = append(l.rules.Situations, &read)

	idle.Description = "no application is ready to take messages from this queue"
	idle.Formula = l.builtinFormula("IPPROCS == 0", lever)
	if n := keys.Get("alert"); n != nil && yamlfile.Follow(n).Value == "never" {
		l.reportNeedsVersion2(n, "alert: never")
		return
	}
	idle.Alert = l.readAlert(idle, keys)
}

// readAvailabilityMove reads the key redistribute. n is nil if the key is absent.
func (l availabilityLoader) readAvailabilityMove(n *yaml.Node, lever Lever) Action {
	move := Action{Verb: VerbRedistribute, Implied: n == nil}
	if n != nil {
		actionLoader(l).readRedistribute(&move, n, lever, true)
	}
	if move.OnlyIf == nil && !move.Never {
		move.OnlyIf = l.builtinFormula("READY_ELSEWHERE > 0", lever)
	}
	return move
}

// builtinFormula compiles a built-in formula, which is known to be valid.
func (l *loader) builtinFormula(source string, lever Lever) *Formula {
	f, _ := compileFormula(l.table, source, lever)
	return f
}

func (l availabilityLoader) readLever(value *yaml.Node, keys yamlfile.Entries) Verb {
	n := keys.Get("by")
	if n == nil {
		l.Fail(l.At(value), "missing", "write: by: priority\nit never fails a put and needs no peer; put and rank are the other levers",
			"availability has no by")
		return ""
	}
	return Verb(l.OneOf(n, "by", []string{"put", "rank", "priority"}))
}

// readAvailabilityName returns the rule's name, which defaults to the name of its queue.
func (l availabilityLoader) readAvailabilityName(value *yaml.Node, keys yamlfile.Entries) (string, *yaml.Node) {
	if n := keys.Get("name"); n != nil {
		return l.readSituationName(n), n
	}
	q := keys.Get("queue")
	if q == nil {
		l.Fail(l.At(value), "missing", "write: availability: {queue: DCQ1, by: put}", "availability has no queue")
		return "", value
	}
	if m := yamlfile.Follow(q); m.Kind == yaml.SequenceNode {
		l.Fail(l.At(q), "missing", "write: name: orders", "availability of several queues needs a name")
		return "", q
	}
	return l.readSituationName(q), q
}

func (l availabilityLoader) readAvailabilityWatch(keys yamlfile.Entries) Watch {
	w := Watch{Queue: NewNames(), Cluster: NewNames()}
	if q := keys.Get("queue"); q != nil {
		w.Queue = l.readNames(q, "queue", false)
		l.lintSystemPattern(GroupQueue, q)
	} else {
		l.Fail(l.At(keys.Key("by")), "missing", "write: availability: {queue: DCQ1, by: put}", "availability has no queue")
	}
	if c := keys.Get("cluster"); c != nil {
		w.Cluster = l.readNames(c, "cluster", false)
	}
	return w
}

// leverActions returns the actions that lower and raise an instance. PUT is always restored to its
// original value, because an operator's PUT(DISABLED) must stay. Rank and priority get a fixed
// value for each state, unless restore is set.
func leverActions(by Verb, restore bool) (lower, raise Action) {
	defer func() {
		if restore {
			raise = Action{Verb: VerbRevert}
		}
	}()
	switch by {
	case VerbRank:
		return Action{Verb: by, Value: "0", Claim: true}, Action{Verb: by, Value: "9", Claim: true}
	case VerbPriority:
		return Action{Verb: by, Value: "0", Claim: true, UseQ: "any"}, Action{Verb: by, Value: "1", Claim: true}
	default:
	}
	return Action{Verb: VerbPut, Value: "DISABLED", Claim: true}, Action{Verb: VerbRevert}
}
