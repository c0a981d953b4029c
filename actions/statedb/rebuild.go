package statedb

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	bolt "go.etcd.io/bbolt"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/sample"
)

// Restore rebuilds the lowerings from the journal after state.db was deleted or damaged, because the
// daemon would otherwise not know which values to set back. It changes no attribute. After it has
// succeeded once for a new state file, it does nothing. It returns the lowerings that it found.
func (db *DB) Restore(path, qmgr string) ([]decide.Out, error) {
	var fresh bool
	err := db.view("check whether the state is new", func(tx *bolt.Tx) error {
		fresh = tx.Bucket(bucketMeta).Get(keyFresh) != nil
		return nil
	})
	if err != nil || !fresh {
		return nil, err
	}
	list, err := loweringsInJournal(path, qmgr)
	if err != nil {
		return nil, err
	}
	return list, db.update("record what was lowered", func(tx *bolt.Tx) error {
		return errors.Join(saveHoldsAndLowerings(tx, &Update{Out: list}), tx.Bucket(bucketMeta).Delete(keyFresh))
	})
}

// loweringsInJournal reads a journal and returns the lowerings that are in force at its end.
func loweringsInJournal(path, qmgr string) ([]decide.Out, error) {
	switch info, err := os.Stat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, nil // a pipe or a device cannot be read back
	}
	r := NewReplay(qmgr)
	for after := ""; ; {
		page, err := journal.Read(path, after, journal.MaxPage)
		if err != nil {
			return nil, err
		}
		for _, line := range page.Lines {
			var e journal.Entry
			if json.Unmarshal(line, &e) == nil {
				r.Add(&e)
			}
		}
		after = page.Next
		if after == "" {
			break
		}
	}
	return r.Finish(), nil
}

// Replay finds the lowerings in force by following the journal from its first line.
type Replay struct {
	qmgr       string
	lowerings  *decide.Lowerings
	unfinished map[string]journal.Entry // attempts that began and did not end
}

// NewReplay returns a replay that ignores the lines of other queue managers.
func NewReplay(qmgr string) *Replay {
	return &Replay{qmgr: qmgr, lowerings: decide.NewLowerings(nil), unfinished: map[string]journal.Entry{}}
}

// Add applies the next line of the journal.
func (r *Replay) Add(e *journal.Entry) {
	if e.QMgr != r.qmgr || e.Before == nil || e.After == nil {
		return
	}
	attempt := journal.AttemptKey(e.ID, e.Attempt)
	switch e.Result {
	case journal.Started:
		r.unfinished[attempt] = *e
	case journal.Done:
		r.applyChanges(e)
		delete(r.unfinished, attempt)
	case journal.Failed, journal.InDoubt, journal.Superseded:
		delete(r.unfinished, attempt)
	default:
	}
}

// Finish returns the lowerings that are in force after the last line, sorted. Call it only once.
func (r *Replay) Finish() []decide.Out {
	r.applyUnfinished()
	list, _ := r.lowerings.Flush()
	slices.SortFunc(list, func(a, b decide.Out) int {
		return strings.Compare(a.Target.Queue+"\x00"+a.Attr, b.Target.Queue+"\x00"+b.Attr)
	})
	return list
}

// applyUnfinished assumes that unfinished lowerings were made. If one was not, the first sample shows
// another value, and the lowering is dropped.
func (r *Replay) applyUnfinished() {
	entries := slices.SortedFunc(maps.Values(r.unfinished), func(a, b journal.Entry) int { return a.Time.Compare(b.Time) })
	for i := range entries {
		if slices.ContainsFunc(changesIn(&entries[i]), decide.NeedsRestore) {
			r.applyChanges(&entries[i])
		}
	}
}

// applyChanges applies the changes of a journal line.
func (r *Replay) applyChanges(e *journal.Entry) {
	out := decide.Out{Target: targetOf(e), Situation: e.Situation, Action: e.Action, ID: e.ID, At: e.Time, Restored: true}
	for _, c := range changesIn(e) {
		switch {
		case c.Attr != decide.AttrUseQ:
			r.lowerings.RecordChange(c, out)
		case decide.NeedsRestore(c):
			r.lowerings.RecordLowering(c, out)
		default:
			r.lowerings.Drop(out.Target, c.Attr)
		}
	}
}

// changesIn returns the changes in a journal line. Lines of earlier versions name neither the cluster
// of a SUSPEND nor the first attribute of a revert.
func changesIn(e *journal.Entry) (list []decide.Change) {
	verb, _, _ := strings.Cut(e.Action, " ")
	first := cmp.Or(e.Attribute, sample.Verb(verb).Attr())
	before := attributesIn(first, *e.Before)
	for attr, value := range attributesIn(first, *e.After) {
		if attr != "" && attr != sample.AttrSuspend && before[attr] != value {
			list = append(list, decide.Change{Attr: attr, Before: before[attr], After: value})
		}
	}
	return list
}

func firstWord(s string) string {
	word, _, _ := strings.Cut(s, " ")
	return word
}

// attributesIn parses the before or after field of a line: a bare value for the attribute `first`,
// then NAME(VALUE) pairs.
func attributesIn(first, text string) map[string]string {
	out := map[string]string{first: firstWord(text)}
	for _, part := range strings.Fields(text)[min(1, len(strings.Fields(text))):] {
		// The value is in the last parentheses: SUSPEND(C1)(YES).
		if i := strings.LastIndexByte(part, '('); i >= 0 {
			out[part[:i]] = strings.TrimSuffix(part[i+1:], ")")
		}
	}
	return out
}

// targetOf returns the Target of a journal entry.
func targetOf(e *journal.Entry) decide.Target {
	item := e.Queue
	switch {
	case e.Channel != "":
		item = sample.ChannelItem(e.Channel).String()
	case e.Item != "":
		item = e.Item
	case item == "":
		item = sample.QMgrItem(e.QMgr).String()
	}
	return decide.Target{QMgr: e.QMgr, Queue: item}
}
