package amqp_test

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
)

// stayOpen sends heartbeats for a time, and checks that neither the connection nor a session ends.
func (p *peer) stayOpen(d time.Duration) {
	p.t.Helper()
	const every = 20 * time.Second
	for ; d > 0; d -= every {
		p.frame(nil, nil)
		pass(min(d, every))
	}
	if len(p.all(codec.TypeClose))+len(p.all(codec.TypeEnd)) > 0 {
		p.t.Fatal("the client has learnt of the stop too early")
	}
}

func (p *peer) wantClose() {
	p.t.Helper()
	p.wantError(codec.TypeClose, codec.ConnectionForced)
	if len(p.all(codec.TypeEnd)) > 0 {
		p.t.Fatal("a session has ended alone")
	}
}

// beginJob makes the first session work on a message of IN, and returns its transaction.
func (m *member) beginJob(p *peer) codec.Value {
	m.fill("IN", 1)
	tx := p.declare()
	p.reader("IN")
	p.gets("0")
	p.answer(0, within(tx, accepted))
	settle()
	return tx
}

func TestStop_ReachesAClientAfterItsJob(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p := m.peer()
		tx := m.beginJob(p)
		m.stopHung("IN", 0)
		m.holds("IN", "0!")
		p.stayOpen(4 * time.Minute)
		p.commit(tx)
		p.wantClose()
		if len(p.all(codec.TypeDisposition)) > 0 {
			t.Error("the commit has an answer")
		}
		m.holds("IN", "0!")
	})
}

func TestStop_ReachesAWaitingBatchAfterFiveMinutes(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p := m.peer()
		m.beginJob(p)
		m.stopHung("IN", 0)
		p.stayOpen(5*time.Minute - time.Second)
		pass(time.Second)
		p.wantClose()
	})
}

func TestStop_WaitsForAJobWithoutTransactionOnlyInQpidJMS(t *testing.T) {
	for product, waits := range map[string]bool{"QpidJMS": true, "rhea": false} {
		onMember(t, func(t *testing.T, m *member) {
			p := m.greeted()
			go p.listen()
			properties := codec.Map(codec.Symbol("product"), codec.String(product))
			p.send(codec.TypeOpen, codec.String("peer"), nil, nil, nil, nil, nil, nil, nil, nil, properties)
			p.begin(0, wideWindow)
			m.fill("IN", 1)
			p.reader("IN")
			p.gets("0")
			m.stopHung("IN", 0)
			if waits {
				p.stayOpen(time.Minute)
				p.answer(0, accepted)
			}
			p.wantClose()
			m.holds("IN", "0!")
		})
	}
}

func TestStop_SparesIdleSessionsUntilTheJobEnds(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p := m.peer()
		tx := m.beginJob(p) // a get now waits, as for an idle reader
		coordinator := p.coordinator
		p.begin(1, wideWindow)
		p.reader("IN")
		pass(9 * time.Second)
		if m.stopHung("IN", 10*time.Second) != 0 {
			t.Fatal("a short job was stopped")
		}
		pass(2 * time.Second)
		if n := m.stopHung("IN", 10*time.Second); n != 1 {
			t.Fatalf("%d readers were stopped, want only the hung one", n)
		}
		p.stayOpen(3 * time.Second)
		p.gets("") // the message waits for a move
		p.stayOpen(time.Second)
		p.gets("0")
		p.answer(0, accepted)
		p.channel, p.coordinator = 0, coordinator
		p.commit(tx)
		p.wantClose()
		m.holds("IN", "")
	})
}

func TestStop_WaitsForTheJobsOfOtherSessions(t *testing.T) {
	for finishes, left := range map[bool]string{true: "0", false: "0! 0"} {
		onMember(t, func(t *testing.T, m *member) {
			m.fill("OUT", 1)
			p := m.peer()
			p.reader("IN")
			p.begin(2, wideWindow)
			p.reader("OUT")
			p.gets("0")
			p.begin(1, wideWindow)
			p.reader("OUT") // an idle one
			p.channel = 2
			settle()
			m.stopHung("IN", 0)
			settle()
			m.fill("OUT", 1)
			p.stayOpen(59 * time.Second)
			if finishes {
				p.answer(0, accepted)
			} else {
				pass(time.Second)
			}
			p.wantClose()
			p.gets("") // no further job begins
			m.holds("OUT", left)
		})
	}
}

func TestStop_TimesTheOtherJobsFromTheCommit(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p := m.peer()
		tx := m.beginJob(p)
		coordinator := p.coordinator
		m.fill("OUT", 1)
		p.begin(1, wideWindow)
		p.reader("OUT")
		p.gets("0")
		m.stopHung("IN", 0)
		p.stayOpen(2 * time.Minute)
		p.channel, p.coordinator = 0, coordinator
		p.commit(tx)
		p.stayOpen(59 * time.Second)
		pass(time.Second)
		p.wantClose()
	})
}

func TestStop_AnswersDrainsWhileAnotherSessionWorks(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p := m.peer()
		m.beginJob(p)
		reader := p.handles - 1
		m.fill("OUT", 1)
		p.begin(1, wideWindow)
		p.reader("OUT")
		p.gets("0")
		m.stopHung("IN", 0)
		p.all(codec.TypeFlow)
		p.channel = 0
		p.grant(reader, 1, 9, yes)
		answer := p.last(codec.TypeFlow).Fields().Skip(5)
		if count, credit := answer.Next(), answer.Next(); string(count) != string(codec.Uint(10)) || string(credit) != string(codec.Uint(0)) {
			t.Errorf("the drain's answer has the count %x and the credit %x", count, credit)
		}
		p.stayOpen(59 * time.Second)
		pass(time.Second)
		p.wantClose()
	})
}

func TestStop_AnswersTheClientsOwnEnd(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p := m.peer()
		m.beginJob(p)
		m.stopHung("IN", 0)
		settle()
		p.send(codec.TypeEnd)
		p.wantError(codec.TypeEnd, codec.DetachForced)
		p.wantClose()
	})
}

func TestStop_LeavesAnotherQueuesPrefetchedMessageUnmarked(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p := m.peer()
		m.beginJob(p)
		p.reader("OUT")
		m.fill("OUT", 1)
		p.gets("0")
		m.stopHung("IN", 0)
		m.holds("OUT", "0")
	})
}
