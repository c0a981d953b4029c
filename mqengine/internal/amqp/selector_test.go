package amqp_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	goamqp "github.com/Azure/go-amqp"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

func TestSelector_FindsTheFieldsOfJMS(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		a := withLogin(m).app(&goamqp.ConnOptions{SASLType: goamqp.SASLTypePlain("shop", "right")})
		check(a.send("IN", &goamqp.Message{Value: "returned"}))
		p := m.peer()
		link := p.attach(codec.Composite(codec.TypeSource, codec.String("IN")), nil)
		p.grant(link, 0, 1, no)
		p.gets("returned")
		p.answer(0, failed)
		check(a.send("IN", &goamqp.Message{Value: "second", Properties: &goamqp.MessageProperties{GroupSequence: new(uint32(2))}}))
		check(m.app(nil).send("IN", &goamqp.Message{Value: "brief", Header: &goamqp.MessageHeader{Priority: 4, TTL: time.Minute}}))
		md := mqi.NewMD()
		copy(md.CorrelId[:], "order-42") // as REST puts it
		must(m.local().Put1(t.Context(), mqi.OD{ObjectName: "IN"}, &local.Message{MD: md, Body: []byte("reply")}, mqi.PMO{Options: mqi.MQPMO_NO_CONTEXT}))

		now := time.Now().UnixMilli()
		for _, c := range []struct{ selector, want string }{
			{"JMSCorrelationID = 'order-42'", "reply"},
			{"'order-42' = JMSCorrelationID", "reply"},
			{fmt.Sprintf("JMSCorrelationID = 'ID:%x'", md.CorrelId[:]), "reply"},
			{"JMSCorrelationID IN ('a', 'order-42') AND JMSCorrelationID LIKE 'order-%'", "reply"},
			{"JMSCorrelationID <> 'order-42' OR JMSCorrelationID IN ('order-4', '')", ""},
			{"JMSXDeliveryCount = 2 AND JMSRedelivered", "returned"},
			{"JMSXDeliveryCount = 1 AND NOT JMSRedelivered", "second brief reply"},
			{"JMSXGroupSeq = 2", "second"},
			{"JMSXUserID = 'shop'", "returned second"},
			{"JMSExpiration = 0", "returned second reply"},
			{"JMSDeliveryTime = JMSTimestamp AND JMSXGroupSeq = 2", "second"},
			{fmt.Sprintf("JMSExpiration BETWEEN %d AND %d", now+59_000, now+60_000), "brief"},
		} {
			t.Log(c.selector)
			filter := codec.Map(codec.Symbol("f"), codec.Describe(codec.TypeSelector, codec.String(c.selector)))
			link := p.attach(codec.Composite(codec.TypeSource, codec.String("IN"), nil, nil, nil, nil, nil, codec.Symbol("copy"), filter), nil)
			p.grant(link, 0, 10, yes)
			p.gets(c.want)
		}
	})
}

func TestSelector_ErrorNamesTheLimitOrThePlace(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		a := m.app(nil)
		for want, selector := range map[string]string{
			"has 10241 bytes, and the limit is 10240": strings.Repeat("x", 10241),
			"deeper than 200":                         strings.Repeat("(", 201),
			"at character 4":                          "n =",
		} {
			_, err := a.NewReceiver(t.Context(), "IN", &goamqp.ReceiverOptions{Filters: []goamqp.LinkFilter{goamqp.NewSelectorFilter(selector)}})
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	})
}
