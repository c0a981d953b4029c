package doctor

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// FromDaemon returns the report of the checks that the running daemon has made.
func FromDaemon(cfg *config.Config, found *httpapi.Examination, status *httpapi.Status) *Report {
	r := newReport(cfg)
	for _, c := range found.Findings {
		r.Findings = append(r.Findings, Finding{State: State(c.State), Check: c.Check, Text: c.Text, Fix: c.Fix, Queues: c.Queues})
	}
	r.Add(OK, "user", "", "the daemon made these checks as %s", found.User)
	r.AddDaemon(status)
	return r
}

// AddDaemon adds findings on whether the running daemon is ready, and whether it uses its current files.
func (r *Report) AddDaemon(status *httpapi.Status) {
	before := len(r.Findings)
	fix := cmdline.For(r.QMgr, "status") + " shows what it lacks"
	switch {
	case status.Standby:
	case !status.Ready:
		r.Add(Missing, "daemon", fix, "runs, but is not ready: %s", status.NotReady)
	case status.SampleError != "":
		r.Add(Missing, "daemon", fix, "runs, but its last sample failed: %s", status.SampleError)
	}
	for _, w := range status.Warnings {
		switch w.Code {
		case httpapi.RestartNeeded:
			r.Add(Warning, "daemon", "", "%s", w.Text)
		case httpapi.BadWebConfig:
			r.addFileWarning("web_config", w.Text)
		case httpapi.CertificateExpires:
			r.addFileWarning("certificate", w.Text)
		case httpapi.BadMembers:
			r.addFileWarning("members", w.Text)
		}
	}
	if len(r.Findings) == before {
		r.Add(OK, "daemon", "", "runs")
	}
}

// addFileWarning adds the daemon's warning about a file, unless doctor's own check of that file has already
// found the fault. The two can differ: only the daemon's user can compare a file with its last good version,
// and the daemon may be unable to read a file that doctor can.
func (r *Report) addFileWarning(check, text string) {
	if !slices.ContainsFunc(r.Findings, func(f Finding) bool {
		return f.Check == check && (f.State == Missing || strings.Contains(text, f.Text))
	}) {
		r.Add(Warning, check, "", "%s", text)
	}
}
