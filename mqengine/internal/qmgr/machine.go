package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/mqengine/store"
	"github.com/situationd/situationd/mqengine/workload"
)

// Config holds the settings of a queue manager that are not in its stored records.
type Config struct {
	Name string
	// QMID may be blank, because the stored records contain it.
	QMID  string
	Order workload.Order
	// IDSeed is the initial value of the counter in message ids. It must differ between starts.
	// If it is 0, StartTime in nanoseconds is used.
	IDSeed    uint64
	StartTime time.Time
	// ConnName is the address, host(port), that is published for a CLUSRCVR without CONNAME.
	ConnName string
	// Listen is the address, host:port, on which the process accepts channels, or blank for none.
	// DISPLAY LSSTATUS shows it.
	Listen string
	// PID and Host are the process id and host name that DISPLAY commands show.
	PID  int
	Host string
	// Installation is INSTDESC.
	Installation string
	// Creating is set while the creation scripts run. There is no network at that time.
	Creating bool
	// NoListeners suppresses the listeners that would start with the queue manager.
	NoListeners bool
	// NewBody allocates the id of a body that the machine copies from another (Effects.Copies).
	// If it is nil, reports carry no data and no message is split into segments.
	NewBody func() store.BodyID
	// RefusedLogin returns LSTREFUSED for DISPLAY QMSTATUS. It may be nil.
	RefusedLogin func() string
	// SyncTime returns SYNCTIME for DISPLAY QMSTATUS. It may be nil.
	SyncTime func() time.Duration
	// ClockLead returns how far the time of Step is ahead of the system clock, for the put dates of messages. It may be nil.
	ClockLead func() time.Duration
	// MaxPending limits the bytes of uncommitted messages in all units of work. The default is 1 GiB.
	MaxPending int64
	// MaxConns limits the number of connections. The default is 10,000.
	MaxConns int
	// ExpiryInterval is the time between scans for expired messages. The default is five minutes, as in MQ.
	ExpiryInterval time.Duration
	// ClusterDelay is the time after which SUSPEND QMGR, RESUME QMGR and changes of cluster queues reach the
	// repository. The default is at once.
	ClusterDelay time.Duration
	// BalanceByQueue gives each queue its own workload counters. The default is one counter for each channel, as in MQ.
	BalanceByQueue bool
	// MemberTLS is CHLTLS of DISPLAY QMSTATUS: REQUIRED or OPTIONAL if the shell protects the channels without SSLCIPH.
	// With REQUIRED, the machine refuses links without TLS.
	MemberTLS string
	// TLSOff is set if the shell admits channels without TLS from every host.
	TLSOff bool
}

// Defaults of Config.
const (
	defaultMaxConns       = 10_000
	defaultExpiryInterval = 5 * time.Minute
)

// Machine is one queue manager. It is not safe for concurrent use.
//
// Its fields are its parts. A part calls only the parts listed above it. It notifies the later parts
// through small interfaces, which Machine implements.
type Machine struct {
	catalog         catalog
	queues          queues
	member          member
	resolver        resolver
	notices         notices
	channels        channels
	listeners       listeners
	definitions     definitions
	sessions        sessions
	clusterCommands clusterCommands
	commands        commands

	timers   timers
	schedule schedule
	restore  *restoring // nil after Start
}

// New returns a queue manager without objects. Restore its records and messages, then call Start.
func New(cfg Config) *Machine {
	if cfg.MaxConns <= 0 {
		cfg.MaxConns = defaultMaxConns
	}
	if cfg.MaxPending <= 0 {
		cfg.MaxPending = defaultMaxPending
	}
	if cfg.ExpiryInterval <= 0 {
		cfg.ExpiryInterval = defaultExpiryInterval
	}
	m := &Machine{
		catalog: catalog{cfg: cfg, name: cfg.Name, qmid: cfg.QMID},
		restore: &restoring{queues: map[uint32]*queue{}},
	}
	m.connectParts()
	m.catalog.init()
	m.listeners.init()
	m.catalog.setQMgr(object.New(object.QMgr, cfg.Name))
	return m
}

