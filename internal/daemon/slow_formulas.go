package daemon

import "time"

// maxSlowInterval limits the allowance for slow samples. A longer gap is a pause of the daemon, not its pace.
const maxSlowInterval = 15 * time.Second

// slowFormulas adapts the daemon to samples that are slower than a formula asks, and still decide.
type slowFormulas struct{ daemon *Daemon }

// interval returns the time between such samples, or 0 while all formulas keep their intervals.
func (s slowFormulas) interval() (longest time.Duration) {
	for _, every := range s.daemon.runner.RealIntervals() {
		longest = max(longest, every)
	}
	return min(longest, maxSlowInterval)
}

// extraAge is the age that a slow sample reaches: its own duration, and that of the next.
func (s slowFormulas) extraAge() time.Duration { return 2 * s.interval() }

// validity returns how long peers may use a sample. Otherwise a slow member would be no witness and no target.
func (s slowFormulas) validity() time.Duration {
	return s.daemon.intervals.peerValidity() + s.extraAge()
}

// delay returns how late the next sample may be.
func (s slowFormulas) delay() time.Duration { return max(s.daemon.source.Delay(), s.extraAge()) }

// starvesAction reports whether an action runs while the samples leave the command server no pause. Each of its
// commands would wait for a whole sample.
func (s slowFormulas) starvesAction() bool {
	return s.interval() > 0 && s.daemon.engine.Stats().Running > 0
}
