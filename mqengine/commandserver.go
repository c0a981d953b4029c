package mqengine

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/util/account"
	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// commandQueue receives PCF commands from local applications and, through channels, from other queue managers.
const commandQueue = "SYSTEM.ADMIN.COMMAND.QUEUE"

// commandServerTag is the APPLTAG of the command server. It is the program's name in IBM MQ.
const commandServerTag = "amqpcsea"

const (
	// commandRetry is how long the command server waits after it failed to get from its queue.
	commandRetry = 5 * time.Second
	// replyTextMax is the amount of text in one response message, and replyExpiry is the message's lifetime.
	replyTextMax = 64 << 10
	replyExpiry  = 10 * time.Minute
)

// commandServer executes the PCF messages on the command queue in order, and answers to their reply-to queues.
// It connects like any other in-process application. Its goroutine ends with the queue manager.
type commandServer struct {
	qm         *QueueManager
	conn       local.Conn
	checkAdmin func(user string) error
	lastReason mqi.Reason // the last failure to read the queue, so that it is logged only once
	wg         sync.WaitGroup

	tried     chan struct{} // closed after the first attempt to open the queue
	triedOnce sync.Once
}

func newCommandServer(q *QueueManager) *commandServer {
	return &commandServer{qm: q, tried: make(chan struct{})}
}

// start starts the server's goroutine. s is nil with SCMDSERV(MANUAL).
func (s *commandServer) start() {
	if s == nil {
		return
	}
	s.checkAdmin = adminCheck(s.qm.socket)
	s.wg.Go(func() { s.run(context.Background()) }) // every call ends with the connection
}

// awaitOpen waits until the command server has opened its queue, or has failed to.
// Before that, DISPLAY QMSTATUS would report it as stopped.
func (s *commandServer) awaitOpen(ctx context.Context) {
	if s == nil {
		return
	}
	select {
	case <-s.tried:
	case <-s.qm.ending:
	case <-ctx.Done():
	}
}

func (s *commandServer) markTried() { s.triedOnce.Do(func() { close(s.tried) }) }

// wait waits for the goroutine; the queue manager must have ended its connections.
func (s *commandServer) wait() {
	if s != nil {
		s.wg.Wait()
	}
}

// run serves commands until the queue manager ends. It reconnects after a get fails or its connection is
// stopped.
func (s *commandServer) run(ctx context.Context) {
	appl := api.Appl{Tag: commandServerTag, PID: os.Getpid(), UserID: userName(os.Geteuid())}
	for {
		conn, err := s.qm.Connect(ctx, appl)
		if err == nil {
			s.conn = conn
			err = s.serve(ctx)
			_ = conn.Disconnect(ctx) // the connection may be broken already
		}
		s.markTried()
		switch reason := mqi.ReasonOf(err); {
		case reason == mqi.MQRC_Q_MGR_QUIESCING, reason == mqi.MQRC_Q_MGR_STOPPING:
			return
		case reason != s.lastReason && !s.qm.ended():
			s.qm.logf("AMQ8506E", "Command server MQGET request failed with reason code %v; it is tried again.", err)
			s.lastReason = reason
		}
		select {
		case <-s.qm.ending:
			return
		case <-time.After(commandRetry):
		}
	}
}

// serve opens the queue and gets commands until that fails.
func (s *commandServer) serve(ctx context.Context) error {
	h, _, err := s.conn.Open(ctx, mqi.OD{ObjectName: commandQueue}, mqi.MQOO_INPUT_SHARED|mqi.MQOO_FAIL_IF_QUIESCING)
	if err != nil {
		return err
	}
	s.markTried()
	gmo := mqi.GMO{
		Options:   mqi.MQGMO_WAIT | mqi.MQGMO_NO_SYNCPOINT | mqi.MQGMO_FAIL_IF_QUIESCING,
		MaxLength: -1, WaitInterval: mqi.MQWI_UNLIMITED,
	}
	for {
		// Get outside syncpoint, so that a command runs at most once across a crash.
		msg, err := s.conn.Get(ctx, h, mqi.MD{}, gmo)
		if err != nil {
			return errors.Join(err, s.conn.Close(ctx, h, 0))
		}
		s.lastReason = mqi.MQRC_NONE
		if err := s.answer(ctx, msg); err != nil {
			s.qm.logf("AMQ8507E", "Command server MQPUT1 request for the reply to user '%s' at %s(%s) failed: %v",
				msg.MD.UserIdentifier, msg.MD.ReplyToQMgr, msg.MD.ReplyToQ, err)
		}
	}
}

// adminCheck returns a function that fails unless a user may administer this queue manager by message.
// That is true of the users who could open its socket. As in MQ, the user name comes from the message and is
// not authenticated.
func adminCheck(socket string) func(name string) error {
	own := userName(os.Geteuid())
	return func(name string) error {
		if name == own || name == "root" {
			return nil
		}
		if strings.Trim(name, "0123456789") == "" { // a number is no name
			return account.ErrUnknown
		}
		return caller.CheckAccount(name, socket)
	}
}
