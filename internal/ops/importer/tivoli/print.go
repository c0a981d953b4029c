package tivoli

import (
	"bytes"
	"fmt"
	"path"
	"strings"

	"github.com/situationd/situationd/internal/util/ruletext"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// printer writes a rule file and remembers where each rule begins.
type printer struct {
	out    bytes.Buffer
	rules  []*rule
	starts []int // line of each rule, from 1
}

func newPrinter(rules []*rule) *printer { return &printer{rules: rules} }

func (p *printer) line(format string, args ...any) { fmt.Fprintf(&p.out, format+"\n", args...) }

// at returns the rule that a line belongs to, or nil for a line of the file's header.
func (p *printer) at(line int) *rule {
	for i := len(p.starts) - 1; i >= 0; i-- {
		if line >= p.starts[i] {
			return p.rules[i]
		}
	}
	return nil
}

func (p *printer) file() []byte {
	var files []string
	for _, r := range p.rules {
		files = wording.AppendNew(files, path.Base(r.source.file))
	}
	p.line("%s", ruletext.Comment("Imported from Tivoli Monitoring: "+strings.Join(files, ", ")))
	p.line("version: 3")
	p.line("situations:")
	for _, r := range p.rules {
		p.starts = append(p.starts, bytes.Count(p.out.Bytes(), []byte("\n"))+1)
		p.rule(r)
	}
	return p.out.Bytes()
}

func (p *printer) key(name, value string) { p.line("    %s: %s", name, value) }

func (p *printer) rule(r *rule) {
	p.line("  - name: %s", ruletext.Value(r.name))
	if r.description != "" {
		p.key("description", ruletext.Value(r.description))
	}
	if !r.enabled {
		p.key("enabled", "false")
	}
	p.key("watch", "{"+string(r.group)+": "+ruletext.Names(r.watch)+"}")
	p.key("sample", ruletext.Duration(r.sample))
	if len(r.distribution) > 0 {
		p.key("distribution", ruletext.List(r.distribution))
	}
	if r.firstItem {
		p.key("act_on", "first_item")
	}
	if r.everySample {
		p.key("act_again", "every_sample")
	}
	if r.formula != "" {
		p.key("formula", ruletext.Value(r.formula))
	}
	if len(r.expect) > 0 {
		p.key("expect", ruletext.List(r.expect))
	}
	if r.count > 1 {
		p.key("for", fmt.Sprintf("%d samples", r.count))
	} else {
		p.key("for", "1 sample")
	}
	p.until(r)
	if len(r.actions) > 0 {
		p.line("    actions:")
		for i := range r.actions {
			p.action(&r.actions[i])
		}
	}
	p.alert(r)
}

// until prints the rule's until key. It omits a disabled or missing situation, which a rule must not name.
func (p *printer) until(r *rule) {
	var parts []string
	if other := byName(p.rules, r.until); r.until != "" && other != nil && other.enabled {
		parts = append(parts, "situation: "+ruletext.Item(other.name))
	}
	if r.after > 0 {
		parts = append(parts, "after: "+ruletext.Duration(r.after))
	}
	if len(parts) > 0 {
		p.key("until", "{"+strings.Join(parts, ", ")+"}")
	}
}

func (p *printer) action(a *action) {
	switch a.verb {
	case sample.VerbRedistribute:
		p.line("      - redistribute: {only_if: READY_ELSEWHERE > 0}")
		return
	case sample.VerbExec:
		args := make([]string, len(a.args))
		for i, arg := range a.args {
			args[i] = printMarks.Replace(arg)
		}
		p.line("      - exec: %s", ruletext.List(args))
	default:
		p.line("      - %s: %s", a.verb, value(a))
	}
	if a.useq {
		p.line("        useq: any")
	}
	if a.lowers() {
		p.line("        # allow_last: true   # as in Tivoli: lowers the last instance too")
	}
}

// value formats the value of an action. Numbers and true stay unquoted.
func value(a *action) string {
	switch a.verb {
	case sample.VerbRank, sample.VerbPriority, sample.VerbStartChannel, sample.VerbStopChannel:
		return a.value
	default:
		return ruletext.Value(printMarks.Replace(a.value))
	}
}

func (p *printer) alert(r *rule) {
	switch {
	case r.severity == "":
	case r.summary == "" && r.runbook == "":
		p.key("severity", r.severity)
	default:
		p.line("    alert:")
		p.line("      severity: %s", r.severity)
		if r.summary != "" {
			p.line("      summary: %s", ruletext.Value(printMarks.Replace(r.summary)))
		}
		if r.runbook != "" {
			p.line("      runbook: %s", ruletext.Value(r.runbook))
		}
	}
}
