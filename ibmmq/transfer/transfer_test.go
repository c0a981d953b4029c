package transfer

import (
	"slices"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// fakeMessage is a message with the results of its get and its put.
type fakeMessage struct {
	Descriptor
	getErr, putErr error
	taken, moved   bool
}

// fakeConn has one queue with BOTHRESH(1), and a route to QM2.
type fakeConn struct {
	messages []*fakeMessage
	cursor   int
	opened   []mqi.OD
	// cluster lists the queue managers that successive opens resolve to. bound is the result of the latest open.
	cluster []string
	bound   string

	threshold int32
	seeks     int
	commitErr error
}

func newFakeConn(n int) *fakeConn {
	c := &fakeConn{cluster: []string{"QM2"}, threshold: 1}
	for i := range n {
		key := api.MoveKey{PutDateTime: int64(i)}
		c.messages = append(c.messages, &fakeMessage{Descriptor: Descriptor{Key: key, Length: 10, Persistence: mqi.MQPER_PERSISTENT}})
	}
	return c
}

func (c *fakeConn) Open(od *mqi.OD, _ int32) (uint32, api.OpenResult, error) {
	c.cursor, c.opened = -1, append(c.opened, *od)
	c.bound = c.cluster[len(c.opened)%len(c.cluster)]
	return 1, api.OpenResult{ResolvedQMgrName: c.bound}, nil
}

func (c *fakeConn) Close(uint32) error { return nil }
func (c *fakeConn) Inquire(uint32) (Queue, error) {
	return Queue{Readers: 1, BackoutThreshold: c.threshold}, nil
}

func (c *fakeConn) Seek(_ uint32, key api.MoveKey) error {
	c.seeks++
	c.cursor = slices.IndexFunc(c.messages, func(m *fakeMessage) bool { return m.Key == key })
	return nil
}

func (c *fakeConn) Browse(uint32) (Descriptor, error) {
	for c.cursor++; c.cursor < len(c.messages); c.cursor++ {
		if m := c.messages[c.cursor]; !m.moved {
			return m.Descriptor, nil
		}
	}
	return Descriptor{}, mqi.MQRC_NO_MSG_AVAILABLE
}

func (c *fakeConn) Get(uint32, int) error {
	m := c.messages[c.cursor]
	m.taken = tookEffect(m.getErr)
	return m.getErr
}

func (c *fakeConn) Put(_, _ uint32) (string, error) { return c.bound, c.messages[c.cursor].putErr }

func (c *fakeConn) Commit() error {
	if c.commitErr != nil {
		return c.commitErr
	}
	for _, m := range c.messages {
		m.moved, m.taken = m.moved || m.taken, false
	}
	return nil
}

func (c *fakeConn) Back() error {
	for _, m := range c.messages {
		if m.taken {
			m.taken, m.BackoutCount = false, m.BackoutCount+1
		}
	}
	return nil
}

func warning(r mqi.Reason) error { return &mqi.Error{CompCode: mqi.MQCC_WARNING, Reason: r} }
func failure(r mqi.Reason) error { return &mqi.Error{CompCode: mqi.MQCC_FAILED, Reason: r} }

// The messages before and after a problematic one move, and later units do not get it again.
func TestTransfer_ProblematicMessage_DoesNotBlockOthers(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		faulty                      fakeMessage
		tooLong, rejected, backouts int
	}{
		"priority above the maximum":      {faulty: fakeMessage{putErr: warning(mqi.MQRC_PRIORITY_EXCEEDS_MAXIMUM)}},
		"unknown report option":           {faulty: fakeMessage{putErr: warning(mqi.MQRC_UNKNOWN_REPORT_OPTION)}},
		"warning of the get":              {faulty: fakeMessage{getErr: warning(mqi.MQRC_RFH_FORMAT_ERROR)}},
		"too long for the client channel": {faulty: fakeMessage{getErr: failure(mqi.MQRC_DATA_LENGTH_ERROR)}, tooLong: 1},
		"longer than the buffer":          {faulty: fakeMessage{getErr: warning(mqi.MQRC_TRUNCATED_MSG_FAILED)}, tooLong: 1},
		"too long for the target":         {faulty: fakeMessage{Descriptor: Descriptor{Length: 101}}, tooLong: 1},
		"too long for the put":            {faulty: fakeMessage{putErr: failure(mqi.MQRC_MSG_TOO_BIG_FOR_Q)}, tooLong: 1, backouts: 1},
		"damaged header":                  {faulty: fakeMessage{putErr: failure(mqi.MQRC_RFH_FORMAT_ERROR)}, rejected: 1, backouts: 1},
	} {
		c := newFakeConn(5)
		faulty := c.messages[2]
		faulty.getErr, faulty.putErr, faulty.Length = tt.faulty.getErr, tt.faulty.putErr, tt.faulty.Length
		req := api.TransferReq{From: "Q", To: "Q", Max: 50, Start: true, MaxLength: 100}
		for _, want := range []int{5 - tt.tooLong - tt.rejected, 0} {
			res, err := NewMover(c, "QM1").Transfer(&req)
			if err != nil || len(res.Moved) != want || res.TooLong != tt.tooLong || res.Rejected != tt.rejected || res.Stopped != "" || res.BackedOut {
				t.Errorf("%s: %+v, %v", name, res, err)
			}
			req.Rejections = append(req.Rejections, res.Rejections...)
		}
		if int(faulty.BackoutCount) != tt.backouts {
			t.Errorf("%s: the message was backed out %d times", name, faulty.BackoutCount)
		}
	}
}

