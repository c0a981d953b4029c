package daemon

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// disabledRules maps the present and former names of the rules with enabled: false to their present names. Such a
// rule never clears, so its values stay until a person restores them.
type disabledRules map[string]string

func findDisabledRules(rules *rule.Set) disabledRules {
	disabled := disabledRules{}
	for _, s := range rules.Situations {
		if s.Enabled {
			continue
		}
		disabled[s.Name] = s.Name
		if s.RenamedFrom != "" {
			disabled[s.RenamedFrom] = s.Name
		}
	}
	return disabled
}

// holdAlone reports whether only disabled rules hold a value. A revert would be wrong while another rule needs it.
func (d disabledRules) holdAlone(value *decide.Standing) bool {
	return len(value.Rules) > 0 && !slices.ContainsFunc(value.Rules, func(name string) bool { return d[name] == "" })
}

// describe returns a sentence for each object on which disabled rules leave values. lowered is sorted by object.
func (d disabledRules) describe(lowered []decide.Standing) (texts []string) {
	left := slices.DeleteFunc(lowered, func(value decide.Standing) bool { return !d.holdAlone(&value) })
	for len(left) > 0 && len(texts) < maxLeftoverWarnings {
		target, rule := left[0].Target, d[left[0].Rules[0]]
		var present, saved []string
		for ; len(left) > 0 && left[0].Target == target; left = left[1:] {
			present = append(present, left[0].Attr+"("+left[0].After+")")
			saved = append(saved, left[0].Attr+"("+left[0].Before+")")
		}
		texts = append(texts, fmt.Sprintf("%s stays at %s, because its rule %s has enabled: false; run %s to restore %s",
			target.Queue, strings.Join(present, " "), rule, cmdline.For(target.QMgr, "revert", target.Queue), strings.Join(saved, " ")))
	}
	if len(left) > 0 {
		texts = append(texts, describeOmittedValues(left))
	}
	return texts
}

// describeOmittedValues counts the lowered values that get no warning of their own.
func describeOmittedValues(omitted []decide.Standing) string {
	return wording.CountAs(len(omitted), "more value is", "more values are") + " lowered; " + cmdline.For(omitted[0].Target.QMgr, "lowered") + " lists all"
}

// describeDisabledValues describes the values that stay changed under these rules. The engine of an observing daemon
// has changed none.
func describeDisabledValues(rules *rule.Set, engine *actions.Engine, observes bool) []string {
	disabled := findDisabledRules(rules)
	if observes || len(disabled) == 0 {
		return nil
	}
	return disabled.describe(engine.Lowered())
}

// intervalWithoutRules is the time between the samples of sampleWithoutRules.
const intervalWithoutRules = 5 * time.Second

// sampleWithoutRules requests samples while no rule schedules any, and the last rules have left values or actions behind.
// A restore needs a sample, and only a sample shows that a person has restored a value.
func sampleWithoutRules(ctx context.Context, runner *situations.Runner, engine *actions.Engine) {
	ticker := time.NewTicker(intervalWithoutRules)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if runner.Next().IsZero() && len(engine.Kept()) > 0 {
			runner.SampleSoon()
		}
	}
}
