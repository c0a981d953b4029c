package actions

import (
	"encoding/json"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/situations"
)

// The following names have moved to package journal. These aliases keep older programs compiling.

// Entry is journal.Entry.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/journal.Entry]
//
// Deprecated: use journal.Entry.
type Entry = journal.Entry

// Filter is journal.Filter.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/journal.Filter]
//
// Deprecated: use journal.Filter.
type Filter = journal.Filter

// Journal is journal.Journal.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/journal.Journal]
//
// Deprecated: use journal.Journal.
type Journal = journal.Journal

// Left is journal.Left.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/journal.Left]
//
// Deprecated: use journal.Left.
type Left = journal.Left

// Page is journal.Page.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/journal.Page]
//
// Deprecated: use journal.Page.
type Page = journal.Page

// Result is journal.Result.
//
// For its definition and methods, run go doc on
// [github.com/situationd/situationd/actions/journal.Result]
//
// Deprecated: use journal.Result.
type Result = journal.Result

// ErrCursor is journal.ErrCursor.
//
// Deprecated: use journal.ErrCursor.
var ErrCursor = journal.ErrCursor

// Find calls journal.Find.
//
// Deprecated: use journal.Find.
func Find(path string, after string, limit int, filter Filter) (Page, error) {
	return journal.Find(path, after, limit, filter)
}

// FindLast calls journal.FindLast.
//
// Deprecated: use journal.FindLast.
func FindLast(path string, before string, limit int, filter Filter) (Page, error) {
	return journal.FindLast(path, before, limit, filter)
}

// OpenJournal calls journal.Open.
//
// Deprecated: use journal.Open.
func OpenJournal(path string) (*Journal, error) { return journal.Open(path) }

// ReadBack calls journal.ReadBack.
//
// Deprecated: use journal.ReadBack.
func ReadBack(path string, until time.Time, yield func(line []byte) bool) error {
	return journal.ReadBack(path, until, yield)
}

// ReadJournal calls journal.Read.
//
// Deprecated: use journal.Read.
func ReadJournal(path string, after string, limit int) (Page, error) {
	return journal.Read(path, after, limit)
}

// TailJournal calls journal.Tail.
//
// Deprecated: use journal.Tail.
func TailJournal(path string, n int) ([]json.RawMessage, error) { return journal.Tail(path, n) }

// The following names have moved to package notify. These aliases keep older programs compiling.

// Alert is notify.Alert.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/notify.Alert]
//
// Deprecated: use notify.Alert.
type Alert = notify.Alert

// AlertSource is notify.Source.
//
// For its definition and methods, run go doc on
// [github.com/situationd/situationd/actions/notify.Source]
//
// Deprecated: use notify.Source.
type AlertSource = notify.Source

// AlertStore is notify.Store.
//
// For its definition and methods, run go doc on
// [github.com/situationd/situationd/actions/notify.Store]
//
// Deprecated: use notify.Store.
type AlertStore = notify.Store

// Alertmanager is notify.Alertmanager.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/notify.Alertmanager]
//
// Deprecated: use notify.Alertmanager.
type Alertmanager = notify.Alertmanager

// ManagerStats is notify.ManagerStats.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/notify.ManagerStats]
//
// Deprecated: use notify.ManagerStats.
type ManagerStats = notify.ManagerStats

// Notifier is notify.Notifier.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/notify.Notifier]
//
// Deprecated: use notify.Notifier.
type Notifier = notify.Notifier

// NotifierOptions is notify.Options.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/notify.Options]
//
// Deprecated: use notify.Options.
type NotifierOptions = notify.Options

// SentAlert is notify.SentAlert.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/notify.SentAlert]
//
// Deprecated: use notify.SentAlert.
type SentAlert = notify.SentAlert

// WebhookServer is notify.WebhookServer.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/notify.WebhookServer]
//
// Deprecated: use notify.WebhookServer.
type WebhookServer = notify.WebhookServer

// Webhooks is notify.Webhooks.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/notify.Webhooks]
//
// Deprecated: use notify.Webhooks.
type Webhooks = notify.Webhooks

// AlertBlind is notify.AlertBlind.
//
// Deprecated: use notify.AlertBlind.
const AlertBlind = notify.AlertBlind

// AlertBlocked is notify.AlertBlocked.
//
// Deprecated: use notify.AlertBlocked.
const AlertBlocked = notify.AlertBlocked

// AlertConflict is notify.AlertConflict.
//
// Deprecated: use notify.AlertConflict.
const AlertConflict = notify.AlertConflict

// AlertFailed is notify.AlertFailed.
//
// Deprecated: use notify.AlertFailed.
const AlertFailed = notify.AlertFailed

// AlertFlapping is notify.AlertFlapping.
//
// Deprecated: use notify.AlertFlapping.
const AlertFlapping = notify.AlertFlapping

// NewNotifier calls notify.New.
//
// Deprecated: use notify.New.
func NewNotifier(opt NotifierOptions) (*Notifier, error) { return notify.New(opt) }

// NewWebhooks calls notify.NewWebhooks.
//
// Deprecated: use notify.NewWebhooks.
func NewWebhooks() *Webhooks { return notify.NewWebhooks() }

// NewWebhooksFor calls notify.NewWebhooksFor.
//
// Deprecated: use notify.NewWebhooksFor.
func NewWebhooksFor(servers []WebhookServer) (*Webhooks, error) {
	return notify.NewWebhooksFor(servers)
}

// OwnAlert calls notify.OwnAlert.
//
// Deprecated: use notify.OwnAlert.
func OwnAlert(name string, k situations.Key, since time.Time, summary string, description string) Alert {
	return notify.OwnAlert(name, k, since, summary, description)
}

// Place calls notify.Place.
//
// Deprecated: use notify.Place.
func Place(k situations.Key) string { return notify.Place(k) }

// SituationAlerts calls notify.SituationAlerts.
//
// Deprecated: use notify.SituationAlerts.
func SituationAlerts(open []situations.OpenAlert, link func(situations.Key) string) []Alert {
	return notify.SituationAlerts(open, link)
}

// The following names have moved to package program. These aliases keep older programs compiling.

// Ended is program.Ended.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/program.Ended]
//
// Deprecated: use program.Ended.
type Ended = program.Ended

// Exec is program.Runner.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/program.Runner]
//
// Deprecated: use program.Runner.
type Exec = program.Runner

// ExecOptions is program.Options.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/program.Options]
//
// Deprecated: use program.Options.
type ExecOptions = program.Options

// Process is program.Process.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/program.Process]
//
// Deprecated: use program.Process.
type Process = program.Process

// Program is program.Program.
//
// For its fields and methods, run go doc on
// [github.com/situationd/situationd/actions/program.Program]
//
// Deprecated: use program.Program.
type Program = program.Program

// ErrNotAllowed is program.ErrNotAllowed.
//
// Deprecated: use program.ErrNotAllowed.
var ErrNotAllowed = program.ErrNotAllowed

// NewExec calls program.New.
//
// Deprecated: use program.New.
func NewExec(opt ExecOptions) *Exec { return program.New(opt) }
