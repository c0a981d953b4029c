package rulefile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// maxLoopSearches bounds the cycles that are described. It exceeds the references of one situation, so the
// first cycle is always found.
const maxLoopSearches = formula.MaxNodes + 1

// checkRefs rejects a reference to an unknown situation, and a cycle of references.
func (w *checkBudget) checkRefs(list []*parsedSituation) {
	byName := map[string]*parsedSituation{}
	names := make([]string, 0, len(list))
	for _, s := range list {
		byName[s.Name] = s
		names = append(names, s.Name)
	}
	inLoop, searches := loopEnds(list, byName), 0
	for _, s := range list {
		if s.Formula == nil {
			continue
		}
		for _, name := range rule.ReferencedSituations(s.Situation) {
			if s.doc.GaveUp() {
				break
			}
			at := yamlfile.Place{Line: s.Line, Column: s.Column, Length: 1}
			if s.formulaNode != nil {
				at = s.doc.At(s.formulaNode)
			}
			other := byName[name]
			if other == nil {
				hint := ""
				if similar := yamlfile.Nearest(name, names); similar != "" {
					hint = "; did you mean " + similar + "?"
				}
				s.doc.Fail(at, "name", "", "no situation is called %s%s", name, hint)
				continue
			}
			var chain []string
			if inLoop[s] && searches < maxLoopSearches {
				searches++
				chain = findRefChain(other, s, byName, map[*parsedSituation]bool{})
				slices.Reverse(chain)
			}
			if chain != nil {
				s.doc.Fail(at, "loop", "", "this formula leads back to its own situation: %s", strings.Join(append([]string{s.Name}, chain...), " refers to "))
				continue
			}
			if !other.Enabled || !w.namesOverlap(&other.Distribution, &s.Distribution) {
				s.doc.Warn(at, "situation-unknown", "", "%s does not run where %s does, so it is never open there", name, s.Name)
			} else if watchesSeveral(s, sample.GroupQueue) && watchesSeveral(other, sample.GroupChannel) {
				s.doc.Warn(at, "situation-any", "to pair each channel with its transmission queue, watch the channels, and test STATUS and XQMSGSA",
					"%s counts as open for every queue of %s as soon as it is open for one channel", name, s.Name)
			}
		}
	}
}

func watchesSeveral(s *parsedSituation, g sample.Group) bool {
	names := rule.WatchedNames(&s.Watch)
	return rule.WatchedGroup(&s.Watch) == g && (names.Patterns() || len(rule.ExactNames(names)) > 1)
}

// loopEnds returns at least one situation of each cycle of references. It visits each reference once.
func loopEnds(list []*parsedSituation, byName map[string]*parsedSituation) map[*parsedSituation]bool {
	ends := map[*parsedSituation]bool{}
	started := map[*parsedSituation]bool{}
	finished := map[*parsedSituation]bool{}
	var visit func(s *parsedSituation)
	visit = func(s *parsedSituation) {
		if s == nil || s.Formula == nil || started[s] {
			return
		}
		started[s] = true
		for _, name := range rule.ReferencedSituations(s.Situation) {
			next := byName[name]
			if started[next] && !finished[next] {
				ends[s], ends[next] = true, true
			}
			visit(next)
		}
		finished[s] = true
	}
	for _, s := range list {
		visit(s)
	}
	return ends
}

// findRefChain returns a chain of references from one situation to another in reverse order, or nil.
func findRefChain(from, to *parsedSituation, byName map[string]*parsedSituation, seen map[*parsedSituation]bool) []string {
	if from == to {
		return []string{from.Name}
	}
	if seen[from] || from.Formula == nil {
		return nil
	}
	seen[from] = true
	for _, name := range rule.ReferencedSituations(from.Situation) {
		if next := byName[name]; next != nil {
			if chain := findRefChain(next, to, byName, seen); chain != nil {
				return append(chain, from.Name)
			}
		}
	}
	return nil
}

// checkUntil rejects an until that names an unknown situation or forms a cycle. A cycle would have
// no valid evaluation order.
func (w *checkBudget) checkUntil(list []*parsedSituation) {
	byName := map[string]*parsedSituation{}
	for _, s := range list {
		byName[s.Name] = s
	}
	for _, s := range list {
		name := s.Until.Situation
		if name == "" || s.untilNode == nil || s.doc.GaveUp() {
			continue
		}
		at := s.doc.At(s.untilNode)
		other := byName[name]
		if other == nil {
			names := make([]string, 0, len(list))
			for _, o := range list {
				names = append(names, o.Name)
			}
			hint := ""
			if similar := yamlfile.Nearest(name, names); similar != "" {
				hint = "; did you mean " + similar + "?"
			}
			s.doc.Fail(at, "name", "", "no situation is called %s%s", name, hint)
			continue
		}
		if loop := findUntilCycle(s, byName); loop != "" {
			s.doc.Fail(at, "loop", "", "the key until leads back to %s: %s", s.Name, loop)
			continue
		}
		if overlaps := w.situationsOverlap(other, s); !overlaps || !other.Enabled {
			s.report(!overlaps && !s.hasErrors && !other.hasErrors, at, "until-never", fmt.Sprintf("remove the key until, and add to the formula: and not SITUATION(%q)", name),
				"%s is never open for an item that %s watches, so the key until has no effect", name, s.Name)
		}
	}
}

// findUntilCycle follows the until keys from a situation, and describes the cycle if there is one.
func findUntilCycle(s *parsedSituation, byName map[string]*parsedSituation) string {
	chain := []string{s.Name}
	for at := byName[s.Until.Situation]; at != nil && len(chain) <= len(byName); at = byName[at.Until.Situation] {
		chain = append(chain, at.Name)
		if at == s {
			return strings.Join(chain, " until ")
		}
	}
	return ""
}

// checkProbes rejects formulas that refer to an undefined probe.
func checkProbes(list []*parsedSituation, probes []rule.Probe) {
	names := make([]string, len(probes))
	for i := range probes {
		names[i] = probes[i].Name
	}
	for _, s := range list {
		if s.Formula == nil || s.formulaNode == nil {
			continue
		}
		for _, m := range rule.HostRefs(s.Situation) {
			if m.Kind != "PROBE" || slices.Contains(names, m.Arg) || s.doc.GaveUp() {
				continue
			}
			hint := ""
			if similar := yamlfile.Nearest(m.Arg, names); similar != "" {
				hint = "; did you mean " + similar + "?"
			}
			s.doc.Fail(s.doc.At(s.formulaNode), "name", `write at the top of the file: probes: [{name: `+m.Arg+`, http: "http://127.0.0.1:8080/health"}]`,
				"no probe is called %s%s", m.Arg, hint)
		}
	}
}
