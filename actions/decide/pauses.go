package decide

import (
	"slices"
	"time"
)

// A sender that names the queue manager cannot be seen beforehand. Once PUT is disabled, the receiving channel pauses at
// its message, and by default makes it a dead letter after ten seconds. MQ does not show the queue of that message. So
// the daemon enables PUT, and watches whether that ends the pause.

// Pause is a receiving channel that retries the put of a message.
type Pause struct {
	Channel string
	// Partner tells the instances of a channel apart, and Position the messages of an instance.
	Partner, Position string
	// Retry is the time between two attempts, MRTMR.
	Retry time.Duration
}

func (p Pause) isOfSameInstance(other Pause) bool {
	return p.Channel == other.Channel && p.Partner == other.Partner
}

// retrySlack is the time beyond Pause.Retry in which the next attempt has surely been made.
const retrySlack = 900 * time.Millisecond

// PauseTest finds out whether a put-disabled queue holds up a channel. The zero value has seen no pause.
type PauseTest struct {
	ignored  []Pause // another queue has caused them
	suspects []suspectPause
}

// suspectPause is a pause for which PUT was enabled. since is its first sighting after the enabling, or zero.
type suspectPause struct {
	Pause
	since time.Time
}

// IsRunning reports whether the test awaits the effect of the enabling.
func (t PauseTest) IsRunning() bool { return len(t.suspects) > 0 }

// WhileDisabled adds a reading of the paused channels. It returns the channel for which PUT must be enabled, or "".
func (t PauseTest) WhileDisabled(pauses []Pause) (next PauseTest, channel string) {
	for _, p := range pauses {
		if slices.Contains(t.ignored, p) {
			next.ignored = append(next.ignored, p)
			continue
		}
		next.suspects = append(next.suspects, suspectPause{Pause: p})
		channel = p.Channel
	}
	return next, channel
}

// WhileEnabled adds a reading that began at the given time, after the enabling. isInnocent is set once all pauses have
// outlasted the enabling. If a channel runs again instead, the test ends without that verdict.
func (t PauseTest) WhileEnabled(pauses []Pause, at time.Time) (next PauseTest, isInnocent bool) {
	next.ignored = t.ignored
	isInnocent = true
	for _, s := range t.suspects {
		i := slices.IndexFunc(pauses, s.isOfSameInstance)
		if i < 0 {
			return PauseTest{}, false
		}
		if s.since.IsZero() || pauses[i] != s.Pause { // the channel may have gone on to the next message
			s = suspectPause{pauses[i], at}
		}
		next.suspects = append(next.suspects, s)
		isInnocent = isInnocent && at.Sub(s.since) >= s.Retry+retrySlack
	}
	if isInnocent {
		return PauseTest{ignored: pauses}, true
	}
	return next, false
}

// ChannelHeldUp is the reason to enable PUT while a channel has paused.
func ChannelHeldUp(channel string) string {
	return "the channel " + channel + " paused while PUT was disabled, and would make dead letters"
}
