package rulecheck

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/util/ruletext"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Obstacles finds the programs and commands of loaded rules that the daemon would refuse to run. It uses the
// same functions as the actions. No obstacle prevents a load, and each message includes its fix.
func Obstacles(cfg *config.Config, rules *rule.Set) []yamlfile.Problem {
	return slices.Concat(checkPrograms(cfg, rules), checkCommandObjects(cfg, rules))
}

// programCheckLimit is how long a program on a hung file system delays the check.
const programCheckLimit = 5 * time.Second

const restartHelp = "then restart the daemon; a reload does not read that file"

// allowHelp returns the help that adds entries to an allow list. It has the whole key, because a file can have it only once.
func allowHelp(key string, present, missing []string) []string {
	missing = slices.Compact(slices.Sorted(slices.Values(missing)))
	missing = slices.DeleteFunc(missing, func(entry string) bool { return slices.Contains(present, entry) })
	where := "in the configuration file"
	if len(present) > 0 {
		where += ", in place of the present key"
	}
	return []string{fmt.Sprintf("write %s: %s: {allow: %s}", where, key, ruletext.List(slices.Concat(present, missing))), restartHelp}
}

// programUse is the first use of a program by a situation or its probe.
type programUse struct {
	situation  *rule.Situation
	user, name string
}

func programUses(rules *rule.Set, qmgr string) []programUse {
	var uses []programUse
	seen := map[string]bool{}
	add := func(s *rule.Situation, user string, args []string) {
		if len(args) > 0 && !seen[args[0]] {
			seen[args[0]] = true
			uses = append(uses, programUse{s, user, args[0]})
		}
	}
	for i, s := range rules.Situations {
		if !s.Runs(qmgr) {
			continue
		}
		for _, a := range slices.Concat(s.Actions, s.OnClear) {
			if a.Verb == sample.VerbExec {
				add(s, "situation "+s.Name, a.Args)
			}
		}
		alone := rule.Set{Situations: rules.Situations[i : i+1], Probes: rules.Probes}
		for _, p := range alone.ProbesOf(qmgr) {
			add(s, "probe "+p.Name, p.Command)
		}
	}
	return uses
}

// checkPrograms returns one problem for each program that cannot run.
func checkPrograms(cfg *config.Config, rules *rule.Set) []yamlfile.Problem {
	var unlisted, others []yamlfile.Problem
	var missing []string
	for _, use := range programUses(rules, cfg.QueueManager.Name) {
		err := checkProgram(cfg, use.name)
		if err == nil {
			continue
		}
		p := ruleProblem(use.situation, yamlfile.SeverityWarning, "program", fmt.Sprintf("%s cannot run its program: %v", use.user, err))
		switch {
		case errors.Is(err, fs.ErrNotExist):
			p.Message = fmt.Sprintf("%s runs %s, which is not on this host; install it, or correct its path", use.user, use.name)
		case errors.Is(err, program.ErrNoAnswer): // the rule is right
		case !errors.Is(err, program.ErrNotExecutable): // the daemon's user may have other rights than that of check
			p.Severity = yamlfile.SeverityError
		}
		if refusal := (*program.UnlistedError)(nil); errors.As(err, &refusal) {
			missing = append(missing, refusal.File)
			unlisted = append(unlisted, p)
		} else {
			others = append(others, p)
		}
	}
	return append(withHelp(unlisted, allowHelp("exec", cfg.ExecAllow, missing)), others...)
}

func withHelp(problems []yamlfile.Problem, help []string) []yamlfile.Problem {
	for i := range problems {
		problems[i].Help = help
	}
	return problems
}

// checkProgram looks a program up in the PATH that the daemon gives it, and checks that it may run.
func checkProgram(cfg *config.Config, name string) (err error) {
	options := program.Options{Allow: cfg.ExecAllow}
	switch {
	case !cfg.QueueManager.Features().BuiltinCommands:
		options.BinDir = connect.CommandFolder(&cfg.QueueManager)
	case slices.Contains(datadir.Links, name): // the daemon links these names to itself when it starts
		if name, err = os.Executable(); err != nil {
			return err
		}
	}
	_, err = program.New(options).Allowed(context.Background(), name, programCheckLimit)
	return err
}
