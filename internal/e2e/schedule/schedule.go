package schedule

// IsAvailable reports whether the test is built with .ci/overlay.
func IsAvailable() bool { return false }

// Seed chooses the schedule of the next bubble, if IsAvailable. The process must then have one processor, and
// should run nothing beside that bubble.
func Seed(uint64) {}

// Digest sums up the order of events in the seeded bubble so far. It is 0 if there is none.
func Digest() uint64 { return 0 }
