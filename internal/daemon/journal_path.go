package daemon

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
)

// defaultJournal is the journal's name in the daemon's folder.
const defaultJournal = "actions.jsonl"

// journalIn resolves journal.path of a configuration file against the daemon's folder.
func journalIn(dir, configured string) string {
	if filepath.IsAbs(configured) {
		return configured
	}
	return filepath.Join(dir, configured)
}

func (d *Daemon) journalPath() string { return journalIn(d.dir, d.config.Journal.Path) }

// storedJournal returns the journal path of a stopped daemon, whose folder may since have been moved or copied
// to dir. configured is the saved journal.path. resolved is the full path at that time; earlier releases saved
// only that.
func storedJournal(dir, configured, resolved string) string {
	if configured != "" || resolved == "" {
		return journalIn(dir, cmp.Or(configured, defaultJournal))
	}
	folder := filepath.Join(filepath.Base(filepath.Dir(dir)), filepath.Base(dir)) // such as daemon/QM1
	if i := strings.LastIndex("/"+resolved, "/"+folder+"/"); i >= 0 {
		here := filepath.Join(dir, resolved[i+len(folder):])
		if _, err := os.Stat(here); err == nil {
			return here
		}
	}
	return resolved
}

// journalPath returns the journal that the daemon wrote.
func (o *Offline) journalPath() (string, error) {
	configured, errConfigured := o.state.Noted(settingJournalKey)
	resolved, errResolved := o.state.Noted(settingJournal)
	return storedJournal(o.dir, configured, resolved), cmp.Or(errConfigured, errResolved)
}