// connectParts gives each part pointers to the parts that it calls, all of which are above it in Machine.
func (m *Machine) connectParts() {
	m.queues = queues{catalog: &m.catalog, timers: &m.timers, events: m}
	m.member = member{catalog: &m.catalog, queues: &m.queues, schedule: &m.schedule, events: m}
	m.resolver = resolver{catalog: &m.catalog, queues: &m.queues, member: &m.member, channelStatus: m.channels.senderStatus, channelPace: m.channels.senderPace}
	m.notices = notices{catalog: &m.catalog, queues: &m.queues, resolver: &m.resolver, timers: &m.timers, events: m}
	m.notices.generated.notices, m.notices.expiry.notices = &m.notices, &m.notices
	m.listeners = listeners{catalog: &m.catalog}
	m.channels = channels{
		catalog: &m.catalog, queues: &m.queues, member: &m.member, resolver: &m.resolver, notices: &m.notices,
		schedule: &m.schedule, timers: &m.timers, events: m,
	}
	m.definitions = definitions{catalog: &m.catalog, queues: &m.queues, member: &m.member, channels: &m.channels}
	m.sessions = sessions{
		catalog: &m.catalog, queues: &m.queues, member: &m.member, resolver: &m.resolver, notices: &m.notices,
		channels: &m.channels, definitions: &m.definitions, timers: &m.timers, perform: m.perform,
		conns: map[ConnID]*conn{}, refused: map[ConnID]mqi.Reason{},
	}
	m.clusterCommands = clusterCommands{catalog: &m.catalog, member: &m.member, resolver: &m.resolver, notices: &m.notices, channels: &m.channels}
	m.commands = commands{
		catalog: &m.catalog, queues: &m.queues, member: &m.member, channels: &m.channels, listeners: &m.listeners,
		definitions: &m.definitions, sessions: &m.sessions, clusterCommands: &m.clusterCommands,
	}
}

// Name returns the queue manager's name.
func (m *Machine) Name() string { return m.catalog.name }

// QMID returns the queue manager's identifier, which is known once its records are restored.
func (m *Machine) QMID() string { return m.catalog.qmid }

// Step handles one event and appends the results to fx.
func (m *Machine) Step(now time.Time, ev Event, fx *Effects) {
	fx.now = now
	switch ev := ev.(type) {
	case Call:
		m.call(fx, ev)
	case Connect:
		m.sessions.connect(ev)
	case Disconnect:
		m.sessions.disconnect(fx, ev)
	case ListenerUp:
		m.listeners.listenerUp(fx, ev)
	case ListenerDown:
		m.listeners.listenerDown(fx, ev)
	case Space:
		m.queues.spaceLow = ev.Low
		m.queues.spaceRoom = ev.Room
		m.queues.spaceUsed = ev.Used
	case Quiesce:
		m.sessions.quiesce(fx)
	case EndChannels:
		m.clusterCommands.endChannels(fx)
	case End:
		m.queues.storeNonpersistent(fx)
	case KeysRead:
		m.clusterCommands.keysRead(fx, ev)
	case Tick:
	default:
		m.channels.channelEvent(fx, ev)
	}
	m.tick(fx)
	m.notices.putGenerated(fx)
	if m.sessions.quiescing && m.sessions.quiesced() {
		fx.Ended = true
	}
	fx.ChannelsEnded = fx.ChannelsEnded || m.clusterCommands.channelsEnded()
}

// tick fires all timers that are due.
func (m *Machine) tick(fx *Effects) {
	for t := m.timers.next(); t != nil && t.when <= fx.now.UnixNano(); t = m.timers.next() {
		m.timers.stop(t)
		t.handler.timeout(fx)
	}
	if d := m.clusterDeadline(); !d.IsZero() && !d.After(fx.now) {
		m.clusterTick(fx)
	}
}

// NextDeadline returns the time at which the next Tick is due, or zero if none is.
func (m *Machine) NextDeadline() time.Time {
	next := m.clusterDeadline()
	if t := m.timers.next(); t != nil {
		if at := time.Unix(0, t.when); next.IsZero() || at.Before(next) {
			next = at
		}
	}
	return next
}

