package actions

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// world is the engine's environment, in memory: a queue manager QM2 with one queue in cluster C1, a second
// instance on QM3, and fakes of all ports. It runs in a synctest bubble.
type world struct {
	t        testing.TB
	interval time.Duration
	opt      Options

	mu       sync.Mutex
	item     string            // the item that the rules act on
	values   map[string]string // the item's attributes
	typ      string
	trigger  bool
	dynamic  bool
	readers  int
	depth    int
	maxDepth int
	uncom    int
	gets     string // GET
	others   []sample.Instance
	known    bool
	stale    bool // no full repository
	missing  []string
	gone     bool
	sampleOK bool
	started  time.Time
	connect  time.Time
	qmid     string

	// The daemon crashes just before, or just after, its next change.
	dieBeforeSet, dieAfterSet bool

	setErrs      int // number of ALTERs that will fail
	lostSets     int // number of ALTERs that will work, but report an error
	setTakes     time.Duration
	suspendTakes time.Duration // from the answer to SUSPEND, RESUME, START or STOP until its effect
	lastFailure  time.Time     // when a change last failed
	busy         int
	sets         []setCall
	onSet        func(setCall)

	journal     *memJournal
	store       *memStore
	programs    *fakePrograms
	mover       *fakeMover
	items       *fakeItems
	crasher     *crashSwitch
	db          *statedb.DB      // if set, replaces store
	file        *journal.Journal // if set, gets the same lines as journal
	engine      *Engine
	stop        context.CancelFunc
	ended       chan error
	intentCount int
	sleeps      int
}

type setCall struct {
	at     time.Time
	values []decide.Value
}

// crashSwitch simulates a crash: from a chosen side effect on, all side effects of the daemon fail.
type crashSwitch struct {
	mu        sync.Mutex
	countdown int // countdown to the crash; -1 for never
	dead      bool

	atStartLine atomic.Bool // crash just before the next start line reaches the journal file
}

var errCrashed = errors.New("the daemon crashed")

func (g *crashSwitch) check() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.countdown > 0 {
		if g.countdown--; g.countdown == 0 {
			g.dead = true
		}
	}
	if g.dead {
		return errCrashed
	}
	return nil
}

func (g *crashSwitch) kill() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.dead = true
}

func (g *crashSwitch) isDead() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.dead
}

// crashQueueAt makes the daemon crash at its n-th side effect from now, or never for -1.
func (g *crashSwitch) crashAt(n int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.countdown = n
}

func (g *crashSwitch) armed() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.countdown >= 0
}

const queueName = "DCQ1"

// Short names of attributes and values.
const (
	attrPut      = sample.AttrPut
	attrRank     = sample.AttrRank
	attrPriority = sample.AttrPriority
	attrWeight   = sample.AttrWeight
	attrStatus   = sample.AttrStatus
	attrUseQ     = decide.AttrUseQ
	enabled      = sample.Enabled
	disabled     = sample.Disabled
	useAny       = decide.UseQAny
)

var localQueue = decide.Target{QMgr: "QM2", Queue: queueName}

func newWorld(t testing.TB) *world {
	w := &world{
		t: t, interval: time.Second, typ: "QLOCAL", known: true, sampleOK: true, qmid: "QM2_B",
		item: queueName,
		values: map[string]string{
			attrPut: enabled, attrRank: "0", attrPriority: "0", attrUseQ: "QMGR",
			attrWeight: "50", attrStatus: sample.Started, suspendIn("C1"): sample.No,
		},
		others: []sample.Instance{{
			QMgr: "QM3", QMID: "QM3_C", Cluster: "C1", Put: true, Reachable: true, DefBind: "NOTFIXED",
		}},
		journal: &memJournal{}, store: newMemStore(), programs: &fakePrograms{}, items: &fakeItems{},
		crasher: &crashSwitch{countdown: -1},
	}
	w.mover = &fakeMover{w: w}
	w.programs.w = w
	w.started, w.connect = time.Now(), time.Now()
	return w
}

// run creates an engine from the stored state, and starts it.
func (w *world) run() {
	w.t.Helper()
	w.newEngine()
	w.start()
}

