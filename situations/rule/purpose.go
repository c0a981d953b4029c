package rule

import (
	"slices"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

var (
	// readerAttrs show whether applications read a queue. READERS uses IPPROCS, and GETRATE uses GETS.
	readerAttrs = sample.QueueTable.Bits("IPPROCS", "LGETAGE", "GETS")
	// waitAttrs grow when readers fail, but also on a queue that needs no reader, such as one for dead letters.
	waitAttrs = sample.QueueTable.Bits("MSGAGE", "QTIME")
)

// IsAboutReaders reports whether a situation judges the readers of a queue, itself or through SITUATION. Only such a
// rule protects a queue, and only its items get advice on readers.
func (rs *Set) IsAboutReaders(s *Situation) bool {
	if s.Availability != "" {
		return true
	}
	attrs := readerAttrs
	if slices.ContainsFunc(s.Actions, steersMessages) {
		attrs |= waitAttrs
	}
	reached := []*Situation{s}
	for i := 0; i < len(reached); i++ {
		if WatchedGroup(&reached[i].Watch) != sample.GroupQueue {
			continue
		}
		info := formula.InfoOf(reached[i].Formula)
		if info.UsedAttrs&attrs != 0 {
			return true
		}
		for _, name := range info.Situations {
			named, _ := rs.Known(name)
			named = slices.DeleteFunc(named, func(o *Situation) bool { return slices.Contains(reached, o) })
			reached = append(reached, named...)
		}
	}
	return false
}

// OnlyServesOthers reports whether a situation has neither alert nor actions, and another one names it in SITUATION or until.
func (rs *Set) OnlyServesOthers(s *Situation) bool {
	if s.Alert != nil || len(s.Actions)+len(s.OnClear) > 0 {
		return false
	}
	return slices.ContainsFunc(rs.Situations, func(other *Situation) bool {
		return other.Until.Situation == s.Name || slices.Contains(ReferencedSituations(other), s.Name)
	})
}

func steersMessages(a Action) bool {
	return a.Verb.Attr() != "" || (a.Verb == sample.VerbRedistribute && !a.Never)
}

// HasRemedy reports whether the situation acts on the cause when it opens. Events and webhooks only notify.
func (s *Situation) HasRemedy() bool {
	return slices.ContainsFunc(s.Actions, func(a Action) bool { return !a.Notifies() && !a.Never })
}

// IsPlanned reports whether the clock alone opens the situation.
func (s *Situation) IsPlanned() bool {
	hasTimes := !s.During.IsEmpty() || s.Schedule.Cron != ""
	return hasTimes && s.Formula.String() == "true"
}

// AsksForAction reports whether the alert's severity is warning or worse. The alert may be nil.
func (a *Alert) AsksForAction() bool {
	return a != nil && !slices.Contains([]string{"harmless", "informational", "info"}, a.Severity)
}

// IsUrgent reports whether the alert's severity is major or worse. The alert may be nil.
func (a *Alert) IsUrgent() bool {
	return a != nil && slices.Contains([]string{"fatal", "critical", "major"}, a.Severity)
}
