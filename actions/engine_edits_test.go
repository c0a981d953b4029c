package actions

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// editStories has one step on each line: an event or the rule's new keys, "=>", and the effects of the next 3.5 s.
// After "#" comes a part of the preview.
var editStories = map[string]string{
	"a deleted action is dropped": `
		actions: [{mqsc: CLEAR QLOCAL(bad), retry: 4s}, {exec: [/b]}] => CLEAR QLOCAL(bad)
		actions: [{exec: [/b]}] => /b # mqsc CLEAR QLOCAL(bad) is dropped
		actions: [{mqsc: CLEAR QLOCAL(bad), retry: 4s}, {exec: [/b]}] => # waits until the rule opens again`,
	"a corrected webhook is called": `
		actions: [{exec: [/a]}, {webhook: "http://h/bad", retry: 1h}] => /a http://h/bad
		actions: [{exec: [/b]}, {webhook: "http://h/good", retry: 1h}] => http://h/good # exec /b has already run`,
	"allow_last helps": `
		alone =>
		actions: [{put: DISABLED}], on_clear: revert =>
		actions: [{put: DISABLED, allow_last: true}], on_clear: revert => PUT=DISABLED # replaces the action that waits`,
	"a blocked lowering gets another lever": `
		alone =>
		actions: [{put: DISABLED}, {exec: [/a]}], on_clear: revert =>
		actions: [{priority: 1}, {exec: [/a]}], on_clear: revert => CLWLPRTY=1 CLWLUSEQ=ANY /a`,
	"reordering repeats nothing": `
		actions: [{exec: [/a]}, {exec: [/bad], retry: 9s}, {exec: [/c]}] => /a /bad
		actions: [{exec: [/c]}, {exec: [/bad], retry: 9s}, {exec: [/a]}, {exec: [/a]}] => /c
		actions: [{exec: [/bad], retry: 1h}] =>
		actions: [{exec: [/a], retry: 1s}] =>`,
	"attempts stay used": `
		actions: [{exec: [/bad], retry: 2s, attempts: 3}] => /bad /bad
		actions: [{exec: [/bad2], retry: 1s, attempts: 3}] => /bad2
		actions: [{exec: [/good], retry: 1s, attempts: 3}] =>`,
	"a new limit counts the earlier attempts": `
		actions: [{webhook: "http://h/bad", retry: 2s}, {exec: [/a]}] => http://h/bad http://h/bad
		actions: [{webhook: "http://h/bad", retry: 2s, attempts: 2}, {exec: [/a]}] => # has already run`,
	"a running program does not restart": `
		actions: [{exec: [/slow], retry: 1s}, {webhook: "http://h/old"}] => /slow
		actions: [{exec: [/other], retry: 1s}, {webhook: "http://h/new"}] => http://h/new # has started with its old settings`,
	"on_clear follows edits": `
		on_clear: [{exec: [/bad], retry: 3s}] =>
		reader => /bad /bad
		on_clear: [{exec: [/good], retry: 3s}, {exec: [/added]}] => /good # waits until the rule clears again`,
	"a removed rule ends its on_clear": `
		actions: [{put: DISABLED}], on_clear: [{exec: [/bad], retry: 4s}, {put: ENABLED}] => PUT=DISABLED
		reader => /bad
		=> PUT=ENABLED # exec /bad is dropped`,
	"another selector ends on_clear": `
		on_clear: [{exec: [/bad], retry: 4s}] =>
		reader => /bad
		on_clear: [{exec: [/bad], retry: 4s}], watch: {queue: NONE} => # is dropped`,
	"an alert restores the value": `
		actions: [{put: DISABLED}], on_clear: revert => PUT=DISABLED
		name: S => PUT=ENABLED # PUT(ENABLED) is restored
		actions: [{put: DISABLED}], on_clear: revert => PUT=DISABLED # put DISABLED runs at once
		alone => PUT=ENABLED`,
	"an alert gains actions": `
		name: S =>
		actions: [{exec: [/a]}, {mqsc: CLEAR QLOCAL(X)}, {webhook: "http://h/a"}, {rank: 0}], on_clear: revert => CLWLRANK=0 # exec /a waits until the rule opens again
		actions: [{exec: [/a]}, {mqsc: CLEAR QLOCAL(X)}, {webhook: "http://h/a"}, {rank: 0}], on_clear: revert =>
		reader => CLWLRANK=5`,
	"actions return without their program": `
		actions: [{priority: 0}, {exec: [/a]}], on_clear: [{priority: 5}] => CLWLPRTY=0 /a
		name: S => CLWLPRTY=5
		actions: [{priority: 0}, {exec: [/a]}], on_clear: [{priority: 5}] => CLWLPRTY=0`,
	"a lowering gains useq": `
		actions: [{rank: 0}], on_clear: revert => CLWLRANK=0
		actions: [{rank: 0, useq: any}], on_clear: revert => CLWLUSEQ=ANY # runs at once
		alone => CLWLRANK=5 CLWLUSEQ=QMGR`,
	"a corrected only_if applies": `
		actions: [{rank: 0, only_if: IPPROCS > 5}], on_clear: revert =>
		actions: [{rank: 0, only_if: IPPROCS < 5}], on_clear: revert => CLWLRANK=0 # runs at once`,
	"an added lowering obeys the guards": `
		name: S =>
		hold =>
		actions: [{put: DISABLED}], on_clear: revert =>
		alone =>
		release =>
		actions: [{put: DISABLED, allow_last: true}], on_clear: revert => PUT=DISABLED`,
	"an added lowering waits for a maintenance window": `
		name: S =>
		actions: [{rank: 0}], on_clear: revert, maintenance: [{cron: "0 * * * *", for: 59m}] =>
		actions: [{rank: 0}], on_clear: revert => CLWLRANK=0`,
	"an added lowering keeps the rule's order": `
		actions: [{exec: [/bad], retry: 1h}] => /bad
		actions: [{exec: [/bad], retry: 1h}, {put: DISABLED}], on_clear: revert => # runs once the actions before it have succeeded
		actions: [{priority: 0}, {exec: [/bad], retry: 1h}, {put: DISABLED}], on_clear: revert => CLWLPRTY=0 CLWLUSEQ=ANY`,
	"only an earlier failure rules out an added lowering": `
		actions: [{exec: [/bad], attempts: 1}] => /bad
		actions: [{exec: [/bad], attempts: 1}, {put: DISABLED}], on_clear: revert => # put DISABLED waits until the rule opens again
		actions: [{rank: 0}, {exec: [/bad], attempts: 1}], on_clear: revert => CLWLRANK=0`,
	"an unrelated edit repeats nothing": `
		actions: [{rank: 0}], on_clear: [{rank: 5}] => CLWLRANK=0
		rank 3 by hand =>
		actions: [{rank: 0, retry: 9s}], on_clear: [{rank: 5}], formula: IPPROCS < 1 =>`,
	"a revert holds for its outage": `
		actions: [{put: DISABLED}], on_clear: revert => PUT=DISABLED
		revert => PUT=ENABLED
		name: S =>
		actions: [{put: DISABLED}, {priority: 0}], on_clear: revert => # put DISABLED waits until the rule opens again
		reader =>
		name: S =>
		no reader =>
		actions: [{rank: 0}], on_clear: revert => CLWLRANK=0`,
	"a revert holds for a disabled rule": `
		actions: [{put: DISABLED}], on_clear: revert => PUT=DISABLED
		enabled: false =>
		revert => PUT=ENABLED
		actions: [{rank: 0}], on_clear: revert =>`,
	"an unclaimed value is restored": `
		actions: [{rank: 0}], on_clear: [{rank: 9}] => CLWLRANK=0
		formula: IPPROCS > 0 => CLWLRANK=5 # CLWLRANK(5) is restored`,
	"a removed rule restores an unclaimed value": `
		actions: [{put: DISABLED}], on_clear: [{put: ENABLED}] => PUT=DISABLED
		=> PUT=ENABLED # PUT(ENABLED) is restored`,
	"the value of on_clear is no lowering": `
		actions: [{priority: 9}], on_clear: [{priority: 0}] => CLWLPRTY=9
		reader => CLWLPRTY=0
		name: S =>`,
	"only the deleted value is restored": `
		actions: [{priority: 0, useq: any}, {put: DISABLED}], on_clear: revert => CLWLPRTY=0 CLWLUSEQ=ANY PUT=DISABLED
		actions: [{priority: 0, useq: keep}, {put: DISABLED}], on_clear: revert => CLWLUSEQ=QMGR
		actions: [{priority: 0, useq: keep}], on_clear: revert => PUT=ENABLED
		reader => CLWLPRTY=5`,
	"a new lever comes first": `
		actions: [{put: DISABLED, allow_last: true}, {exec: [/a]}], on_clear: revert => PUT=DISABLED /a
		name: T, renamed_from: S, actions: [{rank: 0}, {exec: [/a]}], on_clear: revert => CLWLRANK=0 PUT=ENABLED # rank 0 runs at once
		name: T, actions: [{put: DISABLED}, {exec: [/a]}], on_clear: revert, guard: {dwell: 1h} => PUT=DISABLED CLWLRANK=5
		alone => PUT=ENABLED`,
	"the guard undoes a changed value entirely": `
		actions: [{rank: 0, useq: any}, {exec: [/bad]}], on_clear: revert => CLWLRANK=0 CLWLUSEQ=ANY /bad
		actions: [{rank: 2, useq: any}, {exec: [/bad]}], on_clear: revert => CLWLRANK=2
		actions: [{rank: 1, useq: any}, {exec: [/bad]}], on_clear: revert => CLWLRANK=1
		alone => CLWLRANK=5 CLWLUSEQ=QMGR`,
	"a blocked replacement does not keep the old value": `
		alone =>
		actions: [{put: DISABLED, allow_last: true}], on_clear: revert => PUT=DISABLED
		actions: [{rank: 0}], on_clear: revert => PUT=ENABLED`,
	"an edit is undone during a hold": `
		actions: [{put: DISABLED}], on_clear: revert => PUT=DISABLED
		hold =>
		name: S =>
		actions: [{put: DISABLED}], on_clear: revert =>
		release =>
		alone => PUT=ENABLED`,
	"a restore outlasts the return of its rule": `
		actions: [{put: DISABLED}], on_clear: [{put: ENABLED}] => PUT=DISABLED
		hold =>
		=>
		reader =>
		actions: [{put: DISABLED}], on_clear: [{put: ENABLED}] =>
		release => PUT=ENABLED`,
	"a rule is enabled after its outage": `
		actions: [{rank: 0}], on_clear: [{rank: 5}] => CLWLRANK=0
		enabled: false =>
		reader =>
		enabled: true => CLWLRANK=5`,
	"a new rule inherits the value": `
		actions: [{put: DISABLED}], on_clear: [{put: ENABLED}] => PUT=DISABLED
		name: T, actions: [{put: DISABLED}], on_clear: revert =>
		reader => PUT=ENABLED`,
	"an unclaimed value is changed and changed back": `
		actions: [{priority: 0}], on_clear: [{priority: 5}] => CLWLPRTY=0
		actions: [{priority: 1}], on_clear: [{priority: 5}] => CLWLPRTY=1
		actions: [{priority: 0}], on_clear: [{priority: 5}] => CLWLPRTY=0`,
	"a disabled rule follows its text once enabled": `
		actions: [{put: DISABLED}, {exec: [/bad], retry: 4s}], on_clear: revert => PUT=DISABLED /bad
		enabled: false =>
		actions: [{exec: [/good], retry: 4s}] => PUT=ENABLED /good`,
	"a disabled rule is removed": `
		actions: [{priority: 1}], on_clear: [{priority: 5}] => CLWLPRTY=1
		enabled: false =>
		=> CLWLPRTY=5 # CLWLPRTY(5) is restored`,
	"a rule is enabled with another value and name": `
		actions: [{priority: 0}], on_clear: [{priority: 5}] => CLWLPRTY=0
		enabled: false =>
		name: T, renamed_from: S, actions: [{priority: 1}], on_clear: [{priority: 5}] => CLWLPRTY=1 # priority 1 runs at once`,
	"an added revert restores": `
		actions: [{put: DISABLED, allow_last: true}] => PUT=DISABLED
		actions: [{put: DISABLED, allow_last: true}], on_clear: revert =>
		reader => PUT=ENABLED`,
	"a deleted revert does not run": `
		actions: [{put: DISABLED}], on_clear: revert => PUT=DISABLED
		actions: [{put: DISABLED}] => # PUT(DISABLED) stays when the rule clears
		reader =>`,
	"a person's value stays": `
		actions: [{rank: 0}], on_clear: revert => CLWLRANK=0
		rank 3 by hand =>
		actions: [{put: DISABLED}], on_clear: revert =>`,
}

