package availability

import (
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// Doubts names the closer looks that a row needs before the rule can judge it. A healthy queue needs none.
type Doubts struct {
	// Handles is set if the old messages may be leftovers. It asks for Evidence.ReaderWaited.
	Handles bool
	// Browse is set if MSGAGE may be the age of an uncommitted get. It asks for Evidence.OldestAvailable.
	Browse bool
	// Units is set if a reader may have held a message for a long time. It asks for Evidence.Units.
	Units bool
	// Expiry is set if the waiting messages may expire before max_wait. It asks for Evidence.Life.
	Expiry bool
	// Peers is set if the instance may be lowered at this sample. The polled reports may be too old for that.
	Peers bool
}

// DoubtsOf returns the doubts about a row of a rule with the given max_wait.
func DoubtsOf(row *sample.Row, maxWait time.Duration) Doubts {
	a, ok := row.QueueAttrs()
	if !ok || a.CURDEPTH+a.UNCOM == 0 {
		return Doubts{}
	}
	l := LimitsOf(maxWait, false)
	reading := readingOfDoubts(row, &a)
	mayHoldLong := reading.mayHoldLong(&l)
	if a.CURDEPTH == 0 {
		return Doubts{Units: mayHoldLong}
	}
	age := time.Duration(a.MSGAGE) * time.Second
	isOldBesideReader := a.IPPROCS > 0 && age >= l.LeftoverAge
	isUrgent := age >= l.Behind || takesHalf(a.CURDEPTH, a.MAXDEPTH)
	return Doubts{
		Handles: isOldBesideReader,
		Browse:  isOldBesideReader && a.UNCOM > 0,
		Units:   mayHoldLong,
		Expiry:  age >= expiryAge && age < l.MaxWait,
		Peers:   isUrgent || row.Pulse.Deserted || row.Idle.Due,
	}
}

// StateAfterLook returns the state of another instance, given its reported state and the age of its oldest message at
// a later look. A look can only make the state worse.
func StateAfterLook(reported sample.ServiceState, oldest, maxWait time.Duration) sample.ServiceState {
	if reported == keepsUp && oldest >= LimitsOf(maxWait, false).Busy {
		return busy
	}
	return reported
}
