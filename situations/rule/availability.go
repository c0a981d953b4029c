package rule

import (
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// The times of an availability rule. It samples SamplesPerWait times within max_wait,
// and its interval stays between ShortestSample and LongestSample.
const (
	DefaultMaxWait = time.Minute
	SamplesPerWait = 6
	ShortestSample = time.Second
	LongestSample  = 30 * time.Second
)

// The default texts of the alert of an availability rule. The evaluator adapts them to the instance's state.
const (
	OutageSummary     = "${QUEUE} on ${QMGR} " + NotServed + "; ${CURDEPTH}" + MessagesWaiting
	OutageDescription = "the instance is not served: no application takes its messages in time"
)

// The evaluator replaces these parts of OutageSummary. It has only the finished text while a queue cannot be sampled.
const (
	NotServed       = "is not served"
	MessagesWaiting = " messages are waiting"
)

// DefaultFlapMemory is the default of Situation.FlapMemory.
const DefaultFlapMemory = 30 * time.Minute

// AssessedAttrs are the attributes by which the evaluator decides whether an instance is served.
var AssessedAttrs = sample.QueueTable.Bits("IPPROCS", "CURDEPTH", "MAXDEPTH", "GET", "UNCOM", "MSGAGE", "LGETAGE", "QTIME")

// OverdueAfter returns how long an instance may be unserved before the rule sends its alert and moves the
// messages.
func OverdueAfter(s *Situation) time.Duration { return s.MaxWait / 2 }