var editEvents = map[string]func(*editWorld){
	"reader":    func(w *editWorld) { w.change(func() { w.readers = 1 }) },
	"alone":     func(w *editWorld) { w.change(func() { w.others = nil }) },
	"no reader": func(w *editWorld) { w.change(func() { w.readers = 0 }) },
	"revert": func(w *editWorld) {
		_, err := w.engine.RevertFor(w.t.Context(), "anna", "", queueName)
		must(w.t, err)
	},
	"hold":           func(w *editWorld) { w.hold(queueName) },
	"release":        func(w *editWorld) { w.release(queueName) },
	"rank 3 by hand": func(w *editWorld) { w.setByPerson(attrRank, "3") },
}

func TestEdits_ByReload(t *testing.T) { playEditStories(t, (*editWorld).reloadWith) }

func TestEdits_ByRestart(t *testing.T) {
	slowtest.Mark(t)
	playEditStories(t, (*editWorld).crashAndStartWith)
}

func playEditStories(t *testing.T, load func(*editWorld, *rule.Set)) {
	t.Parallel()
	for name, story := range editStories {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := newEditWorld(t)
				w.startWith(ruleFile(t, ""))
				for line := range strings.Lines(strings.TrimSpace(story)) {
					w.playLine(line, load)
				}
			})
		})
	}
}