func (w *world) newEngine() {
	w.t.Helper()
	g := &crashSwitch{countdown: -1}
	w.crasher = g
	opt := w.opt
	opt.QMgr = localQueue.QMgr
	opt.Manager = &fakeManager{w: w, g: g}
	opt.Journal = crashingJournal{w.journal, g}
	opt.Store = crashingStore{w.store, g}
	if w.file != nil {
		opt.Journal = diskJournal{w.file, w.journal, g}
	}
	if w.db != nil {
		opt.Store = crashingDB{w.db, g}
	}
	opt.Programs, opt.Items = w.programs, w.items
	if opt.Mover == nil {
		opt.Mover = w.mover
	}
	e, err := New(opt)
	must(w.t, err)
	w.engine = e
}

func (w *world) start() {
	ctx, cancel := context.WithCancel(context.Background())
	w.stop, w.ended = cancel, make(chan error, 1)
	go func() { w.ended <- w.engine.Run(ctx) }()
	synctest.Wait()
}

// end shuts the engine down, and waits for it.
func (w *world) end() {
	w.t.Helper()
	w.stop()
	must(w.t, <-w.ended)
}

// crash makes all side effects fail, and then ends the engine.
func (w *world) crash() {
	w.crasher.mu.Lock()
	w.crasher.dead = true
	w.crasher.mu.Unlock()
	w.end()
}

// observation returns a sample of the world's present state.
func (w *world) observation() *sample.Observation {
	w.mu.Lock()
	defer w.mu.Unlock()
	obs := &sample.Observation{
		QMgr: localQueue.QMgr, QMID: w.qmid, At: time.Now(), Started: w.started, Connected: w.connect,
		Complete: true, Repository: !w.stale,
	}
	if !w.sampleOK {
		obs.Err = errors.New("2059")
		return obs
	}
	obs.Rows = []sample.Row{{Queue: "ANOTHER", Type: "QLOCAL", Env: sample.Attributes{QUEUE: "ANOTHER"}}}
	if !w.gone {
		obs.Rows = append(obs.Rows, w.row())
	}
	if w.item != queueName {
		system := sample.Row{Queue: sample.ChannelItem("A").String(), Env: sample.ChannelAttributes{CHANNEL: "A", STATUS: "INACTIVE"}}
		obs.Others = append(obs.Others, system, w.itemRow())
	}
	return obs
}

// itemRow returns the row of the item that the rules act on.
func (w *world) itemRow() sample.Row {
	item := sample.ParseItem(w.item)
	if item.Group == sample.GroupQueue {
		return w.row()
	}
	r := sample.Row{Queue: w.item, Clusters: []string{"C1"}}
	if item.Group == sample.GroupQMgr {
		env := sample.QMgrAttributes{QMGR: item.Name, CLUSTER: "C1", SUSPEND: w.values[suspendIn("C1")]}
		if env.SUSPEND == sample.Yes {
			r.Suspended = []string{"C1"}
		}
		r.Env = env
		return r
	}
	env := sample.ChannelAttributes{CHANNEL: item.Name, QMGR: localQueue.QMgr, CLUSTER: "C1", CHLTYPE: "CLUSRCVR", STATUS: "RUNNING"}
	if w.values[attrStatus] == sample.Stopped {
		env.STATUS = "STOPPED"
	}
	fmt.Sscan(w.values[attrWeight], &env.CLWLWGHT)
	fmt.Sscan(w.values[attrRank], &env.CLWLRANK)
	fmt.Sscan(w.values[attrPriority], &env.CLWLPRTY)
	r.Type, r.Env = env.CHLTYPE, env
	return r
}

func (w *world) row() sample.Row {
	env := sample.Attributes{
		QUEUE: queueName, QMGR: localQueue.QMgr, CLUSTER: "C1", TYPE: w.typ, IPPROCS: w.readers, CURDEPTH: w.depth, MAXDEPTH: w.maxDepth, UNCOM: w.uncom,
		PUT: w.values[attrPut], GET: w.gets, CLWLUSEQ: w.values[attrUseQ], TRIGGER: "NO",
	}
	if w.trigger {
		env.TRIGGER = "YES"
	}
	fmt.Sscan(w.values[attrRank], &env.CLWLRANK)
	fmt.Sscan(w.values[attrPriority], &env.CLWLPRTY)
	r := sample.Row{
		Queue: queueName, Base: queueName, Type: w.typ, Clusters: []string{"C1"}, Env: env, Missing: w.missing,
		InstancesKnown: w.known, Dynamic: w.dynamic,
	}
	if w.typ == "QALIAS" {
		r.Base = "DCQ1.BASE"
	}
	if w.known {
		r.Instances = append([]sample.Instance{{
			QMgr: localQueue.QMgr, QMID: w.qmid, Cluster: "C1", Local: true, Reachable: true,
			Put: env.PUT == enabled, ClwlRank: env.CLWLRANK, ClwlPrty: env.CLWLPRTY,
		}}, w.others...)
	}
	return r
}

