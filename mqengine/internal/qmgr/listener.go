package qmgr

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// listenerPrefix is the key prefix of the records of listeners that a creation script started.
// There is no network during creation, so these listeners start with the queue manager's first start.
const listenerPrefix = "listener/"

// listener is a listener that is running or starting. It keeps its settings until it is stopped,
// even if its definition changes.
type listener struct {
	name    string
	def     *object.Object // nil for OwnListener if no object has that name
	addr    string         // host:port as requested, and once running as bound
	running bool
	// autoStarted is set if the listener started with the process and has had no START LISTENER yet.
	autoStarted bool
	started     time.Time
	// conn and tag identify the START LISTENER call that awaits a reply. conn is nil for an automatic start.
	conn *conn
	tag  uint64
}

// listeners holds the listeners that are running or starting.
type listeners struct {
	catalog *catalog

	active map[string]*listener
	// wanted holds the names of the listeners that a creation script started.
	wanted map[string]bool
}

func (ls *listeners) init() { ls.active, ls.wanted = map[string]*listener{}, map[string]bool{} }

// sorted returns the active listeners, sorted by name.
func (ls *listeners) sorted() []*listener {
	out := make([]*listener, 0, len(ls.active))
	for _, a := range ls.active {
		out = append(out, a)
	}
	slices.SortFunc(out, func(a, b *listener) int { return cmp.Compare(a.name, b.name) })
	return out
}

// startListeners runs when the queue manager starts. It registers Config.Listen, which is already bound,
// and starts the listeners with CONTROL(QMGR) or CONTROL(STARTONLY).
func (ls *listeners) startListeners(fx *Effects) {
	if ls.catalog.cfg.Listen != "" {
		ls.active[api.OwnListener] = &listener{
			name: api.OwnListener, def: ls.catalog.objectNamed(object.Listener, api.OwnListener), addr: ls.catalog.cfg.Listen, running: true, autoStarted: true, started: fx.now,
		}
	}
	if ls.catalog.cfg.Creating || ls.catalog.cfg.NoListeners {
		return
	}
	for _, name := range sortedStrings(ls.wanted) { // including listeners that were deleted since
		fx.Unit.DeleteRecord(listenerPrefix + name)
		fx.Unit.Sync = true
	}
	for _, def := range ls.catalog.objectsOf(object.Listener) {
		if (ls.wanted[def.Name] || def.Str("CONTROL") != "MANUAL") && ls.active[def.Name] == nil {
			ls.startListener(fx, def, nil, 0)
		}
	}
	clear(ls.wanted)
}

// YieldListen clears Config.Listen if a listener that starts with the queue manager needs the same
// port, and reports whether it did. Call it before Start.
func (m *Machine) YieldListen() bool {
	host, port, err := net.SplitHostPort(m.catalog.cfg.Listen)
	if err != nil || m.catalog.cfg.NoListeners {
		return false
	}
	for _, def := range m.catalog.objectsOf(object.Listener) {
		same := def.Str("IPADDR") == "" || def.Str("IPADDR") == host || isAllAddresses(m.catalog.cfg.Listen)
		starts := def.Str("CONTROL") != "MANUAL" || m.listeners.wanted[def.Name]
		if starts && def.Name != api.OwnListener && same && strconv.Itoa(def.Int("PORT")) == port {
			m.catalog.cfg.Listen = ""
			return true
		}
	}
	return false
}

// startListener requests that a definition's address be bound. If c is not nil, it gets a reply afterwards.
func (ls *listeners) startListener(fx *Effects, def *object.Object, c *conn, tag uint64) {
	l := &listener{name: def.Name, def: def, addr: net.JoinHostPort(def.Str("IPADDR"), strconv.Itoa(def.Int("PORT"))), conn: c, tag: tag}
	if def.Name == api.OwnListener && ls.catalog.cfg.Listen != "" {
		l.addr = ls.catalog.cfg.Listen // after STOP LISTENER, restart on the same address
	}
	ls.active[def.Name] = l
	fx.Listens = append(fx.Listens, Listen{Name: l.name, Addr: l.addr})
}