func (w *editWorld) playLine(line string, load func(*editWorld, *rule.Set)) {
	do, want, _ := strings.Cut(line, "=>")
	want, announced, _ := strings.Cut(want, "#")
	if do = strings.TrimSpace(do); editEvents[do] != nil {
		editEvents[do](w)
	} else {
		rules := ruleFile(w.t, do)
		if preview := w.previewOf(rules); !strings.Contains(preview, strings.TrimSpace(announced)) {
			w.t.Errorf("%s: the preview is %q", line, preview)
		}
		load(w, rules)
	}
	w.sleep(3500 * time.Millisecond)
	if got := strings.Join(w.takeEffects(), " "); got != strings.TrimSpace(want) {
		w.t.Fatalf("%s: got %q; journal %q", line, got, w.results())
	}
}

// predict previews a reload as the daemon does.
func (w *editWorld) predict(rules *rule.Set) []EditEffect {
	var keys []rule.Key
	for _, it := range w.Changes(time.Now(), func(s *rule.Situation) bool { return !s.Observe }) {
		if it.Acted {
			keys = append(keys, it.Key)
		}
	}
	return w.engine.PreviewEdits(w.rules, rules, keys)
}

func (w *editWorld) previewOf(rules *rule.Set) string {
	var texts []string
	for _, effect := range w.predict(rules) {
		texts = append(texts, effect.Text)
	}
	return strings.Join(texts, "; ")
}

