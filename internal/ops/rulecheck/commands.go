package rulecheck

import (
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Commands checks the MQSC commands of rules: their syntax, and their verbs against allow unless
// that is nil.
func Commands(rules *rule.Set, allow *[]string) []yamlfile.Problem {
	return checkCommands(rules, allow, false)
}

func commandsOf(s *rule.Situation) (texts []string) {
	for _, a := range slices.Concat(s.Actions, s.OnClear) {
		if a.Verb == sample.VerbMQSC {
			texts = append(texts, a.Value)
		}
	}
	return texts
}

func checkCommands(rules *rule.Set, allow *[]string, ibm bool) []yamlfile.Problem {
	var invalid, refused []yamlfile.Problem
	var missing []string
	for _, s := range rules.Situations {
		for _, text := range commandsOf(s) {
			cmd, err := backend.CheckCommand(s.Watch.Group, text, ibm)
			if err != nil {
				invalid = append(invalid, ruleProblem(s, yamlfile.SeverityError, "mqsc", fmt.Sprintf("mqsc %s: %v", text, err)))
				continue
			}
			if allow == nil || backend.Allows(*allow, cmd, strings.Contains(text, "{")) {
				continue
			}
			use := "uses the MQSC verb " + cmd.Verb
			if ibm {
				use = "runs " + text
			}
			refused = append(refused, ruleProblem(s, yamlfile.SeverityError, "mqsc", "situation "+s.Name+" "+use+", which the configuration file does not allow"))
			for _, target := range commandTargets(s, text) {
				missing = append(missing, backend.Permission(target, ibm))
			}
		}
	}
	if len(refused) == 0 {
		return invalid
	}
	return append(invalid, withHelp(refused, allowHelp("mqsc", *allow, missing))...)
}

// checkCommandObjects finds commands with placeholders whose verb is allowed, but not for the watched objects.
func checkCommandObjects(cfg *config.Config, rules *rule.Set) []yamlfile.Problem {
	var out []yamlfile.Problem
	var all []string
	for _, s := range rules.Situations {
		if !s.Runs(cfg.QueueManager.Name) {
			continue
		}
		var missing []string
		for _, text := range commandsOf(s) {
			for _, target := range commandTargets(s, text) {
				if entry := backend.Permission(target, true); !mayAllow(cfg.MQSCAllow, target) && !slices.Contains(missing, entry) {
					missing = append(missing, entry)
				}
			}
		}
		if len(missing) > 0 {
			all = append(all, missing...)
			out = append(out, ruleProblem(s, yamlfile.SeverityWarning, "mqsc", fmt.Sprintf(
				"situation %s cannot run its command: add %s to mqsc.allow in the configuration file, and restart the daemon", s.Name, wording.List(missing, 3))))
		}
	}
	return withHelp(out, allowHelp("mqsc", cfg.MQSCAllow, all))
}

// commandTargets returns the verb, type and name of a valid command, once for each name or pattern that it can
// address. A placeholder other than the item's own name counts as *.
func commandTargets(s *rule.Situation, text string) []*mqsc.Command {
	const ownName, anyValue = "%1%", "%2%" // valid in MQ names, so they pass the parser
	placeholder, watched := "${QUEUE}", s.Watch.Queue
	if s.Watch.Group == sample.GroupChannel {
		placeholder, watched = "${CHANNEL}", s.Watch.Channel
	}
	row := sample.TableOf(s.Watch.Group).ExampleRow(anyValue)
	text, err := formula.ExpandMQSC(strings.ReplaceAll(text, placeholder, ownName), &row)
	if err != nil {
		return nil // checkCommands reports invalid commands
	}
	cmd, syntaxErr := mqsc.ParseHead(text)
	if syntaxErr != nil {
		return nil
	}
	cmd.Name = strings.ReplaceAll(cmd.Name, anyValue, "*")
	if !strings.Contains(cmd.Name, ownName) {
		return []*mqsc.Command{cmd}
	}
	names := slices.DeleteFunc(strings.Split(watched.String(), ", "), func(name string) bool { return name == "" || name[0] == '!' })
	if len(names) == 0 || slices.Contains(names, "all") {
		names = []string{"*"}
	}
	var targets []*mqsc.Command
	for _, name := range names {
		targets = append(targets, &mqsc.Command{Verb: cmd.Verb, Noun: cmd.Noun, Name: strings.ReplaceAll(cmd.Name, ownName, name)})
	}
	return targets
}

// mayAllow reports whether allow can cover an object of target, whose name may be a pattern. It compares only
// the beginnings of patterns, because a site may allow fewer objects than a rule watches.
func mayAllow(allow []string, target *mqsc.Command) bool {
	if backend.Allows(allow, target, false) {
		return true
	}
	wanted := literalPrefix(target.Name)
	if wanted == target.Name {
		return false
	}
	return slices.ContainsFunc(allow, func(entry string) bool {
		name := entry[strings.LastIndexByte(entry, ' ')+1:]
		allowed := literalPrefix(name)
		isWider := allowed != name && strings.HasPrefix(wanted, allowed)
		overlaps := isWider || strings.HasPrefix(allowed, wanted)
		return overlaps && backend.Allows([]string{entry}, target, true)
	})
}

func literalPrefix(pattern string) string {
	if i := strings.IndexAny(pattern, "*?["); i >= 0 {
		return pattern[:i]
	}
	return pattern
}
