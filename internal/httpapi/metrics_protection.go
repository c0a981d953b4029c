package httpapi

import (
	"slices"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection/rating"
)

// protectionFamilies returns the protection metrics: one series for each queue, and one for each of its gaps.
func protectionFamilies(s apitype.Status) []Family {
	protected := Family{Name: "situationd_queue_protected", Help: "1 if the watched queue is fully protected, else 0.", Labels: []string{"qmgr", "queue"}}
	gaps := Family{Name: "situationd_queue_protection_gap", Help: "1 for each reason why a watched queue is not fully protected.", Labels: []string{"qmgr", "queue", "reason", "level"}}
	for _, p := range s.Protection {
		protected.Add(Truth(p.State == rating.Protected), s.QMgr, p.Queue)
		for i, g := range p.Gaps {
			if g.Level != rating.Advice && !slices.ContainsFunc(p.Gaps[:i], func(o apitype.Gap) bool { return o.Reason == g.Reason && o.Level == g.Level }) {
				gaps.Add(1, s.QMgr, p.Queue, string(g.Reason), string(g.Level))
			}
		}
	}
	return []Family{protected, gaps}
}
