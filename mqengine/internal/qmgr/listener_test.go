package qmgr

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// listenEffects returns the listener effects since its last call.
func (r *rig) listenEffects() string {
	s := strings.Join(r.listens, ", ")
	r.listens = nil
	return s
}

// sendCommand sends a command and returns its tag, because the reply to START LISTENER is delayed.
func (r *rig) sendCommand(text string) uint64 {
	r.t.Helper()
	cmd, err := mqsc.Parse(text)
	if err != nil {
		r.t.Fatal(err)
	}
	if r.m.sessions.conns[9999] == nil {
		r.connect(9999, "mqsc")
	}
	return r.send(9999, api.CommandReq{Command: cmd})
}

func (r *rig) result(tag uint64) string {
	reply, ok := r.replies[tag]
	if !ok {
		return "waiting"
	}
	return reply.Result.(mqsc.Result).Responses[0].ID
}

func TestListenerStartsAndStops(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE LISTENER(L1) TRPTYPE(TCP) PORT(1500) IPADDR('10.0.0.1') DESCR('the first')")
	check(t, "a definition does nothing", r.listenEffects(), "")
	if got := r.mqsc("DISPLAY LSSTATUS(*)"); !strings.HasPrefix(got, "AMQ8147E") {
		t.Error(got)
	}
	start := r.sendCommand("START LISTENER(L1)")
	check(t, "listen request", r.listenEffects(), "L1 10.0.0.1:1500")
	check(t, "not before it is bound", r.result(start), "waiting")
	if got := r.mqsc("DISPLAY LSSTATUS(L1) STATUS"); !strings.Contains(got, "STATUS(STARTING)") {
		t.Error(got)
	}
	if got := r.mqsc("STOP LISTENER(L1)"); !strings.HasPrefix(got, "AMQ8148E") {
		t.Error(got)
	}
	r.step(ListenerUp{Name: "L1", Addr: "10.0.0.1:1500"})
	check(t, "started", r.result(start), "AMQ8021I")
	got := r.mqsc("DISPLAY LSSTATUS(L*) ALL WHERE(PORT EQ 1500)")
	for _, want := range []string{"LISTENER(L1)", "STATUS(RUNNING)", "PORT(1500)", "IPADDR(10.0.0.1)", "CONTROL(MANUAL)", "DESCR(the first)", "STARTDA(2026-05-04)", "BACKLOG(0)"} {
		if !strings.Contains(got, want) {
			t.Errorf("%s lacks %s", got, want)
		}
	}
	for text, want := range map[string]string{
		"START LISTENER(L1)":                 "AMQ8730E",
		"START LISTENER(L1) IGNSTATE(YES)":   "AMQ8021I",
		"START LISTENER(L2)":                 "AMQ8147E",
		"STOP LISTENER(L2)":                  "AMQ8147E",
		"DELETE LISTENER(L1)":                "AMQ8148E",
		"ALTER LISTENER(L1) PORT(1600)":      "AMQ8623I",
		"DISPLAY LISTENER(L1) PORT":          "AMQ8630I",
		"DISPLAY LSSTATUS(L1) PORT":          "AMQ8631I",
		"DISPLAY LSSTATUS(NONE*)":            "AMQ8147E",
		"STOP LISTENER('lower')":             "AMQ8147E",
		"DELETE LISTENER(NONE) IGNSTATE(NO)": "AMQ8147E",
	} {
		if got := r.result(r.sendCommand(text)); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
	check(t, "no listen requests", r.listenEffects(), "")
	if got := r.mqsc("DISPLAY LSSTATUS(L1) PORT"); !strings.Contains(got, "PORT(1500)") {
		t.Errorf("a change took effect on a running listener: %s", got)
	}
	check(t, "stop", r.result(r.sendCommand("STOP LISTENER(L1)")), "AMQ8706I")
	check(t, "closed", r.listenEffects(), "-L1")
	check(t, "twice", r.result(r.sendCommand("STOP LISTENER(L1)")), "AMQ8731E")
	check(t, "twice, ignored", r.result(r.sendCommand("STOP LISTENER(L1) IGNSTATE(YES)")), "AMQ8706I")
	again := r.sendCommand("START LISTENER(L1)")
	check(t, "restart uses the altered port", r.listenEffects(), "L1 10.0.0.1:1600")
	r.step(ListenerUp{Name: "L1", Addr: "10.0.0.1:1600"})
	check(t, "started again", r.result(again), "AMQ8021I")
	r.step(ListenerDown{Name: "L1", Reason: "the network is gone"})
	if got := r.mqsc("DISPLAY LSSTATUS(L1)"); !strings.HasPrefix(got, "AMQ8147E") {
		t.Error(got)
	}
	check(t, "deleted", r.result(r.sendCommand("DELETE LISTENER(L1)")), "AMQ8628I")
}

func TestListenerPortInUse(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.cfg.Listen = "127.0.0.1:1414"
	r.crash()
	r.define("DEFINE LISTENER(L1) PORT(1414)")
	if got := r.mqsc("DISPLAY LSSTATUS(*) PORT CONTROL"); !strings.Contains(got, "LISTENER(SYSTEM.DEFAULT.LISTENER.TCP) STATUS(RUNNING) CONTROL(QMGR) PID(0) PORT(1414)") {
		t.Error(got)
	}
	start := r.sendCommand("START LISTENER(L1)")
	check(t, "every address", r.listenEffects(), "L1 :1414")
	r.step(ListenerDown{Name: "L1", Reason: "listen on :1414: address already in use"})
	res := r.replies[start].Result.(mqsc.Result)
	if text := res.Responses[0].String(); !res.Failed || !strings.Contains(text, "AMQ9218E") || !strings.Contains(text, "port number 1414") ||
		!strings.Contains(text, "address already in use") || !strings.Contains(text, "SYSTEM.DEFAULT.LISTENER.TCP") {
		t.Errorf("%v %s", res.Failed, text)
	}
	if len(r.log) == 0 || r.log[len(r.log)-1].ID != "AMQ9218E" {
		t.Errorf("the log has %v", r.log)
	}
	// The listener on Config.Listen can be stopped too, and restarts on the same address.
	r.mqsc("STOP LISTENER(SYSTEM.DEFAULT.LISTENER.TCP)")
	check(t, "stop the default listener", r.listenEffects(), "-SYSTEM.DEFAULT.LISTENER.TCP")
	r.sendCommand("START LISTENER(SYSTEM.DEFAULT.LISTENER.TCP)")
	check(t, "restart the default listener", r.listenEffects(), "SYSTEM.DEFAULT.LISTENER.TCP 127.0.0.1:1414")
	// An application that disconnects while its listener is starting gets no reply.
	r.step(Disconnect{Conn: 9999, Abrupt: true})
	r.step(ListenerUp{Name: "SYSTEM.DEFAULT.LISTENER.TCP", Addr: "127.0.0.1:1414"})
}

// CONTROL determines which listeners start with the queue manager. A listener that the creation script
// started also starts, but only the first time.
func TestListenerControl(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.cfg.Creating = true
	r.crash()
	r.define("DEFINE LISTENER(A) PORT(1) CONTROL(QMGR)", "DEFINE LISTENER(B) PORT(2) CONTROL(STARTONLY)",
		"DEFINE LISTENER(C) PORT(3)", "DEFINE LISTENER(D) PORT(4)", "DEFINE LISTENER(E) PORT(5)")
	check(t, "C", r.result(r.sendCommand("START LISTENER(C)")), "AMQ8021I")
	check(t, "D", r.result(r.sendCommand("START LISTENER(D)")), "AMQ8021I")
	check(t, "not D", r.result(r.sendCommand("STOP LISTENER(D)")), "AMQ8706I")
	check(t, "E", r.result(r.sendCommand("START LISTENER(E)")), "AMQ8021I")
	r.define("DELETE LISTENER(E)")
	r.crash()
	check(t, "no network during the creation", r.listenEffects(), "")
	r.cfg.Creating = false
	r.crash()
	check(t, "the first start", r.listenEffects(), "A :1, B :2, C :3")
	r.define("DEFINE LISTENER(E) PORT(5)")
	r.crash()
	check(t, "later starts", r.listenEffects(), "A :1, B :2")
}

// Config.Listen is dropped if a listener that starts with the queue manager needs the same port.
func TestYieldListen(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		definition, own string
		yields          bool
	}{
		{"PORT(1414) CONTROL(QMGR)", "127.0.0.1:1414", true},
		{"PORT(1414) CONTROL(STARTONLY) IPADDR(127.0.0.1)", "127.0.0.1:1414", true},
		{"PORT(1414) CONTROL(QMGR) IPADDR(10.0.0.1)", "127.0.0.1:1414", false},
		{"PORT(1414) CONTROL(QMGR) IPADDR(10.0.0.1)", "[::]:1414", true},
		{"PORT(1415) CONTROL(QMGR)", "127.0.0.1:1414", false},
		{"PORT(1414)", "127.0.0.1:1414", false},
		{"PORT(1414) CONTROL(QMGR)", "", false},
	} {
		r := newRig(t)
		r.define("DEFINE LISTENER(L) TRPTYPE(TCP) " + tc.definition)
		r.m.catalog.cfg.Listen = tc.own
		if got := r.m.YieldListen(); got != tc.yields || (r.m.catalog.cfg.Listen == "") != (tc.yields || tc.own == "") {
			t.Errorf("%s, %q: %v", tc.definition, tc.own, got)
		}
	}
}

