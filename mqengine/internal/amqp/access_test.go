package amqp_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	goamqp "github.com/Azure/go-amqp"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/mqi"
)

var detours = []string{
	"DEFINE QLOCAL(SITD.X)", "DEFINE QLOCAL(XMIT) USAGE(XMITQ)", "DEFINE QREMOTE(ANY) RNAME(' ') RQMNAME(' ')",
	"DEFINE QALIAS(TO.ADMIN) TARGET(SYSTEM.ADMIN.COMMAND.QUEUE)", "DEFINE QALIAS(TO.XMIT) TARGET(XMIT)",
	"DEFINE QREMOTE(FAR) RNAME(SITD.X) RQMNAME(QM2)", "DEFINE QALIAS(TO.FAR) TARGET(FAR)",
}

func TestAccess_OnlyApplicationQueues(t *testing.T) {
	onCluster(t, func(t *testing.T, qm1, _ *member) {
		qm1.mqsc(detours...)
		a := qm1.app(nil)
		for _, address := range []string{
			"SYSTEM.ADMIN.COMMAND.QUEUE", "SYSTEM.ADMIN.COMMAND.QUEUE@QM2", "SYSTEM.DEFAULT.MODEL.QUEUE", "SITD.X", "XMIT", "XMIT@QM1", "XMIT@ANY",
			"TO.ADMIN", "TO.XMIT", "FAR", "TO.FAR", "IN@SYSTEM.CLUSTER.TRANSMIT.QUEUE",
		} {
			_, get := a.NewReceiver(t.Context(), address, nil)
			for _, err := range []error{
				get, a.send(address, durable("direct")),
				a.send("", &goamqp.Message{Properties: &goamqp.MessageProperties{To: &address}}),
				a.send("IN", &goamqp.Message{Properties: &goamqp.MessageProperties{ReplyTo: &address}}),
			} {
				wantRefusal(t, fmt.Errorf("%s: %w", address, err), codec.Unauthorized, mqi.MQRC_NOT_AUTHORIZED)
			}
		}

		_, opened, err := qm1.local().Open(t.Context(), mqi.OD{ObjectName: "SYSTEM.DEFAULT.MODEL.QUEUE"}, mqi.MQOO_OUTPUT)
		check(err)
		_, err = a.NewReceiver(t.Context(), opened.ResolvedQName, nil)
		wantRefusal(t, err, codec.Unauthorized, mqi.MQRC_NOT_AUTHORIZED)
		qm1.mqsc("DEFINE QMODEL(LASTING) DEFTYPE(PERMDYN)")
		wantRefusal(t, a.send("LASTING", durable("text")), codec.NotAllowed, mqi.MQRC_Q_TYPE_ERROR)
	})
}

func TestAccess_AnotherMemberChecksAgain(t *testing.T) {
	onCluster(t, func(t *testing.T, qm1, qm2 *member) {
		qm2.mqsc(detours...)
		qm2.mqsc("ALTER QALIAS(TO.ADMIN) CLUSTER(C)")
		pass(time.Second)
		a := qm1.app(nil)
		for _, address := range []string{"TO.ADMIN", "TO.ADMIN@QM2", "XMIT@QM2", "TO.XMIT@QM2", "FAR@QM2"} {
			check(a.send(address, durable("text")))
		}
		check(a.send("IN", &goamqp.Message{Properties: &goamqp.MessageProperties{ReplyTo: new("TO.ADMIN@QM2")}}))
		qm2.shows("QSTATUS(SYSTEM.DEAD.LETTER.QUEUE)", "CURDEPTH(6)")
	})
}

func withLogin(m *member) *member {
	return listen(m.t, m.qm, mqengine.AMQPOptions{CheckPassword: func(_ context.Context, user, password string) bool {
		return user == "shop" && password == "right"
	}})
}

func TestLogin_IsNeeded(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		m = withLogin(m)
		for i, login := range []goamqp.SASLType{nil, goamqp.SASLTypeAnonymous(), goamqp.SASLTypeExternal("shop"), goamqp.SASLTypePlain("shop", "wrong")} {
			if _, err := goamqp.NewConn(t.Context(), m.dial(), &goamqp.ConnOptions{SASLType: login}); err == nil {
				t.Errorf("login %d was admitted", i)
			}
		}
		// A client need not keep to the offered mechanisms, nor stop after a refusal.
		for _, mechanism := range []string{"ANONYMOUS", "EXTERNAL"} {
			b := codec.Frame{Layer: codec.LayerSASL, Body: codec.Composite(codec.TypeSASLInit, codec.Symbol(mechanism))}.Append([]byte(codec.HeaderSASL))
			conn := m.dial()
			must(conn.Write(append(b, codec.HeaderAMQP...)))
			if answer := must(io.ReadAll(conn)); answer[len(answer)-1] != 1 {
				t.Errorf("%s: the answer does not end with a refusal: %q", mechanism, answer)
			}
		}
	})
}

func TestLogin_IsShownAndCarried(t *testing.T) {
	onMember(t, func(t *testing.T, open *member) {
		m := withLogin(open)
		options := &goamqp.ConnOptions{SASLType: goamqp.SASLTypePlain("shop", "right"), ContainerID: "till\x1b[2J\n) USERID(root"}
		a, unchecked := m.app(options), open.app(options)
		a.reader("OUT", nil)
		m.shows("QSTATUS(OUT) TYPE(HANDLE)", "APPLTAG(AMQP till?[2J?] USERID[root) USERID(shop) CONNAME(pipe)")
		for sender, want := range map[*app]string{a: "shop", unchecked: ""} {
			check(sender.send("IN", &goamqp.Message{Properties: &goamqp.MessageProperties{UserID: []byte("root")}}))
			stored, delivered := m.browse("IN")[0].MD.UserIdentifier, a.take("IN").Properties.UserID
			if stored != want || string(delivered) != want {
				t.Errorf("the message is from %q and %q, want %q", stored, delivered, want)
			}
		}
	})
}

func TestLogin_EndsAfterTenSeconds(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		for _, sent := range []string{"A", codec.HeaderSASL} {
			began, conn := time.Now(), m.dial()
			must(io.WriteString(conn, sent))
			must(io.ReadAll(conn))
			if took := time.Since(began); took != 10*time.Second {
				t.Errorf("after %q, the connection lasted %v", sent, took)
			}
		}
	})
}

func TestReader_WithoutAnInstance_LearnsWhoHasOne(t *testing.T) {
	onCluster(t, func(t *testing.T, qm1, _ *member) {
		for queue, advice := range map[string]string{"IN": "connect it to a member that has: QM2", "NOWHERE": "define the queue"} {
			_, err := qm1.app(nil).NewReceiver(t.Context(), queue, nil)
			wantRefusal(t, err, codec.NotFound, mqi.MQRC_UNKNOWN_OBJECT_NAME)
			if !strings.Contains(err.Error(), advice) {
				t.Errorf("%s: got %v, want %q", queue, err, advice)
			}
		}
	})
}
