package deadletter_test

import (
	"context"
	"encoding/binary"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/deadletter"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// fixture is a queue manager with a dead-letter queue.
type fixture struct {
	t    *testing.T
	q    *mqengine.QueueManager
	conn local.Conn
	log  []string
}

func newFixture(t *testing.T, commands ...string) *fixture {
	t.Helper()
	q, err := mqengine.NewMemory(t.Context(), "QM1", append([]string{"DEFINE QLOCAL(DEAD)", "DEFINE QLOCAL(APP)"}, commands...)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := q.Close(); err != nil {
			t.Error(err)
		}
	})
	conn, err := q.Connect(t.Context(), api.Appl{Tag: "test"})
	if err != nil {
		t.Fatal(err)
	}
	return &fixture{t: t, q: q, conn: conn}
}

// putDeadLetter puts a message on DEAD with a big-endian header, as another queue manager might.
func (s *fixture) putDeadLetter(body, dest string, reason mqi.Reason) {
	s.t.Helper()
	h := make([]byte, 0, deadletter.HeaderLen)
	long := func(v int32) { h = binary.BigEndian.AppendUint32(h, uint32(v)) }
	field := func(v string, n int) { h = append(h, v+strings.Repeat(" ", n-len(v))...) }
	field("DLH", 4)
	long(1)
	long(int32(reason))
	field(dest, 48)
	field("QM1", 48)
	long(546)
	long(1208)
	field("MQSTR", 8)
	long(7)
	field("QM9", 28)
	field("20260102", 8)
	field("03040506", 8)
	md := mqi.NewMD()
	md.Format, md.Encoding, md.CodedCharSetId = mqi.MQFMT_DEAD_LETTER_HEADER, 273, 819
	md.MsgId, md.CorrelId, md.Persistence, md.Priority = mqi.MsgId{1, 2, 3}, mqi.MsgId{4}, mqi.MQPER_PERSISTENT, 7
	md.ReplyToQ, md.UserIdentifier, md.PutApplName, md.PutApplType = "REPLY", "somebody", "their program", 11
	msg := &local.Message{MD: md, Body: append(h, body...), Props: []mqi.Property{{Name: "colour", Type: 's', Value: []byte("red")}}}
	if _, err := s.conn.Put1(s.t.Context(), mqi.OD{ObjectName: "DEAD"}, msg, mqi.PMO{Options: mqi.MQPMO_SET_ALL_CONTEXT}); err != nil {
		s.t.Fatal(err)
	}
}

func (s *fixture) handle(ctx context.Context, rules string) deadletter.Counts {
	s.t.Helper()
	table, err := deadletter.ParseRules(strings.NewReader(rules))
	if err != nil {
		s.t.Fatal(err)
	}
	h := deadletter.Handler{Conn: s.conn, Queue: "DEAD", Table: table, Log: func(line string) { s.log = append(s.log, line) }}
	counts, err := h.Run(ctx)
	if err != nil {
		s.t.Fatal(err, s.log)
	}
	return counts
}

// A retried message has the descriptor, body and properties that it had before it became a dead letter.
func TestHandler_Retry_RestoresOriginalMessage(t *testing.T) {
	t.Parallel()
	s := newFixture(t)
	s.putDeadLetter("hello", "APP", mqi.MQRC_Q_FULL)
	s.putDeadLetter("other", "APP", mqi.MQRC_PUT_INHIBITED)
	counts := s.handle(t.Context(), "WAIT(NO)\nREASON(MQRC_Q_FULL) ACTION(RETRY)")
	if counts != (deadletter.Counts{Retried: 1, Left: 1}) {
		t.Errorf("%+v: %q", counts, s.log)
	}
	m, err := s.q.Get(t.Context(), "APP")
	if err != nil {
		t.Fatal(err)
	}
	md := m.MD
	if string(m.Body) != "hello" || md.Format != "MQSTR" || md.Encoding != 546 || md.CodedCharSetId != 1208 || md.MsgId != (mqi.MsgId{1, 2, 3}) || md.CorrelId != (mqi.MsgId{4}) ||
		md.Persistence != mqi.MQPER_PERSISTENT || md.Priority != 7 || md.ReplyToQ != "REPLY" || md.UserIdentifier != "somebody" || md.PutApplName != "their program" ||
		md.PutApplType != 11 || len(m.Props) != 1 || string(m.Props[0].Value) != "red" {
		t.Errorf("%q %+v %+v", m.Body, md, m.Props)
	}
}

