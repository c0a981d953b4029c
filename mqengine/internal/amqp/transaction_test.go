package amqp_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
)

func TestTransaction_CommitsABatchAndNothingElse(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 5)
		p := m.peer()
		tx, other, out := p.declare(), p.declare(), p.sender("OUT")
		p.reader("IN")
		p.put(out, other, "other")
		for i := range uint32(3) {
			p.gets(fmt.Sprint(i))
			p.answer(i, within(tx, accepted))
			p.put(out, tx, fmt.Sprint("r", i))
		}
		m.holds("OUT", "")
		p.commit(tx)
		m.holds("OUT", "r0 r1 r2")
		m.shows("QSTATUS(IN)", "CURDEPTH(1) UNCOM(1)")
		p.rollBack(other)
		m.shows("QSTATUS(OUT)", "CURDEPTH(3) UNCOM(NO)")
		p.commit(other)
		p.wantError(codec.TypeDisposition, codec.UnknownTransaction)
	})
}

// A busy reader's unit of work never empties, and must not look old.
func TestTransaction_UnitIsAsOldAsItsOldestEntry(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 2)
		p := m.peer()
		tx := p.declare()
		p.reader("IN")
		pass(20 * time.Second)
		p.answer(0, within(tx, accepted))
		p.gets("0 1")
		p.commit(tx)
		m.shows("CONN(*)", time.Now().Format(".05)"))
	})
}

func TestTransaction_RefusedPutFailsTheCommit(t *testing.T) {
	for name, spoil := range map[string]func(p *peer, out uint32, tx codec.Value){
		"full queue": func(p *peer, out uint32, tx codec.Value) { p.put(out, tx, "second") },
		"no queue":   func(p *peer, _ uint32, tx codec.Value) { p.put(p.sender("NOWHERE"), tx, "second") },
		"malformed":  func(p *peer, out uint32, tx codec.Value) { p.transfer(out, within(tx, nil), no, []byte{1}) },
		"incomplete": func(p *peer, out uint32, tx codec.Value) { p.transfer(out, within(tx, nil), yes, []byte{0}) },
	} {
		t.Run(name, func(t *testing.T) {
			onMember(t, func(t *testing.T, m *member) {
				m.mqsc("ALTER QLOCAL(OUT) MAXDEPTH(1)")
				m.fill("IN", 1)
				p := m.peer()
				tx, out := p.declare(), p.sender("OUT")
				p.reader("IN")
				p.gets("0")
				p.answer(0, within(tx, accepted))
				p.put(out, tx, "first")
				p.sender("OUT") // the session waits for this open, and then takes the next frames together
				spoil(p, out, tx)
				p.commit(tx)
				p.wantError(codec.TypeDisposition, codec.RolledBack)
				p.gets("0")
				m.shows("QSTATUS(OUT)", "CURDEPTH(0)")
			})
		})
	}
}

// proton enlists without settling, and releases the message after a rollback.
func TestTransaction_ReleaseAfterRollbackCounts(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 1)
		p := m.peer()
		tx, link := p.declare(), p.reader("IN")
		p.gets("0")
		p.grant(link, 1, 0, no)
		p.send(codec.TypeDisposition, yes, codec.Uint(0), nil, no, within(tx, accepted))
		p.rollBack(tx)
		m.holds("IN", "")
		p.answer(0, released)
		m.holds("IN", "0!")
	})
}

func TestTransaction_ForwardsEachMessageOnce(t *testing.T) {
	const messages = 120
	random := testseed.Rand(t)
	for _, readAhead := range []string{"NO", "YES"} {
		onMember(t, func(t *testing.T, m *member) {
			m.mqsc("ALTER QLOCAL(IN) DEFREADA(" + readAhead + ")")
			m.fill("IN", messages)
			for lives := 0; lives < 2000 && len(m.browse("IN")) > 0; lives++ {
				forward(m, random.IntN)
				pass(8 * time.Second)
			}
			var got []string
			for _, msg := range m.browse("OUT") {
				got = append(got, string(msg.Body))
			}
			slices.Sort(got)
			if all := len(got); all != messages || len(slices.Compact(got)) != messages {
				t.Errorf("%d messages were forwarded, want each of %d once", all, messages)
			}
		})
	}
}

// forward moves messages from IN to OUT until chance ends it.
func forward(m *member, random func(int) int) {
	p := m.peer()
	defer p.conn.Close()
	tx, out := p.declare(), p.sender("OUT")
	p.reader("IN")
	for frames := p.all(codec.TypeTransfer); len(frames) > 0; frames = p.all(codec.TypeTransfer) {
		for _, f := range frames {
			p.answer(f.Body.Fields().Skip(1).Uint().N, within(tx, accepted))
			p.put(out, tx, bodyOf(f))
			switch random(20) {
			case 0:
				return
			case 1:
				p.commit(tx)
				return
			case 2:
				m.stopHung("IN", 0)
				p.commit(tx)
				return
			case 3, 4:
				p.rollBack(tx)
				tx = p.declare()
			case 5, 6, 7, 8, 9, 10:
				p.commit(tx)
				tx = p.declare()
			}
		}
	}
	p.commit(tx)
}