func TestEdits_MoveFollowsItsText(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newEditWorld(t)
		w.depth, w.mover.perSecond = 1000, 1
		w.startWith(ruleFile(t, "actions: [{put: DISABLED}, {redistribute: {rate: 1}}], on_clear: revert"))
		w.sleep(3 * time.Second)
		w.reloadWith(ruleFile(t, "actions: [{rank: 0}, {redistribute: {rate: 7}}], on_clear: revert"))
		w.sleep(3 * time.Second)
		w.want(attrPut, enabled)
		if last := w.mover.orders[len(w.mover.orders)-1]; last.Rate != 7 || last.Lever.Verb != sample.VerbRank {
			t.Errorf("the last run has the order %+v", last)
		}
		w.reloadWith(ruleFile(t, "actions: [{rank: 0}], on_clear: revert"))
		depth := w.depth
		w.sleep(5 * time.Second)
		if w.depth != depth {
			t.Errorf("a deleted move took %d messages", depth-w.depth)
		}
	})
}

func TestEdits_AddedMoveRunsUntilCancelled(t *testing.T) {
	t.Parallel()
	const lowers, moves = "actions: [{rank: 0, allow_last: true}], on_clear: revert", "actions: [{rank: 0, allow_last: true}, {redistribute: {rate: 1}}], on_clear: revert"
	for name, load := range map[string]func(*editWorld, *rule.Set){"reload": (*editWorld).reloadWith, "restart": (*editWorld).crashAndStartWith} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newEditWorld(t)
				w.depth, w.mover.perSecond = 1000, 1
				wantMove := func(keys string, want bool) {
					t.Helper()
					load(w, ruleFile(t, keys))
					w.sleep(2 * time.Second)
					depth := w.depth
					w.sleep(5 * time.Second)
					if got := w.depth < depth; got != want {
						t.Fatalf("%s: moves is %t; journal %q", keys, got, w.results())
					}
				}
				w.startWith(ruleFile(t, lowers))
				wantMove(lowers, false)
				wantMove(moves, true)
				if lever := w.mover.orders[0].Lever; lever.Verb != sample.VerbRank {
					t.Errorf("the move has the lever %+v", lever)
				}
				_, err := w.engine.CancelMove("anna", queueName)
				must(t, err)
				w.sleep(time.Second)
				wantMove(lowers, false)
				wantMove(moves, false)
			})
		})
	}
}

