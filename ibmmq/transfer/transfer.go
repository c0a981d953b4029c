package transfer

import (
	"errors"
	"slices"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// openNoReadAhead is an open option that the embedded engine does not define.
const openNoReadAhead int32 = 524288 // MQOO_NO_READ_AHEAD

// The options with which a unit opens its queues.
const (
	browseOnly    = mqi.MQOO_BROWSE | mqi.MQOO_INQUIRE | mqi.MQOO_FAIL_IF_QUIESCING
	SourceOptions = browseOnly | mqi.MQOO_INPUT_SHARED | mqi.MQOO_SAVE_ALL_CONTEXT | openNoReadAhead
	TargetOptions = mqi.MQOO_OUTPUT | mqi.MQOO_PASS_ALL_CONTEXT | mqi.MQOO_BIND_NOT_FIXED | mqi.MQOO_FAIL_IF_QUIESCING
)

// SourceRefused begins api.TransferResult.Stopped if the missing authority is on the source, not on the target.
const SourceRefused = "cannot read the queue: "

// maxUnitMessages limits the messages in a unit of work, whose gets and puts both count towards MAXUMSGS.
const maxUnitMessages = 10_000

// maxUnitBytes ends a unit of long messages early, because the queue manager's log must hold the whole unit.
const maxUnitBytes = 8 << 20

// resumePoint is the last message that a unit of work skipped. The next unit continues after it.
type resumePoint struct {
	queue string
	key   api.MoveKey
	set   bool
}

// maxRejections limits the rejected messages in one unit. At the limit the unit ends, and the next
// one continues after them.
const maxRejections = 50

// transfer is one unit of work in progress.
type transfer struct {
	*Mover
	req      *api.TransferReq
	res      *api.TransferResult
	skip     map[api.MoveKey]bool
	rejected map[api.MoveKey]mqi.Reason
	// ownBackouts counts the backouts of each message by this and earlier units. They do not count towards
	// BOTHRESH.
	ownBackouts   map[api.MoveKey]int32
	taken         map[api.MoveKey]bool // messages that this unit has read destructively
	inHand        []api.MoveKey        // the messages read since the unit's last backout
	undone        []api.MoveKey        // see api.TransferResult.Undone
	getLog        getLog
	bytes         int // the length of the messages in res.Moved
	in, out       uint32
	threshold     int32       // BOTHRESH, 0 for none
	resumeAtStart resumePoint // the resume point when the unit began
	desc          Descriptor  // descriptor of the message under the cursor
	browsing      bool        // the cursor is set
	limit         int         // maximum number of messages in the unit
}

// Mover moves messages over one connection. It belongs to one goroutine.
type Mover struct {
	conn     Conn
	qmgr     string
	resume   resumePoint
	prepared *transfer // the unit that waits for its commit, or nil
}

// NewMover returns a Mover for a connection to the named queue manager.
func NewMover(conn Conn, qmgr string) *Mover {
	return &Mover{conn: conn, qmgr: qmgr}
}

// start begins a unit of work, and runs it until it is committed or prepared.
func (m *Mover) start(req *api.TransferReq) (*api.TransferResult, error) {
	t := &transfer{
		Mover: m, req: req, res: new(api.TransferResult), limit: min(max(req.Max, 1), maxUnitMessages),
		skip: make(map[api.MoveKey]bool, len(req.Skip)), rejected: map[api.MoveKey]mqi.Reason{}, taken: map[api.MoveKey]bool{},
		ownBackouts: map[api.MoveKey]int32{},
	}
	for _, k := range req.OwnBackouts {
		t.ownBackouts[k]++
	}
	for _, k := range req.Skip {
		t.skip[k] = true
	}
	for _, r := range req.Rejections {
		t.rejected[r.Key] = r.Reason
	}
	switch {
	case req.After != nil:
		m.resume = resumePoint{queue: req.From, key: *req.After, set: true}
	case req.Start || m.resume.queue != req.From:
		m.resume = resumePoint{queue: req.From}
	}
	t.getLog = openGetLog(req.GetLog)
	defer t.getLog.close()
	retry, err := t.runUnit()
	for retry && err == nil {
		t.bytes = 0
		*t.res = api.TransferResult{Rejections: t.res.Rejections}
		retry, err = t.runUnit()
	}
	return t.result(), err
}

// result returns the unit's result, with the place where the next unit continues.
func (t *transfer) result() *api.TransferResult {
	t.res.Last = nil
	if last := t.resume.key; t.resume.set {
		t.res.Last = &last
	}
	if t.req.ListUndone {
		t.res.Undone = t.undone
	}
	return t.res
}

// runUnit opens the queues, moves messages and commits. retry is true if the unit was backed
// out and can be repeated with fewer messages, or without a rejected message.
func (t *transfer) runUnit() (retry bool, err error) {
	t.in = 0
	t.out = 0
	t.browsing = false
	t.resumeAtStart = t.resume
	if ok, err := t.openSource(); !ok {
		return false, err
	}
	// The input handle counts as a reader, so it never outlives the unit. A prepared unit keeps it, because only the
	// handle shows which queue's messages a lost connection holds.
	defer func() {
		if t.prepared == nil {
			t.closeHandles()
		}
	}()
	if !t.req.DryRun {
		if ok, err := t.openTarget(); !ok {
			return false, err
		}
	}
	for t.res.Stopped == "" && !t.isFull() {
		more, err := t.browse()
		switch {
		case err != nil:
			return false, t.abort(err)
		case !more:
			return false, t.complete()
		}
		key := t.desc.Key
		if skipCounter := t.skipCounterFor(key); skipCounter != nil {
			t.skipMessage(key, skipCounter)
			continue
		}
		if len(t.res.Rejections) >= maxRejections && !t.taken[key] {
			break
		}
		if t.req.DryRun {
			t.res.Moved = append(t.res.Moved, api.Moved{Key: key})
			t.continueAfter(key)
			continue
		}
		retry, err := t.move(key)
		if retry || err != nil {
			return retry, err
		}
	}
	t.res.More = true
	return false, t.complete()
}

func (t *transfer) isFull() bool { return len(t.res.Moved) >= t.limit || t.bytes >= maxUnitBytes }

// openSource opens the queue to take messages off it, and checks that it has no other reader unless the
// request allows one.
func (t *transfer) openSource() (bool, error) {
	options := browseOnly
	if !t.req.DryRun {
		options = SourceOptions
	}
	h, _, err := t.conn.Open(&mqi.OD{ObjectName: t.req.From}, options)
	if reason := mqi.ReasonOf(err); reason == mqi.MQRC_NOT_AUTHORIZED {
		t.res.Stopped, t.res.Reason = SourceRefused+reason.Error(), reason
		return false, nil
	}
	if err != nil {
		return false, t.stopWith(err)
	}
	t.in = h
	queue, err := t.conn.Inquire(h)
	if err != nil {
		t.closeHandles()
		return false, t.stopWith(err)
	}
	t.threshold = queue.BackoutThreshold
	if queue.Readers > 1 && !t.req.DryRun && !t.req.BesideReaders {
		t.res.Stopped = api.StoppedByReader
		t.closeHandles()
		return false, nil
	}
	return true, nil
}

// openTarget opens the target. It first checks with a bound open that messages would leave this queue
// manager. Finding out later would need a backout, which can make applications treat the message as
// poison.
func (t *transfer) openTarget() (bool, error) {
	od := mqi.OD{ObjectName: t.req.To, ObjectQMgrName: t.req.ToQMgr}
	if len(t.req.BindTo) > 0 {
		return t.openBound(&od)
	}
	h, opened, err := t.conn.Open(&od, mqi.MQOO_OUTPUT|mqi.MQOO_BIND_ON_OPEN|mqi.MQOO_FAIL_IF_QUIESCING)
	if err == nil {
		err = t.conn.Close(h)
	}
	if err == nil && opened.ResolvedQMgrName == t.qmgr {
		t.res.Stopped = api.StoppedByLocalRoute
		return false, nil
	}
	if err == nil {
		t.out, _, err = t.conn.Open(&od, TargetOptions)
	}
	return err == nil, t.stopWith(err)
}

// maxBinds limits the attempts of openBound. It covers two full rounds with CLWLWGHT 1 against 99.
const maxBinds = 200

// openBound opens the target until the cluster chooses one of the allowed queue managers. Each
// bound open advances the workload balancing. Unlike a put by name, this needs no further authority.
func (t *transfer) openBound(od *mqi.OD) (bool, error) {
	for range maxBinds {
		h, opened, err := t.conn.Open(od, mqi.MQOO_OUTPUT|mqi.MQOO_PASS_ALL_CONTEXT|mqi.MQOO_BIND_ON_OPEN|mqi.MQOO_FAIL_IF_QUIESCING)
		if err == nil && slices.Contains(t.req.BindTo, opened.ResolvedQMgrName) {
			t.out = h
			return true, nil
		}
		if err == nil {
			err = t.conn.Close(h)
		}
		if err != nil {
			return false, t.stopWith(err)
		}
	}
	t.res.Stopped = "the cluster chooses no instance that may get the messages"
	return false, nil
}

// closeHandles closes the open handles. A failure means a lost connection, which the next call
// reports. It must not make a committed unit look failed.
func (t *transfer) closeHandles() {
	for _, h := range []*uint32{&t.in, &t.out} {
		if *h != 0 {
			_ = t.conn.Close(*h)
			*h = 0
		}
	}
}

// browse advances the cursor and reads the message's descriptor. It returns false at the end of the queue.
func (t *transfer) browse() (bool, error) {
	if t.resume.set && !t.browsing {
		// If that message has gone, the cursor stays before the first message.
		if err := t.conn.Seek(t.in, t.resume.key); err != nil && mqi.ReasonOf(err) != mqi.MQRC_NO_MSG_AVAILABLE {
			return false, err
		}
	}
	t.browsing = true
	var err error
	if t.desc, err = t.conn.Browse(t.in); mqi.ReasonOf(err) == mqi.MQRC_NO_MSG_AVAILABLE {
		return false, nil
	}
	return err == nil, err
}

// skipMessage leaves the message under the cursor on its queue and counts it.
func (t *transfer) skipMessage(key api.MoveKey, count *int) {
	*count++
	if count == &t.res.TooLong {
		t.res.Oversize.Length = max(t.res.Oversize.Length, t.desc.Length)
	}
	isKept := count == &t.res.KeptBackedOut
	if isKept && t.req.ListKept && len(t.res.Kept) < api.MaxKept {
		t.res.Kept = append(t.res.Kept, key)
	}
	t.continueAfter(key)
}

// continueAfter makes the next unit begin behind a message that stays on the queue.
func (t *transfer) continueAfter(key api.MoveKey) { t.resume.key, t.resume.set = key, true }

// IsOfMovableKind reports whether a move takes such a message, apart from its length and its backouts.
func (d *Descriptor) IsOfMovableKind(movesNonpersistent bool) bool {
	t := transfer{desc: *d, req: &api.TransferReq{Nonpersistent: movesNonpersistent}, res: &api.TransferResult{}}
	return t.skipCounterFor(d.Key) == nil
}

// skipCounterFor returns nil if the message under the cursor may move. Otherwise it returns the result's
// counter for the reason why the message is skipped.
func (t *transfer) skipCounterFor(key api.MoveKey) *int {
	const grouped = mqi.MQMF_SEGMENT | mqi.MQMF_LAST_SEGMENT | mqi.MQMF_MSG_IN_GROUP | mqi.MQMF_LAST_MSG_IN_GROUP
	backouts := t.desc.BackoutCount - t.ownBackouts[key]
	switch {
	case t.skip[key]:
		return &t.res.Returned
	case isTooLong(t.rejected[key]):
		return &t.res.TooLong
	case t.rejected[key] != mqi.MQRC_NONE:
		return &t.res.Rejected
	case t.desc.MsgFlags&grouped != 0:
		return &t.res.Grouped
	case t.threshold > 0 && backouts >= t.threshold:
		return &t.res.Poison
	case t.desc.MsgType == mqi.MQMT_REPLY || t.desc.MsgType == mqi.MQMT_REPORT:
		return &t.res.Replies
	case t.desc.Report&mqi.MQRO_COD_WITH_FULL_DATA != 0:
		return &t.res.Receipts
	case t.desc.Persistence != mqi.MQPER_PERSISTENT && !t.req.Nonpersistent:
		return &t.res.Nonpersistent
	case t.req.MaxLength > 0 && t.desc.Length > t.req.MaxLength:
		return &t.res.TooLong
	case t.req.KeepBackedOut && backouts > 0 && !slices.Contains(t.req.Release, key):
		return &t.res.KeptBackedOut
	}
	return nil
}

// move gets the message under the cursor and puts it to the target.
func (t *transfer) move(key api.MoveKey) (retry bool, err error) {
	t.getLog.add(key)
	err = t.conn.Get(t.in, t.desc.Length)
	switch reason := mqi.ReasonOf(err); {
	case tookEffect(err):
	case reason == mqi.MQRC_NO_MSG_UNDER_CURSOR || reason == mqi.MQRC_NO_MSG_AVAILABLE:
		return false, nil // another application took it
	case reason == mqi.MQRC_SYNCPOINT_LIMIT_REACHED && len(t.res.Moved) > 0:
		t.limit = len(t.res.Moved) // the unit has reached MAXUMSGS
		return false, nil
	case isMessageFault(reason):
		t.reject(key, reason)
		t.skipMessage(key, t.skipCounterFor(key)) // the get had no effect, so the unit continues
		return false, nil
	default:
		return false, t.abort(err)
	}
	t.taken[key] = true
	t.inHand = append(t.inHand, key)
	to, err := t.conn.Put(t.out, t.in)
	switch reason := mqi.ReasonOf(err); {
	case tookEffect(err) && to != t.qmgr:
		t.res.Moved = append(t.res.Moved, api.Moved{Key: key, QMgr: to})
		t.bytes += t.desc.Length
		return false, nil
	case tookEffect(err):
		t.res.Stopped = api.StoppedByLocalRoute
		return false, t.abort(nil)
	case reason == mqi.MQRC_SYNCPOINT_LIMIT_REACHED && len(t.res.Moved) > 0:
		t.limit = len(t.res.Moved) // repeat the unit without this message
		return true, t.rollBack()
	case isMessageFault(reason):
		t.reject(key, reason)
		return true, t.rollBack()
	}
	return false, t.abort(err)
}

func (t *transfer) reject(key api.MoveKey, reason mqi.Reason) {
	t.rejected[key] = reason
	t.res.Rejections = append(t.res.Rejections, api.Rejection{Key: key, Reason: reason})
}

// commit commits the unit. An error means that the commit's answer was lost: the unit is either
// done or backed out, as a whole.
func (t *transfer) commit() error {
	if t.req.DryRun || len(t.res.Moved) == 0 {
		return nil
	}
	err := t.conn.Commit()
	if mqi.ReasonOf(err) == mqi.MQRC_BACKED_OUT {
		t.res.Moved = nil
		t.res.BackedOut = true
		t.resume = t.resumeAtStart
		t.countBackout()
		return errors.Join(t.stopWith(err), t.conn.Back()) // whatever is still open, MQDISC must not commit it
	}
	if err != nil {
		return mqi.Errorf("MQCMIT", "", mqi.ReasonOf(err), "it is unknown whether the %d messages of this unit moved", len(t.res.Moved))
	}
	return nil
}

// abort backs out the unit because of an error.
func (t *transfer) abort(err error) error {
	backoutErr := t.rollBack()
	t.res.Moved, t.res.BackedOut = nil, len(t.taken) > 0
	return errors.Join(t.stopWith(err), backoutErr)
}

// rollBack backs out the unit. It also resets the resume point, because the restored messages may lie before it.
func (t *transfer) rollBack() error {
	if t.req.DryRun {
		return nil
	}
	t.resume = t.resumeAtStart
	t.countBackout()
	return t.conn.Back()
}

// countBackout records that a backout has raised the backout count of the messages in t.inHand.
func (t *transfer) countBackout() {
	for _, key := range t.inHand {
		t.ownBackouts[key]++
	}
	t.undone = append(t.undone, t.inHand...)
	t.inHand = nil
}

// stopWith records a refusal by the queue manager as the reason why the unit ended. A lost connection
// is returned as an error.
func (t *transfer) stopWith(err error) error {
	reason := mqi.ReasonOf(err)
	switch reason {
	case mqi.MQRC_NONE:
		return nil
	case mqi.MQRC_CONNECTION_BROKEN, mqi.MQRC_HCONN_ERROR, mqi.MQRC_Q_MGR_QUIESCING, mqi.MQRC_Q_MGR_STOPPING,
		mqi.MQRC_CONNECTION_QUIESCING, mqi.MQRC_CONNECTION_STOPPING, mqi.MQRC_Q_MGR_NOT_AVAILABLE, mqi.MQRC_UNEXPECTED_ERROR:
		return err
	default:
		t.res.Stopped, t.res.Reason = reason.Error(), reason
		return nil
	}
}
