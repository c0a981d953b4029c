package situations

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// plainActor is a minimal Actor for testing the rule-test runner. The real command uses the decision logic of
// package actions instead.
type plainActor struct {
	waiting []rule.Intent
	base    map[rule.Key]string // the original value of each claimed attribute
}

func newPlainActor(string, time.Duration) Actor { return &plainActor{base: map[rule.Key]string{}} }

func (p *plainActor) Simulate(_ time.Time, obs *sample.Observation, intents []rule.Intent, _ ActorItems) []ActionOutcome {
	var out []ActionOutcome
	for _, in := range intents {
		p.waiting = slices.DeleteFunc(p.waiting, func(w rule.Intent) bool { return w.Key == in.Key })
	}
	queue := slices.Concat(p.waiting, intents)
	p.waiting = nil
	for _, in := range queue {
		row := in.Row
		for _, r := range obs.Rows {
			if r.Queue == in.Key.Queue {
				row = r
			}
		}
		held := false
		for i := range in.Actions {
			a := &in.Actions[i]
			if held {
				break
			}
			o := p.act(in.Key, in.Edge, a, &row)
			out = append(out, o)
			if o.Result == "blocked" && (a.Verb.Attr() != "") {
				held = true
			}
			attrs, _ := row.Env.(sample.Attributes)
			if a.Verb == sample.VerbPut && o.Result == "done" {
				attrs.PUT = a.Value
				row.Env = attrs
			}
		}
		if held {
			p.waiting = append(p.waiting, in)
		}
	}
	return out
}

func (p *plainActor) act(k rule.Key, edge rule.Edge, a *rule.Action, row *sample.Row) ActionOutcome {
	o := ActionOutcome{Key: k, Edge: edge, Verb: a.Verb, Value: a.Value, Action: fmt.Sprintf("%s %s", a.Verb, a.Value), Result: "done"}
	attrs, _ := row.Env.(sample.Attributes)
	now := map[sample.Verb]string{sample.VerbPut: attrs.PUT, sample.VerbRank: strconv.Itoa(attrs.CLWLRANK), sample.VerbPriority: strconv.Itoa(attrs.CLWLPRTY)}[a.Verb]
	block := func(reason string) ActionOutcome {
		o.Result, o.Reason = "blocked", reason
		return o
	}
	if a.OnlyIf != nil && a.OnlyIf.Eval(row) != formula.True {
		if a.Verb == sample.VerbRedistribute {
			o.Action = "redistribute"
		}
		return block("only_if: " + a.OnlyIf.Explain(row)[0].String())
	}
	switch a.Verb {
	case sample.VerbRevert:
		base, ok := p.base[a.ClaimKey(k)]
		if !ok {
			o.Result, o.Action = "no_change", "revert"
			return o
		}
		delete(p.base, a.ClaimKey(k))
		o.Verb, o.Value, o.Action = sample.VerbPut, base, "put "+base
	case sample.VerbRedistribute:
		o.Action = "redistribute"
		if o.Moved = attrs.CURDEPTH; o.Moved == 0 {
			o.Result = "no_change"
		}
	case sample.VerbPut, sample.VerbRank, sample.VerbPriority:
		if now == a.Value {
			o.Result = "no_change"
			return o
		}
		if a.Value < now && !a.AllowLast && a.Value != "ENABLED" && sample.ReadyElsewhere(row, sample.Lever{Verb: sample.VerbPut}) == 0 {
			return block("last enabled instance")
		}
		if a.Claim {
			if _, ok := p.base[a.ClaimKey(k)]; !ok {
				p.base[a.ClaimKey(k)] = now
			}
		}
	case sample.VerbExec:
		o.Action = "exec"
	case sample.VerbEvent:
	}
	return o
}

func (*plainActor) RanInVain(rule.Key) bool { return false }
