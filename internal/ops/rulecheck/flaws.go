package rulecheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
)

// refusals returns the errors that keep rules from being loaded. A flaw is none of them; see newFlaws.
func refusals(problems []yamlfile.Problem) []yamlfile.Problem {
	return slices.DeleteFunc(slices.Clone(problems), func(p yamlfile.Problem) bool { return p.Severity != yamlfile.SeverityError || p.IsFlaw })
}

// newFlaws returns the flaws of the rules that are new or edited since the last good version in the daemon's folder dir.
// An older flaw must block neither an urgent edit nor a start, because its rule may hold a lowered value. So without
// such a version no flaw is new.
func newFlaws(dir string, rules *rule.Set, files []yamlfile.File) []yamlfile.Problem {
	if len(rules.Flaws) == 0 {
		return nil
	}
	content := readCopy(dir)
	if content == nil {
		return nil
	}
	stored := slices.DeleteFunc(slices.Clone(files), func(f yamlfile.File) bool { return !config.IsStoredRules(f.Name) })
	previous, _ := rulefile.Load(append(content.ruleFiles(), stored...)...) // nil is the answer for an invalid copy
	if previous == nil {
		return nil
	}
	isSpared := sparedRules(previous, rules)
	return slices.DeleteFunc(slices.Clone(rules.Flaws), func(flaw yamlfile.Problem) bool {
		if flaw.Rule != "" {
			return isSpared[flaw.Rule]
		}
		return slices.ContainsFunc(previous.Flaws, func(old yamlfile.Problem) bool { return old.Code == flaw.Code && old.Source == flaw.Source })
	})
}

// sparedRules returns the names of the situations that are unchanged, or that the edit makes observe.
func sparedRules(previous, rules *rule.Set) map[string]bool {
	spared, acted := map[string]bool{}, map[string]bool{}
	for _, name := range previous.Digests().ChangesTo(rules.Digests()).Kept {
		spared[name] = true
	}
	for _, s := range previous.Situations {
		acted[s.Name] = !s.Observe
	}
	for _, s := range rules.Situations {
		spared[s.Name] = spared[s.Name] || (s.Observe && acted[s.Name])
	}
	return spared
}

// DescribeFlaws returns a sentence with its cure for each flaw of the rules that run on a queue manager.
func DescribeFlaws(rules *rule.Set, qmgr string) (sentences []string) {
	runsElsewhere := map[string]bool{}
	for _, s := range rules.Situations {
		runsElsewhere[s.Name] = !s.Runs(qmgr)
	}
	for _, flaw := range rules.Flaws {
		if !runsElsewhere[flaw.Rule] {
			where := fmt.Sprintf("%s (%s:%d)", cmp.Or(flaw.Rule, "a rule"), flaw.File, flaw.Line)
			sentences = append(sentences, where+" cannot work as it is written: "+strings.Join(append([]string{flaw.Message}, flaw.Help...), "; "))
		}
	}
	return sentences
}
