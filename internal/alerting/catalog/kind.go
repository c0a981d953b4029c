package catalog

import (
	"slices"
	"time"
)

// Level is the urgency of a problem.
type Level int

// The levels, from the least to the most urgent.
const (
	Listed   Level = iota // in the list of warnings
	Shown                 // at the top of each page
	NeedsYou              // the headline counts it
	Pages                 // its alert is critical
)

func (l Level) String() string { return [...]string{"listed", "shown", "needs you", "pages"}[l] }

// LastingWarning is the age at which Prometheus sends SituationdWarning for a warning.
const LastingWarning = 15 * time.Minute

// Kind describes all problems with one code. In its sentences, $QMGR stands for the queue manager, and backquotes
// enclose the arguments of a situationd command.
type Kind struct {
	Code  string
	Level Level
	Title string
	// Next is the next step. It is empty if the step depends on the case, so that the problem's text names it.
	Next string

	// Alert is the name of the daemon's alert. NoAlert is the reason why a problem that needs a person has none.
	Alert, NoAlert string
	// Summary and Done are annotations of the alert, unless they depend on the case.
	Summary, Done string

	// Check is the line of doctor that repeats the problem. It is empty if doctor has a check of its own.
	Check string
	// IsWarning is set if the problem comes from the daemon's list of warnings.
	IsWarning bool
	// IsNote is set for a warning that is no fault. It has no metric, so Prometheus does not alert, however long it lasts.
	IsNote bool
	// HidesMember is set if the problem hides the state of a whole member. The headline cannot count what is unknown.
	HidesMember bool
}

// IsUrgent reports whether an incident of this kind needs a person.
func (k *Kind) IsUrgent() bool { return k.Level >= NeedsYou || k.HidesMember }

// kinds is complete once the package is initialized.
var kinds []Kind

// problem adds a kind to the table, and returns its code.
func problem(k Kind) string {
	kinds = append(kinds, k)
	return k.Code
}

func warning(k Kind) string {
	k.IsWarning = true
	return problem(k)
}

// Kinds returns the table. The caller must not modify it.
func Kinds() []Kind { return kinds }

// KindOf returns the kind with a code. An unknown code is from a later release, and counts as a listed warning.
func KindOf(code string) *Kind {
	for i := range kinds {
		if kinds[i].Code == code {
			return &kinds[i]
		}
	}
	return &Kind{Code: code, IsWarning: true}
}

// Severity returns the label of the kind's alert.
func (k *Kind) Severity() string {
	if k.Level == Pages {
		return "critical"
	}
	return "warning"
}

// AlertNames lists the alerts of all kinds.
func AlertNames() (names []string) {
	for i := range kinds {
		if name := kinds[i].Alert; name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// SeverityOf returns the severity of the least urgent kind with an alert.
func SeverityOf(alert string) string {
	least := &Kind{}
	for i := range kinds {
		if k := &kinds[i]; k.Alert == alert && (least.Code == "" || k.Level < least.Level) {
			least = k
		}
	}
	return least.Severity()
}
