package largeqm

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const (
	// ReplyTime is the command server's time for one reply, as the manual assumes it.
	ReplyTime = 4 * time.Millisecond
	// MaxDepth is the MAXDEPTH of the added queues.
	MaxDepth = 10

	clientChannel = "APP.SVRCONN"
)

// Shape is the size and the speed of a queue manager.
type Shape struct {
	Queues   int // empty local queues; see Queue
	Channels int // defined channels that do not run
	// Clients is the number of connections over APP.SVRCONN. Each has one of the queues open for input, and gets nothing.
	Clients int

	CommandTime, ReplyTime time.Duration // of the command server
	Distance               time.Duration // the round trip of an attached connection
	RefusesFilters         bool          // an inquiry with WHERE fails
}

// Queue returns the name of an added queue. They count from 0.
func Queue(i int) string { return fmt.Sprintf("APP.Q%d", i+1) }

// QMgr is a queue manager with a Shape. It is safe for concurrent use.
type QMgr struct {
	shape    Shape
	engine   *mqengine.QueueManager
	admin    local.Conn
	started  time.Time
	requests chan request

	mu     sync.Mutex
	serial uint64 // of the last MsgId
	log    []Command
}

// Start adds the objects and connections of the shape. They and the command server end with the queue manager.
func Start(ctx context.Context, engine *mqengine.QueueManager, shape Shape) (*QMgr, error) {
	admin, err := engine.Connect(ctx, api.Appl{Tag: "amqpcsea"})
	if err != nil {
		return nil, err
	}
	q := &QMgr{shape: shape, engine: engine, admin: admin, started: time.Now(), requests: make(chan request, commandQueueDepth)}
	queues := max(shape.Queues, min(shape.Clients, 1)) // clients need a queue to open
	commands := []string{"DEFINE CHANNEL(" + clientChannel + ") CHLTYPE(SVRCONN)"}
	for i := range queues {
		commands = append(commands, fmt.Sprintf("DEFINE QLOCAL(%s) MAXDEPTH(%d) MONQ(LOW)", Queue(i), MaxDepth))
	}
	for i := range shape.Channels {
		commands = append(commands, fmt.Sprintf("DEFINE CHANNEL(APP.C%d) CHLTYPE(RCVR)", i+1))
	}
	if err := q.Run(ctx, commands...); err != nil {
		return nil, err
	}
	for i := range shape.Clients {
		if err := q.connectClient(ctx, i, Queue(i%queues)); err != nil {
			return nil, fmt.Errorf("connect client %d: %w", i+1, err)
		}
	}
	go q.serveCommands(context.WithoutCancel(ctx))
	return q, nil
}

// Run runs MQSC commands at once, without the command server. It stops at the first that fails.
func (q *QMgr) Run(ctx context.Context, commands ...string) error {
	for _, text := range commands {
		cmd, err := mqsc.ParseCommand(text)
		if err != nil {
			return fmt.Errorf("%s: %w", text, err)
		}
		res, err := q.admin.Command(ctx, cmd)
		if err = errors.Join(err, res.Err()); err != nil {
			return fmt.Errorf("%s: %w", text, err)
		}
	}
	return nil
}

func (q *QMgr) connectClient(ctx context.Context, i int, queue string) error {
	conn, err := q.engine.Connect(ctx, api.Appl{Tag: "client", UserID: "app", PID: 2, Conn: clientAddress(i)})
	if err != nil {
		return err
	}
	_, _, err = conn.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_INPUT_SHARED)
	return err
}

// clientAddress returns an address from the range for documentation. It is only displayed.
func clientAddress(i int) string { return fmt.Sprintf("192.0.2.%d", i%250+1) }