// Units of one run may use different connections. Each message that stays is counted once, even if every put
// is rejected.
func TestTransfer_ContinuesAfterTheLastUnit(t *testing.T) {
	t.Parallel()
	c := newFakeConn(2*maxRejections + 1)
	for _, m := range c.messages[1:] {
		m.putErr = failure(mqi.MQRC_MD_ERROR)
	}
	req := api.TransferReq{From: "BASE", To: "ALIAS", ToQMgr: "QM2", Max: 50, Start: true}
	var counts [][2]int
	for more := true; more && len(counts) < 10; {
		res, err := NewMover(c, "QM1").Transfer(&req)
		if err != nil {
			t.Fatal(err)
		}
		counts, more, req.After = append(counts, [2]int{len(res.Moved), res.Rejected}), res.More, res.Last
	}
	if want := [][2]int{{1, maxRejections}, {0, maxRejections}}; !slices.Equal(counts, want) {
		t.Errorf("moved and rejected by unit: %v", counts)
	}
	if od := c.opened[len(c.opened)-1]; od.ObjectName != "ALIAS" || od.ObjectQMgrName != "QM2" {
		t.Errorf("the target is %+v", od)
	}
}

func TestTransfer_BindTo_ReachesOnlyAllowedQueueManagers(t *testing.T) {
	t.Parallel()
	for allowed, want := range map[string]int{"QM1": 0, "QM2": 3, "QM3": 3, "QM4": 3} {
		c := newFakeConn(3)
		c.cluster = []string{"QM2", "QM3", "QM4"}
		res, err := NewMover(c, "HERE").Transfer(&api.TransferReq{From: "Q", To: "Q", Max: 50, BindTo: []string{allowed}})
		elsewhere := slices.ContainsFunc(res.Moved, func(m api.Moved) bool { return m.QMgr != allowed })
		if err != nil || len(res.Moved) != want || elsewhere || (res.Stopped == "") != (want > 0) || c.messages[0].BackoutCount > 0 {
			t.Errorf("to %s: %+v, %v", allowed, res, err)
		}
	}
}

