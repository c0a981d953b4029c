package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// ruleKind is one way to write the rule for a queue without readers.
type ruleKind int

const (
	plainPair ruleKind = iota
	withRevert
	availabilityPut
	availabilityRank
	// The remaining kinds lower a channel or the queue manager.
	weightRevert
	stopRevert
	suspendRevert
	suspendResume
	ruleKinds
)

// item returns the item that the rule watches.
func (k ruleKind) item() string {
	switch k {
	case weightRevert, stopRevert:
		return sample.ChannelItem("TO.QM2").String()
	case suspendRevert, suspendResume:
		return sample.QMgrItem("QM2").String()
	default:
		return queueName
	}
}

// reverts reports whether the rule restores with on_clear: revert, instead of with a second rule.
func (k ruleKind) reverts() bool {
	return k == withRevert || k == weightRevert || k == stopRevert || k == suspendRevert
}

// values returns the lever's attribute, its value without readers, and its value with readers.
func (k ruleKind) values() (attr, idle, read string) {
	switch k {
	case availabilityRank:
		return attrRank, "0", "9"
	case weightRevert:
		return attrWeight, "1", "50"
	case stopRevert:
		return attrStatus, sample.Stopped, sample.Started
	case suspendRevert, suspendResume:
		return suspendIn("C1"), sample.Yes, sample.No
	default:
		return attrPut, disabled, enabled
	}
}

// driver replaces the runner: it derives edges from the number of readers in each good sample.
type driver struct {
	*world
	kind  ruleKind
	extra []rule.Action // actions that follow the lowering
	state string        // the state of the last edge: "", idle or read
	edges int
	// allowLast sets allow_last on the lowering.
	allowLast bool
	// seen is the last good sample that the engine was given.
	seen *sample.Observation
	// person and everPerson are set once a person has changed the value. everPerson is also set if a change of the
	// daemon may look like a person's. edgeSince is set if an edge followed the person's last change.
	edgeSince, person, everPerson bool
	// everBad is set if the journal was ever unwritable, or if a daemon ended with unstored changes. A raising
	// proceeds in both cases, so its attempt may have no result in the journal.
	everBad bool
	// lostPutBack is set from the end of a daemon that could not store the undoing of a lowering, until the next edge.
	lostPutBack bool
	peers       *lossyPeers // nil for a daemon without peers
}

func (d *driver) lowering() rule.Action {
	a := put(disabled)
	switch d.kind {
	case withRevert:
		a = claimed(a)
	case availabilityPut:
		a = availability("Q", a)
	case availabilityRank:
		a = availability("Q", rank("0"))
	case weightRevert:
		a = claimed(rule.Action{Verb: sample.VerbWeight, Value: "1"})
	case stopRevert:
		a = claimed(rule.Action{Verb: sample.VerbStopChannel})
	case suspendRevert:
		a = claimed(rule.Action{Verb: sample.VerbSuspend, Clusters: []string{"C1"}})
	case suspendResume:
		a = rule.Action{Verb: sample.VerbSuspend}
	}
	a.AllowLast = d.allowLast
	return a
}

func (d *driver) step() {
	obs := d.observation()
	var intents []rule.Intent
	if obs.Err == nil {
		d.seen = obs
		now := "read"
		if d.readers == 0 {
			now = "idle"
		}
		if now != d.state {
			intents = d.edge(now)
			d.state = now
			d.edges++
			d.edgeSince, d.lostPutBack = true, false
		}
	}
	if len(intents) > 0 {
		d.engine.Dispatch(context.Background(), intents)
	}
	d.engine.Observe(obs)
	synctest.Wait()
	d.checkPublications()
}

// lossyPeers are other daemons that plan no lowering. Some requests to them fail.
type lossyPeers struct {
	mu       sync.Mutex
	lost     map[int]bool // the requests that fail, by their number modulo 20
	requests int
	err      error // result of the last request
}

func (p *lossyPeers) Look(context.Context, string) (decide.PeerLook, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.requests++
	if p.err = nil; p.lost[p.requests%20] {
		p.err = errors.New("connection refused")
	}
	return decide.PeerLook{Instances: witnessOnQM3()}, p.err
}

