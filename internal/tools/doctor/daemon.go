package doctor

import "github.com/situationd/situationd/internal/httpapi"

// AddDaemon adds whether the running daemon is ready, and runs with its current file.
func (r *Report) AddDaemon(status *httpapi.Status) {
	before := len(r.Findings)
	if !status.Ready && !status.Standby {
		r.Add(Missing, "daemon", "situationd status shows what it lacks", "runs, but is not ready: %s", status.NotReady)
	}
	for _, w := range status.Warnings {
		if w.Code == httpapi.RestartNeeded {
			r.Add(Warning, "daemon", "", "%s", w.Text)
		}
	}
	if len(r.Findings) == before {
		r.Add(OK, "daemon", "", "runs")
	}
}
