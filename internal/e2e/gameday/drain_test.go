package gameday

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/ops/drain"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

var drainSeeds = flag.Int("drains", 20, "play so many random drains, from the seed upwards")

// drainRequests sends the requests of situationd drain to the daemon of a host.
type drainRequests struct{ host *host }

func callDrainer[A any](r drainRequests, call func(httpapi.Drainer) (A, error)) (answer A, err error) {
	api := r.host.api.Load()
	if api == nil {
		return answer, apitype.ErrUnavailable
	}
	return call(api)
}

func (r drainRequests) State(ctx context.Context, q apitype.DrainRequest) (apitype.DrainState, error) {
	return callDrainer(r, func(d httpapi.Drainer) (apitype.DrainState, error) { return d.DrainState(ctx, q) })
}

func (r drainRequests) Begin(ctx context.Context, q apitype.DrainRequest) (apitype.DrainState, error) {
	return callDrainer(r, func(d httpapi.Drainer) (apitype.DrainState, error) { return d.BeginDrain(ctx, "anna", q) })
}

func (r drainRequests) Continue(ctx context.Context, q apitype.DrainRequest) (apitype.DrainState, error) {
	return callDrainer(r, func(d httpapi.Drainer) (apitype.DrainState, error) { return d.ContinueDrain(ctx, "anna", q) })
}

func (r drainRequests) Undo(ctx context.Context, q apitype.DrainRequest) (apitype.DrainUndone, error) {
	return callDrainer(r, func(d httpapi.Drainer) (apitype.DrainUndone, error) { return d.UndoDrain(ctx, "anna", q) })
}

func (drainRequests) IsUnreachable(err error) bool { return errors.Is(err, apitype.ErrUnavailable) }

func (p *play) drainCommand(in *instance, timeout time.Duration) *drain.Command {
	progress := func(text string) { p.logger.Info("drain waits", "qmgr", in.name, "for", text) }
	return &drain.Command{Daemon: drainRequests{in.hosts[0]}, Timeout: timeout, Progress: progress}
}

// drain runs situationd drain --yes, and returns nil for exit code 0.
func (p *play) drain(ctx context.Context, in *instance, timeout time.Duration) error {
	c := p.drainCommand(in, timeout)
	if err := c.AwaitStart(ctx); err != nil {
		return err
	}
	if obstacle := c.State.Obstacle(false); obstacle != "" {
		return errors.New(obstacle)
	}
	if err := c.Begin(ctx); err != nil {
		return err
	}
	return c.AwaitSafe(ctx)
}

// powerOff stops the readers, the queue manager and the daemon of an instance.
func (p *play) powerOff(in *instance) {
	p.setReaders(dead, in)
	p.check(in.stop())
	p.stopDaemons(in)
}

// powerOn starts them again, and undoes the drain at once.
func (p *play) powerOn(in *instance) {
	p.check(in.start(p.ctx))
	p.startDaemons(in)
	p.setReaders(steady, in)
	_, err := p.drainCommand(in, 2*time.Minute).Undo(p.ctx)
	p.check(err)
}

// withDrainSite runs a test on a cluster whose members all have the daemon of situationd protect --move. The gateway sends.
func withDrainSite(t *testing.T, s site, seed uint64, test func(*play)) {
	dir := scratch(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		s.watchedGateway = true
		p := newPlay(ctx, t, s, asProtect, dir)
		defer p.close()
		defer cancel()
		p.sender.random = rand.New(rand.NewPCG(seed, 3))
		p.sender.traits = rand.New(rand.NewPCG(seed, 5))
		p.build()
		for _, in := range p.instances {
			p.check(in.run(ctx, "SET AUTHREC OBJTYPE(QMGR) GROUP('sitd') AUTHADD(CHG)"))
			p.setReaders(steady, in)
		}
		p.sender.start(ctx, p.send)
		p.startWatchdogs(rand.New(rand.NewPCG(seed, 1)))
		p.wait(3 * sampleInterval)
		test(p)
	})
}

// sendLocally puts a request each second on the queue manager of an instance, while that runs.
func (p *play) sendLocally(ctx context.Context, in *instance, options int32) {
	calls := context.WithoutCancel(ctx)
	ctx, cancel := in.whileUp(ctx)
	defer cancel()
	_ = in.session(calls, "local", func(conn local.Conn) error { // it ends with its queue manager
		h, _, err := conn.Open(calls, mqi.OD{ObjectName: p.site.queue(0)}, mqi.MQOO_OUTPUT|options)
		for err == nil && pause(ctx, time.Second+7*time.Millisecond) {
			p.request(calls, conn, h)
		}
		return err
	})
}

