package rule

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// This file finds the objects that a rule is meant for, although plain patterns skip them.

// soughtSystemQueues are the SYSTEM queues that people look for with a pattern, which then has one of the words.
var soughtSystemQueues = map[string][]string{
	"SYSTEM.DEAD.LETTER.QUEUE":      {"DEAD", "LETTER"},
	"SYSTEM.CLUSTER.TRANSMIT.QUEUE": {"TRANSMIT"},
}

// SystemPatterns returns the SYSTEM objects that the patterns of a watch are meant for: each pattern that begins with
// SYSTEM., and the names of soughtSystemQueues.
func SystemPatterns(w *Watch) (sought []string) {
	names := WatchedNames(w)
	for _, pattern := range names.patterns {
		if strings.HasPrefix(pattern, "SYSTEM.") || pattern == "SYSTEM*" {
			sought = append(sought, pattern)
			continue
		}
		for queue, words := range soughtSystemQueues {
			hasWord := slices.ContainsFunc(words, func(word string) bool { return strings.Contains(pattern, word) })
			if hasWord && WatchedGroup(w) == sample.GroupQueue && sample.Glob(pattern, queue) && !Excludes(names, queue) {
				sought = append(sought, queue)
			}
		}
	}
	slices.Sort(sought)
	return slices.Compact(sought)
}

func (w *Watch) seeksSystemObject(name string) bool { return matchesAny(w.systemNames, name) }

// SoughtTypes returns the types other than local that the formula of a situation with a plain pattern asks for.
func SoughtTypes(s *Situation) (types []string) {
	f := s.Formula
	if f == nil || !hasPlainPattern(&s.Watch) {
		return nil
	}
	uses := func(attrs uint64) bool { return formula.InfoOf(f).UsedAttrs&attrs != 0 }
	excludesLocal := uses(sample.QueueTable.Bits("TYPE", "USAGE")) && !MayHoldFor(f, TypeLocal)
	if uses(sample.QueueTable.Bits("USAGE")) && MayHoldFor(f, TypeTransmission) {
		types = append(types, TypeTransmission)
	}
	if excludesLocal && MayHoldFor(f, TypeAlias) {
		types = append(types, TypeAlias)
	}
	if (excludesLocal || testsRemoteSettings(f)) && MayHoldFor(f, TypeRemote) {
		types = append(types, TypeRemote)
	}
	return types
}

// testsRemoteSettings reports whether a formula mixes the settings of a remote queue with other attributes, and such a
// setting alone can make it true.
func testsRemoteSettings(f *formula.Formula) bool {
	info := formula.InfoOf(f)
	lacking := info.UsedAttrs &^ sample.RemoteAttrs
	settings := sample.RemoteAttrs &^ sample.QueueTable.Bits("QUEUE", "QMGR", "TYPE")
	if lacking == 0 || info.UsedAttrs&settings == 0 || len(info.Situations)+len(info.HostRefs) > 0 {
		return false
	}
	healthy := sample.Row{Env: sample.Attributes{TYPE: "QREMOTE", PUT: sample.Enabled}, Missing: sample.QueueTable.NamesOutside(sample.RemoteAttrs)}
	return !formula.Assumption{Deciding: lacking}.Forces(f, false) && f.Eval(&healthy) != formula.True
}

// LackedByRemotes returns the attributes that a formula needs, and that a remote queue does not have.
func LackedByRemotes(f *formula.Formula) uint64 {
	return formula.InfoOf(f).RequiredAttrs &^ sample.RemoteAttrs
}

// MayHoldFor reports whether a formula over queues can be true for a type of queue.
func MayHoldFor(f *formula.Formula, queueType string) bool {
	a := formula.Assumption{Values: map[string]any{"TYPE": "QLOCAL", "USAGE": "NORMAL"}}
	switch queueType {
	case TypeTransmission:
		a.Values["USAGE"] = "XMITQ"
	case TypeAlias:
		a.Values["TYPE"] = "QALIAS"
	case TypeRemote:
		a = formula.Assumption{Values: map[string]any{"TYPE": "QREMOTE"}, Deciding: LackedByRemotes(f)}
	}
	return !a.Forces(f, false)
}

// PatternsCover reports whether the patterns of a watch without the key type match all queues of a type other than local.
func PatternsCover(w *Watch, queueType string) bool { return w.patternsCover(queueType) }

// DecidesWithout reports whether the loaded row is a remote queue or a channel for which an unknown formula counts as
// false. A comparison with an attribute that it cannot have must not make the rule blind.
func DecidesWithout(s *Situation, l *sample.Loaded) bool {
	if l.Row.Type == "QREMOTE" {
		return s.Watch.lacksOnRemotes && !slices.Contains(l.Row.Missing, "PUT")
	}
	return lacksByNature(&s.Watch, l, formula.InfoOf(s.Formula).RequiredAttrs)
}
