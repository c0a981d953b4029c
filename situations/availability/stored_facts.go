package availability

import "time"

// StoredFacts are the parts of an assessment that later samples cannot reproduce, because a lowered instance gets no
// messages. They are stored with the item's state. ReaderPattern, Stall and Backlog describe the fields.
type StoredFacts struct {
	Polling          bool          `json:"polling,omitempty"`
	LeftQuickly      bool          `json:"brief,omitempty"`
	SteadyReaderLeft bool          `json:"steady_left,omitempty"`
	Period           time.Duration `json:"period,omitempty"`
	Stalled          bool          `json:"stalled,omitempty"`
	StalledInUnit    bool          `json:"held,omitempty"`
	Leftovers        int           `json:"leftovers,omitempty"`
	Loss             Loss          `json:"loss,omitzero"`
	ToIdle           ToIdleState   `json:"outpacing,omitzero"`
}

// StoredFacts returns the parts of the assessment that must be stored.
func (a *Assessment) StoredFacts() StoredFacts {
	return StoredFacts{
		Polling:          a.Pattern.KnownToPoll,
		LeftQuickly:      a.Pattern.LeftQuickly,
		SteadyReaderLeft: a.Pattern.SteadyReaderLeft,
		Period:           a.Pattern.Period,
		Stalled:          a.Stall.On,
		StalledInUnit:    a.Stall.InUnit,
		Leftovers:        a.Backlog.Leftovers,
		Loss:             a.Backlog.Expiry.Loss,
		ToIdle:           a.ToIdle,
	}
}

func (a *Assessment) setFacts(f StoredFacts) {
	a.Pattern.KnownToPoll = f.Polling
	a.Pattern.LeftQuickly = f.LeftQuickly
	a.Pattern.SteadyReaderLeft = f.SteadyReaderLeft
	a.Pattern.Period = f.Period
	a.Stall.On = f.Stalled
	a.Stall.InUnit = f.StalledInUnit
	a.Backlog.Leftovers = f.Leftovers
	a.Backlog.Expiry.Loss = f.Loss
	a.ToIdle = f.ToIdle
}
