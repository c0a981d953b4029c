package amqp_test

import (
	"slices"
	"testing"
	"time"

	goamqp "github.com/Azure/go-amqp"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
)

var deliveryFailed = &goamqp.ModifyMessageOptions{DeliveryFailed: true}

func TestPoison_IsSetAsideAtTheThreshold(t *testing.T) {
	for boqname, want := range map[string]string{"OUT": "OUT", "ALIAS": "OUT", "' '": "DEAD", "MISSING": "DEAD", "FULL": "DEAD", "IN": "DEAD"} {
		onMember(t, func(t *testing.T, m *member) {
			m.mqsc("ALTER QLOCAL(IN) BOTHRESH(3) BOQNAME("+boqname+")", "DEFINE QLOCAL(DEAD)", "ALTER QMGR DEADQ(DEAD)",
				"DEFINE QLOCAL(FULL) MAXDEPTH(0)", "DEFINE QALIAS(ALIAS) TARGET(OUT)")
			a := m.app(nil)
			check(a.send("IN", durable("poison")))
			r := a.reader("IN", nil)
			for count := range uint32(3) {
				msg := a.next(r)
				if msg.Header.DeliveryCount != count {
					t.Errorf("delivery-count is %d, want %d", msg.Header.DeliveryCount, count)
				}
				check(r.ModifyMessage(t.Context(), msg, deliveryFailed))
			}
			m.shows("QSTATUS(IN)", "CURDEPTH(0) UNCOM(NO)")
			if got := a.take(want); got.Value != "poison" {
				t.Errorf("BOQNAME(%s): %s has %q", boqname, want, got.Value)
			}
		})
	}
}

func TestPoison_RejectedIsNeverDropped(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 1)
		a := m.app(nil)
		r := a.reader("IN", nil)
		check(r.RejectMessage(t.Context(), a.next(r), nil))
		again := a.next(r)
		m.mqsc("ALTER QLOCAL(IN) BOQNAME(OUT)")
		check(r.RejectMessage(t.Context(), again, nil))
		m.holds("OUT", "0")
		m.shows("QSTATUS(IN)", "CURDEPTH(0) UNCOM(NO)")
	})
}

func TestPoison_EarlierBackoutsCount(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 2)
		p := m.peer()
		p.reader("IN")
		p.gets("0")
		p.conn.Close()
		m.holds("IN", "0! 1")
		m.mqsc("ALTER QLOCAL(IN) BOTHRESH(1) BOQNAME(OUT)")
		p = m.peer()
		p.reader("IN")
		p.gets("1")
		m.holds("OUT", "0")
	})
}

func TestPoison_PauseGrows(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.mqsc("ALTER QLOCAL(IN) BOQNAME(OUT)") // BOTHRESH(0) sets nothing aside
		m.fill("IN", 1)
		a := m.app(nil)
		r := a.reader("IN", nil)
		var pauses []int64
		for msg := a.next(r); len(pauses) < 8; {
			check(r.ModifyMessage(t.Context(), msg, deliveryFailed))
			began := time.Now()
			msg = a.next(r)
			pauses = append(pauses, time.Since(began).Milliseconds())
		}
		if want := []int64{0, 250, 500, 1000, 2000, 4000, 8000, 8000}; !slices.Equal(pauses, want) {
			t.Errorf("the pauses are %v ms, want %v", pauses, want)
		}
	})
}

func TestPoison_OthersPassAPausedMessage(t *testing.T) {
	for _, c := range []struct {
		outcome codec.Value
		times   uint32
		waiting string
	}{{failed, 2, "0!!"}, {released, 11, "0"}} {
		onMember(t, func(t *testing.T, m *member) {
			m.fill("IN", 2)
			p := m.peer()
			p.reader("IN")
			for id := range c.times {
				p.gets("0")
				p.answer(id, c.outcome)
			}
			p.gets("1")
			p.answer(c.times, accepted)
			m.holds("IN", c.waiting)
			pass(250 * time.Millisecond)
			p.gets("0")
		})
	}
}
