package apitype

import (
	"slices"

	"github.com/situationd/situationd/internal/protection/rating"
)

// Protection is the verdict on whether messages of a watched queue would keep flowing if its
// readers died now.
type Protection struct {
	Queue string       `json:"queue"`
	State rating.State `json:"state"` // protected, partly, unprotected, off, unknown
	Gaps  []Gap        `json:"gaps"`
	// ByFormula is set if only formulas protect the queue. They may miss a reader that hangs.
	ByFormula bool `json:"by_formula,omitempty"`
}

// Gap is one reason why a queue is not fully protected.
type Gap struct {
	Reason rating.Code  `json:"reason"` // a code, such as no_witness
	Level  rating.Level `json:"level"`  // missing, off, unknown, limit, advice
	Text   string       `json:"text"`
	Fix    string       `json:"fix"` // the command or line that closes the gap, or empty
}

// IsByDefinition reports whether MQ definitions leave the queue unprotected, so that waiting does not help.
func (g *Gap) IsByDefinition(othersUp bool) bool {
	return g.Level == rating.Missing && g.Reason.IsAboutDefinitions(othersUp)
}

// IsAboutMonitoring reports whether the gap is the lack of MSGAGE.
func (g *Gap) IsAboutMonitoring() bool { return g.Reason == rating.NoMonQ }

// MayFollowSilence reports whether the silent daemon of another instance causes such a gap.
func (g *Gap) MayFollowSilence() bool {
	return slices.Contains([]rating.Code{rating.NoWitness, rating.NoDaemon, rating.Backlog, rating.UnknownTarget}, g.Reason)
}

// IsHold reports whether a hold causes the gap.
func (g *Gap) IsHold() bool { return g.Reason == rating.Held }
