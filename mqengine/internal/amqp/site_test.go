package amqp_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	goamqp "github.com/Azure/go-amqp"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The tests run real queue managers and clients over pipes, on virtual time.

type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
}

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Close() error   { close(l.closed); return nil }
func (l *pipeListener) Addr() net.Addr { return nil }

// member is a queue manager with a listener.
type member struct {
	t        *testing.T
	qm       *mqengine.QueueManager
	listener *pipeListener
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func listen(t *testing.T, qm *mqengine.QueueManager, opt mqengine.AMQPOptions) *member {
	m := &member{t, qm, &pipeListener{make(chan net.Conn), make(chan struct{})}}
	var server sync.WaitGroup
	server.Go(func() { check(qm.ServeAMQP(context.Background(), m.listener, opt)) })
	t.Cleanup(func() {
		qm.Close()
		server.Wait()
	})
	return m
}

// onMember runs a test on a queue manager with the queues IN and OUT.
func onMember(t *testing.T, test func(*testing.T, *member)) {
	synctest.Test(t, func(t *testing.T) {
		qm := must(mqengine.NewMemory(t.Context(), "QM1", "DEFINE QLOCAL(IN)", "DEFINE QLOCAL(OUT)"))
		test(t, listen(t, qm, mqengine.AMQPOptions{}))
	})
}

// onCluster runs a test on two members. Each has a dead-letter queue, and the second has the cluster queue IN.
func onCluster(t *testing.T, test func(t *testing.T, qm1, qm2 *member)) {
	synctest.Test(t, func(t *testing.T) {
		cluster := must(mqengine.NewCluster(t.Context(), "C", "QM1", "QM2"))
		qm1, qm2 := listen(t, cluster.QMgr("QM1"), mqengine.AMQPOptions{}), listen(t, cluster.QMgr("QM2"), mqengine.AMQPOptions{})
		qm1.mqsc("ALTER QMGR DEADQ(SYSTEM.DEAD.LETTER.QUEUE)", "DEFINE QLOCAL(MARK) CLUSTER(C)") // or Settle would not wait for QM1
		qm2.mqsc("ALTER QMGR DEADQ(SYSTEM.DEAD.LETTER.QUEUE)", "DEFINE QLOCAL(IN) CLUSTER(C)")
		check(cluster.Settle(t.Context()))
		test(t, qm1, qm2)
	})
}

// settle lets all work end, including the store's short wait for further commits.
func settle() { pass(20 * time.Millisecond) }

// workFor is like pass, for a goroutine beside the test's own.
func workFor(d time.Duration) { time.Sleep(d) }

// pass advances the virtual clock.
func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (m *member) mqsc(commands ...string) { must(m.qm.Command(m.t.Context(), commands...)) }

func (m *member) fill(queue string, n int) {
	for i := range n {
		check(m.qm.Put(m.t.Context(), queue, fmt.Append(nil, i)))
	}
}

// shows checks that the answer to DISPLAY has each of the words.
func (m *member) shows(what, words string) {
	m.t.Helper()
	settle()
	got := ""
	for _, r := range must(m.qm.Command(m.t.Context(), "DISPLAY "+what+" ALL")) {
		got += r.Line() + "\n"
	}
	for word := range strings.FieldsSeq(words) {
		if !strings.Contains(got, word) {
			m.t.Fatalf("%s lacks %s:\n%s", what, word, got)
		}
	}
}

func (m *member) local() local.Conn {
	return must(m.qm.Connect(m.t.Context(), api.Appl{Tag: "test"}))
}

func (m *member) browse(queue string) (all []*local.Message) {
	settle()
	ctx, conn := m.t.Context(), m.local()
	defer conn.Disconnect(ctx)
	h, _, err := conn.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_BROWSE)
	check(err)
	for {
		msg, err := conn.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: mqi.MQGMO_BROWSE_NEXT, MaxLength: -1})
		if errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) {
			return all
		}
		all = append(all, must(msg, err))
	}
}

// holds checks the bodies of the available messages. Each backout adds an exclamation mark.
func (m *member) holds(queue, want string) {
	m.t.Helper()
	var got []string
	for _, msg := range m.browse(queue) {
		got = append(got, string(msg.Body)+strings.Repeat("!", int(msg.MD.BackoutCount)))
	}
	if strings.Join(got, " ") != want {
		m.t.Fatalf("%s holds %q, want %q", queue, got, want)
	}
}

// stopHung does what the action stop_connection does, and returns the number of stopped readers.
func (m *member) stopHung(queue string, idle time.Duration) (stopped int) {
	conn := m.local()
	for _, r := range must(conn.Readers(m.t.Context(), api.ReadersReq{Queue: queue, Stop: true, Idle: idle.Milliseconds()})).Readers {
		if r.Stopped {
			stopped++
		}
	}
	return stopped
}

func (m *member) dial() net.Conn {
	client, server := net.Pipe()
	m.listener.conns <- server
	m.t.Cleanup(func() { client.Close() })
	return client
}

// app is a program that uses go-amqp.
type app struct {
	*goamqp.Session
	t    *testing.T
	conn *goamqp.Conn
}

func (m *member) app(opt *goamqp.ConnOptions) *app {
	conn := must(goamqp.NewConn(m.t.Context(), m.dial(), opt))
	return &app{must(conn.NewSession(m.t.Context(), nil)), m.t, conn}
}

func (a *app) send(address string, msg *goamqp.Message) error {
	sender, err := a.NewSender(a.t.Context(), address, nil)
	if err != nil {
		return err
	}
	defer sender.Close(a.t.Context())
	return sender.Send(a.t.Context(), msg, nil)
}

func (a *app) reader(address string, opt *goamqp.ReceiverOptions) *goamqp.Receiver {
	return must(a.NewReceiver(a.t.Context(), address, opt))
}

func (a *app) next(r *goamqp.Receiver) *goamqp.Message {
	ctx, cancel := context.WithTimeout(a.t.Context(), 30*time.Second)
	defer cancel()
	return must(r.Receive(ctx, nil))
}

// take receives and accepts one message on a link of its own.
func (a *app) take(address string) *goamqp.Message {
	r := a.reader(address, &goamqp.ReceiverOptions{Credit: -1}) // a prefetched message would stay with the session
	check(r.IssueCredit(1))
	msg := a.next(r)
	check(r.AcceptMessage(a.t.Context(), msg))
	check(r.Close(a.t.Context()))
	return msg
}

func durable(text string) *goamqp.Message {
	return &goamqp.Message{Header: &goamqp.MessageHeader{Durable: true}, Value: text}
}

func wantRefusal(t *testing.T, err error, condition codec.Condition, reason mqi.Reason) {
	t.Helper()
	e, ok := errors.AsType[*goamqp.Error](err)
	if !ok || string(e.Condition) != string(condition) || !strings.Contains(e.Description, reason.Error()) {
		t.Errorf("got %v, want %s with %v", err, condition, reason.Error())
	}
}
