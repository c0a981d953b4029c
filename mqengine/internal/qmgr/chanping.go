package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// pingTimeout is how long PING CHANNEL waits for the other end.
const pingTimeout = 30 * time.Second

// ping tests a channel's partner. It opens its own link and sends only the first frame.
type ping struct {
	ch    *channels
	done  func(*Effects, mqsc.Result) // gets the reply of PING CHANNEL
	name  string
	def   *object.Object
	addrs []string // addresses not yet tried
	link  LinkID
	timer timer
}

// pingChannel starts a PING CHANNEL. It replies at once only if the command is refused.
func (ch *channels) pingChannel(fx *Effects, c *conn, tag uint64, name string) {
	def, _ := ch.senderDefinition(fx.now, name)
	switch {
	case def == nil && (ch.catalog.find(spaceOf(object.SvrConn), name) != nil || ch.catalog.inertNamed("CHANNEL", name, "") != nil):
		c.ok(fx, tag, failed("AMQ9512E", name))
		return
	case def == nil:
		c.ok(fx, tag, failed("AMQ9519E", name))
		return
	}
	if s := ch.senders[name]; s != nil && s.linked() {
		c.ok(fx, tag, failed("AMQ9514E", name))
		return
	}
	ch.startPing(fx, name, def, func(fx *Effects, res mqsc.Result) {
		if !c.ended {
			c.ok(fx, tag, res)
		}
	})
}

// pingSilentPartner finds out whether only the link of a sender is silent.
func (ch *channels) pingSilentPartner(fx *Effects, s *sender) {
	if s.isPinging || ch.quiescing {
		return
	}
	s.isPinging = true
	ch.startPing(fx, s.name, s.def, func(fx *Effects, res mqsc.Result) {
		s.isPinging = false
		if !res.Failed && s.machine.Silent() {
			ch.runSender(fx, s, channel.Kick{})
		}
	})
}

func (ch *channels) startPing(fx *Effects, name string, def *object.Object, done func(*Effects, mqsc.Result)) {
	p := &ping{ch: ch, done: done, name: name, def: def, addrs: object.Addresses(def.Str("CONNAME"))}
	p.timer.handler = p
	ch.timers.set(&p.timer, fx.now.Add(pingTimeout).UnixNano())
	p.dial(ch, fx, "the definition has no CONNAME")
}

// dial tries the next address. If none is left, the ping fails with the reason why.
func (p *ping) dial(ch *channels, fx *Effects, why string) {
	if len(p.addrs) == 0 {
		p.end(ch, fx, failedText("AMQ9558E", "The remote channel '"+p.name+"' is not currently available: "+why+"."))
		return
	}
	ch.lastLink++
	p.link = ch.lastLink
	ch.links[p.link] = p
	fx.Dials = append(fx.Dials, Dial{Link: p.link, Addr: p.addrs[0], CipherSpec: p.def.Str("SSLCIPH")})
	p.addrs = p.addrs[1:]
}

// end closes the link and reports the result.
func (p *ping) end(ch *channels, fx *Effects, res mqsc.Result) {
	ch.timers.stop(&p.timer)
	if _, ok := ch.links[p.link]; ok {
		fx.Closes = append(fx.Closes, p.link)
		delete(ch.links, p.link)
	}
	p.done(fx, res)
}

func (p *ping) timeout(fx *Effects) {
	p.end(p.ch, fx, failedText("AMQ9558E", "The remote channel '"+p.name+"' is not currently available: no answer within "+pingTimeout.String()+"."))
}

func (p *ping) linkUp(ch *channels, fx *Effects, ev LinkUp) {
	if fault := ev.Security.Judge(p.def.Str("SSLCIPH"), p.def.Str("SSLPEER"), true); fault.ID != "" {
		p.end(ch, fx, failedText(fault.ID, "Channel '"+p.name+"' cannot be used: "+fault.Text+"."))
		return
	}
	fx.Frames = append(fx.Frames, FrameOut{Link: p.link, Frame: &channel.Frame{
		Kind: channel.FrameHello, Version: channel.ProtocolVersion, Channel: p.name, Type: p.def.Kind().String(),
		QMgr: ch.catalog.name, QMID: ch.catalog.qmid, Ping: true,
	}})
}

func (p *ping) linkFrame(ch *channels, fx *Effects, f *channel.Frame) {
	for i := range f.Messages {
		fx.dropBody(f.Messages[i].Body)
	}
	if f.Kind == channel.FrameAccept {
		p.end(ch, fx, done("AMQ8020I"))
		return
	}
	p.end(ch, fx, failedText("AMQ9520E", "Channel '"+p.name+"' is not available at the other end: "+f.Reason+"."))
}

func (p *ping) linkDown(ch *channels, fx *Effects, ev LinkDown) {
	p.dial(ch, fx, ev.Reason)
}
