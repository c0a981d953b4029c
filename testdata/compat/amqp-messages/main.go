// Command amqp-messages sends the AMQP messages of a record. record-data runs it:
//
//	amqp-messages URL [QUEUE]
//
// The queue KINDS gets each form of body. REJECTED, AWAY@QM17 and SELECTED get a message with every section,
// and a reader then rejects the one on REJECTED. With QUEUE, it sends nothing, and releases each message of that queue
// for up to five minutes.
package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/Azure/go-amqp"
)

func main() {
	if len(os.Args) != 2 && len(os.Args) != 3 {
		log.Fatal("usage: amqp-messages URL [QUEUE]")
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	conn, err := amqp.Dial(ctx, os.Args[1], nil)
	check(err)
	session, err := conn.NewSession(ctx, nil)
	check(err)
	if len(os.Args) == 3 {
		releaseAll(ctx, session, os.Args[2])
		return
	}
	send := func(address string, messages ...*amqp.Message) {
		sender, err := session.NewSender(ctx, address, nil)
		check(err)
		for _, m := range messages {
			if m.Header == nil {
				m.Header = &amqp.MessageHeader{Durable: true, Priority: 4}
			}
			check(sender.Send(ctx, m, nil))
		}
	}
	send("KINDS", withEverySection(),
		&amqp.Message{Value: "only a text"},
		&amqp.Message{Value: []byte{0, 1, 0xff}, Properties: &amqp.MessageProperties{MessageID: uint64(7), CorrelationID: []byte{0xc0, 0xff, 0xee}}},
		&amqp.Message{Data: [][]byte{{0, 2, 0xfe}}, Properties: &amqp.MessageProperties{MessageID: amqp.UUID{1, 2, 3}, CorrelationID: uint64(8)}},
		&amqp.Message{Data: [][]byte{[]byte(`{"order":1}`)}, Properties: &amqp.MessageProperties{ContentType: new("application/json")}},
		&amqp.Message{Data: [][]byte{[]byte("first"), []byte("second")}},
		&amqp.Message{Sequence: [][]any{{"a", int32(1)}, {true, 2.5}}},
		&amqp.Message{Value: map[string]any{"items": []any{"book", int64(3)}}, Footer: amqp.Annotations{"x-sum": uint32(9)}},
	)
	for _, address := range []string{"REJECTED", "AWAY@QM17", "SELECTED"} {
		send(address, withEverySection())
	}
	receiver, err := session.NewReceiver(ctx, "REJECTED", nil)
	check(err)
	m, err := receiver.Receive(ctx, nil)
	check(err)
	check(receiver.RejectMessage(ctx, m, nil))
	check(conn.Close())
}

func releaseAll(ctx context.Context, session *amqp.Session, queue string) {
	receiver, err := session.NewReceiver(ctx, queue, nil)
	check(err)
	for ctx.Err() == nil {
		m, err := receiver.Receive(ctx, nil)
		check(err)
		check(receiver.ReleaseMessage(ctx, m))
	}
}

// withEverySection returns a message without an expiry, because the tests read it for years.
func withEverySection() *amqp.Message {
	created := time.Date(2027, 1, 3, 9, 1, 44, 0, time.UTC)
	return &amqp.Message{
		Header:      &amqp.MessageHeader{Durable: true, Priority: 7},
		Annotations: amqp.Annotations{"x-opt-jms-msg-type": int8(5), "x-route": []any{"zurich", int32(2)}},
		Properties: &amqp.MessageProperties{
			MessageID: "order-1", To: new("KINDS"), Subject: new("order"), ReplyTo: new("REPLIES"),
			CorrelationID: "a correlation id of more than 24 bytes", ContentType: new("text/plain"), ContentEncoding: new("identity"),
			CreationTime: &created, GroupID: new("cart-9"), GroupSequence: new(uint32(3)), ReplyToGroupID: new("replies-9"),
		},
		ApplicationProperties: map[string]any{
			"string": "grün", "bool": true, "byte": int8(-8), "short": int16(-16), "int": int32(-32), "long": int64(-1 << 40),
			"ubyte": uint8(8), "ushort": uint16(16), "uint": uint32(32), "ulong": uint64(1 << 63), "float": float32(1.5), "double": 2.25,
			"binary": []byte{0, 0xff}, "timestamp": created, "uuid": amqp.UUID{0xab, 0xcd}, "null": nil,
		},
		Value:  "drei Bücher",
		Footer: amqp.Annotations{"x-signature": []byte{0xde, 0xad}},
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