// resolveName returns the name of the listener that a START or STOP refers to. See ListenerOfCreation.
func (ls *listeners) resolveName(name string) string {
	if name == api.ListenerOfCreation && ls.catalog.objectNamed(object.Listener, name) == nil && ls.active[name] == nil {
		return api.OwnListener
	}
	return name
}

// startListenerCall implements START LISTENER. The reply follows once binding the port succeeds or fails.
func (ls *listeners) startListenerCall(fx *Effects, c *conn, tag uint64, cmd *mqsc.Command) {
	name := ls.resolveName(cmd.Name)
	def := ls.catalog.objectNamed(object.Listener, name)
	inert := ls.catalog.inertNamed(cmd.Noun, name, "")
	switch {
	case inert != nil:
		c.ok(fx, tag, failed("AMQ8404E", fmt.Sprintf("Listener %s has TRPTYPE(%s) and cannot start here; use a listener with TRPTYPE(TCP).", name, inert.Value("TRPTYPE"))))
	case def == nil:
		c.ok(fx, tag, notFound(name))
	case ls.active[name] != nil && ignoresState(cmd):
		c.ok(fx, tag, done("AMQ8021I"))
	case ls.active[name] != nil && ls.active[name].autoStarted:
		l := ls.active[name]
		l.autoStarted = false
		c.ok(fx, tag, done("AMQ8021I", mqsc.Reply(mqi.AcceptedWithoutEffect, "START LISTENER("+name+")", "it has been running on "+l.addr+" since the queue manager started")))
	case ls.active[name] != nil:
		c.ok(fx, tag, failed("AMQ8730E"))
	case ls.catalog.cfg.Creating:
		ls.wanted[name] = true
		fx.Unit.SetRecord(listenerPrefix+name, []byte{recordVersion})
		fx.Unit.Sync = true
		c.ok(fx, tag, done("AMQ8021I"))
	default:
		ls.startListener(fx, def, c, tag)
	}
}

// stopListener implements STOP LISTENER. New links are refused, but running channels continue.
func (ls *listeners) stopListener(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	name := ls.resolveName(cmd.Name)
	l := ls.active[name]
	switch {
	case ls.wanted[name]:
		delete(ls.wanted, name)
		fx.Unit.DeleteRecord(listenerPrefix + name)
		fx.Unit.Sync = true
		return done("AMQ8706I")
	case l == nil && name != cmd.Name: // ListenerOfCreation was named, but OwnListener is not running
		return done("AMQ8706I", mqsc.Reply(mqi.AcceptedWithoutEffect, "STOP LISTENER("+cmd.Name+")", "it is not running"))
	case l == nil && ls.catalog.objectNamed(object.Listener, name) == nil && ls.catalog.inertNamed(cmd.Noun, name, "") == nil:
		return notFound(name)
	case l == nil && ignoresState(cmd):
		return done("AMQ8706I")
	case l == nil:
		return failed("AMQ8731E")
	case !l.running:
		return failed("AMQ8148E")
	}
	delete(ls.active, name)
	fx.Unlistens = append(fx.Unlistens, name)
	logf(fx, "AMQ5027I", "The listener '%s' has ended.", name)
	return done("AMQ8706I")
}

// ignoresState reports whether a command should succeed if the object is already in the requested state.
func ignoresState(cmd *mqsc.Command) bool { return param(cmd, "IGNSTATE") == "YES" }

// listenerUp marks a listener as running once its port is bound.
func (ls *listeners) listenerUp(fx *Effects, ev ListenerUp) {
	l := ls.active[ev.Name]
	if l == nil || l.running {
		return
	}
	l.running = true
	l.addr = ev.Addr
	l.started = fx.now
	logf(fx, "AMQ5026I", "The listener '%s' has started on %s.", l.name, l.addr)
	ls.answerStarter(fx, l, done("AMQ8021I"))
}

// isAllAddresses reports whether a listener on addr, host:port, accepts connections on all addresses of the host.
func isAllAddresses(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false
	}
	ip := net.ParseIP(host)
	return host == "" || (ip != nil && ip.IsUnspecified())
}

