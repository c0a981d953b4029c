package doctor

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// FromDaemon returns the report of the checks that the running daemon has made.
func FromDaemon(cfg *config.Config, found *apitype.Examination, status *apitype.Status) *Report {
	r := Of(cfg, found)
	r.Add(apitype.CheckOK, "user", "", "the daemon made these checks as %s", found.User)
	r.AddDaemon(status)
	return r
}

// Of returns a report with only the findings of a daemon.
func Of(cfg *config.Config, found *apitype.Examination) *Report {
	r := newReport(cfg)
	for _, c := range found.Findings {
		r.Findings = append(r.Findings, Finding{State: c.State, Check: c.Check, Text: c.Text, Fix: c.Fix, Queues: c.Queues})
	}
	return r
}

// AddDaemon adds findings on whether the running daemon is ready, and the problems that it reports.
func (r *Report) AddDaemon(status *apitype.Status) {
	before := len(r.Findings)
	fix := cmdline.For(r.QMgr, "status") + " shows what it lacks"
	switch {
	case status.Standby:
	case !status.Ready:
		r.Add(apitype.CheckMissing, "daemon", fix, "runs, but is not ready: %s", status.NotReady)
	case status.SampleError != "":
		r.Add(apitype.CheckMissing, "daemon", fix, "runs, but its last sample failed: %s", status.SampleError)
	}
	for _, w := range status.Warnings {
		if kind := catalog.KindOf(w.Code); kind.IsWarning {
			r.repeat(kind, Finding{Text: w.Text})
		}
	}
	if status.Attention != nil {
		r.repeatProblems(status.Attention.Problems)
	}
	if !slices.ContainsFunc(r.Findings[before:], func(f Finding) bool { return f.Check != catalog.CheckStatus }) {
		r.Add(apitype.CheckOK, "daemon", "", "runs")
	}
	r.addSlowdowns(status.Slowdowns)
	if a := status.Attention; a != nil && len(a.OwnIncidents) > 0 {
		r.Add(apitype.CheckNote, "incident", cmdline.For(r.QMgr, "status")+" has the next step", "%s", strings.Join(a.OwnIncidents, "; "))
	}
}

// addSlowdowns replaces the findings on values that are read less often. A daemon has measured longer than doctor.
func (r *Report) addSlowdowns(list []apitype.Slowdown) {
	const check = "sampling"
	r.Findings = slices.DeleteFunc(r.Findings, func(f Finding) bool { return f.Check == check })
	for _, s := range list {
		state := apitype.CheckNote
		if s.Fix != "" {
			state = apitype.CheckWarning
		}
		r.Add(state, check, s.Fix, "%s", s.Text)
	}
}

// repeatProblems adds the problems that need a person, and are not among the warnings.
func (r *Report) repeatProblems(problems []apitype.Concern) {
	for _, p := range problems {
		kind := catalog.KindOf(p.Code)
		if kind.IsWarning {
			continue
		}
		f := Finding{Text: strings.TrimSuffix(p.Problem, "."), Fix: p.Helps, Item: p.Item, Cause: p.Code}
		if p.Item != "" {
			f.Text = p.Item + ": " + f.Text
		}
		if p.Custom {
			f.Cause += " " + p.Situation
		}
		r.repeat(kind, f)
	}
}

// repeat adds a problem that the daemon reports, unless doctor's own check has already found it. The two can differ:
// only the daemon's user can compare a file with its last good version, and the daemon may be unable to read a file
// that doctor can.
func (r *Report) repeat(kind *catalog.Kind, problem Finding) {
	isAboutFile := kind.Check != catalog.CheckDaemon && kind.Check != catalog.CheckStatus
	isFound := slices.ContainsFunc(r.Findings, func(f Finding) bool {
		isSame := f.Text == problem.Text || f.Text+"; "+f.Fix == problem.Text // the daemon and doctor get their text from one function
		return f.Check == kind.Check && (f.State == apitype.CheckMissing || isSame)
	})
	if kind.Check == "" || (isAboutFile && isFound) {
		return
	}
	problem.State, problem.Check = apitype.CheckWarning, kind.Check
	r.Findings = append(r.Findings, problem)
}
