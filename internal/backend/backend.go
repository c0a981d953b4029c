package backend

import (
	"context"
	"fmt"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/deadletter"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations"
)

// backend is the set of operations that differ between the embedded engine and IBM MQ. Link chooses one
// implementation for each connection: embedded or ibm. Operations that need only MQSC commands use Conn
// and are written once.
type backend interface {
	// prepareSample reads the data that must not count toward the age of the next sample.
	prepareSample(ctx context.Context, s *Source)
	// sample reads the queue manager's state into the Source.
	sample(ctx context.Context, s *Source, at time.Time) error
	// sampleSome reads the queues with the given names again, and may read others too. It leaves the Source's rows
	// in a state on which the next sample can build.
	sampleSome(ctx context.Context, s *Source, names []string, at time.Time) (someQueues, error)
	// pulseObstacle returns the reason why pulses with these exact and generic names would do harm, or nil. It also
	// returns the number of commands that it has sent.
	pulseObstacle(ctx context.Context, names []string, isVisible func(queue string) bool) (_ *PulseObstacle, commands int, _ error)
	// canLookCloser reports whether the connection can supply the situations.Evidence of handles and browses.
	canLookCloser() bool
	// withMQI runs fn on the connection for calls of the MQI, or returns errors.ErrUnsupported.
	withMQI(ctx context.Context, fn func(mqengine.Conn) error) error
	// withBrowseConn runs fn on a connection that can browse a local queue.
	withBrowseConn(ctx context.Context, queue string, fn func(mqengine.Conn) error) error
	// queues samples all queues once. With an error, it returns those that it could read.
	queues(ctx context.Context) ([]mqengine.QueueStatus, error)
	// aliases returns the aliases that match some names or patterns.
	aliases(ctx context.Context, names []string) ([]ibmmq.Alias, error)
	// inquire sends DISPLAY commands. It returns the rows of all answers, and the commands that failed.
	inquire(ctx context.Context, cmds []*mqsc.Command) ([]map[string]string, []ibmmq.Refusal, error)
	// unsampledRows reads the rows of local queues that the sample lacks. They are sorted, and may include others.
	unsampledRows(ctx context.Context, s *Source, names []string, at time.Time) ([]situations.Row, error)
	// watch returns a channel of changes. The channel is nil if only samples show changes.
	watch(ctx context.Context) (<-chan mqengine.Change, error)

	// withRecordsConn runs fn on the connection that reads and writes the daemons' records. Only IBM MQ
	// stores such records.
	withRecordsConn(fn func(*ibmmq.Conn) error) error

	// subscribe implements Link.Ask.
	subscribe(ctx context.Context, queue string) error
	// openMoveSource returns the source queue of one move, or ErrCannotMove. The move stays on this
	// connection.
	openMoveSource(m *Mover, o actions.Order) (moveSource, error)
	// updateArrivals implements Mover.Landed.
	updateArrivals(ctx context.Context, m *Mover, queue string, l *actions.Landing) (actions.Landing, bool)
	// readMoveDefinitions returns the Definitions of the given queues, without the field QMgr.
	readMoveDefinitions(ctx context.Context, sources []*situations.Row) (Definitions, error)

	// runRuleCommand runs the MQSC command of a rule if the list mqsc.allow permits it.
	runRuleCommand(ctx context.Context, text string, allow []string) error
	// readers lists the connections that have a queue open for input.
	readers(ctx context.Context, c *Connections, queue string) ([]actions.ReaderConn, error)
	// stopReaders ends the connections that the order selects, and lists all readers.
	stopReaders(ctx context.Context, c *Connections, o actions.StopOrder) ([]actions.ReaderConn, error)

	// platform, propagation, explain and deadLetters implement the methods of Link with these names.
	platform() string
	propagation(ctx context.Context, queue string) (seenBy, pending []string, err error)
	explain(ctx context.Context, req api.ExplainReq) (*api.Explanation, error)
	deadLetters(ctx context.Context, limit int) (queue string, groups []deadletter.Group, err error)
}

// Conn is an open connection to a queue manager: an mqengine.Conn or an *ibmmq.Conn.
type Conn interface {
	Command(ctx context.Context, cmd *mqsc.Command) (mqsc.Result, error)
	// QMgr returns the name and QMID of the queue manager.
	QMgr() (name, qmid string)
	Disconnect(ctx context.Context) error
}

// chooseBackend is the only place that looks at the type of a connection.
func chooseBackend(link *Link, conn Conn) (backend, error) {
	switch c := conn.(type) {
	case *ibmmq.Conn:
		return &ibm{link: link, conn: c}, nil
	case mqengine.Conn:
		lister, _ := c.(readerLister)
		return &embedded{link: link, conn: c, lister: lister}, nil
	}
	return nil, fmt.Errorf("there is no backend for a connection of type %T", conn)
}
