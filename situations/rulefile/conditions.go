package rulefile

import (
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// MaxAvailable is the largest number that min_available accepts.
const MaxAvailable = 1000

// readConditions reads the keys other than formula that decide when a situation opens, clears and acts.
func (l *loader) readConditions(s *parsedSituation, entries yamlfile.Entries) {
	if n := entries.Get("recovery"); n != nil {
		s.Recovery = l.readFormula(n, "recovery", s.lever)
		s.recoveryNode = yamlfile.Follow(n)
	}
	if n := entries.Get("served"); n != nil {
		s.Served = l.readHours(n, "served")
	}
	if n := entries.Get("during"); n != nil {
		s.During = l.readHours(n, "during")
	}
	if n := entries.Get("until"); n != nil {
		l.readUntil(s, n)
	}
	if n := entries.Get("maintenance"); n != nil {
		l.readMaintenance(s, n)
	}
	if n := entries.Get("guard"); n != nil {
		l.readGuard(s, n)
	}
	if n := entries.Get("expect"); n != nil {
		l.readExpect(s, n)
	}
	if n := entries.Get("renamed_from"); n != nil {
		s.RenamedFrom = l.readSituationName(n)
		s.renamedNode = yamlfile.Follow(n)
	}
}

func (l *loader) readUntil(s *parsedSituation, n *yaml.Node) {
	entries := l.Mapping(n, placeUntil, "write: until: {after: 1h}")
	if entries == nil {
		return
	}
	if v := entries.Get("situation"); v != nil {
		s.Until.Situation = l.readSituationName(v)
		s.untilNode = yamlfile.Follow(v)
	}
	if v := entries.Get("after"); v != nil {
		s.Until.After = l.Duration(v, "after")
	}
	if len(entries) == 0 && len(yamlfile.Follow(n).Content) == 0 {
		l.Fail(l.At(n), "missing", "write: until: {after: 1h}, or until: {situation: Other}", "the key until has no condition")
	}
}

func (l *loader) readGuard(s *parsedSituation, n *yaml.Node) {
	entries := l.Mapping(n, placeGuard, "write: guard: {min_available: 1, dwell: 2 samples}")
	if v := entries.Get("min_available"); v != nil {
		l.readMinAvailable(&s.Guard, v)
	}
	v := entries.Get("dwell")
	if v == nil {
		return
	}
	text, ok := l.Scalar(v, "dwell", "write: dwell: 2 samples")
	if !ok {
		return
	}
	text = strings.TrimSpace(text)
	switch text {
	case "0", "0 samples":
		s.Guard.DwellSet = true
	default:
		p, mistake := parsePersistence(text)
		if mistake != nil {
			l.Fail(l.At(v), "duration", mistake.Help, "%s", mistake.Message)
			return
		}
		if p.Duration > 0 || !samplesPattern.MatchString(text) {
			p.Samples = 0 // only the duration counts
		}
		s.Guard.Dwell, s.Guard.DwellSet = p, true
	}
}

// readMinAvailable reads a number of instances, or a share of them.
func (l *loader) readMinAvailable(g *rule.GuardLimits, n *yaml.Node) {
	text, ok := l.Scalar(n, "min_available", "write: min_available: 1")
	if !ok {
		return
	}
	digits, percent := strings.CutSuffix(strings.TrimSpace(text), "%")
	number, err := strconv.Atoi(digits)
	maxValue := MaxAvailable
	if percent {
		maxValue = 100
	}
	if err != nil || number < 0 || number > maxValue || digits != strconv.Itoa(number) {
		l.Fail(l.At(n), "value", "write: min_available: 1, or 30%", "min_available must be a number of instances, or a share of them in percent, not %s", text)
		return
	}
	g.Available = number
	g.Percent = percent
	g.AvailableSet = true
}

// readExpect reads the names that must exist. The situation must watch each of them.
func (l *loader) readExpect(s *parsedSituation, n *yaml.Node) {
	if l.group != sample.GroupQueue && l.group != sample.GroupChannel {
		l.Fail(l.At(n), "value", "", "the key expect works only for queues and channels, not for %s", sample.Noun(l.group))
		return
	}
	nodes := l.List(n, "expect")
	if len(nodes) > maxListItems {
		l.Fail(l.At(n), "too-long", "", "expect lists more than %d names", maxListItems)
		return
	}
	for _, item := range nodes {
		name, ok := l.Scalar(item, "expect", "")
		switch {
		case !ok:
		case !sample.IsMQName(name):
			l.Fail(l.invalidCharPosition(item, name), "name", "name each "+string(l.group)+" that must exist", "%q is not the name of one %s", name, l.group)
		case len(name) > maxMQName:
			l.Fail(l.At(item), "name", "", "%s has %d characters; an MQ name has at most %d", name, len(name), maxMQName)
		case !rule.WatchedNames(&s.Watch).Match(name):
			l.Fail(l.At(item), "not-watched", "add it to watch: {"+string(l.group)+": ...}", "%s is expected, but it is not among the watched %ss", name, l.group)
		case slices.Contains(s.Expect, name):
			l.Fail(l.At(item), "twice", "", "%s is listed twice", name)
		default:
			s.Expect = append(s.Expect, name)
		}
	}
}