// With KeepBackedOut, a message stays on its queue only if a reader backed it out. The mover's own backouts do
// not count.
func TestTransfer_OwnBackouts_DoNotCount(t *testing.T) {
	t.Parallel()
	for _, list := range []bool{false, true} {
		c := newFakeConn(4)
		c.threshold = 9
		own, readers := c.messages[0], c.messages[1]
		own.BackoutCount, readers.BackoutCount, c.messages[3].putErr = 1, 2, failure(mqi.MQRC_MD_ERROR)
		res, err := NewMover(c, "QM1").Transfer(&api.TransferReq{
			From: "Q", To: "Q", Max: 50, KeepBackedOut: true, ListUndone: list, OwnBackouts: []api.MoveKey{own.Key, readers.Key},
		})
		if err != nil || len(res.Moved) != 2 || readers.moved || res.KeptBackedOut != 1 || (len(res.Undone) == 3) != list || (res.Undone == nil) == list {
			t.Errorf("%+v, %v", res, err)
		}
	}
}

func TestTransfer_BackedOutBelowTheThreshold_MovesUnlessKept(t *testing.T) {
	t.Parallel()
	c := newFakeConn(1)
	c.threshold, c.messages[0].BackoutCount = 2, 1
	if res, err := NewMover(c, "QM1").Transfer(&api.TransferReq{From: "Q", To: "Q", Max: 50}); err != nil || len(res.Moved) != 1 {
		t.Errorf("%+v, %v", res, err)
	}
}

func TestTransfer_BackedOutAtCommit_ListsItsMessages(t *testing.T) {
	t.Parallel()
	c := newFakeConn(2)
	c.commitErr = failure(mqi.MQRC_BACKED_OUT)
	if res, err := NewMover(c, "QM1").Transfer(&api.TransferReq{From: "Q", To: "Q", Max: 50, ListUndone: true}); err != nil || len(res.Undone) != 2 {
		t.Errorf("%+v, %v", res, err)
	}
}

// A unit of work without messages is not committed. If such a commit failed, the move would report a unit in
// doubt.
func TestTransfer_NothingTaken_CommitsNothing(t *testing.T) {
	t.Parallel()
	for messages, dryRun := range []bool{false, true} {
		c := newFakeConn(messages)
		c.commitErr = failure(mqi.MQRC_CONNECTION_BROKEN)
		if res, err := NewMover(c, "QM1").Transfer(&api.TransferReq{From: "Q", To: "Q", Max: 50, DryRun: dryRun}); err != nil || len(res.Moved) != messages {
			t.Errorf("dry run %v: %+v, %v", dryRun, res, err)
		}
	}
}

// Seeks are avoided: a search by ids may read the whole queue, and finds only the first message with those ids.
func TestTransfer_SeeksOnlyToContinueAfterAMessage(t *testing.T) {
	t.Parallel()
	c := newFakeConn(4)
	c.messages[0].MsgType = mqi.MQMT_REPLY
	mover := NewMover(c, "QM1")
	for seeks := range 2 {
		if res, err := mover.Transfer(&api.TransferReq{From: "Q", To: "Q", Max: 2}); err != nil || c.seeks != seeks || res.Replies != 1-seeks {
			t.Errorf("unit %d: %d searches, %+v, %v", seeks+1, c.seeks, res, err)
		}
	}
}

func TestTransfer_DryRun_ContinuesAfterTheListedMessages(t *testing.T) {
	t.Parallel()
	c := newFakeConn(5)
	req := api.TransferReq{From: "Q", To: "Q", Max: 2, Start: true, DryRun: true}
	var listed []int64
	for more := true; more && len(listed) < 10; {
		res, err := NewMover(c, "QM1").Transfer(&req)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range res.Moved {
			listed = append(listed, m.Key.PutDateTime)
		}
		more, req.After = res.More, res.Last
	}
	if !slices.Equal(listed, []int64{0, 1, 2, 3, 4}) {
		t.Errorf("the units listed %v", listed)
	}
}

func TestTransfer_LongMessages_EndTheUnitEarly(t *testing.T) {
	t.Parallel()
	c := newFakeConn(5)
	for _, m := range c.messages {
		m.Length = maxUnitBytes / 2
	}
	if res, err := NewMover(c, "QM1").Transfer(&api.TransferReq{From: "Q", To: "Q", Max: 50}); err != nil || len(res.Moved) != 2 || !res.More {
		t.Errorf("%+v, %v", res, err)
	}
}