// unread returns the accepted requests that no reader has got.
func (l *ledger) unread() (list []request) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.requests {
		if l.waits(&l.requests[i]) {
			list = append(list, l.requests[i])
		}
	}
	return list
}

// drainPlan is a random cluster with its faults, and the members that are drained at about the same time.
type drainPlan struct {
	site
	drained     []int // instances
	deadReaders []int
	dyingReader int   // dies just before the drain; -1 for none
	cutOff      []int // the gateway's channels to these instances are stopped
	localSender int   // -1 for none
	localBound  bool
	stagger     time.Duration
}

func drawDrainPlan(seed uint64) drainPlan {
	r := rand.New(rand.NewPCG(seed, 60))
	chance := func(percent int) bool { return r.IntN(100) < percent }
	plan := drainPlan{dyingReader: -1, localSender: -1, stagger: time.Duration(r.IntN(3)*r.IntN(4000)) * time.Millisecond}
	n := 2 + r.IntN(3)
	plan.site = site{
		instances: n, queues: 1 + r.IntN(2), every: time.Duration(200+r.IntN(3000)) * time.Millisecond, load: 0.1,
		publishDelay: time.Duration(r.IntN(6)) * time.Second, split: chance(25), noMonQ: chance(15), alias: chance(10),
	}
	plan.drained = r.Perm(n)[:1+r.IntN(3)/2]
	if !plan.alias && chance(40) { // an alias has no CLWLUSEQ
		plan.localSender = r.IntN(n)
	}
	if chance(35) {
		return plan
	}
	plan.bound = chance(35)
	plan.localBound = chance(20)
	cutOffPercent := []int{0, 50, 100}[r.IntN(3)]
	for i := range n {
		switch {
		case chance(12):
			plan.deadReaders = append(plan.deadReaders, i)
		case chance(12):
			plan.dyingReader = i
		case slices.Contains(plan.drained, i) && chance(80): // the gateway mostly still reaches a drained member
		case chance(cutOffPercent):
			plan.cutOff = append(plan.cutOff, i)
		}
	}
	return plan
}

// isHealthy reports whether every drain must succeed.
func (d *drainPlan) isHealthy() bool {
	hasFault := len(d.deadReaders)+len(d.cutOff) > 0 || d.dyingReader >= 0
	return !hasFault && !d.bound && !d.localBound && len(d.drained) < d.instances
}

// play drains the members, and stops each one for good as soon as its command has ended with 0. It returns the
// commands' errors, and the requests that the stops have stranded.
func (d *drainPlan) play(p *play) (errs []error, stranded []request) {
	if d.bound && len(d.drained) == 1 && d.stagger == 0 { // more often than by chance
		d.drained[0] = p.boundInstance().index
	}
	var local process
	defer local.stop()
	if d.localSender >= 0 {
		options := mqi.MQOO_BIND_NOT_FIXED
		if d.localBound {
			options = mqi.MQOO_BIND_ON_OPEN
		}
		local.start(p.ctx, func(ctx context.Context) { p.sendLocally(ctx, p.instances[d.localSender], options) })
	}
	for _, i := range d.deadReaders {
		p.setReaders(dead, p.instances[i])
	}
	for _, i := range d.cutOff {
		p.check(p.gateway.run(p.ctx, "STOP CHANNEL(TO."+p.instances[i].name+")"))
	}
	p.wait(2 * sampleInterval)
	if d.dyingReader >= 0 {
		p.setReaders(dead, p.instances[d.dyingReader])
	}

	errs = make([]error, len(d.drained))
	var stopped []string
	var mu sync.Mutex
	var drains sync.WaitGroup
	for n, i := range d.drained {
		drains.Go(func() {
			p.wait(time.Duration(n) * d.stagger)
			if errs[n] = p.drain(p.ctx, p.instances[i], time.Minute); errs[n] == nil {
				mu.Lock()
				stopped = append(stopped, p.instances[i].name)
				mu.Unlock()
				p.powerOff(p.instances[i])
			}
		})
	}
	drains.Wait()
	if len(stopped) == 0 {
		return errs, nil
	}
	p.wait(maxWait / 2)
	p.sender.stop()
	local.stop()
	p.wait(2 * maxWait)
	return errs, slices.DeleteFunc(p.ledger.unread(), func(r request) bool { return d.wasStrandedAnyway(p, &r, stopped) })
}

