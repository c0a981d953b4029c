package actions

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// twoDaemons is a cluster of two queue managers, each with one instance and one daemon. A change reaches the
// other queue manager after a delay.
type twoDaemons struct {
	t     testing.TB
	delay time.Duration // time that a change needs to propagate

	mu            sync.Mutex
	rng           *rand.Rand
	nodes         [2]*clusterNode
	bothDownSince time.Time // since when both instances are down; zero if one is up
	longestOutage time.Duration
	timesBothDown int
}

// clusterNode is one of the two queue managers. It implements QueueManager and Peers for its engine.
type clusterNode struct {
	d      *twoDaemons
	n      int
	engine *Engine
	// suspend is set if the rule suspends the queue manager instead of disabling the queue.
	suspend bool
	put     []putChange // history of the local instance, newest last; suspended counts as disabled
	seen    *sample.Observation
	store   *memStore
	stop    context.CancelFunc
	ended   chan error
}

type putChange struct {
	at  time.Time
	put string
}

var nodeNames = [2]string{"QM2", "QM3"}

func (s *clusterNode) value() string { return s.put[len(s.put)-1].put }

// propagatedValue returns this node's value as the other node sees it.
func (s *clusterNode) propagatedValue(now time.Time) string {
	value := s.put[0].put
	for _, v := range s.put {
		if !v.at.Add(s.d.delay).After(now) {
			value = v.put
		}
	}
	return value
}

// upTo returns a random duration below limit.
func (d *twoDaemons) upTo(limit time.Duration) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return time.Duration(d.rng.Int64N(int64(limit)))
}

// Set changes the local instance after a random delay.
func (s *clusterNode) Set(_ context.Context, _, _ string, values []decide.Value) error {
	time.Sleep(s.d.upTo(20 * time.Millisecond))
	d := s.d
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	value := values[0].Value
	if s.suspend {
		value = map[string]string{sample.Yes: disabled, sample.No: enabled}[value]
	}
	s.put = append(s.put, putChange{now, value})
	down := d.nodes[0].value() == disabled && d.nodes[1].value() == disabled
	switch {
	case down:
		d.bothDownSince = now
		d.timesBothDown++
	case !d.bothDownSince.IsZero():
		d.longestOutage = max(d.longestOutage, now.Sub(d.bothDownSince))
		d.bothDownSince = time.Time{}
	}
	return nil
}

func (*clusterNode) Started(context.Context, string, string) error { return nil }

func (s *clusterNode) ReadBack(context.Context, string, string, []string) ([]decide.Value, error) {
	s.d.mu.Lock()
	defer s.d.mu.Unlock()
	if s.suspend {
		return []decide.Value{{Attr: suspendIn("C1"), Value: s.suspended()}}, nil
	}
	return []decide.Value{{Attr: attrPut, Value: s.value()}}, nil
}

// item returns the item that the rule acts on.
func (s *clusterNode) item() string {
	if s.suspend {
		return sample.QMgrItem(nodeNames[s.n]).String()
	}
	return queueName
}

// suspended returns SUSPEND of a node whose rule suspends.
func (s *clusterNode) suspended() string {
	if s.value() == disabled {
		return sample.Yes
	}
	return sample.No
}

// putValue returns PUT of the local instance. Suspending does not change it.
func (s *clusterNode) putValue() string {
	if s.suspend {
		return enabled
	}
	return s.value()
}

// action returns the rule's action.
func (s *clusterNode) action() rule.Action {
	if s.suspend {
		return rule.Action{Verb: sample.VerbSuspend}
	}
	return put(disabled)
}

// Look returns the status of the other daemon after a random delay.
func (s *clusterNode) Look(ctx context.Context, queue string) (decide.PeerLook, error) {
	select {
	case <-time.After(s.d.upTo(30 * time.Millisecond)):
	case <-ctx.Done():
		return decide.PeerLook{}, errors.New("nothing came")
	}
	other := s.d.nodes[1-s.n]
	look := decide.PeerLook{Intents: other.engine.Publishing()}
	s.d.mu.Lock()
	defer s.d.mu.Unlock()
	if other.seen != nil {
		env := other.seen.Rows[0].Env.(sample.Attributes)
		look.Instances = []decide.PeerInstance{{QMgr: nodeNames[other.n], QMID: nodeNames[other.n], Put: env.PUT == enabled}}
	}
	return look, nil
}

