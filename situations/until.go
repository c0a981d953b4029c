package situations

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/situations/yamlfile"
)

// Until closes an open situation even though its condition is still true. The situation can open again once
// its formula was false.
type Until struct {
	Situation string        // end when this situation is open for the same queue; empty for none
	After     time.Duration // end after being open this long; 0 for no limit
}

func (u *Until) isEmpty() bool { return u.Situation == "" && u.After == 0 }

func (u *Until) toYAML() string {
	var parts []string
	if u.Situation != "" {
		parts = append(parts, "situation: "+yamlText(u.Situation))
	}
	if u.After > 0 {
		parts = append(parts, "after: "+yamlfile.FormatDuration(u.After))
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// reason returns the journal's text for a clear edge that Until caused.
func (u *Until) reason(endedByOther bool) string {
	if endedByOther {
		return "until " + u.Situation + " is open"
	}
	return "until it was open for " + yamlfile.FormatDuration(u.After)
}

// checkUntil rejects an until that names an unknown situation or forms a cycle. A cycle would have
// no valid evaluation order.
func (w *checkBudget) checkUntil(list []*Situation) {
	byName := map[string]*Situation{}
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
			s.doc.Fail(at, "loop", "", "until leads back to %s: %s", s.Name, loop)
			continue
		}
		if !other.Enabled || !w.situationsOverlap(other, s) {
			s.doc.Warn(at, "until-never", "", "%s is never open for an item that %s watches, so it ends nothing", name, s.Name)
		}
	}
}

// findUntilCycle follows the until keys from a situation, and describes the cycle if there is one.
func findUntilCycle(s *Situation, byName map[string]*Situation) string {
	chain := []string{s.Name}
	for at := byName[s.Until.Situation]; at != nil && len(chain) <= len(byName); at = byName[at.Until.Situation] {
		chain = append(chain, at.Name)
		if at == s {
			return strings.Join(chain, " until ")
		}
	}
	return ""
}

// linkUntil links each situation to the one that ends it, and returns the evaluation order. A
// situation comes after the one that may end it, so that both react to the same sample.
func linkUntil(live []*liveSituation) []*liveSituation {
	byName := make(map[string]*liveSituation, len(live))
	for _, s := range live {
		byName[s.Name] = s
		s.endedBy, s.endsAnother = nil, false
	}
	linked := false
	for _, s := range live {
		if other := byName[s.Until.Situation]; other != nil {
			s.endedBy, other.endsAnother, linked = other, true, true
		}
	}
	if !linked {
		return live
	}
	depth := func(s *liveSituation) int {
		n := 0
		for at := s.endedBy; at != nil && n < len(live); at = at.endedBy {
			n++
		}
		return n
	}
	order := slices.Clone(live)
	slices.SortStableFunc(order, func(a, b *liveSituation) int { return depth(a) - depth(b) })
	return order
}
