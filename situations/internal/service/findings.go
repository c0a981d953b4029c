package service

import "time"

// Findings are the parts of an assessment that later samples cannot reproduce, because a lowered instance gets no
// messages. They are stored with the item's state. Habit, Stall and Backlog describe the fields.
type Findings struct {
	Polling    bool          `json:"polling,omitempty"`
	Brief      bool          `json:"brief,omitempty"`
	SteadyLeft bool          `json:"steady_left,omitempty"`
	Period     time.Duration `json:"period,omitempty"`
	Stalled    bool          `json:"stalled,omitempty"`
	Held       bool          `json:"held,omitempty"`
	Leftovers  int           `json:"leftovers,omitempty"`
	Outpacing  Outpacing     `json:"outpacing,omitzero"`
}

// Findings returns the parts of the assessment that must be stored.
func (a *Assessment) Findings() Findings {
	return Findings{
		Polling:    a.Habit.KnownToPoll,
		Brief:      a.Habit.Brief,
		SteadyLeft: a.Habit.SteadyLeft,
		Period:     a.Habit.Period,
		Stalled:    a.Stall.On,
		Held:       a.Stall.InUnit,
		Leftovers:  a.Backlog.Leftovers,
		Outpacing:  a.Outpacing,
	}
}

func (a *Assessment) adopt(f Findings) {
	a.Habit.KnownToPoll = f.Polling
	a.Habit.Brief = f.Brief
	a.Habit.SteadyLeft = f.SteadyLeft
	a.Habit.Period = f.Period
	a.Stall.On = f.Stalled
	a.Stall.InUnit = f.Held
	a.Backlog.Leftovers = f.Leftovers
	a.Outpacing = f.Outpacing
}
