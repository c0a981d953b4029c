package availability

import (
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// AssessRow judges an instance by one row, without a history. The report is inconclusive if the row is nil, is no
// instance, or lacks the readers or the depth.
func AssessRow(row *sample.Row) sample.ServiceReport {
	reading, ok := readRow(row)
	if !ok {
		return sample.ServiceReport{}
	}
	return assessAlone(&reading)
}

func readRow(row *sample.Row) (Reading, bool) {
	if row == nil || row.Indirect || row.Item().Group != sample.GroupQueue {
		return Reading{}, false
	}
	var e formula.Evaluation
	e.Load(row, 0)
	return Read(&e, time.Time{}) // a reading that is compared with none needs no time
}

func assessAlone(reading *Reading) sample.ServiceReport {
	limits := LimitsOf(0, true)
	a := Assess(&Assessment{}, reading, &limits)
	return sample.ServiceReport{Service: a.Service(&limits), State: a.State, Unread: a.isUnread()}
}

// ClosedJob is how long a reader may work on a message with its queue closed, and still count as present at a look.
const ClosedJob = 5 * time.Second

// Look is a reading of the local instance that is newer than the last sample.
type Look struct {
	Readers, Depth int
	GetDisabled    bool
	// Triggered is set if the queue has a trigger that can fire.
	Triggered bool
	// JustGot is set if a message was got between two looks, both within ClosedJob. The time of the last get alone
	// proves nothing, because that reader may have died since.
	JustGot bool
}

// LookOf returns the look that a fresh row shows. It fails where AssessRow is inconclusive.
func LookOf(row *sample.Row) (Look, bool) {
	r, ok := readRow(row)
	return Look{Readers: r.Readers, Depth: r.Depth, GetDisabled: r.GetDisabled, Triggered: r.Triggered}, ok
}

// AfterLook corrects a report by a newer look. A look can only make the state worse, because it does not show whether
// a reader hangs. It decides alone if the report is inconclusive.
func AfterLook(report sample.ServiceReport, look Look) sample.ServiceReport {
	if report.Service == sample.ServiceUnknown {
		alone := assessLook(look)
		report.Service = alone.Service
		report.State = alone.State
	}
	hasReader := look.Readers > 0 || look.JustGot
	expectsReader := look.Triggered || report.Polls || report.ReaderAway
	isGone := !hasReader && !expectsReader
	switch {
	case look.GetDisabled, isGone:
		report.Service = sample.ServiceUnserved
		report.State = unserved
	case look.Readers > 0, expectsReader:
	case report.State == keepsUp: // the reader works with the queue closed, or has only just died
		report.State = busy
	}
	report.Unread = report.State == unserved && !hasReader
	return report
}

func assessLook(look Look) sample.ServiceReport {
	reading := Reading{Readers: look.Readers, Depth: look.Depth, Triggered: look.Triggered}
	if look.JustGot {
		reading.Readers = max(look.Readers, 1)
	}
	awaitsTrigger := look.Triggered && look.Depth > 0
	if awaitsTrigger && !reading.hasReader() { // only time shows whether the trigger starts a reader
		return sample.ServiceReport{}
	}
	return assessAlone(&reading)
}

// MayHideReader reports whether a fresh row finds an instance unread that had a reader a moment ago. That reader may
// reopen the queue for each message, so further looks must decide.
func MayHideReader(report sample.ServiceReport, row *sample.Row) bool {
	look, ok := LookOf(row)
	reading, _ := readRow(row)
	gotRecently := reading.knowsLastGet() && reading.SinceGet < ClosedJob
	isReadButNotAssessed := report.State == "" && gotRecently && lacksOnlyReader(report, look)
	return ok && (MayMissReader(report, look) || isReadButNotAssessed)
}

// MayMissReader is MayHideReader for a look. A first look has no earlier one with which to compare the last get.
func MayMissReader(report sample.ServiceReport, look Look) bool {
	return sample.IsServed(report.State) && lacksOnlyReader(report, look)
}

func lacksOnlyReader(report sample.ServiceReport, look Look) bool {
	return !look.GetDisabled && AfterLook(report, look).Unread
}
