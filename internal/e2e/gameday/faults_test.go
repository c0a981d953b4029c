package gameday

import (
	"context"
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The steps from which outages are written.

// read gives all readers of the instances a behavior.
func (p *play) read(b *behavior, instances ...*instance) {
	for _, in := range instances {
		p.readSome(b, in.readers)
	}
}

func (p *play) readSome(b *behavior, readers []*reader) {
	p.logger.Info("the reader "+b.name, "qmgr", readers[0].at.name)
	for _, r := range readers {
		if !b.healthy {
			p.ledger.readerFailed(r, b.lingers)
		}
		r.become(p.ctx, b)
	}
}

// fail gives the readers of an instance a behavior for some time, and then repairs them.
func (p *play) fail(in *instance, b *behavior, d time.Duration) {
	p.read(b, in)
	p.wait(d)
	p.read(steady, in)
}

// hang stalls the readers of an instance for some time, and then restarts them.
func (p *play) hang(in *instance, d time.Duration) {
	p.read(stalled, in)
	p.wait(d)
	p.read(dead, in)
	p.read(steady, in)
}

// aside runs a job after the earlier ones of the instance, while the script goes on. A daemon takes
// time to stop, and the script must keep the same times for every contender.
func (in *instance) aside(job func()) {
	before, done := in.lastJob, make(chan struct{})
	in.lastJob = done
	go func() {
		defer close(done)
		if before != nil {
			<-before
		}
		job()
	}()
}

func (p *play) startDaemons(in *instance) {
	if p.contender.rules == nil {
		return
	}
	in.aside(func() {
		for _, h := range in.hosts {
			h.daemon.start(p.ctx, func(ctx context.Context) { p.check(h.runDaemon(ctx, p.dir, p.logger)) })
		}
	})
}

func (p *play) stopDaemons(in *instance) {
	p.ledger.daemonDisturbed()
	in.aside(func() {
		for _, h := range in.hosts {
			h.daemon.stop()
		}
	})
}

// upgrade restarts the daemons of an instance, as a package upgrade does.
func (p *play) upgrade(in *instance) {
	p.stopDaemons(in)
	p.wait(3 * time.Second)
	p.startDaemons(in)
}

// isolate cuts the link between the daemons of an instance and their peers while do runs.
func (p *play) isolate(in *instance, do func()) {
	p.ledger.daemonDisturbed()
	p.lan.setCut(in, true)
	do()
	p.lan.setCut(in, false)
}

// restart stops a queue manager for some time.
func (p *play) restart(m *member, down time.Duration) {
	p.check(m.stop())
	p.wait(down)
	p.check(m.start(p.ctx))
}

// failOver moves a queue manager to its standby host.
func (p *play) failOver(in *instance) {
	p.check(in.stop())
	p.wait(10 * time.Second)
	in.switchHosts()
	p.check(in.start(p.ctx))
}

// loseHost ends an instance with everything on its host, for good.
func (p *play) loseHost(in *instance) {
	in.lost.Store(true)
	p.lan.setCut(in, true)
	p.check(in.stop())
	p.ledger.loseAt(in.name)
	p.read(dead, in)
	in.model.stop()
	p.stopDaemons(in)
}

// disableGet has the first queue of an instance GET-disabled while do runs. The shared queue loses
// the readers of that instance instead.
func (p *play) disableGet(in *instance, do func()) {
	p.ledger.readerFailed(in.readers[0], true)
	if p.contender == sharedQueue {
		p.read(ended, in)
		defer p.read(steady, in)
	}
	p.check(in.run(p.ctx, fmt.Sprintf("ALTER QLOCAL(%s) GET(DISABLED)", p.site.base(0))))
	do()
	p.check(in.run(p.ctx, fmt.Sprintf("ALTER QLOCAL(%s) GET(ENABLED)", p.site.base(0))))
}

// redeploy defines the queues of an instance again, as a deployment does.
func (p *play) redeploy(in *instance) {
	for _, definition := range p.site.definitions(in.priority) {
		p.check(in.run(p.ctx, definition+" REPLACE"))
	}
}

// putLocally calls put n times with the first queue of an instance open for output.
func (p *play) putLocally(in *instance, n int, put func(mqengine.Conn, mqengine.Handle)) {
	home := p.home(in)
	p.check(home.session(p.ctx, "batch", func(conn mqengine.Conn) error {
		h, _, err := conn.Open(p.ctx, mqi.OD{ObjectName: p.site.base(0), ObjectQMgrName: home.name}, mqi.MQOO_OUTPUT)
		for i := 0; i < n && err == nil; i++ {
			put(conn, h)
		}
		return err
	}))
}

// batch puts requests on the first queue of an instance, all at once.
func (p *play) batch(in *instance, n int) {
	p.putLocally(in, n, func(conn mqengine.Conn, h mqengine.Handle) { p.request(p.ctx, conn, h) })
}

// preload puts messages whose waits do not count on the first queue of an instance.
func (p *play) preload(in *instance, n int, correlID mqi.MsgId, body string) {
	p.putLocally(in, n, func(conn mqengine.Conn, h mqengine.Handle) {
		_, err := conn.Put(p.ctx, h, newMessage(correlID, body), mqi.PMO{})
		p.check(err)
	})
}

// silence stops the sender for some time.
func (p *play) silence(d time.Duration) {
	p.sender.silent.Store(true)
	p.wait(d)
	p.sender.silent.Store(false)
}

// peak raises the arrivals to a share of the readers' capacity for some time.
func (p *play) peak(load float64, d time.Duration) {
	p.sender.gap.Store(int64(float64(p.site.every) * p.site.load / load))
	p.wait(d)
	p.sender.gap.Store(int64(p.site.every))
}

// expectNoChange counts every ALTER and every move up to now against the watchdog.
func (p *play) expectNoChange() { p.premature = p.ledger.changes() }
