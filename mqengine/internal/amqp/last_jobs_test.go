package amqp_test

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

func (p *peer) selectingReader(queue, selector string) {
	filter := codec.Map(codec.Symbol("f"), codec.Describe(codec.TypeSelector, codec.String(selector)))
	link := p.attach(codec.Composite(codec.TypeSource, codec.String(queue), nil, nil, nil, nil, nil, nil, filter), nil)
	p.grant(link, 0, 1000, no)
}

// beginClose stops a new session, which has no job.
func (m *member) beginClose(p *peer) {
	channel, handles, coordinator := p.channel, p.handles, p.coordinator
	p.begin(9, wideWindow)
	p.reader("IN")
	settle()
	m.stopHung("IN", 0)
	settle()
	p.channel, p.handles, p.coordinator = channel, handles, coordinator
}

func TestClose_DeliversTheRepliesOfARunningJob(t *testing.T) {
	for name, openReplies := range map[string]func(*peer) (queue string){
		"a selector": func(p *peer) string {
			p.selectingReader("REPLIES", "JMSPriority >= 0")
			return "REPLIES"
		},
		"a temporary queue": func(p *peer) string {
			p.attach(nil, codec.Composite(codec.TypeTarget, nil, nil, nil, nil, yes))
			address := p.last(codec.TypeAttach).Fields().Skip(6).Next().Fields().Next().Text()
			p.reader(address)
			return address
		},
		"a browser": func(p *peer) string {
			p.grant(p.attach(codec.Composite(codec.TypeSource, codec.String("REPLIES"), nil, nil, nil, nil, nil, codec.Symbol("copy")), nil), 0, 9, no)
			return "REPLIES"
		},
	} {
		t.Run(name, func(t *testing.T) {
			onMember(t, func(t *testing.T, m *member) {
				m.mqsc("DEFINE QLOCAL(REPLIES)")
				m.fill("OUT", 1)
				p := m.peer()
				p.reader("OUT")
				p.gets("0")
				m.beginClose(p)
				replies := openReplies(p)
				m.fill("OUT", 1)
				check(m.app(nil).send(replies, durable("reply")))
				p.gets("reply")
				p.answer(1, accepted)
				p.stayOpen(time.Second)
				p.answer(0, accepted)
				p.wantClose()
				m.holds("OUT", "0")
			})
		})
	}
}

func TestClose_FinishesTheJobThatASelectorHasGotMeanwhile(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.mqsc("DEFINE QLOCAL(SELECTED)", "DEFINE QLOCAL(REPLIES)")
		m.fill("OUT", 1)
		p := m.peer()
		p.reader("OUT")
		p.gets("0")
		p.selectingReader("SELECTED", "JMSPriority >= 0")
		p.selectingReader("REPLIES", "JMSCorrelationID = 'mine'")
		m.beginClose(p)
		m.fill("SELECTED", 2)
		p.gets("0")
		p.answer(0, accepted)
		p.stayOpen(time.Second)
		md := mqi.NewMD()
		copy(md.CorrelId[:], "mine")
		must(m.local().Put1(t.Context(), mqi.OD{ObjectName: "REPLIES"}, &local.Message{MD: md, Body: []byte("reply")}, mqi.PMO{}))
		p.gets("reply")
		p.answer(2, accepted)
		p.answer(1, accepted)
		p.wantClose()
		p.gets("")
		m.holds("SELECTED", "1")
	})
}

func TestClose_WaitsOnlyForTheTransactionsThatWereOpen(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p := m.peer()
		sender := p.sender("OUT")
		first := p.declare()
		p.put(sender, first, "first")
		m.beginClose(p)
		p.put(sender, p.declare(), "overlapping")
		p.stayOpen(time.Second)
		p.commit(first)
		p.wantClose()
		m.holds("OUT", "first")
	})
}
