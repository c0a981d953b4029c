package rulecheck

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/ruleversion"
	"github.com/situationd/situationd/internal/datadir"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/yamlfile"
)

// Daemon checks a daemon file and its rules together. It finds rules that never run here, alerts
// without a receiver, and programs that may not run.
func Daemon(cfg *config.Config, rules *situations.RuleSet) []yamlfile.Problem {
	if rules == nil {
		return nil
	}
	qmgr := cfg.QueueManager.Name
	var out []yamlfile.Problem
	if text := RunsNowhere(rules, qmgr); text != "" {
		out = append(out, ruleProblem(rules.Situations[0], yamlfile.SeverityWarning, CodeRunsNowhere, text, "write: distribution: all, or name "+qmgr+" in it"))
	}
	if names := Alerting(rules, qmgr); len(names) > 0 && len(cfg.Alertmanagers) == 0 {
		p := config.PlaceOf(cfg.Path, "alertmanagers")
		p.Severity, p.Code, p.Message = yamlfile.SeverityWarning, CodeAlertsNobody, AlertsNobody(names)
		p.Help = []string{`write: alertmanagers: [{url: "http://127.0.0.1:9093"}]`}
		out = append(out, p)
	}
	if len(cfg.Alertmanagers) > 0 {
		out = append(out, SilentAvailability(rules, qmgr)...)
	}
	return append(out, checkPrograms(cfg, rules)...)
}

// SilentAvailability returns one warning that lists the availability rules of version 1 without an alert, or nil
// if there are none. Rules of version 2 alert by default.
func SilentAvailability(rules *situations.RuleSet, qmgr string) []yamlfile.Problem {
	var first *situations.Situation
	var names []string
	for _, s := range rules.Situations {
		if s.Runs(qmgr) && !ruleversion.Of(s.Version).AlertsByDefault && s.Alert == nil && s.Name == s.Availability+".idle" {
			first, names = cmp.Or(first, s), append(names, s.Availability)
		}
	}
	if first == nil {
		return nil
	}
	return []yamlfile.Problem{ruleProblem(first, yamlfile.SeverityWarning, "no-alert",
		wording.List(names, 5)+": no alert is sent when a queue loses its reader", "write version: 2, or in the rule: alert: {severity: critical}")}
}

func ruleProblem(s *situations.Situation, severity yamlfile.Severity, code, message, help string) yamlfile.Problem {
	return yamlfile.Problem{File: s.File, Line: s.Line, Column: s.Column, Length: 1, Code: code, Severity: severity, Message: message, Help: []string{help}}
}

// checkPrograms applies the daemon's checks to the programs of rules and probes.
func checkPrograms(cfg *config.Config, rules *situations.RuleSet) []yamlfile.Problem {
	var out []yamlfile.Problem
	judged := map[string]bool{}
	judge := func(s *situations.Situation, who, name string) {
		if judged[name] {
			return
		}
		judged[name] = true
		if p := checkProgram(cfg, s, who, name); p != nil {
			out = append(out, *p)
		}
	}
	probes := rules.ProbesOf(cfg.QueueManager.Name)
	for _, s := range rules.Situations {
		if !s.Runs(cfg.QueueManager.Name) {
			continue
		}
		for _, a := range slices.Concat(s.Actions, s.OnClear) {
			if a.Verb == situations.VerbExec && len(a.Args) > 0 {
				judge(s, "situation "+s.Name, a.Args[0])
			}
		}
		for _, p := range probes {
			if len(p.Command) > 0 {
				judge(s, "probe "+p.Name, p.Command[0])
			}
		}
	}
	return out
}

// checkProgram returns the problem of one program, or nil if it may run.
func checkProgram(cfg *config.Config, s *situations.Situation, who, name string) *yamlfile.Problem {
	file := name
	if self, err := os.Executable(); err == nil && slices.Contains(datadir.Links, name) {
		file = self // the daemon puts a link of that name on the program's PATH
	}
	var p yamlfile.Problem
	switch _, err := program.New(program.Options{Allow: cfg.ExecAllow}).Allowed(file); {
	case err == nil:
		return nil
	case errors.Is(err, fs.ErrNotExist):
		p = ruleProblem(s, yamlfile.SeverityWarning, "program", fmt.Sprintf("%s runs %s, which is not on this host", who, name), "install it, or correct its path")
	default:
		p = ruleProblem(s, yamlfile.SeverityError, "program", fmt.Sprintf("%s cannot run its program: %v", who, err), "for example: exec: {allow: ["+file+"]}")
	}
	return &p
}

// Codes of the warnings that both check and a running daemon give.
const (
	CodeRunsNowhere  = "runs-nowhere"
	CodeAlertsNobody = "alerts-nobody"
)

// Alerting returns the names of the situations that run on qmgr and have an alert.
func Alerting(rules *situations.RuleSet, qmgr string) []string {
	var names []string
	for _, s := range rules.Situations {
		if s.Alert != nil && s.Runs(qmgr) {
			names = append(names, s.Name)
		}
	}
	return names
}

// AlertsNobody returns the warning about alerts without an Alertmanager.
func AlertsNobody(names []string) string {
	return "nobody receives the alerts of " + wording.List(names, 3) + ": the daemon file names no alertmanagers"
}

// RunsNowhere returns a warning if every situation is distributed to other queue managers, or "".
func RunsNowhere(rules *situations.RuleSet, qmgr string) string {
	var elsewhere []string
	for _, s := range rules.Situations {
		switch {
		case s.Runs(qmgr):
			return ""
		case s.Enabled:
			if names := s.Distribution.String(); !slices.Contains(elsewhere, names) {
				elsewhere = append(elsewhere, names)
			}
		}
	}
	if len(elsewhere) == 0 {
		return "" // all rules are disabled, which is assumed to be deliberate
	}
	return fmt.Sprintf("no situation runs on %s: the rules are distributed to %s", qmgr, wording.List(elsewhere, 3))
}
