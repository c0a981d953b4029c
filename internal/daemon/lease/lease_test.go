package lease

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/ibmmq"
)

const (
	interval = 10 * time.Second
	renewal  = 3 * interval
)

// qmgr is a fake queue manager with its daemons. It has only the parts that the lease uses: a lock, and the
// lease entry (an ibmmq.Turn), which names the daemon that may act.
type qmgr struct {
	t       *testing.T
	daemons []*daemon

	mu       sync.Mutex
	random   *rand.Rand
	entry    ibmmq.Turn
	starts   int
	locker   *daemon
	writes   int
	refuses  bool          // the entry cannot be written
	latency  time.Duration // each call takes between latency/2 and latency
	sampling time.Duration // extra time that each sample takes
}

// daemon samples on schedule and runs its Lease.
type daemon struct {
	*Lease
	q     *qmgr
	locks bool
	stop  func()

	// The mutex of q guards these.
	cut     bool // it cannot reach the queue manager
	failing bool // its samples fail, although other calls work
	unread  bool // its samples work, but their inquiry of the entry is refused
	overdue time.Time
}

// simulate runs a test on virtual time.
func simulate(t *testing.T, seed uint64, test func(q *qmgr)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		q := &qmgr{t: t, random: rand.New(rand.NewPCG(seed, 1)), latency: 100 * time.Millisecond}
		defer func() {
			for _, d := range q.daemons {
				d.stop()
			}
			if t.Failed() {
				t.Logf("seed %d", seed)
			}
		}()
		test(q)
	})
}

// inBothLockModes runs a test with and without locks, with several seeds.
func inBothLockModes(t *testing.T, test func(q *qmgr, locks bool)) {
	t.Helper()
	t.Parallel()
	for seed := range uint64(12) {
		simulate(t, seed, func(q *qmgr) { test(q, seed%2 == 0) })
	}
}

func (q *qmgr) with(fn func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	fn()
}

func (q *qmgr) pause(most time.Duration) {
	var d time.Duration
	q.with(func() { d = most/2 + time.Duration(q.random.Int64N(int64(most/2)+1)) })
	time.Sleep(d)
}

func (q *qmgr) start(name string, locks bool) *daemon { return q.startCopy(name, name, locks) }

// startCopy starts a daemon on the named host, in a folder with the given token.
func (q *qmgr) startCopy(token, name string, locks bool) *daemon {
	d, soon := &daemon{q: q, locks: locks}, make(chan struct{}, 1)
	d.Lease = New(Options{
		Owner: token, Place: name, Store: d, Renewal: func() time.Duration { return renewal }, Logger: hclog.NewNullLogger(),
		Accepted: func(string) bool { return false },
		Overdue: func() (since time.Time) {
			q.with(func() { since = d.overdue })
			return since
		},
		RequestSample: func() {
			select {
			case soon <- struct{}{}:
			default:
			}
		},
	})
	d.state.host = name
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	d.stop = func() { cancel(); running.Wait() }
	running.Go(func() { d.Run(ctx) })
	running.Go(func() {
		tick := time.NewTicker(interval)
		defer tick.Stop()
		for ctx.Err() == nil {
			d.sample()
			select {
			case <-tick.C:
			case <-soon:
			case <-ctx.Done():
			}
		}
	})
	q.daemons = append(q.daemons, d)
	return d
}

// call runs fn in the queue manager, with a delay on the way there and back.
func (d *daemon) call(fn func()) (err error) {
	var latency time.Duration
	d.q.with(func() { latency = d.q.latency })
	d.q.pause(latency / 2)
	d.q.with(func() {
		if d.cut {
			err = actions.ErrUnavailable
		} else {
			fn()
		}
	})
	d.q.pause(latency / 2)
	return err
}

func (d *daemon) sample() {
	var seen struct {
		entry   ibmmq.Turn
		starts  int
		failing bool
		unread  bool
		takes   time.Duration
	}
	at := time.Now()
	err := d.call(func() {
		seen.entry, seen.starts, seen.failing, seen.takes = d.q.entry, d.q.starts, d.failing, d.q.sampling
		seen.unread = d.unread
	})
	time.Sleep(seen.takes)
	if err != nil || seen.failing {
		d.SampleFailed()
		return
	}
	entry := &seen.entry
	if seen.unread {
		entry = nil
	}
	d.Observe(at, strconv.Itoa(seen.starts), entry)
}

