package amqp_test

import (
	"strings"
	"testing"

	goamqp "github.com/Azure/go-amqp"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// goneAddress returns the address of a temporary queue that its client has closed.
func (a *app) goneAddress() string {
	r := a.reader("", &goamqp.ReceiverOptions{DynamicAddress: true})
	check(r.Close(a.t.Context()))
	return r.Address()
}

func TestLateReply_CommitsOnTheRequestersMember(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m.fill("IN", 1)
		a, p := m.app(nil), m.peer()
		temporary := a.reader("", &goamqp.ReceiverOptions{DynamicAddress: true})
		tx, early := p.declare(), p.sender(temporary.Address())
		p.reader("IN")
		p.gets("0")
		check(temporary.Close(t.Context()))
		name, _, _ := strings.Cut(temporary.Address(), "@")
		for _, link := range []uint32{early, p.sender(temporary.Address()), p.sender(name)} {
			p.put(link, tx, "late")
		}
		p.put(p.sender("OUT"), tx, "result")
		p.answer(0, within(tx, accepted))
		p.commit(tx)
		m.holds("OUT", "result")
		m.shows("QSTATUS(IN)", "CURDEPTH(0) UNCOM(NO)")

		check(a.send("", &goamqp.Message{Properties: &goamqp.MessageProperties{To: new(temporary.Address())}}))
		must(m.local().Put1(t.Context(), mqi.OD{ObjectName: name}, &local.Message{MD: mqi.NewMD()}, mqi.PMO{}))
		m.shows("QMSTATUS", "LATEMSGS(5)")

		_, err := a.NewReceiver(t.Context(), temporary.Address(), nil)
		wantRefusal(t, err, codec.NotFound, mqi.MQRC_UNKNOWN_OBJECT_NAME)
	})
}

func TestLateReply_IsDiscardedBehindAChannel(t *testing.T) {
	onCluster(t, func(t *testing.T, qm1, qm2 *member) {
		qm1.mqsc("DEFINE QLOCAL(SMALL)", "DEFINE QLOCAL(LARGE)", "DEFINE QLOCAL(INBOX)")
		check(qm1.qm.Put(t.Context(), "SMALL", make([]byte, 1<<10)))
		check(qm1.qm.Put(t.Context(), "LARGE", make([]byte, 1<<20)))
		qm1.mqsc("ALTER QMGR CUSTOM('NPMEMORY(1)')") // the full budget must not pause the channel at a late reply
		server := qm2.app(nil)
		check(server.send(qm1.app(nil).goneAddress(), durable("late")))
		check(server.send("INBOX@QM1", durable("order")))
		qm1.app(nil).take("INBOX")
		qm1.holds("SYSTEM.DEAD.LETTER.QUEUE", "")
		qm1.shows("QMSTATUS", "LATEMSGS(1) NPMQ(LARGE)")
		qm2.shows("QMSTATUS", "LATEMSGS(0)")
	})
}

func TestLateReply_IncludesReports(t *testing.T) {
	onCluster(t, func(t *testing.T, _, m *member) {
		md := mqi.NewMD()
		md.Report = mqi.MQRO_COA
		md.ReplyToQ, md.ReplyToQMgr, _ = strings.Cut(m.app(nil).goneAddress(), "@")
		must(m.local().Put1(t.Context(), mqi.OD{ObjectName: "IN"}, &local.Message{MD: md}, mqi.PMO{}))
		m.holds("SYSTEM.DEAD.LETTER.QUEUE", "")
		m.shows("QMSTATUS", "LATEMSGS(1)")
	})
}

func TestLateReply_OtherFailuresDiscardNothing(t *testing.T) {
	onCluster(t, func(t *testing.T, qm1, qm2 *member) {
		qm1.mqsc("DEFINE QLOCAL(AMQ.AMQP.SMALL) MAXMSGL(1)")
		here, there := qm1.app(nil), qm2.app(nil)
		wantRefusal(t, here.send("AMQ.AMQP.SMALL@QM1", durable("text")), codec.MessageSizeExceeded, mqi.MQRC_MSG_TOO_BIG_FOR_Q)
		wantRefusal(t, here.send("AMQ.OTHER@QM1", durable("text")), codec.NotFound, mqi.MQRC_UNKNOWN_OBJECT_NAME)
		if here.send("AMQ.AMQP.ANY@NOWHERE", durable("text")) == nil {
			t.Error("a message for an unknown queue manager was accepted")
		}
		check(there.send("AMQ.AMQP.SMALL@QM1", durable("text")))
		check(there.send("AMQ.OTHER@QM1", durable("text")))
		qm1.shows("QSTATUS(SYSTEM.DEAD.LETTER.QUEUE)", "CURDEPTH(2)")
		qm1.shows("QMSTATUS", "LATEMSGS(0)")
	})
}
