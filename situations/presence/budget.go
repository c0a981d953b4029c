package presence

import "time"

const (
	// Share is the divisor of the command server's time that the pulses and their looks may use together.
	Share = 20
	// maxSavings limits the unused time that later looks may spend. It pays for the first seconds of a hang.
	maxSavings = time.Second
	// surchargeDivisor adds a quarter to the time of a look. Savings and a long last look would otherwise exceed the Share.
	surchargeDivisor = 4
)

// Budget is the part of the Share that the pulses leave for the looks of `to_idle`.
type Budget struct {
	at   time.Time
	left time.Duration // negative after a long look
}

// AddPulse records a pulse that ran between two times.
func (b *Budget) AddPulse(from, until time.Time) {
	if b.at.IsZero() {
		b.at = from
	}
	b.left = min(b.left+until.Sub(b.at)/Share, maxSavings) - until.Sub(from)
	b.at = until
}

// AddLook records a part of a look that ran between two times.
func (b *Budget) AddLook(from, until time.Time) {
	b.AddPulse(from, until)
	b.left -= until.Sub(from) / surchargeDivisor
}

// IsSpent reports whether the next look must wait.
func (b *Budget) IsSpent() bool { return b.left < 0 }
