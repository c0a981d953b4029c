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
	p.logger.Info("readers change", "qmgr", readers[0].at.name, "healthy", b.healthy)
	for _, r := range readers {
		r.become(p.ctx, *b)
	}
}

// fail gives the readers of an instance a behavior for some time, and then repairs them.
func (p *play) fail(in *instance, b behavior, d time.Duration) {
	p.read(&b, in)
	p.wait(d)
	p.read(&steady, in)
}

func (p *play) startDaemons(in *instance) {
	if p.contender.rules == nil {
		return
	}
	for _, h := range in.hosts {
		h.daemon.start(p.ctx, func(ctx context.Context) { p.check(h.runDaemon(ctx, p.dir, p.logger)) })
	}
}

func (p *play) stopDaemons(in *instance) {
	for _, h := range in.hosts {
		h.daemon.stop()
	}
}

// upgrade restarts the daemons of an instance, as a package upgrade does.
func (p *play) upgrade(in *instance) {
	p.stopDaemons(in)
	p.wait(3 * time.Second)
	p.startDaemons(in)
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
	p.read(&dead, in)
	in.model.stop()
	p.stopDaemons(in)
}

// alter changes the first queue of an instance as an administrator would.
func (p *play) alter(in *instance, attributes string) {
	p.check(in.run(p.ctx, fmt.Sprintf("ALTER QLOCAL(%s) %s", p.site.base(0), attributes)))
}

// preload puts messages that are no requests of the play on the first queue of an instance.
func (p *play) preload(in *instance, n int, correlID mqi.MsgId) {
	p.check(in.session(p.ctx, "batch", func(conn mqengine.Conn) error {
		for range n {
			if _, err := conn.Put1(p.ctx, mqi.OD{ObjectName: p.site.base(0)}, newMessage(correlID, "old"), mqi.PMO{}); err != nil {
				return err
			}
		}
		return nil
	}))
}

// silence stops the sender for some time.
func (p *play) silence(d time.Duration) {
	p.sender.stop()
	p.wait(d)
	p.sender.start(p.ctx, p.send)
}

// expectNoChange counts every ALTER and every move up to now against the watchdog.
func (p *play) expectNoChange() { p.premature = p.ledger.changes() }
