package conntest

import (
	"bytes"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// testGroups checks that persistent and nonpersistent messages are segmented and reassembled, and that an
// incomplete group is detected.
func testGroups(t *testing.T, connect func() local.Conn) {
	c := connect()
	Command(t, c, "DEFINE QLOCAL(Q) MAXMSGL(1000)")
	h := Open(t, c, "Q", OutputAndInput)
	long := strings.Repeat("segmented ", 250)
	for _, persistence := range []int32{mqi.MQPER_NOT_PERSISTENT, mqi.MQPER_PERSISTENT} {
		msg := Message(long)
		msg.MD.Persistence, msg.MD.MsgFlags = persistence, mqi.MQMF_SEGMENTATION_ALLOWED
		PutMessage(t, c, h, msg, 0)
		if depth := Depth(t, c, "Q"); depth != 3 {
			t.Errorf("%d segments, want 3", depth)
		}
		WantGet(t, c, h, long, mqi.MQGMO_COMPLETE_MSG)
	}
	group := Message("first")
	group.MD.MsgFlags = mqi.MQMF_MSG_IN_GROUP
	res, err := c.Put(Context(t), h, group, mqi.PMO{Options: mqi.MQPMO_LOGICAL_ORDER})
	if err != nil || res.GroupId.IsZero() || res.MsgSeqNumber != 1 {
		t.Fatalf("%+v, %v", res, err)
	}
	res, err = c.Put(Context(t), h, Message("outside"), mqi.PMO{})
	if mqi.ReasonOf(err) != mqi.MQRC_INCOMPLETE_GROUP || res.MsgId.IsZero() {
		t.Errorf("a put that leaves a group: %+v, %v", res, err)
	}
	if _, reason := Get(t, c, h, mqi.MQGMO_ALL_MSGS_AVAILABLE|mqi.MQGMO_LOGICAL_ORDER); reason != mqi.MQRC_NONE {
		t.Errorf("the message outside: %v", reason)
	}
	if _, reason := Get(t, c, h, mqi.MQGMO_ALL_MSGS_AVAILABLE); reason != mqi.MQRC_NO_MSG_AVAILABLE {
		t.Errorf("half a group: %v", reason)
	}
}

// testSelection checks that a selection string given at MQOPEN applies to the handle's gets.
func testSelection(t *testing.T, connect func() local.Conn) {
	c := connect()
	Command(t, c, "DEFINE QLOCAL(Q)")
	od := mqi.OD{ObjectName: "Q", SelectionString: "colour = 'red' AND Root.MQMD.Format = 'MQSTR'"}
	red, _, err := c.Open(Context(t), od, mqi.MQOO_INPUT_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	h := Open(t, c, "Q", mqi.MQOO_OUTPUT)
	Put(t, c, h, "plain", 0)
	msg := Message("selected")
	msg.MD.Format = "MQSTR"
	msg.Props = []mqi.Property{{Name: "colour", Type: 's', Value: []byte("red")}}
	PutMessage(t, c, h, msg, 0)
	WantGet(t, c, red, "selected", 0)
	WantEmpty(t, c, red)
	od.SelectionString = "colour = "
	if _, _, err = c.Open(Context(t), od, mqi.MQOO_INPUT_SHARED); mqi.ReasonOf(err) != mqi.MQRC_SELECTOR_SYNTAX_ERROR {
		t.Errorf("a wrong selection string: %v", err)
	}
}

// testReports checks that COA and COD reports carry the right data, even after the original message is gone.
func testReports(t *testing.T, connect func() local.Conn) {
	c := connect()
	Command(t, c, "DEFINE QLOCAL(Q)")
	Command(t, c, "DEFINE QLOCAL(REPLY)")
	h, reply := Open(t, c, "Q", OutputAndInput), Open(t, c, "REPLY", mqi.MQOO_INPUT_SHARED)
	long := strings.Repeat("0123456789", 30)
	msg := Message(long)
	msg.MD.Report, msg.MD.ReplyToQ = mqi.MQRO_COA_WITH_FULL_DATA|mqi.MQRO_COD_WITH_DATA, "REPLY"
	id := PutMessage(t, c, h, msg, 0)
	WantGet(t, c, h, long, 0)
	for _, want := range []struct {
		feedback int32
		body     string
	}{{mqi.MQFB_COA, long}, {mqi.MQFB_COD, long[:100]}} {
		rep, err := c.Get(Context(t), reply, mqi.NewMD(), mqi.GMO{MaxLength: -1})
		if err != nil {
			t.Fatal(err)
		}
		if rep.MD.Feedback != want.feedback || string(rep.Body) != want.body || rep.MD.CorrelId != id || rep.MD.MsgType != mqi.MQMT_REPORT {
			t.Errorf("report %+v, want feedback %d with %d bytes", rep.MD, want.feedback, len(want.body))
		}
	}
}

// testTrigger checks that a put generates a trigger message, which is an MQTM of 684 bytes.
func testTrigger(t *testing.T, connect func() local.Conn) {
	c := connect()
	Command(t, c, "DEFINE QLOCAL(INIT)")
	Command(t, c, "DEFINE QLOCAL(Q) TRIGGER TRIGTYPE(FIRST) INITQ(INIT) TRIGDATA('x')")
	monitor := Open(t, c, "INIT", mqi.MQOO_INPUT_SHARED)
	Put(t, c, Open(t, c, "Q", mqi.MQOO_OUTPUT), "work", 0)
	m, err := c.Get(Context(t), monitor, mqi.NewMD(), mqi.GMO{MaxLength: -1})
	if err != nil {
		t.Fatal(err)
	}
	if len(m.Body) != 684 || !bytes.HasPrefix(m.Body, []byte("TM  \x01\x00\x00\x00Q ")) || m.MD.Format != mqi.MQFMT_TRIGGER {
		t.Errorf("trigger message of %d bytes, format %q: %q", len(m.Body), m.MD.Format, m.Body[:min(len(m.Body), 20)])
	}
}

// testBrowseLock checks that a locked message is hidden from others, and that MQGMO_UNLOCK returns neither a
// message nor an error.
func testBrowseLock(t *testing.T, connect func() local.Conn) {
	c, d := connect(), connect()
	Command(t, c, "DEFINE QLOCAL(Q)")
	h := Open(t, c, "Q", mqi.MQOO_BROWSE|mqi.MQOO_OUTPUT)
	Put(t, c, h, "one", 0)
	WantGet(t, c, h, "one", mqi.MQGMO_BROWSE_FIRST|mqi.MQGMO_LOCK)
	g := Open(t, d, "Q", mqi.MQOO_INPUT_SHARED)
	WantEmpty(t, d, g)
	WantGet(t, c, h, "", mqi.MQGMO_UNLOCK)
	WantGet(t, d, g, "one", 0)
}