// checkPublications checks that a lowering is withdrawn after a failed request. The peers would otherwise wait
// for it.
func (d *driver) checkPublications() {
	if d.peers == nil {
		return
	}
	d.peers.mu.Lock()
	defer d.peers.mu.Unlock()
	d.engine.mu.Lock()
	defer d.engine.mu.Unlock()
	for t, p := range d.engine.guards.published {
		if d.peers.err != nil && p.planned {
			d.t.Errorf("the lowering of %s is still published, although a peer could not be reached", t.Queue)
		}
	}
}

func (d *driver) edge(now string) []rule.Intent {
	lower := append([]rule.Action{d.lowering()}, d.extra...)
	first := d.state == ""
	if now == "idle" {
		var out []rule.Intent
		if !first && !d.kind.reverts() {
			out = append(out, d.intent("Q.read", closed))
		}
		return append(out, d.intent("Q.idle", open, lower...))
	}
	var out []rule.Intent
	if d.kind.reverts() {
		if !first {
			out = append(out, d.intent("Q.idle", closed, revert))
		}
		return out
	}
	if !first {
		out = append(out, d.intent("Q.idle", closed))
	}
	raise := put(enabled)
	switch d.kind {
	case availabilityPut:
		raise = availability("Q", revert)
	case availabilityRank:
		raise = availability("Q", rank("9"))
	case suspendResume:
		raise = rule.Action{Verb: sample.VerbResume}
	}
	return append(out, d.intent("Q.read", open, raise))
}

// check checks the invariants at every change that reaches the queue manager.
func (d *driver) check(c setCall) {
	main := c.values[0]
	before := d.values[main.Attr]
	dir := decide.DirectionOf(main.Attr, before, main.Value)
	if before == main.Value {
		d.t.Errorf("altered %s(%s), which it is already", main.Attr, before)
	}
	if d.person && !d.edgeSince {
		d.t.Errorf("a person's change was undone by %v without an edge", c.values)
	}
	if dir != decide.Down {
		return
	}
	row, _ := decide.RowOf(d.seen, queueName)
	lever := decide.LeverOn(decide.Target{QMgr: localQueue.QMgr, Queue: d.item}, &rule.Action{Verb: decide.VerbOf(main.Attr, main.Value), Value: main.Value}, nil, false)
	if !d.allowLast && decide.ReadyElsewhere(row, lever) == 0 {
		d.t.Errorf("lowered the last instance: %v", c.values)
	}
	if !d.seen.Repository {
		d.t.Error("lowered with a stale repository")
	}
	if grace := d.engine.guards.view.graceFrom.Add(2 * d.interval); c.at.Before(grace) {
		d.t.Errorf("lowered within the grace, %s before its end", grace.Sub(c.at))
	}
	d.checkBudget(c.at, time.Minute, d.opt.Budget)
	for _, s := range d.sets {
		if up := decide.DirectionOf(main.Attr, main.Value, s.values[0].Value) == decide.Up; up && s.values[0].Attr == main.Attr && c.at.Sub(s.at) < 2*d.interval {
			d.t.Errorf("lowered %s after a raising", c.at.Sub(s.at))
		}
	}
}

// checkBudget checks the number of lowerings in the span that ends with the lowering at the given time.
func (d *driver) checkBudget(at time.Time, span time.Duration, most int) {
	n := 1
	for _, s := range d.sets {
		v := s.values[0]
		if at.Sub(s.at) < span && slices.Contains([]string{disabled, "0", "1", sample.Stopped, sample.Yes}, v.Value) {
			n++
		}
	}
	if n > most {
		d.t.Errorf("%d lowerings in a minute, the budget is %d", n, most)
	}
}

// TestEngine runs a daemon through random events: readers and other instances come and go, a person changes
// values, commands fail, and the daemon crashes. The invariants are checked at every change. After the faults
// have stopped, the queue must match the rule.
func TestEngine(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		// The wrapper hides *testing.T. Otherwise rapid would call its Deadline method, which a bubble forbids.
		testseed.Check(struct{ testing.TB }{t}, func(rt *rapid.T) { runRandomScenario(t, rt) })
	})
}

