package simtest

import (
	"context"
	"fmt"
	"time"

	"github.com/situationd/situationd/internal/apitype"
)

// startFaults starts all recurring faults and operator actions.
func (w *world) startFaults() {
	r := &w.params.every
	w.faultsOff = false
	w.setDeaths(true)
	w.cluster.Disturb(true)
	w.every(r.reader, w.changeReader)
	w.every(300*time.Millisecond, w.flap)
	w.every(r.kill, w.killDaemon)
	w.every(r.stop, w.stopDaemon)
	w.every(r.power, w.losePower)
	w.every(r.crash, w.crashQMgr)
	w.every(r.rules, w.changeRules)
	w.every(r.alter, w.alterSomething)
	w.every(r.define, w.deleteSomething)
	w.every(r.trigger, w.triggerSomething)
	w.every(r.hold, w.holdSomething)
	w.every(r.revert, w.revertSomething)
	w.every(r.cut, w.cutSomething)
	w.every(r.suspend, w.suspendQMgr)
	w.every(r.channel, w.stopChannel)
	w.every(r.clock, func() {
		w.counts.ClockJumps++
		pick(w.rng, w.hosts...).m.Clock(w.between(0, 3*time.Hour))
	})
	w.every(r.peer, w.cutPeer)
	w.every(r.am, w.breakAlertmanager)
	w.every(r.journal, w.fillJournal)
}

func (w *world) randomHost() *host { return pick(w.rng, w.hosts...) }

// changeReader starts, stops or kills a random reader.
func (w *world) changeReader() {
	r := pick(w.rng, w.readers...)
	switch {
	case !r.wanted || r.quit:
		w.counts.ReadersCame++
		r.start()
	case w.chance(0.5):
		w.counts.ReadersDied++
		r.stop(true)
	default:
		w.counts.ReadersWent++
		r.stop(false)
	}
	// Readers often fail together: all readers of a queue, or all readers on a host.
	if w.chance(0.3) {
		host := w.chance(0.3)
		for _, o := range w.readers {
			if o.wanted && (!host && o.queue == r.queue || host && o.h == r.h) {
				w.counts.ReadersDied++
				o.stop(true)
			}
		}
	}
}

// flap starts or kills a reader of queueFlap, faster than a daemon should react. It pauses in every other period
// of 20 seconds.
func (w *world) flap() {
	if time.Since(w.start).Truncate(20*time.Second)%(40*time.Second) == 0 {
		return
	}
	for _, r := range w.readers {
		if r.queue != queueFlap {
			continue
		}
		if r.wanted {
			r.stop(true)
		} else {
			r.start()
		}
		return
	}
}

func (w *world) killDaemon() {
	if d := w.randomHost().daemon; d != nil && d.alive.Load() {
		w.counts.DaemonKilled++
		d.kill(false)
	}
}

func (w *world) stopDaemon() {
	h := w.randomHost()
	if d := h.daemon; d != nil && d.alive.Load() && !d.stopping {
		w.counts.DaemonStopped++
		d.stopping = true
		d.stop()
		h.restartLater()
	}
}

// losePower kills a queue manager and its daemon at the same moment. Unsynced data may be lost.
func (w *world) losePower() {
	h := w.randomHost()
	w.counts.HostsLost++
	if h.daemon != nil {
		h.daemon.kill(true)
	}
	h.crash()
}

func (h *host) crash() {
	h.m.Crash()
	h.w.cluster.After(h.w.between(100*time.Millisecond, h.w.params.weather.DownMax), h.m.Start)
}

func (w *world) crashQMgr() { w.randomHost().crash() }

// changeRules writes a new rule file, sometimes a broken one. The daemon notices it by polling.
func (w *world) changeRules() {
	h := w.randomHost()
	w.written++
	v := variant{label: fmt.Sprint("change ", w.written)}
	switch w.rng.IntN(4) {
	case 0:
		v.broken = 1 + w.written%brokenKinds
		w.counts.BrokenReloads++
	case 1:
		v.without = pick(w.rng, queues...)
		w.counts.Reloads++
	default:
		w.counts.Reloads++
	}
	h.writeRules(v)
}