// wasStrandedAnyway reports whether a request would wait without the stops too: a dying reader has backed it out, or its
// sender was cut off from all readers or from the running instance to which it is bound.
func (d *drainPlan) wasStrandedAnyway(p *play, r *request, stopped []string) bool {
	if slices.Contains(stopped, r.to) {
		return false
	}
	if r.backedOut {
		return true
	}
	reachesReader := false
	for i, in := range p.instances {
		isCutOff := slices.Contains(d.cutOff, i)
		if d.bound && isCutOff && r.to == in.name {
			return true
		}
		isRead := !slices.Contains(d.deadReaders, i) && d.dyingReader != i
		reachesReader = reachesReader || isRead && !isCutOff
	}
	return !reachesReader
}

// After exit code 0, stopping strands no request. A healthy cluster always gets 0.
func TestDrain_SafeToStopIsTrue(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	first := testseed.Seed(t)
	for seed := first; seed < first+uint64(*drainSeeds); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			plan := drawDrainPlan(seed)
			withDrainSite(t, plan.site, seed, func(p *play) {
				errs, stranded := plan.play(p)
				p.t.Logf("healthy %v, results %v, plan %+v", plan.isHealthy(), errs, plan)
				if len(stranded) > 0 {
					p.t.Errorf("%d requests are stranded; the first went to %s at %v", len(stranded), stranded[0].to, stranded[0].put)
				}
				if err := errors.Join(errs...); err != nil && plan.isHealthy() {
					p.t.Errorf("a healthy cluster: %v", err)
				}
			})
		})
	}
}

// leversOf returns SUSPEND of an instance, and CLWLPRTY and CLWLUSEQ of its first queue.
func (p *play) leversOf(in *instance) (values string) {
	p.check(in.session(p.ctx, "runmqsc", func(conn local.Conn) error {
		member, err := command(p.ctx, conn, "DISPLAY CLUSQMGR(%s) SUSPEND", in.name)
		if err != nil {
			return err
		}
		queue, err := command(p.ctx, conn, "DISPLAY QLOCAL(%s) CLWLPRTY CLWLUSEQ", p.site.queue(0))
		if err == nil {
			values = member[0].Value("SUSPEND") + " " + queue[0].Value("CLWLPRTY") + " " + queue[0].Value("CLWLUSEQ")
		}
		return err
	}))
	return values
}

// wantRestored fails the test if an instance is suspended or lowered.
func (p *play) wantRestored() {
	for _, in := range p.instances {
		if got := p.leversOf(in); got != "NO 5 QMGR" {
			p.t.Errorf("%s has SUSPEND, CLWLPRTY and CLWLUSEQ %s", in.name, got)
		}
	}
}

// With the defaults, each member is drained as soon as the undo of the one before has ended.
func TestDrain_RollingPatch_IsSilent(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, instances := range []int{2, 4} {
		t.Run(fmt.Sprint(instances, " members"), func(t *testing.T) {
			t.Parallel()
			s := site{instances: instances, publishDelay: 5 * time.Second, every: time.Second / 2, load: 0.2}
			withDrainSite(t, s, 1, func(p *play) {
				var local process
				defer local.stop()
				for _, in := range p.instances {
					local.start(p.ctx, func(ctx context.Context) { p.sendLocally(ctx, in, mqi.MQOO_BIND_NOT_FIXED) })
					p.check(p.drain(p.ctx, in, 10*time.Minute))
					p.powerOff(in)
					p.wait(3 * time.Minute)
					p.powerOn(in)
				}
				p.sender.stop()
				p.wait(maxWait)
				p.wantRestored()
				for i, r := range p.ledger.requests {
					if r.to != "" && (r.reads != 1 || r.read.Sub(r.put) > sampleInterval) {
						p.t.Errorf("request %d was read %d times, after %v", i, r.reads, r.read.Sub(r.put))
					}
				}
				for _, in := range p.watched() {
					if began := in.hosts[0].pager.began; len(began) > 0 {
						p.t.Errorf("%s has sent the alerts %v", in.name, began)
					}
				}
			})
		})
	}
}

