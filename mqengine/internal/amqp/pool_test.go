package amqp_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	goamqp "github.com/Azure/go-amqp"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
)

const jobTime = 50 * time.Millisecond

// numbers returns the bodies from first to last, as holds and gets take them.
func numbers(first, last int) string {
	var list []string
	for i := first; i <= last; i++ {
		list = append(list, fmt.Sprint(i))
	}
	return strings.Join(list, " ")
}

// crew is a program whose workers share one receiver.
type crew struct {
	*app
	done     atomic.Int32
	toFreeze atomic.Int32 // the workers that block in their next job
}

func (m *member) crew(workers int, credit int32) *crew {
	c := &crew{app: m.app(nil)}
	r := c.reader("IN", &goamqp.ReceiverOptions{Credit: credit})
	ctx, cancel := context.WithCancel(m.t.Context())
	var wg sync.WaitGroup
	m.t.Cleanup(func() {
		cancel()
		wg.Wait()
	})
	receiving := make(chan struct{}, 1)
	for range workers {
		wg.Go(func() {
			for {
				receiving <- struct{}{}
				msg, err := r.Receive(ctx, nil)
				<-receiving
				if c.toFreeze.Add(-1) >= 0 {
					<-ctx.Done()
				}
				workFor(jobTime)
				if err != nil || r.AcceptMessage(ctx, msg) != nil {
					return
				}
				c.done.Add(1)
			}
		})
	}
	return c
}

func (m *member) onlyReader() api.ConnectedReader {
	return must(m.local().Readers(m.t.Context(), api.ReadersReq{Queue: "IN"})).Readers[0]
}

// backedOut counts the available messages with a backout.
func (m *member) backedOut() (n int) {
	for _, msg := range m.browse("IN") {
		n += min(int(msg.MD.BackoutCount), 1)
	}
	return n
}

func TestPool_GetsAMessageForEachWorker(t *testing.T) {
	for _, c := range []struct{ workers, credit, least, held int }{{20, 100, 400, 24}, {20, 5, 120, 5}, {20, 1, 25, 1}, {1, 100, 25, 1}} {
		onMember(t, func(t *testing.T, m *member) {
			m.fill("IN", 600)
			pool := m.crew(c.workers, int32(c.credit))
			pass(1500 * time.Millisecond)
			pool.toFreeze.Store(100)
			pass(time.Second)
			if done, held := int(pool.done.Load()), m.onlyReader().Unit; done < c.least || held != c.held {
				t.Errorf("%+v: %d jobs are done, and %d messages held", c, done, held)
			}
			pool.conn.Close()
		})
	}
}

func TestPool_OneHungWorkerShowsAmongBusyOnes(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 400)
		pool := m.crew(4, 100)
		pass(time.Second)
		for range 40 { // a spare message waits for a whole job
			pass(7 * time.Millisecond)
			if job := time.Since(time.UnixMilli(m.onlyReader().JobSince)); job > jobTime+10*time.Millisecond {
				t.Fatalf("a healthy job has %v", job)
			}
		}
		pool.toFreeze.Store(1)
		before := pool.done.Load()
		pass(2500 * time.Millisecond)
		m.wantJob("beside busy workers", 2)
		m.shows("QSTATUS(IN) TYPE(HANDLE)", "HSTATE(INACTIVE)")
		if done := pool.done.Load() - before; done < 140 {
			t.Errorf("the other workers have done %d jobs", done)
		}
		pool.toFreeze.Store(100)
		pass(time.Second)
		held := m.onlyReader().Unit
		m.stopHung("IN", 0)
		if got := m.backedOut(); got != held {
			t.Errorf("%d of %d messages are backed out", got, held)
		}
	})
}

// tested returns a reader that works on message 3, and has got message 4 as a test.
func (m *member) tested() (p *peer, link uint32) {
	m.fill("IN", 12)
	p = m.peer()
	link = p.reader("IN")
	for id := range uint32(3) {
		p.gets(fmt.Sprint(id))
		p.answer(id, accepted)
	}
	p.gets("3 4")
	return p, link
}

func TestPool_TestMessageIsNotBackedOut(t *testing.T) {
	for name, lose := range map[string]func(*member, *peer){
		"killed":  func(_ *member, p *peer) { p.conn.Close() },
		"closed":  func(_ *member, p *peer) { p.send(codec.TypeClose) },
		"stopped": func(m *member, _ *peer) { m.stopHung("IN", 0) },
	} {
		t.Run(name, func(t *testing.T) {
			onMember(t, func(t *testing.T, m *member) {
				p, _ := m.tested()
				lose(m, p)
				m.holds("IN", "3! "+numbers(4, 11))
			})
		})
	}
}

func TestPool_TestMessageHasNoClockUntilItsTurn(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p, _ := m.tested()
		pass(3 * time.Second)
		p.answer(3, accepted)
		pass(time.Second)
		m.wantJob("after the first job", 1)
		p.gets("")
		p.conn.Close()
		m.holds("IN", "4! "+numbers(5, 11))
	})
}

func TestPool_QuickReaderThatHangsHoldsOneMessage(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 200)
		a := m.app(nil)
		r := a.reader("IN", &goamqp.ReceiverOptions{Credit: 100})
		for range 100 {
			check(r.AcceptMessage(t.Context(), a.next(r)))
		}
		m.shows("QSTATUS(IN)", "UNCOM(1)")
	})
}

func TestPool_QpidJMSIsNeverTested(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 12)
		p := m.jms()
		p.reader("IN")
		for id := range uint32(10) {
			p.gets(fmt.Sprint(id))
			p.answer(id, accepted)
		}
	})
}

func TestPool_OversizeTestMessageSparesTheJob(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 4)
		check(m.qm.Put(t.Context(), "IN", make([]byte, 5000)))
		a := m.app(nil)
		r := a.reader("IN", &goamqp.ReceiverOptions{Credit: 100, MaxMessageSize: 1000})
		for range 4 {
			msg := a.next(r)
			pass(jobTime)
			r.AcceptMessage(t.Context(), msg) // the link may end before the last one returns
		}
		m.shows("QSTATUS(IN)", "CURDEPTH(1) UNCOM(NO)")
	})
}
