package killtest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The log queues. Each unit of work also puts the ids of its messages on one of them.
const (
	putLog  = "PUT.LOG"
	readLog = "READ.LOG"
	logs    = "DEFINE QLOCAL(PUT.LOG) DEFPSIST(YES) MAXDEPTH(999999999)\nDEFINE QLOCAL(READ.LOG) DEFPSIST(YES) MAXDEPTH(999999999)\n"
)

// appGroup runs the applications of a test until stop is called.
type appGroup struct {
	t      *testing.T
	ledger *ledger
	ctx    context.Context
	stop   context.CancelFunc
	wg     sync.WaitGroup
	flow   *flow
	// callCtx is the context of MQI calls. stop does not cancel it, so a call in progress finishes and its outcome
	// is known.
	callCtx context.Context
}

// flow counts acknowledged puts and gets. Putters pause while more than limit messages are unread.
type flow struct {
	put, got atomic.Int64
	limit    int64
}

func newAppGroup(t *testing.T, b *ledger, f *flow) *appGroup {
	c := &appGroup{t: t, ledger: b, flow: f, callCtx: context.Background()}
	c.ctx, c.stop = context.WithCancel(context.Background())
	t.Cleanup(func() {
		c.stop()
		c.wg.Wait()
	})
	return c
}

// isQMgrDown reports whether a call failed because the queue manager was killed. These tests expect no other
// failure.
func isQMgrDown(err error) bool {
	return errors.Is(err, mqi.MQRC_CONNECTION_BROKEN) || errors.Is(err, mqi.MQRC_Q_MGR_NOT_AVAILABLE)
}

// runReconnecting runs an application until stop, and reconnects whenever the queue manager is killed.
// session does the work of one connection.
func (c *appGroup) runReconnecting(m *proctest.QMgr, tag string, session func(local.Conn) error) {
	c.wg.Go(func() {
		again := time.NewTicker(5 * time.Millisecond)
		defer again.Stop()
		for c.ctx.Err() == nil {
			if err := c.connected(m, tag, session); err != nil && !isQMgrDown(err) {
				c.t.Errorf("%s: %v", tag, err)
				return
			}
			<-again.C
		}
	})
}

func (c *appGroup) connected(m *proctest.QMgr, tag string, session func(local.Conn) error) error {
	conn, err := m.Dial(c.callCtx, tag)
	if err != nil {
		return err
	}
	return errors.Join(session(conn), conn.Disconnect(c.callCtx))
}

// runOnce runs an application until stop or until its queue manager is killed.
func (c *appGroup) runOnce(m *proctest.QMgr, tag string, session func(local.Conn) error) {
	c.wg.Go(func() {
		if err := c.connected(m, tag, session); err != nil && !isQMgrDown(err) {
			c.t.Errorf("%s: %v", tag, err)
		}
	})
}

// stopAndWait stops the applications and waits for them.
func (c *appGroup) stopAndWait() {
	c.stop()
	c.wg.Wait()
}

// throttle waits while too many messages are unread.
func (c *appGroup) throttle() {
	poll := time.NewTicker(2 * time.Millisecond)
	defer poll.Stop()
	for c.flow.put.Load()-c.flow.got.Load() > c.flow.limit && c.ctx.Err() == nil {
		select {
		case <-poll.C:
		case <-c.ctx.Done():
		}
	}
}

// putter puts distinct bodies on a queue in units of work of random size, and backs out some of the units.
// If plain is set, it puts outside syncpoint instead, several messages at once.
type putter struct {
	*appGroup
	name  string
	queue string
	plain bool
	r     *rand.Rand
	n     int
}

func (p *putter) next() string {
	p.n++
	return fmt.Sprintf("%s-%06d", p.name, p.n)
}

func (p *putter) session(conn local.Conn) error {
	out, _, err := conn.Open(p.callCtx, mqi.OD{ObjectName: p.queue}, mqi.MQOO_OUTPUT)
	if err != nil {
		return err
	}
	log, _, err := conn.Open(p.callCtx, mqi.OD{ObjectName: putLog}, mqi.MQOO_OUTPUT)
	for err == nil && p.ctx.Err() == nil {
		p.throttle()
		if p.plain {
			err = p.putSeveral(conn, out)
		} else {
			err = p.putUnit(conn, out, log)
		}
	}
	return err
}

// putSeveral makes several concurrent puts on one connection.
func (p *putter) putSeveral(conn local.Conn, out local.Handle) error {
	errs := make(chan error)
	n := 1 + p.r.IntN(6)
	for range n {
		u := p.ledger.addPut(true, p.next())
		go func() {
			err := put(conn, out, u.bodies[0], mqi.MQPMO_NO_SYNCPOINT, bodyOf)
			if err == nil {
				p.ledger.setOutcome(u, done)
				p.flow.put.Add(1)
			}
			errs <- err
		}()
	}
	var all error
	for range n {
		all = errors.Join(all, <-errs)
	}
	return all
}

