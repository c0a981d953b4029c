package situations

import (
	"strconv"
	"strings"
	"time"
)

// GuardLimits restrict when a situation may take an instance out of the balancing. The zero value means the
// defaults: one other instance must stay available, and two sample intervals must pass between opposite
// changes.
type GuardLimits struct {
	// Available is the number of other instances that must remain able to receive messages.
	Available    int  `json:"available,omitempty"`
	Percent      bool `json:"percent,omitempty"` // Available is a percentage of all instances, rounded up
	AvailableSet bool `json:"available_set,omitempty"`
	// Dwell is the minimum time between opposite changes.
	Dwell    Persistence `json:"dwell"`
	DwellSet bool        `json:"dwell_set,omitempty"`
}

// Need returns how many instances must remain available, given their total number.
func (g *GuardLimits) Need(instances int) int {
	switch {
	case !g.AvailableSet:
		return 1
	case g.Percent:
		return (g.Available*instances + 99) / 100
	}
	return g.Available
}

// DwellTime returns the minimum time between opposite changes, given the sample interval.
func (g *GuardLimits) DwellTime(interval time.Duration) time.Duration {
	if !g.DwellSet {
		return 2 * interval
	}
	if g.Dwell.Samples > 1 || g.Dwell.Duration == 0 {
		return time.Duration(g.Dwell.Samples) * interval
	}
	return g.Dwell.Duration
}

func (g *GuardLimits) isEmpty() bool { return !g.AvailableSet && !g.DwellSet }

func (g *GuardLimits) toYAML() string {
	var parts []string
	if g.AvailableSet {
		n := strconv.Itoa(g.Available)
		if g.Percent {
			n += "%"
		}
		parts = append(parts, "min_available: "+n)
	}
	if g.DwellSet {
		dwell := g.Dwell.toYAML()
		if g.Dwell.Samples == 0 {
			dwell = "0s"
		}
		parts = append(parts, "dwell: "+dwell)
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// AllowsLast reports whether a rule states that an action may lower the last instance.
func (g *GuardLimits) AllowsLast(a *Action) bool {
	return a.AllowLast || g.AvailableSet && g.Available == 0
}
