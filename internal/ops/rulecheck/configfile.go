package rulecheck

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
)

// Daemon checks a configuration file and its rules together. It finds rules that never run here, alerts
// without a receiver, and all Obstacles.
func Daemon(cfg *config.Config, rules *rule.Set) []yamlfile.Problem {
	if rules == nil {
		return nil
	}
	qmgr := cfg.QueueManager.Name
	var out []yamlfile.Problem
	if text := RunsNowhere(rules, qmgr); text != "" {
		out = append(out, ruleProblem(rules.Situations[0], yamlfile.SeverityWarning, catalog.RunsNowhere, text, "write: distribution: all, or name "+qmgr+" in it"))
	}
	if names := Alerting(rules, qmgr); len(names) > 0 && len(cfg.Alertmanagers) == 0 {
		p := config.PlaceOf(cfg.Path, "alertmanagers")
		p.Severity = yamlfile.SeverityWarning
		p.Code = catalog.AlertsNobody
		p.Message = AlertsNobody(names)
		p.Help = []string{`write: alertmanagers: [{url: "http://127.0.0.1:9093"}]`}
		out = append(out, p)
	}
	return slices.Concat(out, Obstacles(cfg, rules), PassedDates(rules, time.Now()))
}

// PassedDates warns of the hours whose dates have all passed, such as the holidays of last year.
func PassedDates(rules *rule.Set, now time.Time) (out []yamlfile.Problem) {
	keys := [...]string{"served", "during", "maintenance"}
	for _, s := range rules.Situations {
		for i, hours := range [...]*rule.Calendar{&s.Served, &s.During, &s.Maintenance} {
			if hours.DatesHavePassed(now) {
				message := "all dates in " + keys[i] + " of situation " + s.Name + " have passed"
				out = append(out, ruleProblem(s, yamlfile.SeverityWarning, "dates-passed", message, "add the coming dates, or remove the old ones"))
			}
		}
	}
	return out
}

func ruleProblem(s *rule.Situation, severity yamlfile.Severity, code, message string, help ...string) yamlfile.Problem {
	return yamlfile.Problem{File: s.File, Line: s.Line, Column: s.Column, Length: 1, Code: code, Severity: severity, Message: message, Help: help}
}

// Alerting returns the names of the situations that run on qmgr and have an alert.
func Alerting(rules *rule.Set, qmgr string) []string {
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
	return "no Alertmanager receives the alerts of " + wording.List(names, 3) + ": the configuration file names no alertmanagers"
}

// RunsNowhere returns a warning if every situation is distributed to other queue managers, or "".
func RunsNowhere(rules *rule.Set, qmgr string) string {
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
