package situations

import (
	"slices"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/yamlfile"
)

// Defaults of version 2 rule files. They are the same on every kind of queue manager.
const (
	defaultMaxWait    = time.Minute
	defaultSample     = 10 * time.Second
	defaultForSamples = 2 // default of the key for, and of an availability's clear_for

	// An availability rule samples six times within max_wait. Its interval stays between shortestSample and
	// longestSample.
	samplesPerWait = 6
	shortestSample = time.Second
	longestSample  = 30 * time.Second
)

// version2Keys lists, for each section, the keys that version 1 rule files do not allow.
var version2Keys = map[string][]string{
	placeDefaults:     {"for", "clear_for", "max_wait"},
	placeAvailability: {"max_wait", "clear_for", "behind", "guard"},
	placeRedistribute: {"confirm", "backlog", "backed_out"},
}

// Version2Keys lists the keys of a section that only version 2 rule files allow.
func Version2Keys(place string) []string { return slices.Clone(version2Keys[place]) }

// UsesStandards reports whether some situation uses a default from the Standards that it was loaded with.
// Only version 1 rule files do, and their rules then depend on the kind of queue manager.
func (rs *RuleSet) UsesStandards() bool {
	return slices.ContainsFunc(rs.Situations, func(s *Situation) bool { return s.usesStandards })
}

// readVersion reads the version of the file and sets its defaults.
func (l *loader) readVersion(top yamlfile.Entries) {
	const help = "write: version: 2"
	l.version = 2 // an invalid version should cause no further errors about keys
	if n := top.Get("version"); n == nil {
		l.Fail(yamlfile.StartOf(l.Root), "missing", help, "the file has no version")
	} else if s, ok := l.Scalar(n, "version", help); s == "1" {
		l.version = 1
	} else if ok && s != "2" {
		l.Fail(l.At(n), "version", help, "this release reads versions 1 and 2, not %s", s)
	}
	oneSample := Persistence{Samples: 1}
	l.defaults = sharedSettings{distribution: NewNames(), openAfter: oneSample, clearAfter: oneSample}
	l.defaults.openAfter.Duration = l.standards.For
	if l.version == 2 {
		l.standards = Standards{Sample: defaultSample, Short: shortestSample, Restore: true}
		l.defaults.openAfter = Persistence{Samples: defaultForSamples}
	}
	l.defaults.schedule.Every = l.standards.Sample
}

// mappingForVersion reads a map like Mapping. In a version 1 rule file it also rejects the keys that need
// version 2.
func (l *loader) mappingForVersion(n *yaml.Node, place, help string) yamlfile.Entries {
	entries := l.Mapping(n, place, help)
	if l.version >= 2 {
		return entries
	}
	return slices.DeleteFunc(entries, func(e yamlfile.Entry) bool {
		needsVersion2 := slices.Contains(version2Keys[place], e.Name)
		if needsVersion2 {
			l.reportNeedsVersion2(e.Key, e.Name+" in "+place)
		}
		return needsVersion2
	})
}

func (l *loader) reportNeedsVersion2(n *yaml.Node, feature string) {
	l.Fail(l.At(n), "version", "begin the file with version: 2; its defaults differ, and situationd check --print shows them",
		"%s needs version 2, and this file has version 1", feature)
}

// The default texts of the alert of an availability. See also correctAlertTexts.
const (
	outageSummary     = "${QUEUE} on ${QMGR} is not served; ${CURDEPTH} messages are waiting"
	outageDescription = "the instance is not served: no application takes its messages in time"
)

