package simtest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/apitype"
)

// Time limits for the final phases of a run, in virtual time.
const (
	untilLoaded      = 8 * time.Second // long enough for two polls of a rule file
	untilLowered     = 50 * time.Second
	untilRevert      = 90 * time.Second
	untilQuiet       = 6 * time.Minute
	longestRelapse   = 30 * time.Minute // the longest wait of a rule after relapses
	quietFor         = 15 * time.Second
	maxPausedPeriods = 30
	untilRead        = 15 * time.Minute
)

// heal ends every fault, restarts all queue managers and daemons, and restores the original rules.
func (w *world) heal() {
	w.printf("faults end")
	w.faultsOff, w.putting = true, false
	w.setDeaths(false)
	w.cluster.Disturb(false)
	w.mu.Lock()
	w.am = amUp
	clear(w.down)
	w.mu.Unlock()
	for _, a := range w.hosts {
		a.m.Start()
		for _, b := range w.hosts {
			a.m.Heal(b.m)
		}
	}
	// Wait for the recoveries that are already scheduled, then repair the rest.
	w.runFor(16*time.Second, nil)
	for _, h := range w.hosts {
		h.m.Start()
		h.repair()
		h.writeRules(variant{label: "the last"})
		if h.daemon == nil {
			h.startDaemon()
		}
		h.daemon.disk.setFull(false)
		h.release("*") // only a running daemon ends a hold
	}
}

// checkWithoutReaders stops all readers while there are no faults. Each queue must keep one instance available for
// putters, and then the changes must stop.
func (w *world) checkWithoutReaders() {
	for _, r := range w.readers {
		r.start()
	}
	w.runFor(2*untilLoaded, nil)
	for _, r := range w.readers {
		if r.wanted {
			r.end(true)
		}
	}
	// Restart all daemons together, so that their grace periods end at the same moment and they all try to lower
	// their instances at once.
	for _, h := range w.hosts {
		if d := h.daemon; d != nil && d.alive.Load() {
			w.counts.DaemonKilled++
			d.kill(false)
		}
		if h.daemon == nil {
			h.startDaemon()
		}
	}
	// As in IBM MQ, cluster publications wait behind a message that a channel retries. Until they arrive, a daemon
	// acts on its queue manager's stale view, so wait for a period without such retries.
	for range maxPausedPeriods {
		if w.runUnpaused(untilLowered) {
			break
		}
	}
	before := w.daemonChanges()
	unpaused := w.runUnpaused(quietFor)
	if unpaused {
		w.counts.QuietWithoutReaders++
	}
	if after := w.daemonChanges(); unpaused && before != after {
		w.fail("%d changes in %s without readers or faults", after-before, quietFor)
	}
	if w.loweredEverywhere(false) != "" {
		w.runFor(quietFor, nil) // without peers, the guard undoes a lowering a few intervals later
	}
	if q := w.loweredEverywhere(true); q != "" {
		w.fail("%s has no readers, and its daemons have lowered all instances", q)
	}
	for _, h := range w.hosts {
		in, unhindered := h.queues[queuePrty], w.params.limits.Breaker == 0 && w.params.limits.Budget >= 60
		if in != nil && unhindered && in.values["CLWLPRTY"] != "0" && in.by["CLWLPRTY"] != byPerson {
			w.fail("%s has no readers, but keeps CLWLPRTY(%s) on %s", queuePrty, in.values["CLWLPRTY"], h.name)
		}
	}
	for _, r := range w.readers {
		r.start()
	}
}

// runUnpaused runs for d and reports whether no receiver channel was paused for a message retry in that time.
func (w *world) runUnpaused(d time.Duration) bool {
	paused := false
	w.runFor(d, func() bool {
		if paused || w.tooSoon(500*time.Millisecond) {
			return false
		}
		for _, h := range w.hosts {
			paused = paused || slices.ContainsFunc(h.m.Display("DISPLAY CHSTATUS(*) ALL"), func(row map[string]string) bool { return row["STATUS"] == "PAUSED" })
		}
		return false
	})
	return !paused
}

// loweredEverywhere returns a queue whose instances have all been lowered by daemons, or "" if there is none.
// It skips queuePrty, because a priority may be lowered everywhere.
func (w *world) loweredEverywhere(count bool) string {
	for _, q := range queues {
		attr, all, instances := leverOf(q), true, 0
		for _, h := range w.hosts {
			in := h.queues[q]
			if in == nil {
				continue
			}
			instances++
			h.recordChanges(q, byNobody, nil)
			ours := in.isLoweredByDaemon(attr)
			all = all && ours
			if ours && count {
				w.counts.LoweredWithoutReaders++
			}
		}
		if all && instances > 0 && q != queuePrty {
			return q
		}
	}
	return ""
}

