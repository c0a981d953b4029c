package tivoli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// settle prints the rules and loads the text as the daemon would. It refuses each rule with an error and
// prints the rest again, until the file is valid. The order of notes and refusals does not depend on the
// number of rounds.
func settle(rules []*rule) []byte {
	for {
		left := slices.DeleteFunc(slices.Clone(rules), func(r *rule) bool { return r.refused != "" })
		if len(left) == 0 {
			return nil
		}
		p := newPrinter(left)
		text := p.file()
		_, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: text})
		if !yamlfile.HasErrors(problems) {
			for _, problem := range problems {
				if r := p.at(problem.Line); r != nil {
					r.notef("%s", sentence(problem))
				}
			}
			for _, r := range left {
				r.settled(left)
			}
			return text
		}
		refused := false
		for _, problem := range problems {
			r := p.at(problem.Line)
			if problem.Severity != yamlfile.SeverityError || r == nil || r.refused != "" {
				continue
			}
			r.refused = "its rule would not be valid: " + sentence(problem)
			refused = true
		}
		if !refused { // the error concerns the whole file, which is too long
			for _, r := range left {
				r.refused = "the rule file would not be valid: " + sentence(problems[0]) + "; import fewer files at a time"
			}
		}
	}
}

func sentence(p yamlfile.Problem) string {
	if len(p.Help) > 0 && p.Severity != yamlfile.SeverityError {
		return p.Message + "; " + p.Help[0]
	}
	return p.Message
}

// settled adds the notes that depend on the other rules.
func (r *rule) settled(all []*rule) {
	if r.until != "" {
		if other := byName(all, r.until); other == nil {
			r.losef("the condition *UNTIL %s: that situation is not imported", r.until)
		} else if !other.enabled {
			r.notef("the condition *UNTIL %s is left out, because that situation is not enabled", r.until)
		}
	}
	for _, a := range r.actions {
		isLever := a.verb == sample.VerbPut || a.verb == sample.VerbRank || a.verb == sample.VerbPriority
		if !isLever || !a.lowers() {
			continue
		}
		if !slices.ContainsFunc(all, func(o *rule) bool { return o.raises(a.verb) && overlap(o.watch, r.watch) }) {
			r.notef("no rule restores the value that the action %s sets; consider on_clear: revert", a.verb)
		}
	}
}

func (r *rule) raises(verb sample.Verb) bool {
	return slices.ContainsFunc(r.actions, func(a action) bool { return a.verb == verb && !a.lowers() })
}

// overlap reports whether two watch lists may match the same item. A pattern is assumed to match anything.
func overlap(a, b []string) bool {
	for _, name := range a {
		if strings.ContainsAny(name, "*?") || slices.Contains(b, name) {
			return true
		}
	}
	return slices.ContainsFunc(b, func(name string) bool { return strings.ContainsAny(name, "*?") })
}

func byName(rules []*rule, sitname string) *rule {
	for _, r := range rules {
		if r.source.name == sitname || r.name == sitname {
			return r
		}
	}
	return nil
}

// Totals returns the last line of the report.
func (r *Result) Totals() string {
	noun := "situations"
	if r.Imported == 1 {
		noun = "situation"
	}
	if r.Incomplete > 0 {
		return fmt.Sprintf("%d %s imported (%d incomplete), %d not imported", r.Imported, noun, r.Incomplete, r.Refused)
	}
	return fmt.Sprintf("%d %s imported, %d not imported", r.Imported, noun, r.Refused)
}
