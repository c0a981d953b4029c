package mqengine

import (
	"context"
	"errors"
	"os"
	"os/user"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/qmgr"
)

// commandQueue is where commands in PCF are put, by local applications and,
// through channels, by those of other queue managers.
const commandQueue = "SYSTEM.ADMIN.COMMAND.QUEUE"

// commandServerTag is the APPLTAG of the command server, MQ's name of its program.
const commandServerTag = "amqpcsea"

const (
	// commandRetry is how long the command server leaves a queue alone that it cannot get from.
	commandRetry = 5 * time.Second
	// replyText is how much text of a response goes into one message, and replyLife how long that waits to be got.
	replyText = 64 << 10
	replyLife = 10 * time.Minute
)

// commandServer carries out the PCF messages of the command queue, one after the
// other, and answers to their reply-to queue. It is an application of this process
// like any other; its goroutine ends with its connection.
type commandServer struct {
	qm   *QueueManager
	conn Conn
	may  func(user string) bool
	said mqi.Reason // the last trouble with the queue, told once
	wg   sync.WaitGroup

	tried     chan struct{} // closed after the first attempt to open the queue
	triedOnce sync.Once
}

func newCommandServer(q *QueueManager) *commandServer {
	return &commandServer{qm: q, tried: make(chan struct{})}
}

// start begins to serve, unless SCMDSERV(MANUAL) left the command server out.
func (s *commandServer) start() {
	if s == nil {
		return
	}
	s.may = administrators(s.qm.socket)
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

// run is the goroutine: it serves until the queue manager ends, and begins anew
// when its queue could not be got from or somebody stopped its connection.
func (s *commandServer) run(ctx context.Context) {
	appl := qmgr.Appl{Tag: commandServerTag, PID: os.Getpid(), UserID: userName(os.Geteuid())}
	for {
		conn, err := s.qm.Connect(ctx, appl)
		if err == nil {
			s.conn = conn
			err = s.serve(ctx)
			_ = conn.Disconnect(ctx) // it may be gone
		}
		s.markTried()
		switch reason := mqi.ReasonOf(err); {
		case reason == mqi.MQRC_Q_MGR_QUIESCING, reason == mqi.MQRC_Q_MGR_STOPPING:
			return
		case reason != s.said && !s.qm.ended():
			s.qm.say("AMQ8506E", "Command server MQGET request failed with reason code %v; it is tried again.", err)
			s.said = reason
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
		// Not in a unit of work: after a crash a command was carried out once or not at all.
		msg, err := s.conn.Get(ctx, h, mqi.MD{}, gmo)
		if err != nil {
			return errors.Join(err, s.conn.Close(ctx, h, 0))
		}
		s.said = mqi.MQRC_NONE
		if err := s.answer(ctx, msg); err != nil {
			s.qm.say("AMQ8507E", "Command server MQPUT1 request for the reply to user '%s' at %s(%s) failed: %v",
				msg.MD.UserIdentifier, msg.MD.ReplyToQMgr, msg.MD.ReplyToQ, err)
		}
	}
}

// administrators says which users may administer this queue manager by messages:
// those who could open its socket. As in MQ it is the user of the message that
// counts, and the name is believed.
func administrators(socket string) func(name string) bool {
	own := userName(os.Geteuid())
	group := ""
	if info, err := os.Stat(socket); err == nil {
		if st, ok := info.Sys().(*syscall.Stat_t); ok {
			group = strconv.FormatUint(uint64(st.Gid), 10)
		}
	}
	return func(name string) bool {
		switch name {
		case "":
			return false
		case own, "root":
			return true
		}
		if group == "" {
			return false
		}
		u, err := user.Lookup(name)
		if err != nil {
			return false
		}
		groups, err := u.GroupIds()
		return err == nil && slices.Contains(groups, group)
	}
}