// daemonChanges counts the changes that daemons made to queues. It skips the queues for which a maintenance
// window, an exhausted budget or conflicting rules can cause later changes.
func (w *world) daemonChanges() (n int) {
	for _, h := range w.hosts {
		for q, in := range h.queues {
			switch {
			case q == queuePlain && w.params.maintenance, q == queueRank && w.params.conflict, w.params.limits.Budget < 60:
			default:
				n += in.changes
			}
		}
	}
	return n
}

// repair undoes the operators' changes to a queue manager, except for the lever attributes that they set.
func (h *host) repair() {
	h.command(byNobody, "RESUME QMGR CLUSTER(C1)", nil)
	for _, o := range h.w.hosts {
		if o != h {
			h.command(byNobody, fmt.Sprintf("START CHANNEL(TO.%s)", o.name), nil)
		}
	}
	for _, q := range queues {
		if h.queues[q] != nil {
			h.command(byNobody, define(q), nil)
			h.command(byNobody, fmt.Sprintf("ALTER QLOCAL(%s) NOTRIGGER", q), nil)
		}
	}
}

// whyUnsettled returns why the daemons have not settled yet, or "" if they have. An instance that flapped may
// stay lowered for 30 minutes. If impatient is set, an operator ends that wait with a revert.
func (w *world) whyUnsettled(impatient bool) string {
	for _, h := range w.hosts {
		d := h.daemon
		if d == nil {
			return h.name + " has no daemon"
		}
		s := d.app.Status()
		if !s.Ready || s.Rules.Error != "" {
			return h.name + " is not ready: " + s.Rules.Error
		}
		if len(s.Holds) > 0 {
			h.release("*")
			return h.name + " is held"
		}
		if len(s.Breaker) > 0 {
			return h.name + " has an open breaker: " + s.Breaker[0]
		}
		items := 0
		for i := range s.Items {
			items++
			if it := &s.Items[i]; it.Intent != "" || (it.State == "open") != opensWithReader(it.Situation) {
				if impatient && it.Intent == "" && strings.HasSuffix(it.Situation, ".idle") {
					w.revert(d, apitype.RevertRequest{Queue: it.Queue})
				}
				return fmt.Sprintf("%s: %s of %s is %s, wants %q, held %v", h.name, it.Situation, it.Queue, it.State, it.Intent, it.Held)
			}
		}
		if items == 0 && len(h.queues) > 0 { // by chance, a host may have no queue
			return h.name + " has no items"
		}
		for _, l := range d.app.API().Lowered().Lowered {
			if l.By != "other" {
				return fmt.Sprintf("%s: %s of %s is still %s", h.name, l.Attribute, l.Queue, l.Value)
			}
		}
	}
	return ""
}

// waitsAfterRelapses reports whether an availability rule waits out its delay after relapses. Its item is then
// recovering, or open for an instance that only a person has lowered, where a revert has nothing to restore.
func (w *world) waitsAfterRelapses() bool {
	for _, h := range w.hosts {
		if h.daemon == nil {
			continue
		}
		items := h.daemon.app.Status().Items
		for i := range items {
			it := &items[i]
			in := h.queues[it.Queue]
			if in == nil || !strings.HasSuffix(it.Situation, ".idle") || it.State == "inactive" {
				continue
			}
			if it.State == "recovering" || in.by[leverOf(it.Queue)] == byPerson {
				w.printf("%s: %s of %s is %s, and waits after relapses", h.name, it.Situation, it.Queue, it.State)
				return true
			}
		}
	}
	return false
}

// opensWithReader reports whether a situation is open while the queue has a reader.
func opensWithReader(situation string) bool {
	return strings.HasSuffix(situation, "Up")
}

