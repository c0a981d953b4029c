package actions

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

var editRounds = flag.Int("edits.rounds", 50, "number of random histories in TestEdits_OnlyTheTextInForceActs")

// TestEdits_OnlyTheTextInForceActs mixes edits, reloads, restarts and crashes with the events of an outage.
func TestEdits_OnlyTheTextInForceActs(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for round := range *editRounds {
		t.Run(strconv.Itoa(round), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := &editHistory{editWorld: newEditWorld(t), rand: rand.New(rand.NewPCG(testseed.Seed(t), uint64(round)))}
				h.onEdge, h.onEffect = h.beginEdge, h.checkEffect
				h.play()
			})
		})
	}
}

// ruleDraft is the text of a rule. It always undoes its lowering, by revert or by its on_clear list.
type ruleDraft struct {
	actions, onClear                       []string
	lowering                               string
	loweringAt                             int
	reverts, disabled, elsewhere, isAbsent bool
}

var (
	draftLowerings = []string{"", "put: DISABLED", "put: DISABLED, allow_last: true", "rank: 0", "rank: 2", "priority: 0, useq: any", "priority: 1"}
	draftUndos     = map[string]string{"put": "{put: ENABLED}", "rank": "{rank: 5}", "priority": "{priority: 5}"}
	foundValues    = map[string]string{attrPut: enabled, attrRank: "5", attrPriority: "5", attrUseQ: "QMGR"}
)

const draftAttempts = 3

func (d *ruleDraft) keys(name int) string {
	if d.isAbsent {
		return ""
	}
	keys := fmt.Sprintf("name: S%d, renamed_from: S%d, enabled: %t", name+1, name, !d.disabled)
	actions, onClear := slices.Clone(d.actions), d.onClear
	if verb, _, lowers := strings.Cut(d.lowering, ":"); lowers {
		actions = slices.Insert(actions, min(d.loweringAt, len(actions)), "{"+d.lowering+"}")
		onClear = append([]string{draftUndos[verb]}, onClear...)
	}
	if len(actions) > 0 {
		keys += ", actions: [" + strings.Join(actions, ", ") + "]"
	}
	if d.reverts && d.lowering != "" {
		keys += ", on_clear: revert"
	} else if len(onClear) > 0 {
		keys += ", on_clear: [" + strings.Join(onClear, ", ") + "]"
	}
	if d.elsewhere {
		keys += ", watch: {queue: NONE}"
	}
	return keys
}

type editHistory struct {
	*editWorld
	rand          *rand.Rand
	draft, before ruleDraft
	name, words   int
	edges         int // without those that end an item which is no longer watched
	isHeld        bool
	// Since the last edge:
	runs     map[string]int      // by effect
	allowed  map[sample.Verb]int // successes that are left
	isRewind bool                // the guard may have undone the lowering, which repeats webhooks and commands
}

func (h *editHistory) play() {
	h.draft = ruleDraft{actions: []string{h.newAction(), h.newAction(), h.newAction()}, onClear: []string{h.newAction()}, reverts: h.rand.IntN(2) == 0}
	h.draft.lowering = draftLowerings[h.rand.IntN(len(draftLowerings))]
	h.load(h.startWith)
	others := h.others
	for range 16 {
		h.sleep(time.Duration(1+h.rand.IntN(2500)) * time.Millisecond)
		switch event := h.rand.IntN(12); event {
		case 0:
			h.change(func() { h.readers = 1 - h.readers })
			h.t.Log("readers", h.readers)
		case 1:
			h.setHold(!h.isHeld)
		case 2:
			h.change(func() { h.others, h.isRewind = others[:1-len(h.others)], true })
			h.t.Log("other instances", len(h.others))
		default:
			h.edit()
			h.t.Log("load", event%4)
			h.load([]func(*rule.Set){h.reloadWith, h.startWith, h.crashAndStartWith, h.reloadAsPredicted}[event%4])
		}
	}
	h.setHold(false)
	h.draft.disabled = false
	h.load(h.reloadWith)
	h.checkValues(h.isInForce)
	if h.draft.isAbsent = h.rand.IntN(2) == 0; h.draft.isAbsent {
		h.load(h.reloadWith)
	} else {
		h.change(func() { h.readers = 1 })
	}
	h.checkValues(func(string) bool { return false })
}

func (h *editHistory) load(how func(*rule.Set)) {
	h.t.Log("rule", h.draft.keys(h.name))
	how(ruleFile(h.t, h.draft.keys(h.name)))
}

