package amqp_test

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
)

// rush answers the deliveries from first to last, each a millisecond after the one before.
func (p *peer) rush(first, last uint32, state codec.Value) {
	for id := first; id <= last; id++ {
		pass(time.Millisecond)
		p.answer(id, state)
	}
}

// afterQuickBatch returns the transaction of a reader that has just committed the messages 0 to 19.
func (p *peer) afterQuickBatch() (next codec.Value) {
	first, next := p.declare(), p.declare()
	p.reader("IN")
	settle()
	p.rush(0, 19, within(first, accepted))
	p.commit(first)
	return next
}

func TestBatch_ReaderHoldsNoMoreThanItsLastTransaction(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 60)
		p := m.jms()
		p.afterQuickBatch()
		p.gets(numbers(0, 39))
		m.shows("QSTATUS(IN)", "CURDEPTH(20) UNCOM(20)")
		p.conn.Close()
		m.holds("IN", "20! "+numbers(21, 59))
	})
}

func TestBatch_CollectedAnswersCountWhenTheReaderHangs(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 60)
		p := m.jms()
		p.rush(20, 22, within(p.afterQuickBatch(), accepted))
		pass(time.Second)
		m.stopHung("IN", 0)
		m.holds("IN", "20! 21! 22! "+numbers(23, 59))
	})
}

func TestBatch_SlowReaderGetsOneMessage(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 60)
		p := m.jms()
		tx := p.afterQuickBatch()
		p.rush(20, 38, within(tx, accepted))
		p.gets(numbers(0, 39))
		p.answer(39, within(tx, accepted))
		p.commit(tx)
		p.gets("40")
	})
}

func TestBatch_OtherLibrariesGetOneMessage(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 60)
		p := m.peer()
		p.afterQuickBatch()
		p.gets(numbers(0, 20))
	})
}