func (d *daemon) ReadTurn(context.Context) (entry ibmmq.Turn, err error) {
	err = d.call(func() { entry = d.q.entry })
	return entry, err
}

func (d *daemon) put(t ibmmq.Turn, replace bool) (written bool, err error) {
	refused := false
	err = d.call(func() {
		refused = d.q.refuses
		if written = !refused && (replace || d.q.entry.Owner == ""); written {
			d.q.entry = t
			d.q.writes++
		}
	})
	if refused {
		return false, fmt.Errorf("DEFINE %w", ibmmq.ErrNotWritten)
	}
	return written, err
}

func (d *daemon) CreateTurn(_ context.Context, t ibmmq.Turn) (bool, error) { return d.put(t, false) }

func (d *daemon) TakeTurn(_ context.Context, t ibmmq.Turn) error {
	_, err := d.put(t, true)
	return err
}

func (d *daemon) Lock(context.Context) (held, can bool, err error) {
	if !d.locks {
		return false, false, nil
	}
	err = d.call(func() {
		if d.q.locker == nil {
			d.q.locker = d
		}
		held = d.q.locker == d
	})
	return held, true, err
}

func (d *daemon) Unlock(context.Context) error { return d.call(d.freeLock) }

func (d *daemon) freeLock() {
	if d.q.locker == d {
		d.q.locker = nil
	}
}

// hang cuts the daemon off. The queue manager does not notice, so the lock stays.
func (d *daemon) hang() { d.q.with(func() { d.cut = true }) }

func (d *daemon) kill() {
	d.hang()
	d.q.with(d.freeLock)
}

// restart restarts the queue manager. Only connections with locks detect the restart.
func (q *qmgr) restart() {
	q.with(func() { q.starts, q.locker = q.starts+1, nil })
	for _, d := range q.daemons {
		if d.locks {
			d.Reconnected("UNIX")
		}
	}
}

// acting returns the daemon that acts, and fails if two do.
func (q *qmgr) acting() (acting *daemon) {
	for _, d := range q.daemons {
		cut := false
		q.with(func() { cut = d.cut })
		if !cut && d.Inactive() == "" {
			if acting != nil {
				q.t.Fatalf("%s and %s act", acting.state.host, d.state.host)
			}
			acting = d
		}
	}
	return acting
}

const pollInterval = 250 * time.Millisecond

// await waits until a daemon acts, and fails if that takes longer than the limit.
func (q *qmgr) await(limit time.Duration) *daemon {
	q.t.Helper()
	for begin := time.Now(); time.Since(begin) <= limit; time.Sleep(pollInterval) {
		if d := q.acting(); d != nil {
			return d
		}
	}
	q.t.Fatalf("no daemon acts after %v", limit)
	return nil
}

// wantActing fails unless d acts for the whole duration. It returns the number of writes to the entry
// meanwhile.
func (q *qmgr) wantActing(d *daemon, length time.Duration) (writes int) {
	q.t.Helper()
	q.with(func() { writes = -q.writes })
	for begin := time.Now(); time.Since(begin) < length; time.Sleep(time.Second) {
		if q.acting() != d {
			q.t.Fatalf("after %v %s does not act: %s", time.Since(begin), d.state.host, d.Inactive())
		}
	}
	q.with(func() { writes += q.writes })
	return writes
}

// pair starts two daemons, of which the first acts.
func (q *qmgr) pair(locks bool) (first, second *daemon) {
	first = q.start("a", locks)
	q.await(time.Second)
	q.pause(interval)
	second = q.start("b", locks)
	q.wantActing(first, renewal)
	q.pause(renewal)
	return first, second
}

func TestLease_StartedTogether_OneActsAtOnceAndStays(t *testing.T) {
	t.Parallel()
	for seed := range uint64(24) {
		simulate(t, seed, func(q *qmgr) {
			q.start("a", seed%3 > 0)
			q.start("b", seed%3 > 1)
			q.wantActing(q.await(2*time.Second), 30*renewal)
		})
	}
}

func TestLease_Idle_WritesOnlyWithoutTheLock(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		a, b := q.pair(locks)
		if writes := q.wantActing(a, 10*renewal); locks && writes != 0 || !locks && (writes < 9 || writes > 10) {
			q.t.Errorf("%d writes in 10 renewals; locks: %v", writes, locks)
		}
		if why := b.Inactive(); why != "the daemon on a acts for this queue manager" {
			q.t.Errorf("the waiting daemon: %q", why)
		}
	})
}