func (h *editHistory) setHold(on bool) {
	h.t.Log("hold", on)
	if on {
		h.hold(queueName)
	} else if h.isHeld {
		h.release(queueName)
	}
	h.isHeld = on
}

// newAction returns an action whose effect no other has.
func (h *editHistory) newAction() string {
	h.words++
	forms := []string{"exec: [/good%d]", "exec: [/bad%d]", "exec: [/slow%d]", `webhook: "http://good%d"`, `webhook: "http://bad%d"`, "mqsc: CLEAR QLOCAL(good%d)", "mqsc: CLEAR QLOCAL(bad%d)"}
	return fmt.Sprintf("{"+forms[h.rand.IntN(len(forms))]+", retry: 3s, attempts: %d}", h.words, draftAttempts)
}

func (h *editHistory) edit() {
	d, before := &h.draft, h.draft
	d.isAbsent, d.elsewhere = false, false
	switch h.rand.IntN(16) {
	case 0:
		*d = h.before
	case 1:
		d.disabled = !d.disabled
	case 2:
		d.elsewhere = true
	case 3:
		d.isAbsent = true
	case 4:
		h.name++
	case 5:
		d.reverts = !d.reverts
	case 6, 7, 8, 9:
		d.lowering, d.loweringAt = draftLowerings[h.rand.IntN(len(draftLowerings))], h.rand.IntN(2)
	default:
		d.actions, d.onClear = h.editList(d.actions), h.editList(d.onClear)
	}
	if h.rand.IntN(6) == 0 { // beside another edit
		h.name++
	}
	h.before = before
}

func (h *editHistory) editList(list []string) []string {
	list = slices.Clone(list)
	at := h.rand.IntN(len(list) + 1)
	switch kind := h.rand.IntN(4); {
	case kind == 0 || at == len(list):
		return slices.Insert(list, at, h.newAction())
	case kind == 1:
		return slices.Delete(list, at, at+1)
	case kind == 2:
		h.words++
		list[at] = strings.NewReplacer("bad", fmt.Sprintf("good%d_", h.words), "good", fmt.Sprintf("bad%d_", h.words)).Replace(list[at])
	default:
		slices.Reverse(list)
	}
	return list
}

func (h *editHistory) beginEdge(in *rule.Intent) {
	h.t.Log("  edge", in.Edge, in.Reason)
	if in.Reason == situations.ReasonGained { // it allows no program to run again
		if h.before.disabled { // only Runner.Preview predicts the actions of a rule that is enabled again
			h.edges++
		}
		return
	}
	if in.Interval > 0 {
		h.edges++
	}
	h.runs, h.allowed, h.isRewind = map[string]int{}, map[sample.Verb]int{}, len(h.others) == 0
	for i := range in.Actions {
		h.allowed[in.Actions[i].Verb]++
	}
}

// verbInForce returns the verb with which the rule in force has an effect, or "".
func (h *editHistory) verbInForce(effect string) sample.Verb {
	for _, s := range h.rules.Situations {
		for _, a := range slices.Concat(s.Actions, s.OnClear) {
			if hasEffect(&a, effect) && s.Enabled && s.Watch.Queue.Match(queueName) {
				return a.Verb
			}
		}
	}
	return ""
}

func (h *editHistory) isInForce(effect string) bool { return h.verbInForce(effect) != "" }

func (h *editHistory) checkEffect(effect string) {
	h.t.Log("  effect", effect)
	attr, value, isChange := strings.Cut(effect, "=")
	verb := h.verbInForce(effect)
	h.runs[effect]++
	switch {
	case isChange && value == foundValues[attr]:
	case verb == "":
		h.t.Errorf("%s is not in force", effect)
	case isChange, h.isRewind && verb != sample.VerbExec:
	case strings.Contains(effect, "bad"):
		if h.runs[effect] > draftAttempts {
			h.t.Errorf("%s has had too many attempts", effect)
		}
	default:
		if h.allowed[verb]--; h.allowed[verb] < 0 || h.runs[effect] > 1 {
			h.t.Errorf("%s is a repeat, or was added after the edge", effect)
		}
	}
}

// checkValues waits until all actions can have ended.
func (h *editHistory) checkValues(mayStay func(effect string) bool) {
	for range 12 {
		h.SampleSoon() // as the daemon does while it has no rules
		h.sleep(5 * time.Second)
	}
	for attr, found := range foundValues {
		if value := h.get(attr); value != found && !mayStay(attr+"="+value) {
			h.t.Fatalf("%s(%s) stays; journal %q", attr, value, h.results())
		}
	}
}