// call runs one request, or queues it if an earlier call of the connection is still parked.
func (m *Machine) call(fx *Effects, ev Call) {
	c := m.sessions.conns[ev.Conn]
	if c == nil {
		reason := mqi.MQRC_HCONN_ERROR
		if why, ok := m.sessions.refused[ev.Conn]; ok {
			reason = why
		}
		discard(fx, ev.Request)
		fx.Replies = append(fx.Replies, Reply{Conn: ev.Conn, Tag: ev.Tag, CompCode: mqi.MQCC_FAILED, Reason: reason})
		return
	}
	if cancel, ok := ev.Request.(api.CancelReq); ok {
		m.sessions.cancel(fx, c, cancel.Tag)
		return
	}
	if c.parked != nil {
		if len(c.queued) >= maxQueuedCalls {
			discard(fx, ev.Request)
			c.fail(fx, ev.Tag, mqi.MQRC_RESOURCE_PROBLEM)
			return
		}
		c.queued = append(c.queued, ev)
		return
	}
	m.perform(fx, c, ev.Tag, ev.Request, false)
}

// discard drops the body of a request that will not run.
func discard(fx *Effects, req api.Request) {
	switch put := req.(type) {
	case api.PutReq:
		fx.dropBody(put.Body)
	case *api.PutReq:
		fx.dropBody(put.Body)
	case *call.Put:
		fx.dropBody(put.Body)
	}
}

// perform runs a request. If last is set, the request has timed out waiting for the repository
// and must not wait again.
func (m *Machine) perform(fx *Effects, c *conn, tag uint64, req api.Request, last bool) {
	if m.sessions.quiescing && failsIfQuiescing(req) {
		discard(fx, req)
		c.fail(fx, tag, mqi.MQRC_Q_MGR_QUIESCING)
		return
	}
	if c.appl.Principal != "" && !m.catalog.authorityOf(c.appl.Principal).allowsCall(req) {
		discard(fx, req)
		c.fail(fx, tag, mqi.MQRC_NOT_AUTHORIZED)
		return
	}
	switch req := req.(type) {
	case api.PutReq:
		m.sessions.put(fx, c, tag, &req, last)
	case *api.PutReq: // saves the caller a copy
		m.sessions.put(fx, c, tag, req, last)
	case api.GetReq:
		m.sessions.get(fx, c, tag, &req, 0)
	case api.CommitReq:
		m.queues.commit(fx, &c.unit)
		c.ok(fx, tag, nil)
	case api.BackReq:
		m.queues.backout(fx, c)
		c.ok(fx, tag, nil)
	case api.OpenReq:
		m.sessions.open(fx, c, tag, &req, last)
	case api.CloseReq:
		c.closed(fx, tag, m.sessions.close(fx, c, req.Handle, req.Options))
	case api.CommandReq:
		m.commands.commandCall(fx, c, tag, req.Command)
	case api.MoveReq:
		m.sessions.moveCall(fx, c, tag, &req)
	case api.ExplainReq:
		m.sessions.explain(fx, c, tag, &req, last)
	case api.ReadersReq:
		m.sessions.readers(fx, c, tag, &req)
	case api.InstancesReq:
		c.ok(fx, tag, m.resolver.instances(fx, req))
	case *call.Open:
		m.sessions.openForAMQP(fx, c, tag, req, last)
	case *call.Put:
		m.sessions.putForAMQP(fx, c, tag, req, last)
	case *call.Get:
		m.sessions.get(fx, c, tag, &req.GetReq, req.Part)
	case *call.GetMany:
		m.sessions.getMany(fx, c, tag, req)
	case *call.Settle:
		m.sessions.settle(fx, c, req)
		c.ok(fx, tag, nil)
	default:
		c.fail(fx, tag, mqi.MQRC_FUNCTION_NOT_SUPPORTED)
	}
}

// StartsCommandServer reports whether the caller should start the command server: SCMDSERV(QMGR).
// Call it before the first Step.
func (m *Machine) StartsCommandServer() bool {
	return m.catalog.qmgrObject().Str("SCMDSERV") != "MANUAL"
}
