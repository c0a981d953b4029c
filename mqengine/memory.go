package mqengine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/store"
	"github.com/situationd/situationd/mqengine/transport"
)

// NewMemory creates and starts an in-memory queue manager, and runs MQSC commands on it as
// [QueueManager.Command] does. It uses no files or sockets, so tests may start any number of them, even with
// the same name. Use [NewCluster] for queue managers that connect to each other.
func NewMemory(ctx context.Context, name string, commands ...string) (*QueueManager, error) {
	return newMemory(ctx, Options{Name: name, Network: transport.NewMemory(channelLinks())}, commands)
}

func newMemory(ctx context.Context, o Options, commands []string) (*QueueManager, error) {
	s := store.NewMemory()
	if err := initStore(s, o.Name); err != nil {
		return nil, fmt.Errorf("create queue manager %s: %w", o.Name, err)
	}
	o.Store = s.Reopen()
	q, err := Start(ctx, o)
	if err != nil {
		return nil, err
	}
	if _, err := q.Command(ctx, commands...); err != nil {
		return nil, errors.Join(err, q.Close())
	}
	return q, nil
}

// Close ends the queue manager and waits for it.
func (q *QueueManager) Close() error { return q.Stop(context.Background()) }

// Put puts a message to a local, alias, remote or cluster queue. Connect gives access to
// message descriptors, units of work and the rest of the MQI.
func (q *QueueManager) Put(ctx context.Context, queue string, body []byte) error {
	return q.withConn(ctx, func(c local.Conn) error {
		_, err := c.Put1(ctx, mqi.OD{ObjectName: queue}, &local.Message{Body: body}, mqi.PMO{})
		return err
	})
}

// getWait is how long Get waits for a message.
const getWait = 10 * time.Second

// Get removes and returns the next message of a queue. It waits until ctx ends, but at most ten seconds. After
// ten seconds the error is [mqi.MQRC_NO_MSG_AVAILABLE].
func (q *QueueManager) Get(ctx context.Context, queue string) (*local.Message, error) {
	var m *local.Message
	err := q.withConn(ctx, func(c local.Conn) error {
		h, _, err := c.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_INPUT_SHARED)
		if err != nil {
			return err
		}
		m, err = c.Get(ctx, h, mqi.MD{}, mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: int32(getWait.Milliseconds()), MaxLength: -1})
		return err
	})
	return m, err
}

// Command runs MQSC commands and returns their responses. Each string may contain several commands, like a file
// for runmqsc. Command stops at the first refused command, and the error quotes that command and the response.
func (q *QueueManager) Command(ctx context.Context, commands ...string) ([]mqsc.Response, error) {
	var answers []mqsc.Response
	err := q.withConn(ctx, func(c local.Conn) error {
		for _, text := range commands {
			err := (&script{
				conn: c, refused: func(e *ScriptError) error { return e },
				done: func(r mqsc.Result) { answers = append(answers, r.Responses...) },
			}).run(ctx, strings.NewReader(text))
			if refused := (*ScriptError)(nil); errors.As(err, &refused) {
				return fmt.Errorf("queue manager %s: %w", q.name, refused)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	return answers, err
}

// withConn calls do with a temporary connection.
func (q *QueueManager) withConn(ctx context.Context, do func(local.Conn) error) error {
	c, err := q.Connect(ctx, api.Appl{Tag: filepath.Base(os.Args[0]), PID: os.Getpid()})
	if err != nil {
		return err
	}
	err = do(c)
	if left := c.Disconnect(context.WithoutCancel(ctx)); err == nil {
		err = left
	}
	return err
}
