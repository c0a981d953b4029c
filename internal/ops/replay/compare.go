package replay

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Found records whether an edge occurred live, in the replay, or in both.
type Found string

// Where an edge was found.
const (
	Same    Found = "same"    // live and with the replayed rules
	Added   Found = "added"   // only with the replayed rules
	Removed Found = "removed" // only live
)

// Event is one edge of the timeline.
type Event struct {
	Time      time.Time `json:"time"`
	Change    Found     `json:"change"`
	Situation string    `json:"situation"`
	QMgr      string    `json:"qmgr"`
	Queue     string    `json:"queue"` // the item's text form
	Edge      rule.Edge `json:"edge"`
	Actions   []string  `json:"actions"`
	Held      bool      `json:"held"` // by a maintenance window
	// Observe is set if the rule only observes, so that its actions do not run.
	Observe bool `json:"observe,omitempty"`
}

// Comparison compares the decisions of a replay with the live ones, sample by sample.
type Comparison struct {
	begun  bool
	before map[rule.Key]bool // items that have been open in the live run since before the first sample
}

// Step returns the edges of one sample, in the order Same, Removed, Added.
func (c *Comparison) Step(r *Record, replayed []situations.Decision) []Event {
	if !c.begun {
		c.begun, c.before = true, map[rule.Key]bool{}
		for _, k := range r.Open {
			c.before[k] = true
		}
	}
	var out []Event
	live := slices.Clone(r.Decisions)
	for i := range live {
		live[i].Actions = withoutSecrets(live[i].Actions)
	}
	var added []situations.Decision
	for _, d := range replayed {
		at := slices.IndexFunc(live, func(o situations.Decision) bool { return equal(&o, &d) })
		switch {
		case at >= 0:
			live = slices.Delete(live, at, at+1)
			out = append(out, event(r, Same, &d))
		case c.before[d.Key] && d.Edge == rule.EdgeOpen:
			// The item was already open in the live run, so this edge is not a difference.
		default:
			added = append(added, d)
		}
		delete(c.before, d.Key)
	}
	for i := range live {
		out = append(out, event(r, Removed, &live[i]))
		delete(c.before, live[i].Key)
	}
	for i := range added {
		out = append(out, event(r, Added, &added[i]))
	}
	return out
}

// withoutSecrets redacts the actions that an earlier release recorded, so that they compare equal to this
// release's.
func withoutSecrets(actions []string) []string {
	actions = slices.Clone(actions)
	for i, a := range actions {
		switch words := strings.SplitN(a, " ", 3); sample.Verb(words[0]) {
		case sample.VerbWebhook:
			actions[i] = redact.Text(a)
		case sample.VerbExec:
			actions[i] = (&rule.Action{Verb: sample.VerbExec, Args: words[1:]}).String()
		default:
		}
	}
	return actions
}

func equal(a, b *situations.Decision) bool {
	return a.Key == b.Key && a.Edge == b.Edge && a.Held == b.Held && slices.EqualFunc(a.Actions, b.Actions, sameAction)
}

// sameAction compares programs only by name, because no release has recorded all their arguments.
func sameAction(a, b string) bool {
	x, y := strings.Fields(a), strings.Fields(b)
	return a == b || (len(x) > 1 && len(y) > 1 && x[0] == string(sample.VerbExec) && slices.Equal(x[:2], y[:2]))
}

func event(r *Record, change Found, d *situations.Decision) Event {
	e := Event{
		Time: r.Observation.At.UTC(), Change: change, Situation: d.Key.Situation, QMgr: d.Key.QMgr, Queue: d.Key.Queue,
		Edge: d.Edge, Actions: d.Actions, Held: d.Held, Observe: d.Observe,
	}
	if e.Actions == nil {
		e.Actions = []string{}
	}
	return e
}
