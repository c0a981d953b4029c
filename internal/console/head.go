package console

import (
	"slices"
	"time"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/situations"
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
	Next    *time.Time `json:"next_sample"`
	Observe bool       `json:"observe"`
	Rules   RulesHead  `json:"rules"`
	User    User       `json:"user"`
	Notices []Notice   `json:"notices"`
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

// Notice is a message about the daemon itself that every view shows.
type Notice struct {
	Severity string `json:"severity"` // bad or warn
	Title    string `json:"title"`
	Text     Text   `json:"text"`
	NeedsYou bool   `json:"needs_you"` // the headline counts it
}

func (snap *snapshot) head(user User) Head {
	h := Head{
		QMgr: snap.QMgr, Now: snap.At.UTC(), Version: snap.Version, Started: snap.Started.UTC(), Observe: snap.Observe, User: user,
		Sampled: optionalTime(snap.Runner.SampledAt), Next: optionalTime(snap.Next),
		Rules:   RulesHead{Revision: snap.Runner.Revision, LoadedAt: optionalTime(snap.Runner.LoadedAt), Error: snap.Reload, Files: []string{}},
		Notices: snap.notices(), Revision: snap.revision,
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

// notices returns the messages about the daemon itself, worst first.
func (snap *snapshot) notices() []Notice {
	out := []Notice{}
	add := func(applies bool, severity, title string, text ...Span) {
		if applies {
			out = append(out, Notice{Severity: severity, Title: title, Text: text, NeedsYou: severity == "bad"})
		}
	}
	stale := !snap.Standby && snap.Sample != nil && !snap.Sample.Repository && hasClusterQueue(snap.Sample.Rows)
	add(snap.Standby, "warn", "Standby", plain(snap.QMgr+" is active on another host. This daemon acts once "+snap.QMgr+" runs here."))
	add(snap.sampleIsLate(), "bad", "Sample overdue", plain(snap.QMgr+" has not answered since "+snap.Runner.SampledAt.Local().Format("15:04:05")+", so nothing is decided."))
	add(snap.Runner.SampleErr != "" && !snap.Standby, "bad", "No answer", plain(snap.QMgr+" cannot be sampled, so nothing is decided: "), nameSpan(snap.Runner.SampleErr))
	add(snap.Runner.CommitErr != "", "bad", "State not written", plain("The daemon cannot write its state, so nothing is decided: "), nameSpan(snap.Runner.CommitErr))
	add(!snap.Journal, "bad", "Journal not written", plain("The journal cannot be written. Make room on its disk."))
	add(stale, "bad", "Repository stale", plain(snap.QMgr+" reaches no full repository. It still routes messages by its last known data. situationd lowers nothing until a repository is back."))
	add(snap.Reload != "", "bad", "Rules not loaded", plain("The last reload failed, and the rules before it stay in force: "), nameSpan(snap.Reload))
	add(snap.Observe, "warn", "Observing only", plain("situationd changes nothing on "+snap.QMgr+". It records what it would do."))
	for i := range snap.Holds {
		if h := &snap.Holds[i]; h.Queue == "*" && (h.Until.IsZero() || snap.At.Before(h.Until)) {
			add(!h.AllowRestore, "warn", "Everything is on hold", plain("By "+h.By+": nothing is done until the hold is released. "), nameSpan(h.Reason))
			add(h.AllowRestore, "warn", "Everything is on hold", plain("By "+h.By+": lowered instances are restored, and nothing else is done until the hold ends. "), nameSpan(h.Reason))
		}
	}
	for _, t := range snap.Tripped {
		add(true, "bad", "Too many at once", link(t.Situation, situationPath(t.Situation)), plain(" opened for "+formatCount(t.Opened)+" of "+formatCount(t.Items)+" items within one interval. Its actions wait for a person."))
	}
	return append(out, warningNotices(snap.Warnings)...)
}

// warningNotices returns one notice for each kind of warning that needs a person.
func warningNotices(warnings []httpapi.Warning) []Notice {
	var out []Notice
	for _, kind := range [][2]string{{httpapi.Marooned, "Messages may be out of reach"}, {httpapi.BadRecord, "Bad record"}, {httpapi.LoweredWhileObserving, "Still lowered"}} {
		found := slices.DeleteFunc(slices.Clone(warnings), func(w httpapi.Warning) bool { return w.Code != kind[0] })
		if len(found) == 0 {
			continue
		}
		text := Text{nameSpan(toSentence(found[0].Text))}
		if len(found) > 1 {
			text = append(text, plain(" The overview lists "+formatCount(len(found)-1)+" more."))
		}
		out = append(out, Notice{Severity: "bad", Title: kind[1], Text: text, NeedsYou: true})
	}
	return out
}

// sampleIsLate reports whether a sample hangs. The runner schedules the next sample before it takes one, so
// that time passes only if a sample lasts longer than an interval.
func (snap *snapshot) sampleIsLate() bool {
	return snap.Runner.SampleErr == "" && !snap.Runner.SampledAt.IsZero() && !snap.Next.IsZero() && snap.At.Sub(snap.Next) > minPatience
}

func hasClusterQueue(rows []situations.Row) bool {
	for i := range rows {
		if len(rows[i].Clusters) > 0 && !rows[i].System {
			return true
		}
	}
	return false
}