// putUnit puts each body to the queue and its id to the log, in one unit of work.
func (p *putter) putUnit(conn local.Conn, out, log local.Handle) error {
	u := p.ledger.addPut(false)
	p.ledger.setOutcome(u, undone) // until the commit is requested
	for range 1 + p.r.IntN(8) {
		id := p.next()
		u.bodies = append(u.bodies, id)
		if err := put(conn, out, id, mqi.MQPMO_SYNCPOINT, bodyOf); err != nil {
			return err
		}
		if err := put(conn, log, id, mqi.MQPMO_SYNCPOINT, bareID); err != nil {
			return err
		}
	}
	if p.r.IntN(10) == 0 {
		return conn.Back(context.Background())
	}
	p.ledger.setOutcome(u, unknown)
	err := conn.Commit(context.Background())
	if err == nil {
		p.ledger.setOutcome(u, done)
		p.flow.put.Add(int64(len(u.bodies)))
	}
	return err
}

func bareID(id string) []byte { return []byte(id) }

func put(conn local.Conn, h local.Handle, id string, sync int32, body func(string) []byte) error {
	md := mqi.NewMD()
	md.Persistence = mqi.MQPER_PERSISTENT
	_, err := conn.Put(context.Background(), h, &local.Message{MD: md, Body: body(id)}, mqi.PMO{Options: sync | mqi.MQPMO_NEW_MSG_ID})
	return err
}

// getter gets messages in units of work. It puts each id on the read log in the same unit of work, and records
// the unit in the ledger before the commit.
type getter struct {
	*appGroup
	m     *proctest.QMgr
	queue string
	r     *rand.Rand
}

func (g *getter) session(conn local.Conn) error {
	in, _, err := conn.Open(g.callCtx, mqi.OD{ObjectName: g.queue}, mqi.MQOO_INPUT_SHARED)
	if err != nil {
		return err
	}
	log, _, err := conn.Open(g.callCtx, mqi.OD{ObjectName: readLog}, mqi.MQOO_OUTPUT)
	for err == nil && g.ctx.Err() == nil {
		err = g.getUnit(conn, in, log)
	}
	return err
}

func (g *getter) getUnit(conn local.Conn, in, log local.Handle) error {
	var ids []string
	for n := 1 + g.r.IntN(8); len(ids) < n; {
		id, err := getOne(conn, in, mqi.MQGMO_SYNCPOINT, 50)
		if errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) {
			break
		}
		if err != nil {
			return err
		}
		if err := put(conn, log, id, mqi.MQPMO_SYNCPOINT, bareID); err != nil {
			return err
		}
		ids = append(ids, id)
	}
	if len(ids) == 0 {
		return nil
	}
	if g.r.IntN(20) == 0 {
		return conn.Back(context.Background())
	}
	u := g.ledger.addGet(g.m.Name, ids...)
	err := conn.Commit(context.Background())
	if err == nil {
		g.ledger.setOutcome(u, done)
		g.flow.got.Add(int64(len(ids)))
	}
	return err
}

// getOne gets one body and checks it.
func getOne(conn local.Conn, in local.Handle, sync, wait int32) (string, error) {
	msg, err := conn.Get(context.Background(), in, mqi.NewMD(), mqi.GMO{Options: sync | mqi.MQGMO_WAIT, WaitInterval: wait, MaxLength: -1})
	if err != nil {
		return "", err
	}
	return idOf(msg.Body)
}

// browseAll returns the bodies of all messages on a queue.
func browseAll(t *testing.T, m *proctest.QMgr, queue string) (bodies [][]byte) {
	t.Helper()
	for _, msg := range browseMessages(t, m, queue) {
		bodies = append(bodies, msg.Body)
	}
	return bodies
}

func browseMessages(t *testing.T, m *proctest.QMgr, queue string) (messages []*local.Message) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), proctest.Timeout)
	defer cancel()
	conn, err := m.Dial(ctx, "browser")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Disconnect(ctx)
	h, _, err := conn.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_BROWSE)
	for err == nil {
		var msg *local.Message
		if msg, err = conn.Get(ctx, h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_BROWSE_NEXT, MaxLength: -1}); err == nil {
			messages = append(messages, msg)
		}
	}
	if !errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) {
		t.Fatalf("browse %s on %s: %v", queue, m.Name, err)
	}
	return messages
}

// loggedIDs returns the bodies on a queue whose messages are bare ids, such as a log queue.
func loggedIDs(t *testing.T, m *proctest.QMgr, queue string) (ids []string) {
	t.Helper()
	for _, b := range browseAll(t, m, queue) {
		ids = append(ids, string(b))
	}
	return ids
}

// queuedIDs returns the ids of the messages on a queue, and checks their bodies.
func queuedIDs(t *testing.T, m *proctest.QMgr, queue string) (ids []string) {
	t.Helper()
	for _, b := range browseAll(t, m, queue) {
		id, err := idOf(b)
		if err != nil {
			t.Error(err)
		}
		ids = append(ids, id)
	}
	return ids
}
