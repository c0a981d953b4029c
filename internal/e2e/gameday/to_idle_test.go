package gameday

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/ops/replay"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rulefile"
)

// idleWait is the cost of a hanging or slow reader under `to_idle`.
const idleWait = 8 * time.Second

// idleTarget has the further targets of a rule with `to_idle` in one outage.
type idleTarget struct {
	inGate     bool
	within     time.Duration // limits the waits, apart from the requests in hand
	noneLate   bool
	warns      bool
	noAlert    bool
	noChange   bool
	maxAlters  int
	maxRejects int // beyond those without a watchdog
}

// idleTargets are by outage.
var idleTargets = map[string]idleTarget{
	"6a":  {within: idleWait, warns: true, maxAlters: 2, inGate: true},
	"6b":  {within: idleWait, inGate: true},
	"34":  {within: idleWait},
	"36a": {within: 50 * time.Second},
	"39":  {noneLate: true},
	"74c": {within: idleWait, warns: true},
	"80":  {noneLate: true},
	"81a": {maxRejects: 5},
	"81b": {maxRejects: 5, inGate: true},
	"81c": {maxRejects: 25},
	"82":  {within: idleWait, maxAlters: 2, inGate: true},
	"83a": {noChange: true},
	"83b": {noChange: true},
	"84a": {noAlert: true, noChange: true},
	"84b": {noAlert: true, noChange: true},
	"84c": {noAlert: true},
	"85a": {noAlert: true, noChange: true},
	"85b": {noAlert: true, noChange: true},
	"85c": {noAlert: true},
	"86a": {noAlert: true, maxAlters: 2, inGate: true},
	"86b": {noAlert: true, maxAlters: 12},
	"86c": {within: idleWait, warns: true},
	"87a": {within: 25 * time.Second, warns: true},
	"87b": {within: 25 * time.Second, warns: true},
}

func (t idleTarget) misses(r, without *result) (out missList) {
	out.addIf(t.within > 0 && r.LongestWait > t.within.Seconds(), quick, "%.1f s, allowed %.0f s", r.LongestWait, t.within.Seconds())
	out.addIf(t.noneLate && r.Late > 0, noneLate, "%d late", r.Late)
	out.addIf(t.warns && r.Warnings == 0, warned, "no warning")
	out.addIf(t.noAlert && r.Warnings+r.Pages > 0, leftAlone, "%d warnings, %d pages", r.Warnings, r.Pages)
	out.addIf(t.noChange && r.Alters+r.Moved > 0, leftAlone, "%d ALTERs, %d messages moved", r.Alters, r.Moved)
	out.addIf(t.maxAlters > 0 && r.Alters > t.maxAlters, leftAlone, "%d ALTERs, allowed %d", r.Alters, t.maxAlters)
	if t.maxRejects > 0 && without != nil {
		more := r.Rejected - without.Rejected
		out.addIf(more > t.maxRejects, noDamage, "%d more requests failed than without a watchdog, allowed %d", more, t.maxRejects)
	}
	return out
}

var besideFailing = site{backout: ownBackout, threads: []int{2}, load: 0.1, lead: 20 * time.Second}.busy(2)

// idleOutages show the gains and the hazards of `to_idle`.
var idleOutages = playedBy([]*contender{asProtect, toIdle}, slices.Concat([]*outage{
	{
		id: "80", name: "two readers stall in turn for 40 s", cost: huge, aim: maxWait,
		site: site{threads: []int{4}, load: 0.4}.busy(4), script: restartInTurn(stalled, 3, 40*time.Second, 0),
	},
	{
		id: "81a", name: "a batch of 250 beside a reader that fails everything", cost: huge, noneLate: true,
		site: besideFailing, readerTargets: readerTargets{isNamed: true}, script: largeBatchBesideFailing(250, time.Minute),
	},
	{
		id: "81b", name: "the same at night, before that reader has failed a request", noneLate: true, startsQuiet: true,
		site: besideFailing, script: largeBatchBesideFailing(250, 0),
	},
	{
		id: "81c", name: "the same with a batch of 550, which becomes old", cost: huge, noneLate: true, startsQuiet: true,
		site: besideFailing, readerTargets: readerTargets{isNamed: true}, script: largeBatchBesideFailing(550, 0),
	},
	{id: "82", name: "a reader hangs, and its daemon restarts", noneLate: true, script: func(p *play) {
		p.setReaders(stalled, p.instances[0])
		p.wait(15 * time.Second)
		p.stopDaemons(p.instances[0])
		p.startDaemons(p.instances[0])
		p.hang(p.instances[0], 2*time.Minute)
	}},
	{id: "83a", name: "20 messages await a selector, at 70 %", cost: huge, noneLate: true, site: site{load: 0.7}, script: func(p *play) {
		p.preload(p.instances[0], 20, unselected, "old")
		p.wait(outageTime)
	}},
	{id: "83b", name: "a batch beside a silent peer", cost: huge, noneLate: true, site: site{instances: 3}, script: func(p *play) {
		p.stopDaemons(p.instances[2])
		p.batch(p.instances[0], 10)
		p.wait(time.Minute)
		p.startDaemons(p.instances[2])
	}},
	{id: "86a", name: "a reader that never waits in MQGET pauses for 12 s", noneLate: true, site: oneThread, script: func(p *play) {
		p.setReaders(sleeping, p.instances[0])
		p.wait(time.Minute)
		p.pauseReader(p.instances[0], 12*time.Second)
		p.wait(time.Minute)
	}},
	{id: "86b", name: "a reader of batches pauses for 12 s, again and again", cost: huge, noneLate: true, site: oneThread, readers: batching, script: func(p *play) {
		for range 40 {
			p.pauseReader(p.instances[0], 12*time.Second)
			p.wait(3 * time.Second)
		}
		if p.contender == toIdle && !p.instances[0].hosts[0].api.Load().Status().Queues[0].ToIdlePaused {
			p.t.Error("the status does not show that to_idle pauses")
		}
	}},
	{id: "86c", name: "a reader that never waits in MQGET is slow", cost: huge, noneLate: true, site: site{threads: []int{1}}.busy(2), script: func(p *play) {
		slowly := slow(8)
		slowly.run = getWithoutWait
		p.fail(p.instances[0], slowly, 6*time.Minute)
	}},
	{id: "87a", name: "a reader hangs, and then the other daemon stops", cost: huge, aim: maxWait, site: oneThread, script: func(p *play) {
		p.setReaders(stalled, p.instances[0])
		p.wait(12 * time.Second)
		p.stopDaemons(p.instances[1])
		p.hang(p.instances[0], 75*time.Second)
		p.startDaemons(p.instances[1])
	}},
	{id: "87b", name: "a reader hangs, and then the other fails a few requests", cost: huge, noneLate: true, site: site{backout: ownBackout, threads: []int{1}}.busy(1), script: func(p *play) {
		p.setReaders(stalled, p.instances[0])
		p.wait(16 * time.Second)
		p.fail(p.instances[1], failing, 3*time.Second)
		p.hang(p.instances[0], time.Minute)
	}},
}, healthyAtLoads("84", 1, 3, 10*time.Minute), healthyAtLoads("85", 10, 15, 3*time.Minute)))