// A failed attempt leaves the message on the queue. After the last attempt, the next matching rule applies.
func TestHandler_AttemptsFail_NextRule(t *testing.T) {
	t.Parallel()
	s := newFixture(t, "DEFINE QLOCAL(SHUT) PUT(DISABLED)", "DEFINE QLOCAL(ASIDE)")
	s.putDeadLetter("one", "SHUT", mqi.MQRC_PUT_INHIBITED)
	s.putDeadLetter("two", "DEAD", mqi.MQRC_Q_FULL) // a retry to the dead-letter queue itself would loop forever
	if _, err := s.conn.Put1(t.Context(), mqi.OD{ObjectName: "DEAD"}, &local.Message{Body: []byte("no header")}, mqi.PMO{}); err != nil {
		t.Fatal(err)
	}
	counts := s.handle(t.Context(), "WAIT(NO) RETRYINT(1)\nACTION(RETRY) RETRY(2)\nDESTQ(SHUT) ACTION(FWD) FWDQ(ASIDE)")
	if counts != (deadletter.Counts{Forwarded: 1, Left: 2}) {
		t.Errorf("%+v: %q", counts, s.log)
	}
	m, err := s.q.Get(t.Context(), "ASIDE")
	if err != nil {
		t.Fatal(err)
	}
	if h, ok := deadletter.Parse(&m.MD, m.Body); !ok || h.Reason != mqi.MQRC_PUT_INHIBITED || h.DestQ != "SHUT" || h.PutApplName != "QM9" || h.PutTime != "03040506" {
		t.Errorf("forwarded with its header: %v %+v", ok, h)
	}
}

// With WAIT(YES), the handler processes new messages until it is cancelled.
func TestHandler_Waits(t *testing.T) {
	t.Parallel()
	s := newFixture(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	done := make(chan deadletter.Counts)
	go func() { done <- s.handle(ctx, "RETRYINT(3600)\nACTION(FWD) FWDQ(&DESTQ) HEADER(NO)") }()
	other := &fixture{t: t, q: s.q}
	var err error
	if other.conn, err = s.q.Connect(t.Context(), api.Appl{Tag: "other"}); err != nil {
		t.Fatal(err)
	}
	for _, body := range []string{"first", "second"} {
		other.putDeadLetter(body, "APP", mqi.MQRC_Q_FULL)
		if m, err := s.q.Get(t.Context(), "APP"); err != nil || string(m.Body) != body {
			t.Fatalf("%+v, %v", m, err)
		}
	}
	cancel()
	if counts := <-done; counts != (deadletter.Counts{Forwarded: 2}) {
		t.Errorf("%+v", counts)
	}
}

// Survey groups messages by cause, largest group first, and leaves them on the queue.
func TestSurvey(t *testing.T) {
	t.Parallel()
	s := newFixture(t)
	s.putDeadLetter("one", "APP", mqi.MQRC_PUT_INHIBITED)
	s.putDeadLetter("two", "APP", mqi.MQRC_Q_FULL)
	s.putDeadLetter("three", "APP", mqi.MQRC_Q_FULL)
	for range 2 {
		got, err := deadletter.Survey(t.Context(), s.conn, "DEAD", 3)
		want := []deadletter.Group{
			{Reason: mqi.MQRC_Q_FULL, DestQ: "APP", DestQMgr: "QM1", Program: "their program", Count: 2},
			{Reason: mqi.MQRC_PUT_INHIBITED, DestQ: "APP", DestQMgr: "QM1", Program: "their program", Count: 1},
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%+v, %v", got, err)
		}
	}
}