// Scripts for IBM's container image stop the default listener, or start it again. Both are accepted.
func TestListener_DefaultListenerAcceptsStartAndStop(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	stop := "STOP LISTENER('" + api.ListenerOfCreation + "')"
	if got := r.mqsc(stop); !strings.Contains(got, "AMQ8706I") || !strings.Contains(got, "it is not running") {
		t.Error(got)
	}
	r.m.listeners.active[api.OwnListener] = &listener{name: api.OwnListener, addr: "127.0.0.1:1414", running: true, autoStarted: true}
	for _, want := range []string{"AMQ8021I", "AMQ8730E"} {
		check(t, "start", r.result(r.sendCommand("START LISTENER("+api.OwnListener+")")), want)
	}
	if got := r.mqsc(stop); !strings.Contains(got, "AMQ8706I") || r.m.listeners.active[api.OwnListener] != nil {
		t.Error(got)
	}
}

// MQ on Windows has a default listener for each of three other transports, so every dump from there defines them.
func TestListenerOfAnotherTransport_IsKeptAndDoesNotStart(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, step := range []struct{ command, want string }{
		{"DEFINE LISTENER(N) TRPTYPE(NETBIOS) CONTROL(QMGR) LOCLNAME(' ') ADAPTER(0) NTBNAMES(0) SESSIONS(0) COMMANDS(0)", mqi.KeptWithoutEffect},
		{"DEFINE LISTENER(S) TRPTYPE(SPX) SOCKET(0) BACKLOG(0) REPLACE", "AMQ8626I"},
		{"DEFINE LISTENER(L) TRPTYPE(LU62) TPNAME(' ') REPLACE", "AMQ8626I"},
		{"ALTER LISTENER(N) TRPTYPE(NETBIOS) ADAPTER(1)", "AMQ8623I"},
		{"DISPLAY LISTENER(N)", "ADAPTER(1)"},
		{"DISPLAY LISTENER(*) WHERE(TRPTYPE EQ SPX)", "LISTENER(S)"},
		{"START LISTENER(N)", "Listener N has TRPTYPE(NETBIOS) and cannot start here"},
		{"STOP LISTENER(N)", "AMQ8731E"},
		{"DEFINE LISTENER(N) TRPTYPE(TCP) REPLACE", "AMQ8151E"},
		{"DEFINE LISTENER(SYSTEM.DEFAULT.LISTENER.TCP) TRPTYPE(SPX) REPLACE", "AMQ8425E"},
		{"DELETE LISTENER(S)", "AMQ8628I"},
		{"DISPLAY LISTENER(S)", "AMQ8147E"},
	} {
		if got := r.mqsc(step.command); !strings.Contains(got, step.want) {
			t.Errorf("%s: %s, want %s", step.command, got, step.want)
		}
	}
	r.crash()
	check(t, "listen requests after a restart", r.listenEffects(), "")
	if got := r.mqsc("DISPLAY LISTENER(L)"); !strings.Contains(got, "TRPTYPE(LU62)") {
		t.Error(got)
	}
}