func TestLease_Released_AnotherActsAtItsNextSample(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		a, b := q.pair(locks)
		a.stop()
		a.Release(context.Background())
		q.await(interval + time.Second)
		q.wantActing(b, 5*renewal)
	})
}

func TestLease_HolderKilled_AnotherActs(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		a, b := q.pair(locks)
		a.kill()
		q.await(map[bool]time.Duration{true: interval + time.Second, false: 5 * renewal}[locks])
		q.wantActing(b, 5*renewal)
	})
}

func TestLease_KilledAndStartedAgain_ActsAtOnce(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		a := q.start("a", locks)
		q.await(time.Second)
		a.kill()
		q.start("a", locks)
		q.await(time.Second)
	})
}

// The daemon on the standby host has never seen the entry.
func TestLease_Failover_ActsWithinOneSample(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		a := q.start("a", locks)
		q.await(time.Second)
		a.kill()
		q.restart()
		b := q.start("b", locks)
		q.await(interval)
		q.wantActing(b, 5*renewal)
	})
}

func TestLease_Restart_OneOfTwoActsWithinTwoSamples(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		q.pair(locks)
		q.restart()
		time.Sleep(interval + pollInterval) // until both have seen the restart
		q.wantActing(q.await(interval), 5*renewal)
	})
}

func TestLease_HolderHangsWithTheLock_AnotherActsOnceThereIsWork(t *testing.T) {
	t.Parallel()
	simulate(t, 1, func(q *qmgr) {
		a, b := q.pair(true)
		q.with(func() { b.overdue = time.Now() })
		q.wantActing(a, 10*renewal) // a healthy holder keeps the lease
		a.hang()
		q.await(6 * renewal)
		q.with(func() { a.cut = false })
		if a.Confirm(context.Background()) == "" {
			q.t.Error("the daemon that hung still acts")
		}
		time.Sleep(2 * renewal)
		if writes := q.wantActing(b, 5*renewal); writes > 0 {
			q.t.Errorf("%d writes, although the lock has become free", writes)
		}
	})
}

func TestLease_OwnDeadConnectionHasTheLock_Acts(t *testing.T) {
	t.Parallel()
	simulate(t, 1, func(q *qmgr) {
		a := q.start("a", true)
		q.await(time.Second)
		a.hang()
		q.start("a", true)
		q.await(2 * renewal)
	})
}

func TestLease_SlowQueueManager_TheOnlyDaemonActsThroughout(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		a := q.start("a", locks)
		q.await(time.Second)
		for _, slow := range []struct{ latency, sampling time.Duration }{{pollInterval, 2 * interval}, {pollInterval, 10 * renewal}, {45 * time.Second, 0}} {
			q.with(func() { q.latency, q.sampling = slow.latency, slow.sampling })
			q.wantActing(a, 20*renewal)
			if why := a.Confirm(context.Background()); why != "" {
				q.t.Errorf("%+v: %s", slow, why)
			}
		}
	})
}

func TestLease_SlowQueueManager_OneOfTwoActs(t *testing.T) {
	t.Parallel()
	for seed := range uint64(36) {
		simulate(t, seed, func(q *qmgr) {
			q.latency, q.sampling = time.Second<<(seed/3%4), interval*time.Duration(seed/12)*2
			q.start("a", seed%3 > 0)
			q.start("b", seed%3 > 1)
			first := q.await(10 * renewal)
			q.wantActing(first, 10*renewal)
			first.kill()
			q.wantActing(q.await(12*renewal), 5*renewal)
		})
	}
}

func TestLease_FailingSamples_AnotherActs(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		a, b := q.pair(locks)
		q.with(func() { a.failing = true })
		time.Sleep(6 * renewal)
		if why := b.Inactive(); why != "" || a.Confirm(context.Background()) == "" {
			q.t.Errorf("the daemon that can sample: %q; the other: %q", why, a.Inactive())
		}
	})
}

// A new holder acts only on a sample that began after it took the lease. An earlier sample may lack the last
// records of the previous holder.
func TestLease_ActsOnlyAfterASampleOfItsTerm(t *testing.T) {
	t.Parallel()
	simulate(t, 1, func(q *qmgr) {
		q.sampling = 10 * renewal
		a := q.start("a", false)
		time.Sleep(2 * q.sampling)
		if a.Inactive() == "" {
			q.t.Error("the daemon acts before its second sample")
		}
		q.await(q.sampling + renewal)
	})
}

