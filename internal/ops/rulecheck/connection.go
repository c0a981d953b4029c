package rulecheck

import (
	"slices"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Load reads and checks rule files for a configuration file, whose queue manager selects the defaults. An
// action that the connection cannot carry out is a warning.
func Load(cfg *config.Config, files []string) (*rule.Set, []yamlfile.Problem, error) {
	list, err := ReadFiles(files)
	if err != nil {
		return nil, nil, err
	}
	rules, problems := loadFiles(cfg, list)
	return rules, problems, nil
}

// loadFiles is like Load, for files that have already been read.
func loadFiles(cfg *config.Config, files []yamlfile.File) (*rule.Set, []yamlfile.Problem) {
	rules, problems := compileRules(files, cfg.MQSCAllow, cfg.QueueManager.Features().Careful)
	if rules == nil {
		return nil, problems
	}
	unmeasured := checkAttributes(rules, cfg)
	problems = slices.Concat(problems, checkStops(rules, cfg), unmeasured, checkConnection(rules, cfg))
	if len(refusals(problems)) > 0 {
		return nil, problems
	}
	rules.Flaws = append(rules.Flaws, slices.DeleteFunc(unmeasured, func(p yamlfile.Problem) bool { return !p.IsFlaw })...)
	return rules, problems
}

// checkAttributes reports the attributes of formulas that the connection does not provide. That is a flaw if the rule can
// never open or clear without them.
func checkAttributes(rules *rule.Set, cfg *config.Config) (out []yamlfile.Problem) {
	q := &cfg.QueueManager
	for _, u := range rules.Unmeasured(q.Name, string(q.Connect), nil) {
		found, _ := rules.Known(u.Situation)
		p := warning(found[0], "connection", "use another attribute, or exclude this queue manager with the key distribution; list the attributes: situationd attributes",
			"situation "+u.Situation+" needs "+u.Attribute+", which connect: "+string(q.Connect)+" does not provide")
		if found[0].IsStuckOn(string(q.Connect)) {
			p.Severity, p.IsFlaw, p.Rule = yamlfile.SeverityError, true, u.Situation
		}
		out = append(out, p)
	}
	return out
}

// checkConnection warns of actions that the connection to IBM MQ does not support. It rejects
// suspend and resume unless the configuration file allows them.
func checkConnection(rules *rule.Set, cfg *config.Config) []yamlfile.Problem {
	q := &cfg.QueueManager
	if !q.Features().Careful {
		return nil
	}
	var out []yamlfile.Problem
	for _, s := range rules.Situations {
		if !s.Runs(q.Name) {
			continue
		}
		verbs := map[sample.Verb]bool{}
		for _, a := range slices.Concat(s.Actions, s.OnClear) {
			verbs[a.Verb] = verbs[a.Verb] || !a.Never
		}
		for verb, command := range map[sample.Verb]string{sample.VerbSuspend: "SUSPEND", sample.VerbResume: "RESUME"} {
			if verbs[verb] && !backend.Allows(cfg.MQSCAllow, &mqsc.Command{Verb: command, Noun: "QMGR"}, true) {
				message := "situation " + s.Name + " uses " + string(verb) + ", which the configuration file has to allow on IBM MQ"
				out = append(out, ruleProblem(s, yamlfile.SeverityError, "mqsc", message, allowHelp("mqsc", cfg.MQSCAllow, []string{"SUSPEND", "RESUME"})...))
			}
		}
		if verbs[sample.VerbRedistribute] && q.Connect != config.MQI {
			out = append(out, warning(s, "connection", "use connect: mqi, or write redistribute: never",
				"connect: "+string(q.Connect)+" cannot move messages; they wait until a reader comes back"))
		}
	}
	return out
}

// checkStops refuses rules that end connections where the configuration file does not allow it.
func checkStops(rules *rule.Set, cfg *config.Config) []yamlfile.Problem {
	var out []yamlfile.Problem
	for _, s := range rules.Situations {
		key := stoppingKey(s)
		if cfg.StopConnections || !s.Runs(cfg.QueueManager.Name) || key == "" {
			continue
		}
		help, why := []string{"write in the configuration file: connections: {stop: true}", restartHelp}, "which the configuration file has to allow"
		if !cfg.QueueManager.Features().RulesStopConnections {
			help, why = []string{"to end a connection by hand, run: situationd stop-connection QUEUE"}, "which is not allowed on IBM MQ: the application may already have committed its work in another system, such as a database"
			if key == "max_job" {
				help = []string{"leave out max_job; to_idle still moves the messages that wait behind the reader"}
			}
		}
		out = append(out, ruleProblem(s, yamlfile.SeverityError, "connection", "situation "+s.Name+" uses "+key+", "+why, help...))
	}
	return out
}

// stoppingKey returns the key with which a rule ends connections, or "" if it needs no permission. The user of protect may
// end connections by hand anyway. A member on IBM MQ stores those rules too, but ends none.
func stoppingKey(s *rule.Situation) string {
	for _, a := range slices.Concat(s.Actions, s.OnClear) {
		switch {
		case a.Verb == sample.VerbStopConnection:
			return "stop_connection"
		case a.MaxJob > 0 && !config.IsStoredRules(s.File):
			return "max_job"
		}
	}
	return ""
}

func warning(s *rule.Situation, code, help, message string) yamlfile.Problem {
	return ruleProblem(s, yamlfile.SeverityWarning, code, message, help)
}