// The command or its daemon ends at any moment of a drain. Both a repeated drain and an undo must then work.
func TestDrain_Killed_CanBeContinuedOrUndone(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for n, after := range []time.Duration{400, 700, 1500, 4000, 5900, 6500, 9000} {
		for _, victim := range []string{"command", "daemon"} {
			t.Run(fmt.Sprint(victim, " after ", after*time.Millisecond), func(t *testing.T) {
				t.Parallel()
				withDrainSite(t, site{publishDelay: 5 * time.Second}, 1, func(p *play) {
					in := p.instances[0]
					var command process
					command.start(p.ctx, func(ctx context.Context) { _ = p.drain(ctx, in, time.Minute) })
					p.wait(after * time.Millisecond)
					if victim == "daemon" {
						p.stopDaemons(in)
						p.startDaemons(in)
						p.wait(3 * time.Second)
					}
					command.stop()
					if n%2 == 1 {
						p.check(p.drain(p.ctx, in, time.Minute))
					}
					_, err := p.drainCommand(in, 2*time.Minute).Undo(p.ctx)
					p.check(err)
					p.wait(maxWait)
					p.wantRestored()
				})
			})
		}
	}
}

func TestDrain_Undo_LeavesAQueueWithoutAReaderToItsRule(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	withDrainSite(t, site{}, 1, func(p *play) {
		in := p.instances[0]
		p.check(p.drain(p.ctx, in, time.Minute))
		p.powerOff(in)
		p.wait(time.Minute)
		p.check(in.start(p.ctx))
		p.startDaemons(in)
		undone, err := p.drainCommand(in, 2*time.Minute).Undo(p.ctx)
		if err != nil || strings.Join(undone.Resumed, " ") != "C1" || strings.Join(undone.Lowered, " ") != p.site.queue(0) {
			p.t.Errorf("%+v, %v", undone, err)
		}
		undoneAt := time.Now()
		p.wait(2 * maxWait)
		p.ledger.mu.Lock()
		if slices.ContainsFunc(p.ledger.requests, func(r request) bool { return r.put.After(undoneAt) && r.to == in.name }) {
			p.t.Error("a request went to the instance without a reader")
		}
		p.ledger.mu.Unlock()
		p.setReaders(steady, in)
		p.wait(2 * maxWait)
		p.wantRestored()
	})
}

// The daemon of the standby host knows the drain only from the records in the queue manager.
func TestDrain_Undo_RightAfterAFailover(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	withDrainSite(t, site{standby: true, publishDelay: 2 * time.Second}, 1, func(p *play) {
		in := p.instances[0]
		p.check(p.drain(p.ctx, in, time.Minute))
		p.failOver(in)
		undo := &drain.Command{Daemon: drainRequests{in.hosts[1]}, Timeout: 2 * time.Minute}
		undone, err := undo.Undo(p.ctx)
		if err != nil || strings.Join(undone.Resumed, " ") != "C1" {
			p.t.Errorf("%+v, %v", undone, err)
		}
		p.wait(2 * maxWait)
		p.wantRestored()
	})
}

func TestDrain_SeesLocalSendersWithoutMONQ_AndLowersAfterADeployment(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	withDrainSite(t, site{noMonQ: true, load: 0.001}, 1, func(p *play) {
		in := p.instances[0]
		var local process
		defer local.stop()
		local.start(p.ctx, func(ctx context.Context) { p.sendLocally(ctx, in, mqi.MQOO_BIND_NOT_FIXED) })
		api := in.hosts[0].api.Load()
		_, err := api.Hold("anna", apitype.HoldRequest{Queue: p.site.queue(0)})
		p.check(err)
		if err := p.drain(p.ctx, in, time.Minute); err == nil || !strings.Contains(err.Error(), "from the local application local") {
			p.t.Errorf("while a hold forbids the lowering: %v", err)
		}
		_, err = api.Release("anna", apitype.ReleaseRequest{Queue: p.site.queue(0)})
		p.check(err)
		for range 2 {
			p.check(p.drain(p.ctx, in, time.Minute))
			p.redeploy(in)
			p.wait(sampleInterval)
		}
		_, err = p.drainCommand(in, time.Minute).Undo(p.ctx)
		p.check(err)
		p.wait(maxWait)
		p.wantRestored()
	})
}

func TestDrain_WaitsForABoundLocalSenderWithoutMONQ(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	withDrainSite(t, site{noMonQ: true, load: 0.001}, 1, func(p *play) {
		in := p.instances[0]
		var local process
		defer local.stop()
		local.start(p.ctx, func(ctx context.Context) { p.sendLocally(ctx, in, mqi.MQOO_BIND_ON_OPEN) })
		p.wait(sampleInterval)
		if err := p.drain(p.ctx, in, time.Minute); err == nil || !strings.Contains(err.Error(), "from the local application local") {
			p.t.Errorf("beside a bound sender: %v", err)
		}

		// When it opens the queue again, it is bound to another instance.
		local.stop()
		local.start(p.ctx, func(ctx context.Context) { p.sendLocally(ctx, in, mqi.MQOO_BIND_ON_OPEN) })
		p.check(p.drain(p.ctx, in, time.Minute))
	})
}