func runRandomScenario(t *testing.T, rt *rapid.T) {
	w := newWorld(rapidReporter{t, rt})
	w.opt.Grace, w.opt.Budget = 10*time.Second, 5
	d := &driver{
		world: w, kind: ruleKind(rapid.IntRange(0, int(ruleKinds)-1).Draw(rt, "kind")),
		allowLast: rapid.IntRange(0, 4).Draw(rt, "allow last") == 0,
	}
	if d.kind == availabilityRank {
		w.others[0].ClwlRank = 9
	}
	if rapid.Bool().Draw(rt, "peers") {
		d.peers = &lossyPeers{lost: map[int]bool{}}
		for _, n := range rapid.SliceOfN(rapid.IntRange(0, 19), 0, 8).Draw(rt, "lost looks") {
			d.peers.lost[n] = true
		}
		w.opt.Peers = d.peers
	}
	w.item = d.kind.item()
	if w.item == queueName && rapid.Bool().Draw(rt, "more actions") {
		d.extra = []rule.Action{moveAction, script}
	}
	w.readers = rapid.IntRange(0, 1).Draw(rt, "readers")
	w.onSet = d.check
	w.setTakes = 10 * time.Millisecond // so that retries and samples never happen at the same instant
	w.run()
	for range rapid.IntRange(3, 40).Draw(rt, "ticks") {
		w.sleep(w.interval / 2)
		d.disturb(rt)
		w.sleep(w.interval / 2)
		d.step()
		if w.crasher.isDead() {
			d.restart()
		}
	}
	d.heal(rapid.IntRange(0, 1).Draw(rt, "finally"))
	if !rt.Failed() {
		d.checkFinalState()
	}
	if rt.Failed() {
		d.dump()
	}
	w.end()
	d.checkStored()
}

// restart stops the daemon and starts a new one. A raising that could not be stored looks like a person's change
// to the new daemon.
func (d *driver) restart() {
	d.end()
	if d.store.isBehind() { // even if the store works again: the daemon may have crashed before it could catch up
		d.everBad, d.everPerson = true, true
		d.lostPutBack = d.lostPutBack || d.storesUndoneLowering()
	}
	hasJustFailed := !d.lastFailure.IsZero() && !d.settled()
	mayStoreDoubt := hasJustFailed || d.crasher.isDead() || d.store.isBehind()
	if d.awaitsEffects() && mayStoreDoubt { // the new daemon begins its wait anew
		d.lastFailure = time.Now()
	}
	d.checkStored()
	d.run()
	d.seen = nil
}

// storesUndoneLowering reports whether the store lists a lowering that is no longer in force.
func (d *driver) storesUndoneLowering() bool {
	stored, err := d.store.LoadActions()
	must(d.t, err)
	attr, idle, _ := d.kind.values()
	return d.get(attr) != idle && slices.ContainsFunc(stored.Intents, func(in statedb.StoredIntent) bool { return len(in.Progress.Lowered) > 0 })
}

// checkStored checks that the store has the whole state of an engine that has ended.
func (d *driver) checkStored() {
	d.t.Helper()
	if d.crasher.isDead() || d.store.isFailing() {
		return
	}
	stored, err := d.store.LoadActions()
	must(d.t, err)
	e := d.engine
	known := statedb.Stored{
		Claims: e.own.claims.All(), Raised: e.own.raisedAt, Budget: e.guards.budget.chargedAt, Holds: e.guards.holds.list, Tripped: stored.Tripped,
	}
	for out := range e.own.lowerings.All {
		known.Out = append(known.Out, *out)
	}
	for _, en := range e.outbox.entries {
		known.Intents = append(known.Intents, statedb.StoredIntent{Intent: en.intent, Progress: en.progress})
	}
	byID := func(a, b statedb.StoredIntent) int { return strings.Compare(a.Intent.ID, b.Intent.ID) }
	slices.SortFunc(known.Intents, byID)
	slices.SortFunc(stored.Intents, byID)
	// Tries only lengthens the wait before the next attempt.
	ignored := []cmp.Option{cmpopts.EquateEmpty(), cmpopts.IgnoreFields(statedb.StoredIntent{}, "Intent"), cmpopts.IgnoreFields(statedb.Progress{}, "Tries")}
	if diff := cmp.Diff(known, stored, ignored...); diff != "" {
		d.t.Errorf("the engine's state (-) differs from the stored state (+):\n%s", diff)
	}
}

