package rule

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// The values of the key type.
const (
	TypeLocal        = "local"
	TypeAlias        = "alias"
	TypeRemote       = "remote"
	TypeTransmission = "transmission"
)

// QueueTypes lists the values of the key type.
func QueueTypes() []string { return []string{TypeLocal, TypeAlias, TypeRemote, TypeTransmission} }

// TypeOf returns the value of the key type that selects a queue.
func TypeOf(row *sample.Row) string {
	switch {
	case row.Type == "QALIAS":
		return TypeAlias
	case row.Type == "QREMOTE":
		return TypeRemote
	case row.Transmission:
		return TypeTransmission
	}
	return TypeLocal
}

// SelectTypes decides which remote queues, aliases, reply queues and SYSTEM objects a situation watches. Its conditions
// and actions must be loaded. Only a rule without actions gains objects from its formula or from SystemPatterns: an
// action such as CLEAR QLOCAL must reach no object that its author has not named.
func SelectTypes(s *Situation) {
	w := &s.Watch
	w.skipsReplies = movesByFormula(s) && w.Queue.Patterns()
	if s.IsAvailability() {
		return
	}
	selectChannelTypes(s)
	w.allTypes = true
	w.impliedTypes = typesWithAllAttrs(s)
	if !s.Acts() {
		w.systemNames = SystemPatterns(w)
		w.impliedTypes = append(w.impliedTypes, SoughtTypes(s)...)
	}
	w.lacksOnRemotes = w.patternsCover(TypeRemote) && s.Formula != nil && LackedByRemotes(s.Formula) != 0 && MayHoldFor(s.Formula, TypeRemote)
}

// typesWithAllAttrs returns the types that the patterns of a situation gain because their own definition has every
// attribute that the rule needs. A rule on depths would be unknown for a remote queue, and alert twice for a queue
// with an alias.
func typesWithAllAttrs(s *Situation) (types []string) {
	used := attributesInConditions(s)
	mayChangeMQ := slices.ContainsFunc(slices.Concat(s.Actions, s.OnClear), changesMQ)
	if !hasPlainPattern(&s.Watch) || used == 0 || mayChangeMQ || slices.ContainsFunc(conditionsOf(s), needsLocalQueue) {
		return nil
	}
	used |= attributesInActions(s)
	if used&^sample.AliasAttrs == 0 {
		types = append(types, TypeAlias)
	}
	if used&^sample.RemoteAttrs == 0 {
		types = append(types, TypeRemote)
	}
	return types
}

// hasPlainPattern reports whether a watch has a pattern of queues, and lacks the key type.
func hasPlainPattern(w *Watch) bool {
	return WatchedGroup(w) == sample.GroupQueue && w.Queue.Patterns() && len(w.Types) == 0
}

// needsLocalQueue reports whether a formula has inputs other than attributes that only a local queue may supply.
func needsLocalQueue(f *formula.Formula) bool {
	return usesReadersOrKnown(f) || len(formula.InfoOf(f).Situations) > 0
}

func changesMQ(a Action) bool { //nolint:gocritic // slices.ContainsFunc passes values
	return a.Verb != sample.VerbEvent && a.Verb != sample.VerbWebhook && a.Verb != sample.VerbExec
}

// admitsType reports whether the watch selects an item of this type by its exact name.
func (w *Watch) admitsType(row *sample.Row) bool {
	if len(w.Types) == 0 {
		return !row.Indirect || w.allTypes
	}
	isNamedButUnread := slices.Contains(row.Missing, "TYPE") && w.Queue.Exactly(row.Queue)
	return isNamedButUnread || slices.Contains(w.Types, TypeOf(row))
}

// lockQueue is the queue that the acting daemon keeps open for input.
const lockQueue = "SITD.DAEMON"

// needsExactName reports whether the patterns of the watch skip an item.
func (w *Watch) needsExactName(row *sample.Row, name string) bool {
	switch {
	case w.seeksSystemObject(name) && !row.Indirect:
		return false
	case row.Transmission: // the cluster creates its transmission queues as dynamic SYSTEM queues
		return !w.patternsCover(TypeTransmission)
	case row.System, row.Dynamic, strings.HasPrefix(name, "SYSTEM."), w.allTypes && name == lockQueue, w.skipsAsReplyQueue(name):
		return true
	}
	return row.Indirect && !w.patternsCover(TypeOf(row))
}

func (w *Watch) patternsCover(queueType string) bool {
	return slices.Contains(w.Types, queueType) || slices.Contains(w.impliedTypes, queueType)
}

// indirectNames returns the names and patterns under which a situation watches or expects Row.Indirect queues.
func indirectNames(s *Situation) []string {
	switch w := &s.Watch; {
	case w.patternsCover(TypeAlias), w.patternsCover(TypeRemote):
		return slices.Concat(s.Expect, w.Queue.Included())
	case w.allTypes:
		return slices.Concat(s.Expect, w.Queue.exact)
	}
	return s.Expect
}

// ClustersOf returns the clusters in which an item is defined.
func ClustersOf(row *sample.Row) []string {
	if row.Indirect {
		return row.IndirectClusters
	}
	return row.Clusters
}