// intent creates and stores an intent, as the runner does.
func (w *world) intent(situation string, edge rule.Edge, actions ...rule.Action) rule.Intent {
	w.intentCount++
	in := rule.Intent{
		ID: fmt.Sprintf("%s/%d", situation, w.intentCount), Edge: edge, At: time.Now(), Interval: w.interval, Actions: actions,
		Key: rule.Key{Situation: situation, QMgr: localQueue.QMgr, Queue: w.item}, Row: w.itemRow(), Origin: rule.BuiltInRule,
	}
	w.store.add(in)
	return in
}

// send commits an intent to the state file, and passes it to the engine with a sample.
func (w *world) send(in rule.Intent) {
	w.t.Helper()
	must(w.t, w.db.Commit(context.Background(), nil, []rule.Intent{in}))
	w.tick(in)
}

// tick passes intents and a sample to the engine, and waits until the engine is idle.
func (w *world) tick(intents ...rule.Intent) {
	obs := w.observation()
	if len(intents) > 0 {
		w.engine.Dispatch(context.Background(), intents)
	}
	w.engine.Observe(obs)
	synctest.Wait()
}

// sleep advances the time, and waits until the engine is idle. It takes the lock first, so that the engine's
// goroutines see the test's changes.
func (w *world) sleep(d time.Duration) {
	w.mu.Lock()
	w.sleeps++
	w.mu.Unlock()
	time.Sleep(d)
	synctest.Wait()
}

// runIntervals advances the time by n intervals, with a sample at the end of each.
func (w *world) runIntervals(n int) {
	for range n {
		w.sleep(w.interval)
		w.tick()
	}
}

// runWithRestarts is like runIntervals, but restarts the daemon after each crash.
func (w *world) runWithRestarts(n int) (killed bool) {
	for range n {
		w.runIntervals(1)
		if w.crasher.isDead() {
			killed = true
			w.end()
			w.run()
		}
	}
	return killed
}

func (w *world) get(attr string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.values[attr]
}

// setByPerson changes an attribute as a person would.
func (w *world) setByPerson(attr, value string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.values[attr] = value
}

func (w *world) want(attr, value string) {
	w.t.Helper()
	if got := w.get(attr); got != value {
		w.t.Errorf("%s(%s), want %s", attr, got, value)
	}
}

// held returns the codes of the holds on the situation's item.
func (w *world) held(situation string) []string {
	return w.engine.Snapshot().Items[rule.Key{Situation: situation, QMgr: localQueue.QMgr, Queue: w.item}].Held
}

func (w *world) wantHeld(situation string, codes ...decide.Code) {
	w.t.Helper()
	got := fmt.Sprint(w.held(situation))
	if want := fmt.Sprint(codes); got != want {
		w.t.Errorf("held %s, want %s", got, want)
	}
}

// results lists the journal as "action result" lines.
func (w *world) results() []string {
	var out []string
	for _, e := range w.journal.all() {
		out = append(out, e.Action+" "+string(e.Result))
	}
	return out
}

// enter marks an action on the queue as running. It fails the test if another action is running.
func (w *world) enter() (leave func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.busy++; w.busy > 1 {
		w.t.Error("two actions run on one queue at the same time")
	}
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.busy--
	}
}

// hold sets a person's hold on a queue.
func (w *world) hold(queue string) {
	w.t.Helper()
	must(w.t, w.engine.Hold("anna", queue, "look first", time.Time{}))
}

func (w *world) release(queue string) {
	w.t.Helper()
	_, err := w.engine.ReleaseOnly("anna", queue, "")
	must(w.t, err)
}
