package daemon

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/situations/rule"
)

const (
	// loadedRulesFile is the file in the daemon's folder that describes the last loaded rules.
	loadedRulesFile    = "rules.json"
	loadedRulesVersion = 1
	// maxListedChanges and maxNamedChanges limit each list of names, in the journal's keys and in texts.
	maxListedChanges = 500
	maxNamedChanges  = 20
)

// loadedRules is the content of loadedRulesFile.
type loadedRules struct {
	Version  int          `json:"version"`
	Revision string       `json:"revision"`
	Digests  rule.Digests `json:"digests"`
}

// rulesJournal writes a journal line for each load of rules. It remembers the last rules in a file, so that
// the line written at startup shows what was edited while the daemon was down.
type rulesJournal struct {
	qmgr    string
	path    string
	journal actions.Recorder
	logger  hclog.Logger

	mu   sync.Mutex
	last loadedRules // Revision is "" if no earlier rules are known
}

func newRulesJournal(qmgr, path string, recorder actions.Recorder, logger hclog.Logger) *rulesJournal {
	j := &rulesJournal{qmgr: qmgr, path: path, journal: recorder, logger: logger}
	var err error
	if j.last, err = readLoadedRules(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		logger.Warn("cannot read which rules were loaded last; the journal lists all situations as added", "file", path, "error", err)
	}
	return j
}

func readLoadedRules(path string) (loadedRules, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return loadedRules{}, err
	}
	var last loadedRules
	if err := json.Unmarshal(data, &last); err != nil {
		return loadedRules{}, err
	}
	if last.Version != loadedRulesVersion {
		return loadedRules{}, fmt.Errorf("it has version %d, and this release reads %d", last.Version, loadedRulesVersion)
	}
	return last, nil
}

// record writes the line for a load, and returns the changes as text. If the journal cannot be written, the rules
// still take effect; journal.on_failure decides about their actions. The warnings go into the line and the log.
func (j *rulesJournal) record(rules *rule.Set, by string, warnings []string) string {
	j.mu.Lock()
	defer j.mu.Unlock()
	old, next := j.last, loadedRules{Version: loadedRulesVersion, Revision: rules.Revision, Digests: rules.Digests()}
	changes, now := old.Digests.ChangesTo(next.Digests), time.Now().UTC()
	text := describeChanges(old.Revision, next.Revision, &changes)
	line := journal.Entry{
		Time:    now,
		ID:      fmt.Sprintf("%s:rules:%d", j.qmgr, now.UnixNano()),
		Attempt: 1,
		QMgr:    j.qmgr,
		Edge:    journal.EdgeLoad,
		Action:  journal.ActionLoad,
		By:      by,
		After:   &next.Revision,
		Result:  journal.Loaded,
		Reason:  text + "; by " + by,
		Rules:   listChanges(&changes),
	}
	if old.Revision != "" {
		line.Before = &old.Revision
	}
	if text == nothingChanged {
		line.Reason = "revision " + next.Revision + ": " + line.Reason
	}
	for _, warning := range warnings {
		line.Reason += "; " + warning
		j.logger.Warn(warning, "by", by)
	}
	if err := j.journal.Append(line, true); err != nil {
		j.logger.Error("cannot write the load of rules to the journal", "revision", next.Revision, "error", err)
	}
	j.last = next
	if old.Revision != next.Revision {
		if err := j.save(); err != nil {
			j.logger.Warn("cannot record which rules are loaded", "file", j.path, "error", err)
		}
	}
	return text
}

func (j *rulesJournal) save() error {
	data, err := json.Marshal(j.last)
	if err != nil {
		return err
	}
	return atomicfile.Write(j.path, data, 0o640)
}

func listChanges(c *rule.Changes) *journal.RulesLoad {
	load := &journal.RulesLoad{}
	limit := func(names []string) []string {
		n := min(len(names), maxListedChanges)
		load.Omitted += len(names) - n
		return append([]string{}, names[:n]...)
	}
	added := limit(c.Added)
	changed := limit(c.Changed)
	removed := limit(c.Removed)
	load.Added = added
	load.Changed = changed
	load.Removed = removed
	return load
}

const nothingChanged = "nothing changed"

// describeChanges describes the step from one revision to another on one line.
func describeChanges(from, to string, c *rule.Changes) string {
	if from == to && len(c.Changed) == 0 {
		return nothingChanged
	}
	text := fmt.Sprintf("revision %s: added %s, removed %s", to, joinOrNone(c.Added), joinOrNone(c.Removed))
	if len(c.Changed) > 0 {
		text += ", changed " + joinOrNone(c.Changed)
	} else {
		text += ", kept " + joinOrNone(c.Kept)
	}
	if from != "" {
		text += "; replaces " + from
	}
	return text
}

func joinOrNone(names []string) string {
	switch omitted := len(names) - maxNamedChanges; {
	case len(names) == 0:
		return "none"
	case omitted > 0:
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNamedChanges], " "), omitted)
	}
	return strings.Join(names, " ")
}