// buildServiceSituation completes the single situation of an availability rule in a version 2 rule file. It
// tests whether the instance is served, instead of evaluating a formula.
func (l availabilityLoader) buildServiceSituation(s *Situation, keys yamlfile.Entries, settings *sharedSettings) {
	s.Description = outageDescription
	// The verdict comes from assess. The formula only lists the attributes, for status, checks and samples.
	s.Formula = l.builtinFormula("IPPROCS == 0", s.lever)
	s.Formula.source, s.Formula.comparisons = "not served", nil
	s.Formula.usedAttrs |= assessedBits
	s.OnClear = []Action{{Verb: VerbRevert, ClaimName: s.Actions[0].ClaimName}}
	l.deriveAvailabilityTimes(s, settings)
	if n := keys.Get("behind"); n != nil {
		s.IgnoreBehind = l.OneOf(n, "behind", []string{"lower", "ignore"}) == "ignore"
	}
	if n := keys.Get("guard"); n != nil {
		l.readGuard(s, n)
	}
	s.Guard.DwellSet = true // no dwell: it would delay a lowering, and doubling clear_for already prevents flapping
	s.Alert = &Alert{Severity: "warning", Summary: outageSummary, Description: s.Description}
	switch n := keys.Get("alert"); {
	case n == nil && s.Observe:
		s.Alert = nil
	case n == nil:
	case yamlfile.Follow(n).Kind != yaml.ScalarNode:
		l.readAlertMap(s.Alert, n)
	case yamlfile.Listed(yamlfile.Follow(n).Value, []string{"never"}) != "":
		s.Alert = nil
	default:
		l.Fail(l.At(n), "unknown-value", "leave it out for a warning, or write a map such as {severity: critical}", "alert is a map or never")
	}
}

// deriveAvailabilityTimes derives the times that a rule does not state from max_wait, and checks the
// stated ones against it.
func (l availabilityLoader) deriveAvailabilityTimes(s *Situation, settings *sharedSettings) {
	s.For, s.ClearFor, s.MaxWait = settings.openAfter, settings.clearAfter, settings.maxWait
	if settings.clearForNode == nil {
		s.ClearFor = Persistence{Samples: defaultForSamples}
	}
	if s.MaxWait == 0 {
		s.MaxWait = defaultMaxWait
	}
	if settings.sampleNode == nil {
		if minWait := samplesPerWait * shortestSample; s.MaxWait < minWait {
			l.Fail(l.At(settings.maxWaitNode), "max-wait", "write: max_wait: "+yamlfile.FormatDuration(minWait)+"\nor state a short interval, such as sample: "+
				yamlfile.FormatDuration(max(s.MaxWait/samplesPerWait, MinSample).Truncate(time.Millisecond)),
				"max_wait %s is too short: it needs six samples, and they are at least 1s apart unless the rule states sample", yamlfile.FormatDuration(s.MaxWait))
			return
		}
		s.Schedule = Schedule{Every: min(s.MaxWait/samplesPerWait, longestSample).Truncate(time.Millisecond)}
	}
	timeToLower := s.timeToOpen()
	if timeToLower == s.MaxWait && settings.forNode != nil {
		l.Warn(l.At(settings.forNode), "max-wait", "leave out for: it follows from max_wait",
			"with these times it can take all of max_wait (%s) to lower the instance, so its messages will be late", yamlfile.FormatDuration(timeToLower))
	}
	if timeToLower <= s.MaxWait {
		return
	}
	sufficientWait := min(2*timeToLower, yamlfile.MaxDuration)
	help := "write: max_wait: " + yamlfile.FormatDuration(sufficientWait) + "\nor leave out sample and for: they follow from max_wait"
	if settings.maxWaitNode != nil {
		l.Fail(l.At(settings.maxWaitNode), "max-wait", help, "max_wait is %s, but with a sample %s and for %s it can take %s to lower the instance",
			yamlfile.FormatDuration(s.MaxWait), s.Schedule.describeInterval(), s.For.toYAML(), yamlfile.FormatDuration(timeToLower))
		return
	}
	node := settings.forNode
	if node == nil {
		node = settings.sampleNode
	}
	l.Warn(l.At(node), "max-wait", help, "with these times it can take %s to lower the instance, so max_wait is %s and not its default of %s",
		yamlfile.FormatDuration(timeToLower), yamlfile.FormatDuration(sufficientWait), yamlfile.FormatDuration(defaultMaxWait))
	s.MaxWait = sufficientWait
}
