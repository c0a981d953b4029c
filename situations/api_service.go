package situations

import (
	"time"

	"github.com/situationd/situationd/situations/internal/service"
)

// Doubts names the closer looks that a row needs before an availability rule can judge it. A healthy queue needs none.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/situations/internal/service.Doubts]
type Doubts = service.Doubts

// ReaderFailure describes a reader whose backout queue keeps growing, while that of another instance does not.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/situations/internal/service.Failure]
type ReaderFailure = service.Failure

// HeldGets describes messages that readers got more than max_wait ago, and have not committed.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/situations/internal/service.HeldGets]
type HeldGets = service.HeldGets

// DoubtsOf returns the doubts about a row of an availability rule with the given max_wait.
func DoubtsOf(row *Row, maxWait time.Duration) Doubts { return service.DoubtsOf(row, maxWait) }

// StateAfterLook returns the state of another instance, given its reported state and the age of its oldest message at
// a later look. A look can only make the state worse.
func StateAfterLook(reported ServiceState, oldest, maxWait time.Duration) ServiceState {
	return service.StateAfterLook(reported, oldest, maxWait)
}