func TestEdits_CronRuleGainsALoweringBetweenItsTimes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		nightly := time.Now().Add(time.Minute).Format(`sample: "4 15 * * *"`) // in the host's zone
		w := newEditWorld(t)
		w.startWith(ruleFile(t, nightly))
		w.sleep(5 * time.Minute)
		w.reloadWith(ruleFile(t, nightly+", actions: [{exec: [/a]}, {rank: 0}], on_clear: revert"))
		w.sleep(time.Second)
		if got := w.takeEffects(); !slices.Equal(got, []string{"CLWLRANK=0"}) {
			t.Errorf("got %q; journal %q", got, w.results())
		}
	})
}

func TestEdits_AddedLoweringsTripTheBreaker(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newEditWorld(t)
		w.startWith(ruleFile(t, "name: S"))
		w.engine.guards.breaker.percent = 50
		intents := w.fourIntents(rule.EdgeRepeat, rule.Action{Verb: sample.VerbPut, Value: disabled})
		for i := range intents {
			intents[i].Reason = situations.ReasonGained
		}
		w.engine.updateBreakers(intents, time.Now())
		if len(w.engine.guards.breaker.tripped) != 1 {
			t.Error("an edit lowers four queues at once, and the breaker stays closed")
		}
	})
}

func TestEdits_AvailabilityRuleGainsAllowLast(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		load := func(more string) *rule.Set {
			text := "version: 3\ndefaults: {for: 1 sample}\nsituations: [{availability: {queue: DCQ1, by: put, sample: 1s" + more + "}}]\n"
			rules, _ := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(text)})
			return rules
		}
		w := newEditWorld(t)
		w.others, w.missing = nil, []string{"LGETAGE", "MSGAGE"}
		w.startWith(load(""))
		w.sleep(5 * time.Second)
		w.want(attrPut, enabled)
		w.reloadWith(load(", allow_last: true"))
		w.want(attrPut, disabled)
	})
}

func TestEdits_RetriesDoNotStarveARestore(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const hook = `{webhook: "http://h/slow/bad", retry: 1s}`
		w := newEditWorld(t)
		w.startWith(ruleFile(t, "sample: 9s, actions: [{put: DISABLED}, "+hook+"], on_clear: revert"))
		w.sleep(time.Second)
		w.want(attrPut, disabled)
		w.reloadWith(ruleFile(t, "sample: 9s, actions: ["+hook+"]"))
		w.sleep(9 * time.Second)
		w.want(attrPut, enabled)
	})
}

func TestEdits_RestoreKnowsAllChangesSinceTheSample(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newEditWorld(t)
		w.startWith(ruleFile(t, "actions: [{put: DISABLED}], on_clear: revert"))
		w.sleep(1500 * time.Millisecond)
		w.crashAndStartWith(ruleFile(t, "actions: [{priority: 1}], on_clear: [{priority: 5}]"))
		w.want(attrPriority, "1")
		w.reloadWith(ruleFile(t, ""))
		w.sleep(3 * time.Second)
		w.want(attrPriority, "5")
	})
}

func TestEdits_RemovedRuleReturnsRenamedAndDisabled(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const lists = "actions: [{put: DISABLED}, {exec: [/slow]}], on_clear: [{put: ENABLED}, {exec: [/a]}]"
		w := newEditWorld(t)
		w.startWith(ruleFile(t, lists))
		w.change(func() { w.readers = 1 })
		w.sleep(3500 * time.Millisecond)
		w.reloadWith(ruleFile(t, "")) // the program delays the revision of on_clear
		for range 2 {                 // the first start resolves the program's attempt
			w.crashAndStartWith(ruleFile(t, "name: T, renamed_from: S, enabled: false, "+lists))
			w.sleep(time.Second)
		}
		if got := w.takeEffects(); slices.Contains(got, "/a") {
			t.Errorf("a disabled rule has run %q", got)
		}
	})
}
