package amqp_test

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	goamqp "github.com/Azure/go-amqp"

	"github.com/situationd/situationd/internal/util/caller/callertest"
	"github.com/situationd/situationd/mqengine"
)

func (m *member) dialFromOtherHost() net.Conn {
	client, server := net.Pipe()
	m.listener.conns <- callertest.FromOtherHost(server)
	m.t.Cleanup(func() { client.Close() })
	return client
}

// sessionError returns the text of the error that keeps a client from a session, or "".
func sessionError(t *testing.T, socket net.Conn, login goamqp.SASLType) string {
	conn, err := goamqp.NewConn(t.Context(), socket, &goamqp.ConnOptions{SASLType: login})
	if err != nil {
		return err.Error()
	}
	defer conn.Close()
	if _, err := conn.NewSession(t.Context(), nil); err != nil {
		return err.Error()
	}
	return ""
}

func TestOtherHost_NeedsTLSAndALogin(t *testing.T) {
	isRight := func(_ context.Context, _, password string) bool { return password == "right" }
	password := goamqp.SASLTypePlain("shop", "right")
	for i, c := range []struct {
		opt   mqengine.AMQPOptions
		login goamqp.SASLType
		want  string
	}{
		{mqengine.AMQPOptions{}, nil, "tls: off"},
		{mqengine.AMQPOptions{TLSOff: true}, nil, "needs a login"},
		{mqengine.AMQPOptions{CheckPassword: isRight}, goamqp.SASLTypeAnonymous(), "tls: off"},
		{mqengine.AMQPOptions{CheckPassword: isRight}, password, "no supported auth mechanism"}, // so the password is not sent
		{mqengine.AMQPOptions{CheckPassword: isRight, TLSOff: true}, password, ""},
	} {
		onMember(t, func(t *testing.T, m *member) {
			m = listen(t, m.qm, c.opt)
			if got := sessionError(t, m.dialFromOtherHost(), c.login); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
				t.Errorf("%d: %q, want %q", i, got, c.want)
			}
			if c.want != "" {
				m.shows("QMSTATUS", "LSTREFUSED(host another needs")
			}
		})
	}
}

func TestOtherHost_CannotInsistOnItsPassword(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m = withLogin(m)
		must(io.ReadAll(loggingIn(t, m.dialFromOtherHost()).conn))
		m.shows("QMSTATUS", "LSTREFUSED(host tls_server_config")
	})
}

func TestOtherUser_NeedsALogin(t *testing.T) {
	t.Parallel()
	dialer := callertest.DialerOf(t, callertest.Nobody)
	qm := must(mqengine.NewMemory(t.Context(), "QM1"))
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	served := make(chan error)
	go func() { served <- qm.ServeAMQP(t.Context(), l, mqengine.AMQPOptions{}) }()
	for _, login := range []goamqp.SASLType{nil, goamqp.SASLTypePlain("root", "any")} {
		if got := sessionError(t, must(dialer.Dial("tcp", l.Addr().String())), login); !strings.Contains(got, "may not open qm.sock") {
			t.Errorf("the user nobody gets %q", got)
		}
	}
	qm.Close()
	check(<-served)
}

func TestRevokedLogin_EndsTheConnectionAndFreesItsMessage(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		var isRevoked atomic.Bool
		m = listen(t, m.qm, mqengine.AMQPOptions{
			CheckPassword: func(context.Context, string, string) bool { return true },
			IsRevoked: func(_ context.Context, user, password string, _ *tls.ConnectionState) bool {
				return isRevoked.Load() && user == "shop" && password == "old"
			},
		})
		m.fill("IN", 1)
		other := m.app(&goamqp.ConnOptions{SASLType: goamqp.SASLTypePlain("shop", "new")})
		reader := m.app(&goamqp.ConnOptions{SASLType: goamqp.SASLTypePlain("shop", "old")}).reader("IN", nil)
		must(reader.Receive(t.Context(), nil))
		isRevoked.Store(true)
		pass(3 * time.Second)
		m.holds("IN", "0!")
		if _, err := reader.Receive(t.Context(), nil); err == nil || !strings.Contains(err.Error(), "password was replaced") {
			t.Errorf("the reader gets %v", err)
		}
		check(other.send("OUT", durable("text")))
	})
}

// Qpid JMS gives up after amqp:unauthorized-access, but reconnects after a closed connection.
func TestUncheckedUser_IsNotRefused(t *testing.T) {
	dialer := callertest.UncheckableDialer(t)
	qm := must(mqengine.NewMemory(t.Context(), "QM1"))
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	served := make(chan error)
	go func() { served <- qm.ServeAMQP(t.Context(), l, mqengine.AMQPOptions{}) }()
	if got := sessionError(t, must(dialer.Dial("tcp", l.Addr().String())), nil); got == "" || strings.Contains(got, "amqp:") {
		t.Errorf("the client gets %q", got)
	}
	qm.Close()
	check(<-served)
}
