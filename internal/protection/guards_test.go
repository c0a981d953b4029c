package protection

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// If Judge calls a queue protected, a real runner and engine must lower the instance and move its messages after
// its reader dies.
func TestProtected_TheGuardsAllowTheLoweringAndTheMove(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	random, protected := testseed.Rand(t), 0
	for range 1500 {
		w, rule := randomFixture(t, random)
		judged := Judge(&w.Facts)
		if len(judged) == 0 { // a pattern leaves out dynamic queues
			continue
		}
		q := judged[0]
		for _, gap := range q.Gaps {
			if gap.Fix == "" {
				t.Fatalf("%s: %+v has no remedy", rule, gap)
			}
		}
		if q.State() != rating.Protected {
			continue
		}
		protected++
		synctest.Test(t, func(t *testing.T) {
			if s := loseReader(t, w); !s.lowered || !s.moved {
				t.Fatalf("%s is protected, but lowered=%v moved=%v: %s\n%+v\n%+v", rule, s.lowered, s.moved, s.lastReason, w.row, w.Holds)
			}
		})
	}
	if protected < 50 {
		t.Errorf("only %d of the random queues are protected", protected)
	}
}

// randomFixture returns a queue with up to three other instances in one or two clusters. Each fault is rare, so that
// many queues have none or only one.
func randomFixture(t *testing.T, random *rand.Rand) (w *fixture, rule string) {
	t.Helper()
	rarely := func() bool { return random.IntN(20) == 0 }
	pick := func(words ...string) string { return words[random.IntN(len(words))] }
	rule = fmt.Sprintf("availability: {queue: %s, by: %s, redistribute: %s%s}", pick("Q", "'Q*', name: all"), pick("priority", "priority", "put", "rank"),
		pick("true", "{address: true}", "{confirm: peer}"), pick("", "", ", guard: {min_available: 2}", ", guard: {min_available: 50%}"))
	w = newFixture(t, rule)
	w.Sample.Repository, w.row.Dynamic, w.row.InstancesKnown = !rarely(), rarely(), !rarely()
	w.env.IPPROCS, w.env.MAXDEPTH = 1, 100
	if rarely() {
		w.row.Type, w.row.Base, w.QMgr["CLWLUSEQ"] = "QALIAS", "BASE", "ANY"
	}
	if rarely() {
		w.Config.Peers = nil
	}
	if random.IntN(5) == 0 {
		w.Holds = []decide.PersonHold{{Queue: pick("Q", "Q*", "BASE", "OTHER"), AllowRestore: random.IntN(2) == 0}}
	}
	w.row.Instances = w.row.Instances[:1]
	for i := range 1 + random.IntN(3) {
		in := sample.Instance{QMgr: fmt.Sprint("QM", 3+i), QMID: fmt.Sprint("ID", 3+i), Put: !rarely(), Reachable: !rarely(), Suspended: rarely(), ClwlPrty: 5, ClwlRank: 5}
		if rarely() {
			in.ClwlPrty, in.ClwlRank = random.IntN(10), random.IntN(10)
		}
		if w.Config.Peers != nil && !rarely() {
			addRandomReport(&in, random, rarely)
		}
		w.row.Instances = append(w.row.Instances, in)
	}
	overlap := random.IntN(2) == 0
	for i, in := range w.row.Instances {
		if w.row.Instances[i].Cluster, in.Cluster = "C1", "C2"; overlap && (in.Local || random.IntN(2) == 0) {
			w.row.Instances, w.row.Clusters = append(w.row.Instances, in), []string{"C1", "C2"}
		}
	}
	w.row.Env = w.env
	return w, rule
}

func addRandomReport(in *sample.Instance, random *rand.Rand, rarely func() bool) {
	p := &in.Peer
	in.Readers, in.ReadersKnown = 1, true
	p.Known, p.Service, p.State, p.MaxDepth, p.Withdrawn = true, sample.ServiceServed, sample.StateKeepsUp, 100, rarely()
	switch random.IntN(12) {
	case 0:
		in.Readers, p.Service, p.State = 0, sample.ServiceUnserved, sample.StateUnserved
	case 1:
		p.Service, p.State, p.Wait = sample.ServiceBehind, sample.StateBehind, time.Duration(30+random.IntN(300))*time.Second
	case 2, 3:
		p.State, p.CurDepth = sample.StateBusy, random.IntN(100)
	}
	if rarely() {
		p.NoWitness, p.Inaction = true, "the daemon only observes"
	}
}