func (h *host) writeRules(v variant) {
	h.w.printf("%s: rules %+v", h.name, v)
	if err := writeFile(h.rules, h.w.rulesText(v)); err != nil {
		h.w.fail("%v", err)
	}
}

// randomInstance returns a random instance.
func (w *world) randomInstance() (*host, string) {
	for {
		h, q := w.randomHost(), pick(w.rng, queues...)
		if h.queues[q] != nil {
			return h, q
		}
	}
}

// preferLowered returns a random instance, preferably one that a daemon has lowered. There an operator's change
// can conflict with a rule.
func (w *world) preferLowered() (*host, string) {
	for range 8 {
		h, q := w.randomInstance()
		if in, attr := h.queues[q], leverOf(q); in.by[attr] == byDaemon && (in.values[attr] == "DISABLED" || in.values[attr] == "0") {
			return h, q
		}
	}
	return w.randomInstance()
}

// alterSomething simulates an operator who sets an attribute that rules also set.
func (w *world) alterSomething() {
	h, q := w.preferLowered()
	what := map[string][]string{
		"PUT": {"PUT(DISABLED)", "PUT(ENABLED)"}, "CLWLRANK": {"CLWLRANK(3)", "CLWLRANK(9)", "CLWLRANK(0)"}, "CLWLPRTY": {"CLWLPRTY(2)", "CLWLPRTY(5)", "CLWLPRTY(0)"},
	}[leverOf(q)]
	h.command(byPerson, fmt.Sprintf("ALTER QLOCAL(%s) %s", q, pick(w.rng, what...)), nil)
}

// deleteSomething deletes an instance, unless it is in use, and defines it again later.
func (w *world) deleteSomething() {
	h, q := w.randomInstance()
	h.command(byNobody, fmt.Sprintf("DELETE QLOCAL(%s)", q), countDone(&w.counts.Deleted))
	w.cluster.After(w.between(time.Second, 10*time.Second), func() { h.command(byNobody, define(q), nil) })
}

func (w *world) triggerSomething() {
	h, q := w.randomInstance()
	h.command(byNobody, fmt.Sprintf("ALTER QLOCAL(%s) TRIGGER TRIGTYPE(FIRST)", q), countDone(&w.counts.Triggers))
	for _, r := range w.readers { // a triggered queue has a reader only while it has messages
		if r.h == h && r.queue == q && r.wanted {
			r.stop(false)
		}
	}
	w.cluster.After(w.between(2*time.Second, 10*time.Second), func() { h.command(byNobody, fmt.Sprintf("ALTER QLOCAL(%s) NOTRIGGER", q), nil) })
}

// holdSomething simulates an operator who holds a queue, with or without a time limit, and later releases it.
func (w *world) holdSomething() {
	h, q := w.randomInstance()
	d := h.daemon
	if d == nil || !d.alive.Load() {
		return
	}
	name := pick(w.rng, q, q, "*")
	req := apitype.HoldRequest{Queue: name, Reason: "test", For: pick(w.rng, "", "5s", "1h")}
	w.asOperator(func() {
		_, err := d.app.API().Hold("person", req)
		w.countOrLog(&w.counts.Holds, "hold", err)
	})
	w.cluster.After(w.between(2*time.Second, 15*time.Second), func() { h.release(name) })
}

func (h *host) release(name string) {
	d := h.daemon
	if d == nil || !d.alive.Load() {
		return
	}
	h.w.asOperator(func() {
		_, err := d.app.API().Release("person", apitype.ReleaseRequest{Queue: name})
		h.w.countOrLog(&h.w.counts.Releases, "release "+name, err)
	})
}

// asOperator runs an operator's request in its own goroutine, because the request blocks until the daemon replies.
func (w *world) asOperator(do func()) {
	w.touched = true
	w.goroutines.Go(do)
}