func (s *clusterNode) sample() {
	d := s.d
	d.mu.Lock()
	now := time.Now()
	row := sample.Row{
		Queue: queueName, Base: queueName, Type: "QLOCAL", Clusters: []string{"C1"}, InstancesKnown: true,
		Env: sample.Attributes{QUEUE: queueName, QMGR: nodeNames[s.n], CLUSTER: "C1", PUT: s.putValue(), CLWLUSEQ: "ANY", TRIGGER: "NO"},
	}
	for i, other := range d.nodes {
		value := other.value()
		if i != s.n {
			value = other.propagatedValue(now)
		}
		row.Instances = append(row.Instances, sample.Instance{
			QMgr: nodeNames[i], QMID: nodeNames[i], Cluster: "C1", Local: i == s.n, Put: value == enabled || other.suspend,
			Suspended: other.suspend && value == disabled, Reachable: true,
		})
	}
	obs := &sample.Observation{
		QMgr: nodeNames[s.n], QMID: nodeNames[s.n], At: now, Complete: true, Repository: true, Rows: []sample.Row{row},
	}
	if s.suspend {
		row := sample.Row{Queue: s.item(), Clusters: []string{"C1"}, Env: sample.QMgrAttributes{QMGR: nodeNames[s.n], SUSPEND: s.suspended()}}
		if s.value() == disabled {
			row.Suspended = row.Clusters
		}
		obs.Others = []sample.Row{row}
	}
	s.seen = obs
	d.mu.Unlock()
	s.engine.Observe(obs)
}

func newTwoDaemons(t testing.TB, rng *rand.Rand, peers bool) *twoDaemons {
	d := &twoDaemons{t: t, rng: rng, delay: time.Duration(1+rng.IntN(400)) * time.Millisecond}
	for n := range d.nodes {
		s := &clusterNode{d: d, n: n, suspend: rng.IntN(2) == 1, put: []putChange{{time.Now().Add(-time.Hour), enabled}}, store: newMemStore(), ended: make(chan error, 1)}
		d.nodes[n] = s
		opt := Options{QMgr: nodeNames[n], Manager: s, Journal: &memJournal{}, Store: s.store}
		if peers {
			opt.Peers = s
		}
		var err error
		if s.engine, err = New(opt); err != nil {
			t.Fatal(err)
		}
	}
	return d
}

// run runs both daemons for the given number of intervals. Both instances have lost their readers at the start.
// Each daemon samples with its own random offset.
func (d *twoDaemons) run(interval time.Duration, intervals int) {
	var wait sync.WaitGroup
	for _, s := range d.nodes {
		ctx, cancel := context.WithCancel(context.Background())
		s.stop = cancel
		go func() { s.ended <- s.engine.Run(ctx) }()
		phase := d.upTo(interval)
		wait.Go(func() {
			time.Sleep(phase)
			in := rule.Intent{
				ID: nodeNames[s.n] + "/1", Edge: rule.EdgeOpen, At: time.Now(), Interval: interval, Actions: []rule.Action{s.action()},
				Key: rule.Key{Situation: "D", QMgr: nodeNames[s.n], Queue: s.item()},
			}
			s.store.add(in)
			s.engine.Dispatch(ctx, []rule.Intent{in})
			for range intervals {
				s.sample()
				time.Sleep(interval)
			}
		})
	}
	wait.Wait()
	for _, s := range d.nodes {
		s.stop()
		if err := <-s.ended; err != nil {
			d.t.Error(err)
		}
	}
}

const (
	twoDaemonRounds   = 200
	twoDaemonInterval = time.Second
)

// Daemons that are peers never lower both instances. The 200 rounds vary the timing of samples, requests and
// changes. Each daemon either disables its queue or suspends its queue manager.
func TestTwoDaemons_WithPeers_NeverBothLower(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		lowered := 0
		for seed := range uint64(twoDaemonRounds) {
			d := newTwoDaemons(t, rand.New(rand.NewPCG(seed, 1)), true)
			d.run(twoDaemonInterval, 8)
			if d.timesBothDown > 0 {
				t.Errorf("round %d: both were lowered %d times", seed, d.timesBothDown)
			}
			for _, s := range d.nodes {
				if s.value() == disabled {
					lowered++
				}
			}
		}
		if lowered != twoDaemonRounds {
			t.Errorf("%d rounds, and %d instances lowered; want one in each", twoDaemonRounds, lowered)
		}
		t.Logf("%d rounds: never both, always one", twoDaemonRounds)
	})
}

// Without peers, both instances may be down for one propagation delay and two samples. Then exactly one daemon
// raises its instance.
func TestTwoDaemons_WithoutPeers_OneRaises(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		together, longest := 0, time.Duration(0)
		for seed := range uint64(twoDaemonRounds) {
			d := newTwoDaemons(t, rand.New(rand.NewPCG(seed, 2)), false)
			d.run(twoDaemonInterval, 12)
			const changing = 40 * time.Millisecond // the longest time for two changes
			if most := d.delay + 2*twoDaemonInterval + changing; d.longestOutage > most {
				t.Errorf("round %d: no instance was available for %s, a propagation takes %s", seed, d.longestOutage, d.delay)
			}
			up := 0
			for _, s := range d.nodes {
				if s.value() == enabled {
					up++
				}
			}
			if up != 1 {
				t.Errorf("round %d: %d instances are up in the end, want one", seed, up)
			}
			if d.timesBothDown > 1 {
				t.Errorf("round %d: both were lowered %d times", seed, d.timesBothDown)
			}
			together += min(d.timesBothDown, 1)
			longest = max(longest, d.longestOutage)
		}
		if together == 0 {
			t.Error("no round lowered both instances, so the test proves nothing")
		}
		t.Logf("%d rounds, both lowered in %d of them, the longest window %s", twoDaemonRounds, together, longest)
	})
}
