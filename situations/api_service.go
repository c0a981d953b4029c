package situations

import (
	"time"

	"github.com/situationd/situationd/situations/availability"
)

// Doubts names the closer looks that a row needs before an availability rule can judge it. A healthy queue needs none.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/situations/availability.Doubts]
type Doubts = availability.Doubts

// ReaderFailure describes a reader whose backout queue keeps growing, while that of another instance does not.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/situations/availability.Failure]
type ReaderFailure = availability.Failure

// HeldGets describes messages that readers got more than max_wait ago, and have not committed.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/situations/availability.HeldGets]
type HeldGets = availability.HeldGets

// DoubtsOf returns the doubts about a row of an availability rule with the given max_wait.
func DoubtsOf(row *Row, maxWait time.Duration) Doubts { return availability.DoubtsOf(row, maxWait) }

// StateAfterLook returns the state of another instance, given its reported state and the age of its oldest message at
// a later look. A look can only make the state worse.
func StateAfterLook(reported ServiceState, oldest, maxWait time.Duration) ServiceState {
	return availability.StateAfterLook(reported, oldest, maxWait)
}

// AssessRow judges the local instance of a queue by one row, which may be nil. Runner.Service also knows its history.
func AssessRow(row *Row) ServiceReport { return availability.AssessRow(row) }

// Look is a reading of the local instance that is newer than the last sample.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/situations/availability.Look]
type Look = availability.Look

// ClosedJob is how long a reader may work on a message with its queue closed, and still count as present at a look.
const ClosedJob = availability.ClosedJob

// LookOf returns the look that a fresh row shows. It fails if the row is no instance, or lacks readers or depth.
func LookOf(row *Row) (Look, bool) { return availability.LookOf(row) }

// AfterLook corrects the report on a local instance by a newer look.
func AfterLook(report ServiceReport, look Look) ServiceReport {
	return availability.AfterLook(report, look)
}

// MayMissReader is MayHideReader for a look.
func MayMissReader(report ServiceReport, look Look) bool {
	return availability.MayMissReader(report, look)
}

// MayHideReader reports whether a fresh row finds an instance unread that had a reader a moment ago, so that further
// looks must decide.
func MayHideReader(report ServiceReport, row *Row) bool {
	return availability.MayHideReader(report, row)
}
