package service

import (
	"time"

	"github.com/situationd/situationd/situations/internal/formula"
)

// Doubts names the closer looks that a row needs before the rule can judge it. A healthy queue needs none.
type Doubts struct {
	// Handles is set if the old messages may be leftovers. It asks for Evidence.ReaderWaited.
	Handles bool
	// Browse is set if MSGAGE may be the age of a message in a reader's hand. It asks for Evidence.OldestAvailable.
	Browse bool
	// Peers is set if the instance may be lowered at this sample. The polled reports may be too old for that.
	Peers bool
}

// DoubtsOf returns the doubts about a row of a rule with the given max_wait.
func DoubtsOf(row *formula.Row, maxWait time.Duration) Doubts {
	a, ok := row.Env.(formula.Attributes)
	if !ok || a.CURDEPTH == 0 {
		return Doubts{}
	}
	age := time.Duration(a.MSGAGE) * time.Second
	isOld := a.IPPROCS > 0 && age >= maxWait/4
	return Doubts{
		Handles: isOld,
		Browse:  isOld && a.UNCOM > 0,
		Peers:   row.Pulse.Deserted || age >= maxWait/2 || a.MAXDEPTH > 0 && 2*a.CURDEPTH >= a.MAXDEPTH,
	}
}

// StateAfterLook returns the state of another instance, given its reported state and the age of its oldest message at
// a later look. A look can only make the state worse.
func StateAfterLook(reported formula.ServiceState, oldest, maxWait time.Duration) formula.ServiceState {
	if reported == formula.StateKeepsUp && oldest >= maxWait/4 {
		return formula.StateBusy
	}
	return reported
}
