package amqp_test

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
)

// loggingIn returns a peer that has sent the right password, and nothing more.
func loggingIn(t *testing.T, conn net.Conn) *peer {
	p := &peer{t: t, conn: conn}
	init := codec.Composite(codec.TypeSASLInit, codec.Symbol("PLAIN"), codec.Binary([]byte("\x00shop\x00right")))
	must(p.conn.Write(codec.Frame{Layer: codec.LayerSASL, Body: init}.Append([]byte(codec.HeaderSASL))))
	mechanisms := codec.Frame{Body: codec.Composite(codec.TypeSASLMechanisms, codec.Symbols("PLAIN"))}
	p.skip(codec.HeaderSize + mechanisms.Size())
	return p
}

func (p *peer) skip(n int) { must(io.ReadFull(p.conn, make([]byte, n))) }

func TestLogin_ClientMayRestBeforeItsOpen(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p := loggingIn(t, withLogin(m).dial())
		p.skip(codec.Frame{Body: codec.Composite(codec.TypeSASLOutcome, codec.Ubyte(0))}.Size())
		pass(59 * time.Second)
		must(io.WriteString(p.conn, codec.HeaderAMQP))
		p.skip(codec.HeaderSize)
		go p.listen()
		pass(59 * time.Second)
		p.send(codec.TypeOpen, codec.String("rested"))
		p.begin(0, wideWindow)
		p.put(p.sender("IN"), nil, "first")
		m.holds("IN", "first")
	})
}

func TestLogin_RestEndsWithTheIdleTimeout(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		began := time.Now()
		answer := string(must(io.ReadAll(m.greeted().conn)))
		if took := time.Since(began); took.Truncate(10*time.Second) != time.Minute || !strings.Contains(answer, "jms.awaitClientID=false") {
			t.Errorf("the connection lasted %v, and ended with %q", took, answer)
		}
	})
}

func TestLogin_RestEndsWithTheQueueManager(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		began, p := time.Now(), m.greeted()
		m.qm.Close()
		must(io.ReadAll(p.conn))
		if took := time.Since(began); took > time.Second {
			t.Errorf("the connection lasted %v", took)
		}
	})
}

func TestLogin_RestingConnectionsCount(t *testing.T) {
	slowtest.Mark(t)
	onMember(t, func(t *testing.T, m *member) {
		first := m.greeted()
		for range 4095 {
			m.greeted()
		}
		m.peer().wantError(codec.TypeClose, codec.LimitExceeded)
		go first.listen() // no newcomer has displaced it
		first.send(codec.TypeOpen, codec.String("first"))
		first.last(codec.TypeOpen)
		first.conn.Close()
		pass(2 * time.Second)
		check(m.app(nil).send("IN", durable("text")))
	})
}

// lateCloser is a socket on which a write wins its race with Close.
type lateCloser struct{ net.Conn }

func (c lateCloser) Close() error {
	time.AfterFunc(time.Millisecond, func() { c.Conn.Close() })
	return nil
}

func TestLogin_TimeoutIsNoWrongPassword(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m = listen(t, m.qm, mqengine.AMQPOptions{CheckPassword: func(ctx context.Context, _, _ string) bool {
			<-ctx.Done()
			return false
		}})
		client, server := net.Pipe()
		m.listener.conns <- lateCloser{server}
		if answer := must(io.ReadAll(loggingIn(t, client).conn)); len(answer) > 0 {
			t.Errorf("a login that ran out of time got the outcome %q", answer)
		}
	})
}

func TestLogin_RefusalShowsForFiveMinutes(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m = listen(t, m.qm, mqengine.AMQPOptions{CheckPassword: func(context.Context, string, string) bool { return false }})
		must(io.ReadAll(loggingIn(t, m.dial()).conn))
		m.shows("QMSTATUS", `LSTREFUSED(host "shop" password`)
		pass(5 * time.Minute)
		if line := must(m.qm.Command(t.Context(), "DISPLAY QMSTATUS LSTREFUSED"))[0].Line(); strings.Contains(line, "shop") {
			t.Error(line)
		}
	})
}
