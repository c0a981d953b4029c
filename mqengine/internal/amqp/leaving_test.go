package amqp_test

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
)

func (p *peer) detach(link uint32) {
	p.send(codec.TypeDetach, codec.Uint(link), yes)
	p.last(codec.TypeDetach)
}

func TestLeaving_JobOutlastsItsLink(t *testing.T) {
	keepAlive := func(p *peer, d time.Duration) {
		for range d / (10 * time.Second) {
			p.frame(nil, nil)
			pass(10 * time.Second)
		}
	}
	for name, c := range map[string]struct {
		then func(*member, *peer)
		left string
	}{
		"accepted":    {func(_ *member, p *peer) { keepAlive(p, 50*time.Second); p.answer(3, accepted) }, ""},
		"released":    {func(_ *member, p *peer) { p.answer(3, released) }, "3 "},
		"committed":   {func(_ *member, p *peer) { tx := p.declare(); p.answer(3, within(tx, accepted)); p.commit(tx) }, ""},
		"session end": {func(_ *member, p *peer) { p.send(codec.TypeEnd) }, "3! "},
		"killed":      {func(_ *member, p *peer) { p.conn.Close() }, "3! "},
		"too late":    {func(_ *member, p *peer) { keepAlive(p, time.Minute); p.answer(3, accepted) }, "3! "},
		"stopped": {func(m *member, _ *peer) {
			pass(2 * time.Second)
			m.wantJob("after the detach", 2)
			m.stopHung("IN", time.Second)
		}, "3! "},
		"new receiver": {func(_ *member, p *peer) { p.attach(codec.Composite(codec.TypeSource, codec.String("IN")), nil) }, "3! "},
	} {
		t.Run(name, func(t *testing.T) {
			onMember(t, func(t *testing.T, m *member) {
				p, link := m.tested()
				p.detach(link)
				m.shows("QSTATUS(IN)", "IPPROCS(0) UNCOM(1)")
				m.holds("IN", numbers(4, 11))
				c.then(m, p)
				m.holds("IN", c.left+numbers(4, 11))
				m.shows("QSTATUS(IN)", "UNCOM(NO)")
			})
		})
	}
}

func TestLeaving_PoolFinishesItsJobsAndLeavesNoSuspect(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p, link := m.tested()
		p.answer(4, accepted)
		p.gets("5 6 7")
		p.detach(link)
		p.answer(5, accepted)
		p.answer(3, accepted)
		p.send(codec.TypeClose)
		m.holds("IN", numbers(6, 11))
	})
}

func TestLeaving_PoolThatStopsBehindABacklogLeavesNoSuspect(t *testing.T) {
	for skipsAJob, want := range map[bool]string{false: "5:failed " + numbers(6, 11), true: "3:suspect " + numbers(5, 11)} {
		onMember(t, func(t *testing.T, m *member) {
			p, link := m.tested()
			p.answer(4, accepted)
			if !skipsAJob {
				p.answer(3, accepted)
			}
			settle()
			p.detach(link)
			p.send(codec.TypeClose)
			if got := m.classes(); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestLeaving_PoolKeepsItsJobsWhileItShowsItsSizeAgain(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p, link := m.tested()
		m.fill("IN", 300)
		p.answer(4, accepted)
		p.answer(3, accepted)
		next := uint32(5)
		for pass(time.Millisecond / 2); m.onlyReader().Unit == 4; next++ { // it ends at the drop to one worker
			p.answer(next, accepted)
			pass(time.Millisecond / 2) // too quick to seem like more workers
		}
		p.detach(link)
		m.shows("QSTATUS(IN)", "IPPROCS(0) UNCOM(3)")
		if next < 200 {
			t.Errorf("the pool has dropped after %d jobs", next)
		}
	})
}