// countOrLog counts an operator's request if it succeeded, and logs the error otherwise.
func (w *world) countOrLog(n *int, what string, err error) {
	if err != nil {
		w.printf("%s: %v", what, err)
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	*n++
}

// countDone returns a callback that counts a command if it succeeded.
func countDone(n *int) func(error) {
	return func(err error) {
		if err == nil {
			*n++
		}
	}
}

// revertSomething simulates an operator who reverts one queue or all.
func (w *world) revertSomething() {
	h, q := w.randomInstance()
	d := h.daemon
	if d == nil || !d.alive.Load() {
		return
	}
	req := apitype.RevertRequest{Queue: q}
	if w.chance(0.3) {
		req = apitype.RevertRequest{All: true}
	}
	w.revert(d, req)
}

func (w *world) revert(d *simDaemon, req apitype.RevertRequest) {
	w.asOperator(func() {
		_, err := d.app.API().Revert(context.Background(), "person", req)
		w.countOrLog(&w.counts.Reverts, "revert", err)
	})
}

func (w *world) twoHosts() (a, b *host) {
	i := w.rng.IntN(len(w.hosts))
	return w.hosts[i], w.hosts[(i+1+w.rng.IntN(len(w.hosts)-1))%len(w.hosts)]
}

// cutSomething cuts the link between two queue managers, or between one and all others, in one or both directions.
func (w *world) cutSomething() {
	a, b := w.twoHosts()
	quiet := w.chance(0.5)
	w.counts.Cuts++
	if quiet {
		w.counts.QuietCuts++
	}
	to := []*host{b}
	if w.chance(0.4) {
		to = w.hosts
	}
	both := w.chance(0.7)
	for _, o := range to {
		if o == a {
			continue
		}
		a.m.Cut(o.m, quiet)
		if both {
			o.m.Cut(a.m, quiet)
		}
	}
	w.cluster.After(w.between(time.Second, 15*time.Second), func() {
		for _, o := range to {
			if o != a {
				a.m.Heal(o.m)
				o.m.Heal(a.m)
			}
		}
	})
}

func (w *world) suspendQMgr() {
	h := w.randomHost()
	h.command(byNobody, "SUSPEND QMGR CLUSTER(C1)", countDone(&w.counts.Suspensions))
	w.cluster.After(w.between(2*time.Second, 10*time.Second), func() { h.command(byNobody, "RESUME QMGR CLUSTER(C1)", nil) })
}

func (w *world) stopChannel() {
	a, b := w.twoHosts()
	a.command(byNobody, fmt.Sprintf("STOP CHANNEL(TO.%s)", b.name), countDone(&w.counts.ChannelStops))
	w.cluster.After(w.between(2*time.Second, 10*time.Second), func() { a.command(byNobody, fmt.Sprintf("START CHANNEL(TO.%s)", b.name), nil) })
}

func (w *world) cutPeer() {
	a, b := w.twoHosts()
	if w.params.peers { // without peers the cut has no effect
		w.counts.PeersCut++
	}
	set := func(down bool) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.down[peerLink{a.name, b.name}] = down
	}
	set(true)
	w.cluster.After(w.between(time.Second, 10*time.Second), func() { set(false) })
}

func (w *world) breakAlertmanager() {
	w.counts.AlertmanagersDown++
	set := func(s amState) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.am = s
	}
	set(pick(w.rng, amDown, amBusy))
	w.cluster.After(w.between(time.Second, 15*time.Second), func() { set(amUp) })
}

func (w *world) fillJournal() {
	d := w.randomHost().daemon
	if d == nil {
		return
	}
	w.counts.JournalsFull++
	d.disk.setFull(true)
	d.h.linesLost = append(d.h.linesLost, time.Now())
	w.cluster.After(w.between(time.Second, 10*time.Second), func() {
		d.disk.setFull(false)
		d.h.linesLost = append(d.h.linesLost, time.Now())
	})
}

// setDeaths enables or disables the death of daemons at disk writes.
func (w *world) setDeaths(on bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.deathsOff = !on
}