// fakeSystem fakes the queue manager, the peers and the storage for a runner and an engine.
type fakeSystem struct {
	*situations.Runner
	defaults
	w     *fixture
	start time.Time

	mu             sync.Mutex
	values         []decide.Value
	lowered, moved bool
	lastReason     string
}

// loseReader runs the rule for max_wait, with messages on the queue and no reader.
func loseReader(t *testing.T, w *fixture) *fakeSystem {
	t.Helper()
	s := &fakeSystem{w: w, start: time.Now()}
	opt := actions.Options{QMgr: "QM2", Manager: s, Mover: s, Journal: s, Store: s, Items: s, Careful: true}
	if w.Config.Peers != nil {
		opt.Peers = s
	}
	engine, err := actions.New(opt)
	if err == nil {
		s.Runner, err = situations.New(situations.Options{QMgr: "QM2", Source: s, Store: s, Sink: engine, Rules: w.Rules})
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range w.Holds {
		if _, err := engine.SetHold(h); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	done := make(chan error)
	go func() { done <- engine.Run(ctx) }()
	if err := errors.Join(s.Run(ctx), <-done); err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *fakeSystem) Sample(context.Context) (*sample.Observation, error) {
	time.Sleep(time.Millisecond) // a sample must begin after the change that it confirms
	s.mu.Lock()
	defer s.mu.Unlock()
	row, env := *s.w.row, s.w.env
	age := int(time.Since(s.start).Seconds())
	env.IPPROCS, env.CURDEPTH, env.MSGAGE, env.LGETAGE = 0, 5, age, age+100
	row.Instances = slices.Clone(row.Instances)
	for _, v := range s.values {
		switch v.Attr {
		case "PUT":
			env.PUT = v.Value
		case "CLWLRANK":
			env.CLWLRANK = 0
		case "CLWLPRTY":
			env.CLWLPRTY = 0
		case "CLWLUSEQ":
			env.CLWLUSEQ = v.Value
		}
	}
	for i := range row.Instances {
		if in := &row.Instances[i]; in.Local {
			in.Put, in.ClwlRank, in.ClwlPrty = env.PUT == sample.Enabled, env.CLWLRANK, env.CLWLPRTY
		}
	}
	row.Env = env
	return &sample.Observation{QMgr: "QM2", QMID: "ID2", At: time.Now(), Complete: true, Repository: s.w.Sample.Repository, Rows: []sample.Row{row}}, nil
}

func (s *fakeSystem) Set(_ context.Context, _, _ string, values []decide.Value) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values, s.lowered = values, true
	return nil
}

func (*fakeSystem) Started(context.Context, string, string) error { return nil }

func (s *fakeSystem) ReadBack(context.Context, string, string, []string) ([]decide.Value, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.values, nil
}

func (s *fakeSystem) Move(_ context.Context, _ actions.Order, started func() error, _ func(actions.Moved)) actions.Moved {
	err := started()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.moved = err == nil
	return actions.Moved{Outcome: redistribute.Empty, Start: 5, Moved: 5}
}

func (*fakeSystem) Landed(context.Context, string, *statedb.Landing) (statedb.Landing, bool) {
	return statedb.Landing{}, false
}

func (*fakeSystem) Preview(context.Context, actions.Order, bool) (actions.Moved, bool) {
	return actions.Moved{}, true
}

func (s *fakeSystem) Look(context.Context, string) (look decide.PeerLook, err error) {
	for in := range s.w.row.OtherInstances() {
		if p := &in.Peer; p.Known && !p.NoWitness {
			look.Instances = append(look.Instances, decide.PeerInstance{
				QMgr: in.QMgr, QMID: in.QMID, Put: in.Put, ClwlRank: in.ClwlRank, ClwlPrty: in.ClwlPrty, Service: p.Service, Withdrawn: p.Withdrawn,
			})
		}
	}
	return look, nil
}

func (s *fakeSystem) Append(e journal.Entry, _ bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastReason = e.Reason
	return nil
}

func (*fakeSystem) Ready() bool                            { return true }
func (*fakeSystem) LoadActions() (statedb.Stored, error)   { return statedb.Stored{}, nil }
func (*fakeSystem) SaveActions(statedb.Update) error       { return nil }
func (*fakeSystem) Load() ([]situations.ItemRecord, error) { return nil, nil }
func (*fakeSystem) Commit(context.Context, []situations.ItemChange, []rule.Intent) error {
	return nil
}

// defaults embeds NoItems one level deeper than the Runner, whose methods therefore win.
type defaults struct {
	actions.NoItems
	actions.WriteOnly
}
