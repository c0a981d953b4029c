package presence

import "time"

const (
	// Share is the divisor of the command server's time that the pulses and their looks may use together.
	Share = 20
	// maxSavings limits the unused time that later looks may spend. It pays for the first seconds of a hang.
	maxSavings = time.Second
)

// Budget is the part of the Share that the pulses leave for the looks of `to_idle`.
type Budget struct {
	at   time.Time
	left time.Duration // negative after a long look
}

// Spend records commands that ran between two times.
func (b *Budget) Spend(from, until time.Time) {
	if b.at.IsZero() {
		b.at = from
	}
	b.left = min(b.left+until.Sub(b.at)/Share, maxSavings) - until.Sub(from)
	b.at = until
}

// IsSpent reports whether the next look must wait.
func (b *Budget) IsSpent() bool { return b.left < 0 }