// checkFinalState checks the conditions that must hold after all faults have ended and the readers are back.
func (w *world) checkFinalState() {
	w.runFor(untilLoaded, nil)
	why, begin := "", time.Now()
	settled := func() bool {
		if w.tooSoon(500 * time.Millisecond) {
			return false
		}
		why = w.whyUnsettled(time.Since(begin) > untilRevert)
		return why == ""
	}
	w.runFor(untilQuiet, settled)
	if why != "" && w.params.older && w.params.conflict {
		// Deep's revert can lower a rank. That needs a peer's confirmation, which an older daemon cannot give.
		w.upgraded.Store(true)
		w.runFor(untilQuiet, settled)
	}
	if why != "" && w.waitsAfterRelapses() {
		w.runFor(longestRelapse, settled)
	}
	if w.failed() {
		return
	}
	if why != "" {
		w.fail("the daemons do not settle: %s", why)
		return
	}
	w.printf("settled")
	changes := w.counts.Lowerings + w.counts.Raisings
	w.runFor(quietFor, nil)
	// Messages that still arrive from channels may briefly trigger the conflicting rule Deep.
	if n := w.counts.Lowerings + w.counts.Raisings - changes; n > 0 && !w.params.conflict {
		w.fail("%d changes in %s in which nothing happened", n, quietFor)
	}
	for _, h := range w.hosts {
		h.checkValues()
	}
	for _, h := range w.hosts {
		h.finishReading()
	}
	w.runFor(untilRead, func() bool { return !w.tooSoon(time.Second) && w.ledger.unread() == 0 })
	w.runFor(5*time.Second, nil) // give duplicates time to arrive
	if !w.failed() {
		w.ledger.check()
	}
	if w.failed() {
		w.logDepths()
	}
	for _, h := range w.hosts {
		h.checkJournal()
	}
}

// restartReader starts the reader of an instance if it is stopped.
func (w *world) restartReader(h *host, queue string) {
	for _, r := range w.readers {
		if r.h == h && r.queue == queue && !r.wanted {
			w.counts.ReadersCame++
			r.start()
		}
	}
}

// logDepths logs the nonempty queues and the channel states, to help find a lost message.
func (w *world) logDepths() {
	for _, h := range w.hosts {
		for _, row := range h.m.Display("DISPLAY QLOCAL(*) CURDEPTH IPPROCS WHERE(CURDEPTH GT 0)") {
			w.printf("%s has %s messages on %s, read by %s", h.name, row["CURDEPTH"], row["QUEUE"], row["IPPROCS"])
		}
		for _, row := range h.m.Display("DISPLAY CHSTATUS(*) ALL") {
			w.printf("%s %v", h.name, row)
		}
	}
}

// tooSoon rate-limits a costly check: it returns false at most once per d.
func (w *world) tooSoon(d time.Duration) bool {
	if now := time.Now(); now.Sub(w.lastCheck) >= d {
		w.lastCheck = now
		return false
	}
	return true
}

// checkValues checks that the daemons restored every value they changed, and kept the values that operators set.
func (h *host) checkValues() {
	for _, q := range queues {
		in := h.queues[q]
		if in == nil {
			continue
		}
		h.recordChanges(q, byNobody, nil)
		attr := leverOf(q)
		value := in.values[attr]
		low := value == "DISABLED" || value == "0"
		switch by := in.by[attr]; {
		case by == byPerson, in.givenBack[attr]:
			if low {
				h.w.counts.PersonsKept++
			}
		case low:
			h.w.fail("%s on %s is still %s(%s), which was set by %d", q, h.name, attr, value, by)
		case q == queuePrty && by == byDaemon && value != in.base[attr] && value != in.sampledBase[attr]:
			h.w.fail("%s on %s was restored to %s(%s), but was originally %s; earlier values: %+v", q, h.name, attr, value, in.base[attr], in.past[attr])
		}
		if in.by["CLWLUSEQ"] == byDaemon && in.values["CLWLUSEQ"] != "QMGR" {
			h.w.fail("%s on %s is still CLWLUSEQ(%s)", q, h.name, in.values["CLWLUSEQ"])
		}
	}
}

// finishReading enables puts and starts a dead-letter reader, so that every remaining message reaches a reader.
func (h *host) finishReading() {
	for _, q := range queues {
		if h.queues[q] != nil {
			h.command(byPerson, fmt.Sprintf("ALTER QLOCAL(%s) PUT(ENABLED)", q), nil)
		}
	}
	h.w.addReader(h, "SYSTEM.DEAD.LETTER.QUEUE").start()
}

