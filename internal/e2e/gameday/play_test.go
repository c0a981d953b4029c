package gameday

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/mqengine/transport"
)

const (
	leadTime  = time.Minute      // of healthy traffic before the outage, and after it
	quietTime = 30 * time.Minute // after which everything must be as it was
)

// instance is a queue manager that has the queues, with its readers and hosts.
type instance struct {
	*member
	readers []*reader // by queue
	hosts   []*host
	model   process
	lost    atomic.Bool
}

// play is one outage with one contender at one phase of its clock.
type play struct {
	t         *testing.T
	ctx       context.Context
	site      site
	contender *contender
	priority  int
	dir       string
	logger    hclog.Logger

	repositories []*member
	gateway      *member
	instances    []*instance
	lan          *lan
	sender       process
	auditor      process    // compares the consoles with the cluster
	order        *rand.Rand // of the sender's queues
	ledger       ledger

	begin     time.Time // of the outage
	premature int       // see expectNoChange
}

// playOnce plays an outage. phase, from 0 to 1, places its begin between two ticks of the contender's clock.
func playOnce(t *testing.T, o *outage, c *contender, phase float64, seed uint64) (res result) {
	dir := scratch(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		p := &play{t: t, ctx: ctx, site: o.site.withDefaults(), contender: c, priority: cmp.Or(c.priority, 5), dir: dir, logger: hclog.NewNullLogger()}
		if *verbose {
			p.logger = hclog.New(&hclog.LoggerOptions{Level: hclog.Debug, Output: os.Stderr, TimeFormat: "04:05.000"})
		}
		p.ledger.logger = p.logger
		defer p.close()
		defer cancel()
		random := rand.New(rand.NewPCG(seed, 1))
		p.order = rand.New(rand.NewPCG(seed, 3))
		p.build()
		p.read(cmp.Or(o.readers, &steady), p.instances...)
		if !o.startsQuiet {
			p.sender.start(ctx, p.send)
		}
		p.wait(time.Duration(random.Int64N(int64(p.site.every))))
		started := time.Now()
		p.startWatchdogs(random)
		if c == byPriority || c == byPut {
			p.auditor.start(ctx, p.audit)
		}
		if o.startsQuiet {
			p.wait(c.warmUp)
		} else if c.warmUp > 0 {
			p.silence(c.warmUp) // requests would only cost time
		}
		p.wait(leadTime)
		if c.interval > 0 {
			sinceTick := (time.Since(started) - clmStartDelay) % c.interval // the delay is one sample of the others
			p.wait(c.interval - sinceTick + time.Duration(phase*float64(c.interval)))
		}
		p.begin = time.Now()
		p.logger.Info("the outage begins")
		o.script(p)
		p.wait(leadTime)
		p.sender.stop()
		res = p.finish()
	})
	return res
}

// scratch returns a folder for the daemons, in memory where Linux offers that: their syncs would
// take most of the real time.
func scratch(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "gameday")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// build starts two full repositories, the sender's gateway and the instances.
func (p *play) build() {
	network := transport.NewMemory(transport.Options{Protocol: transport.ProtocolChannel})
	join := func(name, repository string, commands ...string) *member {
		m, err := newMember(p.ctx, network, name, repository, commands...)
		if err != nil {
			p.t.Fatalf("create %s: %v", name, err)
		}
		return m
	}
	p.repositories = append(p.repositories, join("FR1", "FR2", "ALTER QMGR REPOS(C1)"))
	p.repositories = append(p.repositories, join("FR2", "FR1", "ALTER QMGR REPOS(C1)"))
	p.gateway = join("QM1", "FR1")
	p.lan = &lan{hosts: map[string]*host{}, cut: map[*instance]bool{}}
	grants, err := p.site.authorities()
	p.check(err)
	for n := range p.site.instances {
		in := &instance{member: join(fmt.Sprintf("QM%d", n+2), "FR1", append(p.site.definitions(p.priority), grants...)...)}
		for i := range p.site.queues {
			in.readers = append(in.readers, &reader{at: in, queue: p.site.base(i), ledger: &p.ledger})
		}
		for len(in.hosts) == 0 || p.site.standby && len(in.hosts) < 2 {
			h := &host{at: in, number: len(in.hosts), ledger: &p.ledger, lan: p.lan}
			in.hosts, p.lan.hosts[h.name()+".example"] = append(in.hosts, h), h
		}
		p.instances = append(p.instances, in)
	}
	p.wait(10 * time.Second) // the cluster forms
}

// startWatchdogs starts the contender beside each instance. The first starts at once, so that the
// phase of the outage refers to its clock; the clocks of the others differ by chance.
func (p *play) startWatchdogs(random *rand.Rand) {
	var hosts []*host
	for _, in := range p.instances {
		hosts = append(hosts, in.hosts...)
	}
	start := time.Now()
	for _, in := range p.instances {
		if c := p.contender; c.model != nil {
			in.model.start(p.ctx, func(ctx context.Context) { c.model(ctx, p, in) })
		} else if c.rules != nil {
			rules, err := c.rules(p.site)
			p.check(err)
			for _, h := range in.hosts {
				p.check(h.install(p.dir, rules, hosts))
			}
			p.startDaemons(in)
		}
		p.wait(time.Duration(random.Int64N(int64(sampleInterval))))
	}
	p.wait(time.Until(start.Add(time.Duration(len(p.instances)) * sampleInterval)))
}

func (p *play) close() {
	p.auditor.stop()
	p.sender.stop()
	for _, in := range p.instances {
		in.model.stop()
		p.stopDaemons(in)
		for _, r := range in.readers {
			r.process.stop()
		}
	}
	for _, m := range p.members() {
		p.check(m.stop())
	}
}

func (p *play) members() []*member {
	all := append([]*member(nil), p.repositories...)
	if p.gateway != nil {
		all = append(all, p.gateway)
	}
	for _, in := range p.instances {
		all = append(all, in.member)
	}
	return all
}

// check fails the test on an error of the play itself.
func (p *play) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Error(err)
	}
}

func (p *play) wait(d time.Duration) { time.Sleep(d) }
