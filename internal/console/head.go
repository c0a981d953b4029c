package console

import (
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
)

// Head is the first part of every view. It identifies the daemon, the user and the age of the data.
type Head struct {
	QMgr    string    `json:"qmgr"`
	Now     time.Time `json:"now"`
	Version string    `json:"version"`
	Started time.Time `json:"started"`
	// Sampled is the time of the last successful sample, or null before the first.
	Sampled *time.Time `json:"sampled"`
	// Next is when the next sample is due, or null if none is scheduled.
	Next    *time.Time      `json:"next_sample"`
	Observe bool            `json:"observe"`
	Rules   RulesHead       `json:"rules"`
	User    User            `json:"user"`
	Notices []triage.Notice `json:"notices"`
	// Revision matches the revision in the event stream. Pages with the same revision show the same content.
	Revision string `json:"revision"`
}

// RulesHead identifies the active rules.
type RulesHead struct {
	Revision string     `json:"revision"`
	LoadedAt *time.Time `json:"loaded_at"`
	Files    []string   `json:"files"`
	Error    string     `json:"error"` // the error of the last reload; the previous rules stay in force
}

// User is the viewer of a page.
type User struct {
	Name string `json:"name"` // "" for an anonymous user
	// Operator is set if the user may hold, release, revert and redistribute.
	Operator bool `json:"operator"`
}

func (snap *snapshot) head(user User) Head {
	h := Head{
		QMgr: snap.QMgr, Now: snap.At.UTC(), Version: snap.Version, Started: snap.Started.UTC(), Observe: snap.Observe, User: user,
		Sampled: optionalTime(snap.Runner.SampledAt), Next: optionalTime(snap.Next),
		Rules:   RulesHead{Revision: snap.Runner.Revision, LoadedAt: optionalTime(snap.Runner.LoadedAt), Error: snap.Reload, Files: []string{}},
		Notices: snap.Notices(), Revision: snap.revision,
	}
	if snap.Rules != nil && snap.Rules.Files != nil {
		h.Rules.Files = snap.Rules.Files
	}
	return h
}

func optionalTime(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	t = t.UTC()
	return &t
}