// inUse returns the definition to display. For a running listener it contains the bound address.
func (ls *listeners) inUse(o *object.Object) *object.Object {
	l := ls.active[o.Name]
	if o.Kind() != object.Listener || l == nil || !l.running {
		return o
	}
	host, port, err := net.SplitHostPort(l.addr)
	if err != nil {
		return o
	}
	shown := o.Clone()
	if ip := net.ParseIP(host); ip != nil && !ip.IsUnspecified() {
		mustFix(shown, "IPADDR", host)
	}
	mustFix(shown, "PORT", port)
	return shown
}

// listenerDown removes a listener whose port could not be bound, or that ended unexpectedly.
func (ls *listeners) listenerDown(fx *Effects, ev ListenerDown) {
	l := ls.active[ev.Name]
	if l == nil {
		return
	}
	delete(ls.active, ev.Name)
	if l.running {
		logf(fx, "AMQ5027I", "The listener '%s' has ended: %s.", l.name, ev.Reason)
		return
	}
	_, port, _ := net.SplitHostPort(l.addr) // l.addr came from net.JoinHostPort
	text := fmt.Sprintf("%s: %s", mqi.AMQ("AMQ9218E", port), ev.Reason)
	if other := ls.listenerOn(port); other != "" {
		text += "; listener " + other + " of this queue manager has that port"
	}
	text += "."
	logf(fx, "AMQ9218E", "Listener '%s': %s", l.name, text)
	ls.answerStarter(fx, l, failedText("AMQ9218E", text))
}

// listenerOn returns the name of the running listener that uses a port, or "".
func (ls *listeners) listenerOn(port string) string {
	for _, l := range ls.sorted() {
		if _, p, err := net.SplitHostPort(l.addr); err == nil && l.running && p == port {
			return l.name
		}
	}
	return ""
}

func (ls *listeners) answerStarter(fx *Effects, l *listener, res mqsc.Result) {
	if c := l.conn; c != nil && !c.ended {
		c.ok(fx, l.tag, res)
	}
	l.conn = nil
}

// restoreListener loads a record with listenerPrefix. It returns false for any other key.
func (ls *listeners) restoreListener(key string) bool {
	name, ok := strings.CutPrefix(key, listenerPrefix)
	if ok {
		ls.wanted[name] = true
	}
	return ok
}

// displayListener implements DISPLAY LSSTATUS for the listeners that are running or starting.
func (ls *listeners) displayListener(now time.Time, cmd *mqsc.Command) mqsc.Result {
	r := newReport(cmd, "AMQ8631I")
	for _, l := range ls.sorted() {
		if mqsc.Generic(cmd.Name, l.name) {
			r.status(object.ViewLsStatus, func(keyword string) []string { return ls.listenerValue(now, l, keyword) })
		}
	}
	return r.result()
}

func (ls *listeners) listenerValue(now time.Time, l *listener, keyword string) []string {
	host, port, err := net.SplitHostPort(l.addr)
	if err != nil {
		host = l.addr // the simulator's addresses have no port
	}
	switch keyword {
	case "LISTENER":
		return []string{l.name}
	case "STATUS":
		if l.running {
			return []string{"RUNNING"}
		}
		return []string{"STARTING"}
	case "PID":
		return number(ls.catalog.cfg.PID)
	case "IPADDR":
		return []string{host}
	case "PORT":
		return []string{port}
	case "STARTDA":
		return clock(now, milli(l.started), dateLayout)
	case "STARTTI":
		return clock(now, milli(l.started), timeLayout)
	case "CONTROL":
		if l.name == api.OwnListener && ls.catalog.cfg.Listen != "" {
			return []string{"QMGR"} // it started with the process
		}
	case "TRPTYPE":
		return []string{"TCP"}
	}
	if l.def == nil {
		return nil
	}
	_, values, _ := l.def.Field(keyword)
	return values
}

// milli returns t in Unix milliseconds, or 0 for the zero time.
func milli(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}
