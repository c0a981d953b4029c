package httpapi

import "slices"

// Protection is the verdict on whether messages of a watched queue would keep flowing if its
// readers died now.
type Protection struct {
	Queue string `json:"queue"`
	State string `json:"state"` // protected, partly, unprotected, off, unknown
	Gaps  []Gap  `json:"gaps"`
	// ByFormula is set if only formulas protect the queue. They may miss a reader that hangs.
	ByFormula bool `json:"by_formula,omitempty"`
}

// Gap is one reason why a queue is not fully protected.
type Gap struct {
	Reason string `json:"reason"` // a code, such as no_witness
	Level  string `json:"level"`  // missing, off, unknown, limit, advice
	Text   string `json:"text"`
	Fix    string `json:"fix"` // the command or line that closes the gap, or empty
}

// protectionFamilies returns the protection metrics: one series for each queue, and one for each of its gaps.
func protectionFamilies(s Status) []Family {
	protected := Family{Name: "situationd_queue_protected", Help: "1 if the watched queue is fully protected.", Labels: []string{"qmgr", "queue"}}
	gaps := Family{Name: "situationd_queue_protection_gap", Help: "1 for each reason why a watched queue is not fully protected.", Labels: []string{"qmgr", "queue", "reason", "level"}}
	for _, p := range s.Protection {
		protected.Add(Truth(p.State == "protected"), s.QMgr, p.Queue)
		for i, g := range p.Gaps {
			if g.Level != "advice" && !slices.ContainsFunc(p.Gaps[:i], func(o Gap) bool { return o.Reason == g.Reason && o.Level == g.Level }) {
				gaps.Add(1, s.QMgr, p.Queue, g.Reason, g.Level)
			}
		}
	}
	return []Family{protected, gaps}
}