// A deployment resets the instance to IBM's defaults, so the daemon wants to prepare it again.
func TestDrain_StoredRule_RaisesNothingBeforeTheUndo(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	withDrainSite(t, site{protected: true}, 1, func(p *play) {
		in := p.instances[0]
		p.check(actions.DrainsOf(in.hosts[0].api.Load().Drainer.(*drain.Drainer).Engine).Announce("anna"))
		p.check(in.run(p.ctx, "SUSPEND QMGR CLUSTER(C1)", "DEFINE QLOCAL("+p.site.queue(0)+") CLUSTER(C1) REPLACE"))
		p.wait(5 * maxWait)
		if got := p.leversOf(in); got != "YES 0 QMGR" {
			p.t.Errorf("during the drain, SUSPEND, CLWLPRTY and CLWLUSEQ are %s", got)
		}
		p.check(p.drain(p.ctx, in, time.Minute))
		p.check(in.run(p.ctx, "RESUME QMGR CLUSTER(C1)"))
		_, err := p.drainCommand(in, time.Minute).Undo(p.ctx)
		p.check(err)
		p.wait(5 * maxWait)
		p.wantRestored()
	})
}

// In a container, MQSC with REPLACE runs at each start of the queue manager.
func TestDrain_StartScript_IsLoweredAgain(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	const prepared = "MONQ(MEDIUM) DEFBIND(NOTFIXED) "
	for name, c := range map[string]struct {
		script                             string
		isLate, wasLowered, isUndoneAtOnce bool
	}{
		"priority":                    {script: prepared + "CLWLPRTY(5)"},
		"defaults":                    {},
		"late priority":               {script: prepared + "CLWLPRTY(5)", isLate: true},
		"late defaults":               {isLate: true},
		"priority, lowered by a rule": {script: prepared + "CLWLPRTY(5)", wasLowered: true},
		"defaults, lowered by a rule": {wasLowered: true},
		"priority, and a prompt undo": {script: prepared + "CLWLPRTY(5)", isUndoneAtOnce: true},
		"defaults, and a prompt undo": {isUndoneAtOnce: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withDrainSite(t, site{protected: true, every: 5 * time.Second, load: 0.01}, 1, func(p *play) {
				in := p.instances[0]
				if c.wasLowered {
					p.setReaders(dead, in)
					p.wait(maxWait)
				}
				p.check(p.drain(p.ctx, in, time.Minute))
				for range 2 {
					p.powerOff(in)
					p.wait(sampleInterval)
					p.check(in.start(p.ctx))
					p.setReaders(steady, in)
					if c.isLate {
						p.startDaemons(in)
						p.wait(maxWait)
					}
					p.check(in.run(p.ctx, "DEFINE QLOCAL("+p.site.queue(0)+") CLUSTER(C1) REPLACE "+c.script))
					if !c.isLate {
						p.startDaemons(in)
					}
					if c.isUndoneAtOnce {
						break
					}
					p.wait(2 * sampleInterval)
					p.wantDrained(in)
				}
				_, err := p.drainCommand(in, time.Minute).Undo(p.ctx)
				p.check(err)
				p.wait(2 * maxWait)
				p.wantRestored()
				p.check(in.run(p.ctx, "DISPLAY QLOCAL("+p.site.queue(0)+") WHERE(DEFBIND EQ NOTFIXED)"))
				engine := in.hosts[0].api.Load().Drainer.(*drain.Drainer).Engine
				if left := engine.Lowered(); len(left) > 0 {
					p.t.Errorf("after the undo, the daemon still lists %+v", left)
				}
			})
		})
	}
}

// wantDrained fails the test unless an instance is suspended and lowered, and its local senders avoid it.
func (p *play) wantDrained(in *instance) {
	began := time.Now()
	var local process
	local.start(p.ctx, func(ctx context.Context) { p.sendLocally(ctx, in, mqi.MQOO_BIND_NOT_FIXED) })
	p.wait(maxWait)
	local.stop()
	if got := p.leversOf(in); got != "YES 0 ANY" {
		p.t.Errorf("during the drain, SUSPEND, CLWLPRTY and CLWLUSEQ are %s", got)
	}
	p.ledger.mu.Lock()
	defer p.ledger.mu.Unlock()
	if slices.ContainsFunc(p.ledger.requests, func(r request) bool { return r.put.After(began) && r.to == in.name }) {
		p.t.Error("a request went to the drained instance")
	}
}