// checkJournal counts the events in a host's journal, and checks that each attempt has a start and an end line.
func (h *host) checkJournal() {
	w := h.w
	text, err := os.ReadFile(filepath.Join(h.daemon.data, "daemon", h.name, "actions.jsonl"))
	if err != nil {
		w.fail("%v", err)
		return
	}
	open, ended := map[string]journal.Entry{}, map[string]journal.Entry{} // by ID
	landing := map[string]bool{}                                          // attempts whose messages were in transit
	for line := range strings.Lines(string(text)) {
		var e journal.Entry
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			w.fail("the journal of %s has an invalid line: %q", h.name, line)
			return
		}
		h.countLine(&e)
		began, under := open[e.ID]
		switch e.Result {
		case "started":
			if under && !h.endLineExcused(began, e.Time) {
				w.fail("the journal of %s starts %s twice, at %s and %s, with no end in between", h.name, e.ID, began.Time, e.Time)
			}
			open[e.ID] = e
		case "done", "failed", "in_doubt", "superseded", "blocked", "in_transit":
			attempt := fmt.Sprint(e.ID, " ", e.Attempt)
			if landing[attempt] {
				continue // this later line reports their arrival
			}
			landing[attempt] = e.Left != nil && e.Left.InTransit > 0
			if under && began.Attempt == e.Attempt {
				delete(open, e.ID)
				ended[e.ID] = e
			} else if e.Result == "done" && changesSomething(&e) && !foundLater(ended[e.ID], &e) && !h.startedWithoutLine(&e) {
				w.fail("the journal of %s has %s.%d as done without a start line: %s", h.name, e.ID, e.Attempt, line)
			}
		}
	}
	for id, e := range open {
		if !h.endLineExcused(e, time.Now()) {
			w.fail("the journal of %s does not say how %s.%d (%s of %s at %s) ended", h.name, id, e.Attempt, e.Action, e.Queue, e.Time)
		}
	}
}

// foundLater reports whether e corrects the result of an attempt that has already ended. An attempt is recorded as
// failed if the connection breaks before the reply. If the daemon then dies, its next life may find that the
// change was made.
func foundLater(ended journal.Entry, e *journal.Entry) bool {
	return e.Reason == "found after a restart" && ended.Attempt == e.Attempt && ended.Result != "done"
}

// startedWithoutLine reports whether e may lack a start line. A daemon restores values even while it cannot write
// the journal. So if it dies before that line and an operator restores the value, its next life cannot tell who did.
func (h *host) startedWithoutLine(e *journal.Entry) bool {
	began := e.Time.Add(-time.Duration(e.DurationMS)*time.Millisecond - time.Second)
	_, refused := h.unwritten.Load(journal.AttemptKey(e.ID, e.Attempt))
	return !lowers(e) && (refused || slices.ContainsFunc(h.linesLost, func(at time.Time) bool { return at.After(began) && !at.After(e.Time) }))
}

// endLineExcused reports whether an attempt may lack the end line that was due by until. The line may have been
// lost to a power failure or a full disk. An attempt on a queue that was deleted has no end line.
func (h *host) endLineExcused(began journal.Entry, until time.Time) bool {
	meanwhile := func(at time.Time) bool {
		return at.After(began.Time.Add(-time.Second)) && !at.After(until)
	}
	in := h.queues[began.Queue]
	return slices.ContainsFunc(h.linesLost, meanwhile) || in != nil && slices.ContainsFunc(in.deleted, meanwhile)
}

func changesSomething(e *journal.Entry) bool {
	return e.Edge != "manual" && (strings.HasPrefix(e.Action, "put") || strings.HasPrefix(e.Action, "rank") || strings.HasPrefix(e.Action, "priority") || strings.HasPrefix(e.Action, "exec") || strings.HasPrefix(e.Action, "redistribute"))
}

func (h *host) countLine(e *journal.Entry) {
	c := &h.w.counts
	switch e.Result {
	case "in_doubt":
		c.InDoubt++
	case "superseded":
		c.Superseded++
	case "no_change":
		c.NoChange++
	case "failed":
		c.Failed++
	case "done":
		if e.Reason == "found after a restart" {
			c.FoundAfterRestart++
		}
		if e.Action == "redistribute" {
			c.MoveRuns++
			if strings.HasPrefix(e.Reason, "a reader is back") {
				c.StoppedForReaders++
			}
		}
		if strings.HasPrefix(e.Action, "event") {
			c.Events++
		}
	case "blocked":
		if strings.Contains(e.Reason, "first") {
			c.WithdrawnToPeers++
		}
		if strings.Contains(e.Reason, ", and this rule wants ") {
			c.HeldConflict++
		}
	}
}

// watchHolds periodically counts the reasons why actions are blocked. It also brings some readers back during
// a move.
func (w *world) watchHolds() {
	for _, h := range w.hosts {
		d := h.daemon
		if d == nil || !d.alive.Load() {
			continue
		}
		s := d.app.Status()
		for i := range s.Items {
			for _, code := range s.Items[i].Held {
				if n := w.counts.held(code); n != nil {
					*n++
				}
			}
		}
		for i := range s.Jobs {
			if j := &s.Jobs[i]; j.State == "moving" && !w.faultsOff && w.chance(0.2) {
				w.restartReader(h, j.Queue)
			}
		}
	}
	if !w.faultsOff {
		w.cluster.After(300*time.Millisecond, w.watchHolds)
	}
}