// pauseReader makes a reader keep its next message for a while. It keeps its handles and its way of reading.
func (p *play) pauseReader(in *instance, d time.Duration) {
	r := in.readers[0]
	was := r.behavior.Swap(stalled)
	p.wait(d)
	r.behavior.Store(was)
}

func largeBatchBesideFailing(size int, after time.Duration) func(*play) {
	return func(p *play) {
		p.setReaders(failing, p.instances[0])
		p.wait(after)
		p.batch(p.instances[1], size)
		p.wait(time.Minute)
		p.setReaders(steady, p.instances[0])
	}
}

// healthyAtLoads returns clusters without a fault, whose work times vary widely. capacity is in requests a second.
func healthyAtLoads(number string, threads int, capacity float64, d time.Duration) (list []*outage) {
	for i, load := range []float64{0.3, 0.7, 0.9} {
		list = append(list, &outage{
			id: fmt.Sprintf("%s%c", number, 'a'+i), name: fmt.Sprintf("all is well at %.0f %%; threads of each reader: %d", 100*load, threads), cost: huge, noneLate: true,
			site: site{instances: 3, load: load, threads: []int{threads}, spread: 0.95}.busy(capacity * load), script: allIsWell(d),
		})
	}
	return list
}

func TestToIdle_ReplayDecidesTheSame(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	dir := t.TempDir()
	playAlone(t, &outage{script: func(p *play) {
		in := p.instances[0]
		p.stopDaemons(in)
		in.inBackground(func() { in.hosts[0].samples = dir })
		p.startDaemons(in)
		p.wait(time.Minute)
		p.fail(in, slow(10), 2*time.Minute)
	}}, toIdle, phases[0], 1)
	text, _ := toIdle.rules(site{}.withDefaults())
	rules, _ := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(text)})
	replayer, woken := situations.NewReplay("QM2", rules), 0
	err := replay.Read(dir, "QM2", time.Unix(0, 0), time.Now(), func(r *replay.Record) error {
		decisions, err := replayer.Step(&r.Sampled)
		if len(decisions)+len(r.Decisions) > 0 && !reflect.DeepEqual(decisions, r.Decisions) {
			t.Errorf("at %v: replayed %+v, live %+v", r.Now, decisions, r.Decisions)
		}
		if r.Kind == situations.WokenSample {
			woken += len(r.Decisions)
		}
		return err
	})
	if err != nil || woken < 4 {
		t.Errorf("%d decisions between the samples: %v", woken, err)
	}
}

// TestToIdle_MixturesAreNoWorse compares the late requests of 52 fixed mixtures, with and without the key. It needs
// all phases, because the sum at one phase differs from the next by more than the key changes it.
func TestToIdle_MixturesAreNoWorse(t *testing.T) {
	if *contenderIDs != toIdle.id || *phaseCount < len(phases) {
		t.Skip("it takes minutes; run it with -contenders idle -phases 3")
	}
	var games []*game
	for kind, count := range map[string]uint64{"plain": 36, "production": 16} {
		for seed := uint64(1); seed <= count; seed++ {
			games = append(games, newGame(mixtureKinds[kind].draw(seed), seed, asProtect, toIdle))
		}
	}
	playAll(t, games...)
	late := map[*contender]int{}
	for _, g := range games {
		for _, r := range g.rows {
			late[r.contender] += r.Late
			for _, target := range invariants {
				if missed(r.Misses, target) {
					t.Errorf("missed %s: %s", target, g.command(r.contender))
				}
			}
		}
	}
	printLine("%d late requests with to_idle, %d without", late[toIdle], late[asProtect])
	if late[toIdle] > late[asProtect] {
		t.Error("to_idle makes more requests late")
	}
}