func TestLease_EntryRefused_TheOnlyDaemonActs(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		q.refuses = true
		a := q.start("a", locks)
		q.await(2 * time.Second)
		if locks {
			q.start("b", true)
		}
		q.wantActing(a, 10*renewal)
	})
}

func TestLease_SamplesLackTheEntry_HolderKeepsActing(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		a, b := q.pair(locks)
		q.with(func() { a.unread, b.unread = true, true })
		q.wantActing(a, 10*renewal)
		a.kill()
		q.await(6 * renewal)
	})
}

func TestLease_UnprovenPlatform_WritesNothing(t *testing.T) {
	t.Parallel()
	simulate(t, 1, func(q *qmgr) {
		a := q.start("a", true)
		a.Reconnected("ZOS")
		time.Sleep(10 * renewal)
		q.with(func() {
			if why := a.Inactive(); q.writes > 0 || q.locker != nil || !strings.Contains(why, "z/OS") {
				q.t.Errorf("%d writes; %q", q.writes, why)
			}
		})
	})
}

func TestLease_Holder_NamesOnlyADaemonThatActs(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		a := q.start("a", locks)
		q.await(time.Second)
		observer := &daemon{q: q, locks: locks}
		observer.Lease = New(Options{Owner: "o", Store: observer, Renewal: func() time.Duration { return renewal }})
		for _, want := range []string{"a", "a", ""} {
			observer.sample()
			if want == "" {
				a.kill()
				observer.sample()
			}
			time.Sleep(4 * renewal)
			if host, err := observer.Holder(context.Background()); host != want || err != nil {
				q.t.Errorf("holder %q, want %q: %v", host, want, err)
			}
		}
	})
}

func TestLease_OwnDeadConnectionHasTheLock_WaitsFromTheFirstAttempt(t *testing.T) {
	t.Parallel()
	start := time.Now()
	s := state{identity: identity{owner: "a"}, renewal: renewal, entry: ibmmq.Turn{Owner: "a", Locked: true}}
	for _, step := range []struct {
		after time.Duration
		want  operation
	}{{0, opNone}, {renewal / 4, opNone}, {renewal / 2, opClaim}} {
		now := start.Add(step.after)
		s.recordLockAttempt(now, lockBusy)
		if got := s.nextWaiterOp(now, time.Time{}); got != step.want {
			t.Errorf("after %s: operation %d, want %d", step.after, got, step.want)
		}
	}
}

func TestLease_CopiedFolder_OneActs(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		a := q.start("a", locks)
		q.await(time.Second)
		q.pause(renewal)
		q.startCopy("a", "b", locks)
		for range 3 * renewal / pollInterval {
			if d := q.acting(); locks && d != a {
				q.t.Fatalf("the holder of the lock does not act: %s", a.Inactive())
			}
			time.Sleep(pollInterval)
		}
		first := q.await(time.Second)
		q.wantActing(first, 10*renewal)
		first.kill()
		q.wantActing(q.await(5*renewal), 5*renewal)
	})
}

// A snapshot of a running virtual machine has the same Place as the original, as well as the same token.
func TestLease_CopiedMachine_TheLockDecides(t *testing.T) {
	t.Parallel()
	simulate(t, 1, func(q *qmgr) {
		a := q.start("a", true)
		q.await(time.Second)
		q.start("a", true)
		q.wantActing(a, 30*renewal)
		if writes := q.wantActing(a, 10*renewal); writes > 0 {
			q.t.Errorf("%d writes, although the copy has seen the holder", writes)
		}
	})
}

func TestLease_EntryOfAnEarlierVersionOnThisFolder_ActsAtOnce(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		q.entry = ibmmq.Turn{Owner: "a", Host: "a", Beat: 7, Locked: locks}
		q.start("a", locks)
		q.await(time.Second)
	})
}

func TestLease_Holder_NamesADaemonOnACopy(t *testing.T) {
	inBothLockModes(t, func(q *qmgr, locks bool) {
		q.start("a", locks)
		q.await(time.Second)
		command := &daemon{q: q, locks: locks}
		command.Lease = New(Options{Owner: "a", Place: "b", Store: command})
		if host, err := command.Holder(context.Background()); host != "a" || err != nil {
			q.t.Errorf("holder %q: %v", host, err)
		}
	})
}
