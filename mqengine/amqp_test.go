package mqengine

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	goamqp "github.com/Azure/go-amqp"

	"github.com/situationd/situationd/mqengine/store"
	"github.com/situationd/situationd/mqengine/transport"
)

// oneClient is a listener with one connection.
type oneClient struct {
	net.Listener
	conns chan net.Conn
}

func (l oneClient) Accept() (net.Conn, error) {
	if c, ok := <-l.conns; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l oneClient) Close() error { close(l.conns); return nil }

// slowSyncs is a store whose syncs take a second.
type slowSyncs struct{ *store.Memory }

func (s slowSyncs) Apply(u *store.Unit) error {
	if u.Sync {
		time.Sleep(time.Second)
	}
	return s.Memory.Apply(u)
}

// amqpApp is a queue manager with a client of its queue IN.
type amqpApp struct {
	qm     *QueueManager
	disk   *store.Memory
	sender *goamqp.Sender
	reader *goamqp.Receiver
}

func startAMQPApp(t *testing.T, disk *store.Memory) *amqpApp {
	t.Helper()
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	if disk == nil {
		disk = store.NewMemory()
		check(initStore(disk, "QM1"))
		disk = disk.Reopen()
	}
	ctx := t.Context()
	qm, err := Start(ctx, Options{Name: "QM1", Store: slowSyncs{disk}, Network: transport.NewMemory(channelLinks())})
	check(err)
	_, err = qm.Command(ctx, "DEFINE QLOCAL(IN) BOQNAME(ASIDE) REPLACE", "DEFINE QLOCAL(ASIDE) REPLACE")
	check(err)
	client, server := net.Pipe()
	l, served := oneClient{conns: make(chan net.Conn, 1)}, make(chan error)
	l.conns <- server
	go func() { served <- qm.ServeAMQP(context.Background(), l, AMQPOptions{}) }()
	t.Cleanup(func() { check(errors.Join(qm.Close(), <-served)) })
	conn, err := goamqp.NewConn(ctx, client, nil)
	check(err)
	session, err := conn.NewSession(ctx, nil)
	check(err)
	a := &amqpApp{qm: qm, disk: disk}
	a.sender, err = session.NewSender(ctx, "IN", nil)
	check(err)
	a.reader, err = session.NewReceiver(ctx, "IN", &goamqp.ReceiverOptions{SettlementMode: new(goamqp.ReceiverSettleModeSecond)})
	check(err)
	return a
}

func (a *amqpApp) send(t *testing.T, id string) {
	t.Helper()
	msg := &goamqp.Message{Header: &goamqp.MessageHeader{Durable: true}, Properties: &goamqp.MessageProperties{MessageID: id}, Value: id}
	if err := a.sender.Send(t.Context(), msg, nil); err != nil {
		t.Fatal(err)
	}
}

func (a *amqpApp) receive(t *testing.T, id string) *goamqp.Message {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	msg, err := a.reader.Receive(ctx, nil)
	if err != nil || msg.Properties.MessageID != id || msg.Value != id {
		t.Fatalf("got %+v (%v), want %s", msg, err, id)
	}
	return msg
}

func TestAMQP_ConfirmationsSurviveAPowerFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := startAMQPApp(t, nil)
		failPower := func() { a = startAMQPApp(t, a.disk.Clone().Crash(0)) }
		for _, id := range []string{"accepted", "rejected", "an id with more than the 24 bytes of MQ"} {
			a.send(t, id)
		}
		failPower()
		a.receive(t, "accepted")
		failPower()
		a.reader.AcceptMessage(t.Context(), a.receive(t, "accepted"))
		failPower()
		a.reader.RejectMessage(t.Context(), a.receive(t, "rejected"), nil)
		failPower()
		a.receive(t, "an id with more than the 24 bytes of MQ")
		if msg, err := a.qm.Get(t.Context(), "ASIDE"); err != nil || string(msg.Body) != "rejected" {
			t.Errorf("the backout queue has %v (%v)", msg, err)
		}
	})
}

func TestAMQP_ControlledEndWaitsOnlyForBegunWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := startAMQPApp(t, nil)
		a.send(t, "begun")
		a.send(t, "waiting")
		msg := a.receive(t, "begun")
		a.qm.quiesce(0)
		time.Sleep(5 * time.Minute)
		if a.qm.ended() {
			t.Fatal("the queue manager has not waited for the reader")
		}
		a.reader.AcceptMessage(t.Context(), msg)
		time.Sleep(5 * time.Second)
		if !a.qm.ended() {
			t.Fatal("the open links hold up the end")
		}
		<-a.qm.Done()
		if got := startAMQPApp(t, a.disk.Reopen()).receive(t, "waiting"); got.Header.DeliveryCount != 0 {
			t.Error("the next message counts as backed out")
		}
	})
}
