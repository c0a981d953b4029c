package console

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/sample"
)

// Action is one attempt from the journal: its last line, its start time, and the command that it sent.
type Action struct {
	journal.Entry
	MQSC string `json:"mqsc"` // "" for none
	// SeenBy is null if the attempt has no such list, as in the journal.
	SeenBy httpapi.ListOrNull[string] `json:"seen_by"`
}

// Item returns the name of the action's item, as holds and pages use it.
func (a *Action) Item() string {
	switch {
	case a.Channel != "":
		return sample.ChannelItem(a.Channel).String()
	case a.Queue != "":
		return a.Queue
	case a.Entry.Item != "":
		return a.Entry.Item
	}
	return sample.QMgrItem(a.QMgr).String()
}

// Running reports whether the attempt has not ended yet.
func (a *Action) Running() bool { return a.Result == "started" }

// journalReader finds the lines of the journal that a page shows.
type journalReader struct {
	source     Source
	isRunning  func(item string) bool   // reports whether an action is running on the item
	objectType func(item string) string // returns QLOCAL, QALIAS or the CHLTYPE; "" if unknown
}

// Limits of one search, because reading a journal of several hundred megabytes takes too long.
const (
	maxSearchedLines = 50000
	maxExported      = 10000
)

// search returns the newest matching attempts, and the time at which the next page starts. That time
// is zero if there are no older attempts.
func (j *journalReader) search(f *actionFilter, limit int) (found []Action, next time.Time, err error) {
	type attempt struct {
		id string
		n  int
	}
	found = []Action{}
	seen := map[attempt]bool{}
	lines := 0
	err = j.source.ReadJournalBackwards(f.endTime(), func(line []byte) bool {
		var e journal.Entry
		if json.Unmarshal(line, &e) != nil || e.ID == "" || e.Result == journal.Noted {
			return true
		}
		lines++
		if e.Time.Before(f.from) {
			return false
		}
		k := attempt{e.ID, e.Attempt}
		if seen[k] {
			return true // a later line of this attempt was seen already
		}
		seen[k] = true
		a := Action{Entry: e, SeenBy: e.SeenBy, MQSC: commandOf(&e, j.objectType)}
		if a.Running() && !j.isRunning(a.Item()) {
			return true // its result is on a newer page, or an in_doubt line will follow
		}
		if !f.matches(&a) {
			if lines >= maxSearchedLines {
				next = e.Time
			}
			return lines < maxSearchedLines
		}
		if len(found) == limit {
			next = e.Time // the first line that does not fit
			return false
		}
		found = append(found, a)
		return true
	})
	for i := range found { // replace the time of the last line with the start time
		found[i].Time = found[i].Time.Add(-time.Duration(found[i].DurationMS) * time.Millisecond)
	}
	slices.SortStableFunc(found, func(x, y Action) int { return y.Time.Compare(x.Time) })
	return found, next, err
}

// commandOf returns the MQSC command that an attempt ran, or "" if it ran none.
func commandOf(e *journal.Entry, objectType func(item string) string) string {
	verb, rest, _ := strings.Cut(e.Action, " ")
	if e.Result == journal.Blocked || e.Result == journal.Superseded || e.Result == journal.NoChange {
		return ""
	}
	attribute := e.Attribute
	if attribute == "" {
		attribute = sample.Verb(verb).Attr()
	}
	switch v := sample.Verb(verb); v {
	case sample.VerbMQSC:
		return rest
	case sample.VerbStartChannel, sample.VerbStopChannel:
		return strings.ToUpper(strings.TrimSuffix(verb, "_channel")) + " CHANNEL(" + mqsc.Quote(e.Channel) + ")"
	case sample.VerbSuspend, sample.VerbResume:
		_, clusters, _ := strings.Cut(attribute, "(")
		return strings.TrimSpace(strings.ToUpper(verb) + " QMGR " + textIf(clusters != "", "CLUSTER("+clusters))
	case sample.VerbPut, sample.VerbRank, sample.VerbPriority, sample.VerbWeight, sample.VerbRevert:
	default:
		return ""
	}
	if e.After == nil || attribute == "" {
		return ""
	}
	switch {
	case e.Queue != "":
		return "ALTER " + cmp.Or(objectType(e.Queue), "QLOCAL") + "(" + mqsc.Quote(e.Queue) + ") " + assignments(attribute, *e.After)
	case e.Channel != "" && attribute != sample.AttrStatus:
		item := sample.Item{Group: sample.GroupChannel, Name: e.Channel}.String()
		return "ALTER CHANNEL(" + mqsc.Quote(e.Channel) + ") " + textIf(objectType(item) != "", "CHLTYPE("+objectType(item)+") ") + assignments(attribute, *e.After)
	}
	return ""
}

// textIf returns text if cond is true, or else "".
func textIf(cond bool, text string) string {
	if cond {
		return text
	}
	return ""
}

// assignments adds the first attribute's name to a journal value: `DISABLED CLWLUSEQ(ANY)` becomes
// `PUT(DISABLED) CLWLUSEQ(ANY)`.
func assignments(first, values string) string {
	value, rest, more := strings.Cut(values, " ")
	if more {
		return first + "(" + value + ") " + rest
	}
	return first + "(" + value + ")"
}