// disturb applies one random event to the world.
func (d *driver) disturb(rt *rapid.T) {
	w := d.world
	clean := !w.crasher.armed() && w.setErrs == 0 && w.lostSets == 0 && !w.store.isFailing()
	switch rapid.IntRange(0, 16).Draw(rt, "event") {
	case 0, 1, 2:
		w.readers = 1 - w.readers
	case 3:
		w.others[0].Put = !w.others[0].Put
	case 4:
		w.others[0].Reachable = !w.others[0].Reachable
	case 5:
		w.sampleOK = !w.sampleOK
	case 6:
		w.setErrs = rapid.IntRange(1, 3).Draw(rt, "errors")
	case 7:
		w.lostSets = 1
	case 8:
		w.crasher.crashAt(rapid.IntRange(1, 12).Draw(rt, "crash after"))
	case 9:
		w.stale = !w.stale
	case 10:
		w.journal.setFailing(w.journal.Ready())
		d.everBad = true
	case 11:
		w.depth += 7
	case 12:
		if clean && w.sampleOK && d.kind != availabilityRank && d.settled() {
			attr, idle, read := d.kind.values()
			flip := map[string]string{idle: read, read: idle}
			w.setByPerson(attr, flip[w.get(attr)])
			d.person, d.everPerson, d.edgeSince = true, true, false
		}
	case 13:
		w.started, w.connect = time.Now(), time.Now()
	case 14:
		w.programs.exit = []int{1}
	case 15:
		w.store.setFailing(!w.store.isFailing())
	case 16:
		d.restart()
	}
}

// settled reports whether no change has failed recently. After a failure, the daemon cannot distinguish a
// person's change from its own.
func (d *driver) settled() bool {
	doubt := 2 * d.interval
	if d.awaitsEffects() { // the failed command may still be carried out
		doubt += effectTimeout
	}
	return d.seen != nil && d.seen.At.After(d.lastFailure.Add(doubt))
}

func (d *driver) awaitsEffects() bool {
	attr, _, _ := d.kind.values()
	return takesEffectLater(attr)
}

// heal ends all faults, and runs until the daemon has caught up.
func (d *driver) heal(readers int) {
	w := d.world
	w.sampleOK, w.stale, w.setErrs, w.lostSets = true, false, 0, 0
	w.crasher.crashAt(-1)
	w.journal.setFailing(false)
	w.store.setFailing(false)
	w.others[0].Put, w.others[0].Reachable = true, true
	w.readers = readers
	w.programs.exit = nil
	for range 75 { // a minute of budget, the longest backoff, grace and dwell
		w.sleep(w.interval)
		d.step()
	}
}

func (d *driver) checkFinalState() {
	attr, idle, read := d.kind.values()
	want := read
	if d.readers == 0 {
		want = idle
	}
	// A person's change after the last edge stays. Rules that restore values also keep a person's earlier change.
	skip := d.person && !d.edgeSince || d.everPerson && d.kind != plainPair && d.kind != suspendResume
	skip = skip || d.lostPutBack && d.readers == 0
	if got := d.get(attr); got != want && !skip {
		d.t.Errorf("in the end %s(%s), want %s", attr, got, want)
	}
	if len(d.extra) > 0 && d.readers == 0 && d.depth > 0 && d.get(attr) == idle {
		d.t.Errorf("in the end depth %d", d.depth)
	}
	d.checkAttemptsEnded()
	if d.readers > 0 && d.store.pending() > 0 {
		d.t.Errorf("%d intents left in the outbox", d.store.pending())
	}
}

// checkAttemptsEnded checks that every started attempt has a result, and that none starts twice.
func (d *driver) checkAttemptsEnded() {
	open := map[string]bool{}
	for _, l := range d.journal.all() {
		key := fmt.Sprintf("%s attempt %d", l.ID, l.Attempt)
		switch l.Result {
		case journal.Started:
			if open[key] && !d.everBad {
				d.t.Errorf("%s started twice", key)
			}
			open[key] = true
		case journal.Done, journal.Failed, journal.InDoubt, journal.Superseded:
			delete(open, key)
		}
	}
	if len(open) > 0 && !d.everBad {
		d.t.Errorf("never ended: %v", open)
	}
}

