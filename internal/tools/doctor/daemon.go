package doctor

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/httpapi"
)

// AddDaemon adds whether the running daemon is ready, and runs with its current file.
func (r *Report) AddDaemon(status *httpapi.Status) {
	before := len(r.Findings)
	if !status.Ready && !status.Standby {
		r.Add(Missing, "daemon", "situationd status shows what it lacks", "runs, but is not ready: %s", status.NotReady)
	}
	for _, w := range status.Warnings {
		switch w.Code {
		case httpapi.RestartNeeded:
			r.Add(Warning, "daemon", "", "%s", w.Text)
		case httpapi.BadWebConfig:
			r.addFileWarning("web_config", w.Text)
		case httpapi.BadMembers:
			r.addFileWarning("members", w.Text)
		}
	}
	if len(r.Findings) == before {
		r.Add(OK, "daemon", "", "runs")
	}
}

// addFileWarning adds the daemon's warning about a file, unless the check of that file has found a fault too. Only
// the daemon's user can compare a file with its last good version, and the daemon may be unable to read a file.
func (r *Report) addFileWarning(check, text string) {
	if !slices.ContainsFunc(r.Findings, func(f Finding) bool {
		return f.Check == check && (f.State == Missing || strings.Contains(text, f.Text))
	}) {
		r.Add(Warning, check, "", "%s", text)
	}
}
