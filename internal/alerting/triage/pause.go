package triage

import "time"

// catchUpTime is how long after a pause of the queue manager its readers are not blamed for late messages.
const catchUpTime = 30 * time.Second

// IsPaused reports whether an embedded queue manager has stopped answering. On IBM MQ, the applications may go on
// while only the daemon's connection or the command server fails.
func (f *Facts) IsPaused() bool {
	if f.OnIBM || f.Runner.SampledAt.IsZero() {
		return false
	}
	waitsForOwnDisk := f.DiskHangs || f.WaitsForWrite
	return f.Runner.SampleErr != "" || (f.SampleIsLate() && !waitsForOwnDisk)
}

// hasJustPaused reports whether the readers have had too little time to catch up after a pause.
func (f *Facts) hasJustPaused() bool {
	return !f.PausedAt.IsZero() && f.At.Sub(f.PausedAt) < catchUpTime
}

func pauseStep(qmgr string) Text {
	return Text{Plain("Check the disk and the host of " + qmgr + " first. The queue manager did not answer a moment ago, and its readers had to wait. " +
		"Check the readers only if messages stay late.")}
}