// rapidReporter passes the failures of a world to rapid, so that rapid can shrink the test case.
type rapidReporter struct {
	testing.TB
	rt *rapid.T
}

func (f rapidReporter) Error(args ...any) { f.rt.Error(args...) }

func (f rapidReporter) Errorf(s string, args ...any) { f.rt.Errorf(s, args...) }

func (f rapidReporter) Fatal(args ...any) { f.rt.Fatal(args...) }

func (f rapidReporter) Helper() {}

func (d *driver) dump() {
	for _, l := range d.journal.all() {
		d.t.Log(l.Time.Format("04:05.000"), l.ID, l.Attempt, l.Edge, l.Action, l.Result, l.Reason)
	}
	for _, s := range d.sets {
		d.t.Log("set", s.at.Format("04:05.000"), s.values)
	}
	d.t.Logf("snapshot %+v raised %v claims %+v", d.engine.Snapshot(), d.engine.own.raisedAt, d.engine.Claims())
	for _, en := range d.engine.outbox.entries {
		d.t.Logf("entry %s next %d running %v superseded %q retry %v flight %+v fresh %v", en.intent.ID, en.progress.Next, en.running(), en.endReason, en.retryAt, en.progress.Flight, en.freshAfter)
	}
}

func (f rapidReporter) Log(args ...any) { f.rt.Log(args...) }

func (f rapidReporter) Logf(s string, args ...any) { f.rt.Logf(s, args...) }

// Observe mode changes nothing, and makes the same decisions as an acting daemon whose actions all succeed.
func TestProperty_DryRunDecidesTheSame(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		testseed.Check(struct{ testing.TB }{t}, func(rt *rapid.T) {
			kind := ruleKind(rapid.IntRange(0, int(availabilityPut)).Draw(rt, "kind"))
			walk := rapid.SliceOfN(rapid.IntRange(0, 1), 2, 12).Draw(rt, "readers")
			run := func(observe bool) []string {
				w := newWorld(rapidReporter{t, rt})
				w.opt.Observe = observe
				d := &driver{world: w, kind: kind}
				w.run()
				for _, readers := range walk {
					w.readers = readers
					for range 4 { // longer than the dwell time
						w.sleep(w.interval)
						d.step()
					}
				}
				w.end()
				if observe && (len(w.sets) > 0 || w.programs.count() > 0 || w.mover.runs > 0) {
					rt.Fatalf("a dry run set %v", w.sets)
				}
				var out []string
				for _, l := range w.journal.all() {
					switch l.Result {
					case journal.Done, journal.Would:
						out = append(out, string(l.Edge)+" "+l.Action)
					case journal.NoChange:
						out = append(out, string(l.Edge)+" "+l.Action+" no change")
					default:
					}
				}
				return out
			}
			real, dry := run(false), run(true)
			if !slices.Equal(real, dry) {
				rt.Fatalf("real\n%s\ndry\n%s", strings.Join(real, "\n"), strings.Join(dry, "\n"))
			}
		})
	})
}

// The actions that start in any minute never exceed the budget, and all of them run in the end.
func TestProperty_BudgetHolds(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		testseed.Check(struct{ testing.TB }{t}, func(rt *rapid.T) {
			w := newWorld(rapidReporter{t, rt})
			w.opt.Budget = rapid.IntRange(1, 5).Draw(rt, "budget")
			w.run()
			n := rapid.IntRange(1, 12).Draw(rt, "programs")
			for i := range n {
				in := w.intent(fmt.Sprint("S", i), open, script)
				w.tick(in)
				w.sleep(time.Duration(rapid.IntRange(0, 20).Draw(rt, "pause")) * time.Second)
			}
			w.runIntervals(13 * 60)
			w.end()
			var starts []time.Time
			for _, l := range w.journal.all() {
				if l.Result != journal.Started {
					continue
				}
				starts = append(starts, l.Time)
				if i := len(starts) - 1 - w.opt.Budget; i >= 0 && l.Time.Sub(starts[i]) < time.Minute {
					rt.Fatalf("%d actions within %s, the budget is %d", w.opt.Budget+1, l.Time.Sub(starts[i]), w.opt.Budget)
				}
			}
			if len(starts) != n {
				rt.Fatalf("%d of %d programs ran", len(starts), n)
			}
		})
	})
}
