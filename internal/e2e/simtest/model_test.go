package simtest

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/enginetest"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// actor identifies who changed an attribute.
type actor int

const (
	byNobody actor = iota
	byPerson
	byDaemon
	byProgram // a program that a rule runs
	byCrash   // a crash undid a change that was not durable
)

// levers are the attributes that the test tracks.
var levers = []string{"PUT", "CLWLRANK", "CLWLPRTY", "CLWLUSEQ"}

// instance is the test's model of one queue instance: its true attribute values and who set them.
// The maps are keyed by attribute, except for acts.
type instance struct {
	values  map[string]string
	by      map[string]actor
	at      map[string]time.Time       // when an operator last changed the value
	seen    map[string]bool            // the daemon has received a sample that shows the current value
	acts    map[string]*loweringAction // the actions that lowered the instance, by journal id
	raised  time.Time                  // when a daemon last raised the instance
	changes int                        // number of changes by daemons
	last    map[string]attrState
	ours    map[string]string      // the last value that a daemon or program set
	other   map[string]time.Time   // since when the daemon's samples have shown a value other than ours
	past    map[string][]attrState // earlier values, to recognize one that a crash restores
	base    map[string]string      // the value before the daemon's first lowering
	deleted []time.Time            // when the queue was deleted

	// raisedFrom is the value before a raising whose result was lost. If an operator sets it again before the next
	// sample, the daemon must conclude that the raising was not made.
	raisedFrom map[string]string
	// givenBack is set if a revert has undone a rule's raising, and so restored the value of an operator.
	givenBack map[string]bool

	// MQSC has no conditional ALTER: a daemon cannot see a change between its sample and its
	// lowering, and later restores the value of the sample.
	replaced    map[string]string // the value before the last change by others
	replacedAt  map[string]time.Time
	sampledBase map[string]string // the replaced value, if it was replaced just before the first lowering
}

// staleFor is the maximum age of the sample behind a lowering, including the time that peers take to agree.
const staleFor = 7 * time.Second

// loweringAction counts the lowerings by one action of one edge, that is, by one journal id.
type loweringAction struct {
	id      string
	lowered int
	excused int // number of additional lowerings allowed
}

// view is the list of a queue's instances that the repository reported to a daemon.
type view struct {
	at        time.Time
	instances []api.Instance
}

// leverOf returns the attribute by which the rules of a queue lower it.
func leverOf(queue string) string {
	switch queue {
	case queueRank:
		return "CLWLRANK"
	case queuePrty:
		return "CLWLPRTY"
	}
	return "PUT"
}

// read returns the current lever attributes of a queue, directly from the queue manager.
func (h *host) read(queue string) map[string]string {
	for _, row := range h.m.Display("DISPLAY QLOCAL(%s) PUT CLWLRANK CLWLPRTY CLWLUSEQ", queue) {
		return row
	}
	return nil
}

// recordChanges compares a queue's attributes with the model, and attributes each difference to the actor by.
func (h *host) recordChanges(queue string, by actor, d *simDaemon) {
	in := h.queues[queue]
	if in == nil || !h.m.Up() {
		return
	}
	row := h.read(queue)
	for _, attr := range levers {
		before, after := in.values[attr], row[attr]
		if before == after {
			continue
		}
		owner, how := by, by
		if by == byNobody && before != "" && after != "" {
			owner, how = in.rollBack(attr, after), byCrash
		}
		in.givenBack[attr] = how == byDaemon && in.wasPersonsLast(attr, after) && d.isReverting(queue)
		in.past[attr] = append(in.past[attr], attrState{by: in.by[attr], value: before})
		if how == byDaemon && isLowering(attr, before, after) && (in.by[attr] != byDaemon || in.base[attr] == "") {
			in.base[attr], in.sampledBase[attr] = before, ""
			if time.Since(in.replacedAt[attr]) < staleFor {
				in.sampledBase[attr] = in.replaced[attr]
			}
		}
		if how != byDaemon && before != "" {
			in.replaced[attr], in.replacedAt[attr] = before, time.Now()
		}
		in.values[attr], in.by[attr], in.seen[attr] = after, owner, false
		h.w.note("%s %s %s %s -> %s by %d", h.name, queue, attr, before, after, how)
		if how == byDaemon || how == byProgram {
			in.ours[attr] = after
			delete(in.other, attr)
			delete(in.raisedFrom, attr)
		}
		switch how {
		case byDaemon:
			in.changes++
			h.checkDaemonChange(d, queue, attr, before, after)
		case byPerson:
			in.at[attr] = h.w.cluster.Now()
			h.w.counts.PersonsChanges++
			in.excuse()
		case byNobody, byProgram, byCrash:
			in.excuse()
		}
		if after == "" {
			in.deleted = append(in.deleted, time.Now())
		}
	}
}

// wasPersonsLast reports whether an operator had set this value, before daemons changed it to the current one.
func (in *instance) wasPersonsLast(attr, value string) bool {
	for _, was := range slices.Backward(in.past[attr]) {
		if was.by != byDaemon {
			return in.by[attr] == byDaemon && was.by == byPerson && was.value == value
		}
	}
	return false
}

func (d *simDaemon) isReverting(queue string) bool {
	entry, journaled := d.disk.inProgress(queue)
	return journaled && entry.Action == "revert"
}

// isLoweredByDaemon reports whether the instance is out of the balancing by a daemon's choice.
func (in *instance) isLoweredByDaemon(attr string) bool {
	isLowest := in.values[attr] == "DISABLED" || in.values[attr] == "0"
	return isLowest && in.by[attr] == byDaemon && !in.givenBack[attr]
}

// deletedWithin reports whether the queue was deleted within the last d.
func (in *instance) deletedWithin(d time.Duration) bool {
	n := len(in.deleted)
	return n > 0 && time.Since(in.deleted[n-1]) <= d
}

// rollBack returns who had set the value that a crash has restored, and drops the later history.
func (in *instance) rollBack(attr, value string) actor {
	for i := len(in.past[attr]) - 1; i >= 0; i-- {
		if was := in.past[attr][i]; was.value == value {
			in.past[attr] = in.past[attr][:i]
			return was.by
		}
	}
	return byNobody
}

// excuse allows each action on the instance to lower it once more.
func (in *instance) excuse() {
	for _, a := range in.acts {
		a.excused++
	}
}

// dwell is two intervals of the rules.
const dwell = 2 * time.Second

// isLowering reports whether a change of an attribute lowers the instance.
func isLowering(attr, before, after string) bool {
	switch attr {
	case "PUT":
		return before == "ENABLED" && after == "DISABLED"
	case "CLWLRANK", "CLWLPRTY":
		b, err := strconv.Atoi(before)
		a, err2 := strconv.Atoi(after)
		return err == nil && err2 == nil && a < b
	}
	return false
}

// checkDaemonChange checks one change that a daemon made.
func (h *host) checkDaemonChange(d *simDaemon, queue, attr, before, after string) {
	w := h.w
	entry, journaled := d.disk.inProgress(queue)
	journaled = journaled && entry.After != nil && strings.Contains(*entry.After, after)
	if attr == "CLWLUSEQ" {
		return
	}
	in := h.queues[queue]
	if !isLowering(attr, before, after) {
		if before == "" {
			return // the queue is new
		}
		w.counts.Raisings++
		if journaled && entry.Edge == "guard" {
			w.counts.PutBacks++
		}
		if journaled && entry.Edge == "guard" || d.disk.unwritable() { // with a full journal, a raising has no line
			in.excuse()
		}
		in.raised = w.cluster.Now()
		if in.knownPersonsValue(attr, before) && usesClaims(queue) && entry.Edge != "manual" {
			w.fail("%s on %s: the daemon raised %s to %s, although it knew that an operator had set the value", queue, h.name, attr, after)
		}
		return
	}
	w.counts.Lowerings++
	if !journaled {
		w.fail("%s on %s was lowered to %s(%s), and the journal has no line of it", queue, h.name, attr, after)
		return
	}
	if entry.Edge == "manual" {
		return // an operator reverted a raising, and guards do not apply to operators
	}
	a := in.acts[entry.ID]
	if a == nil {
		a = &loweringAction{id: entry.ID}
		in.acts[entry.ID] = a
	}
	if since := w.cluster.Now().Sub(in.raised); since < dwell {
		w.fail("%s on %s was lowered %s after it was raised", queue, h.name, since)
	}
	if a.lowered++; a.lowered > 1+a.excused {
		w.fail("%s on %s was lowered %d times by %s", queue, h.name, a.lowered, entry.ID)
	}
	if attr != "CLWLPRTY" { // a priority may be lowered on the last instance
		h.checkOthers(d, queue, attr, after)
	}
}

// knownPersonsValue reports whether an operator had set the value before, and the daemon had seen it and knew that
// it was not its own. It runs after the value was overwritten, so it uses the snapshot in in.last.
func (in *instance) knownPersonsValue(attr, before string) bool {
	was := in.last[attr]
	return was.by == byPerson && was.value == before && was.seen && was.other
}

// ownPendingValues counts the values that the daemon had begun to set as its own. It has died or lost its connection,
// so it cannot know whether they were set.
func (d *simDaemon) ownPendingValues() {
	for queue, in := range d.h.queues {
		for _, f := range d.disk.pendingFlights(queue) {
			for _, c := range f.Changes {
				in.ownPending(c.Attr, c.Before, c.After)
			}
		}
	}
}

func (in *instance) ownPending(attr, before, after string) {
	wasOwned := in.ours[attr] == before && in.other[attr].IsZero()
	in.ours[attr] = after
	delete(in.other, attr)
	wasMade := in.values[attr] == after && in.by[attr] == byDaemon
	if (wasMade || wasOwned) && !isLowering(attr, before, after) {
		in.raisedFrom[attr] = before
	}
}

// onDaemonDeath adjusts the model for a dead daemon. The daemon may not have stored what it saw in its last two
// seconds.
func (in *instance) onDaemonDeath(now time.Time) {
	for attr, since := range in.other {
		if now.Sub(since) < 2*time.Second {
			delete(in.other, attr)
		}
	}
}

// checkOthers checks the last-instance guard. One of the daemon's recent views must show another instance that can
// receive messages. If the daemons have peers, another instance must really be left, unless an operator removed it.
func (h *host) checkOthers(d *simDaemon, queue, attr, after string) {
	w := h.w
	views := d.views[queue]
	recent := w.cluster.Now().Add(-3 * time.Second)
	ok, looked := false, 0
	for i := len(views) - 1; i >= 0 && (looked == 0 || views[i].at.After(recent)); i-- {
		looked++
		ok = ok || hasOtherInstance(views[i].instances, attr, after)
	}
	if !ok {
		w.fail("%s on %s was lowered, and none of %d views showed another instance that could be chosen: %+v", queue, h.name, looked, views[max(0, len(views)-2):])
	}
	if !w.params.peers {
		return
	}
	for _, o := range w.hosts {
		if o != h {
			o.recordChanges(queue, byNobody, nil) // a crash may have undone its lowering
		}
		in := o.queues[queue]
		if in == nil || in.values[attr] == "" && !in.deletedWithin(10*time.Second) {
			continue
		}
		if in.values[attr] == "" {
			return // an operator deleted it, and the news may not have reached every member
		}
		if !in.isLoweredByDaemon(attr) {
			return
		}
	}
	w.fail("%s was lowered on %s, and its daemons have now lowered it everywhere", queue, h.name)
}

// hasOtherInstance reports whether messages can go to another instance once the local one has the new value.
// It follows the workload algorithm of MQ 8 and later.
func hasOtherInstance(list []api.Instance, attr, after string) bool {
	number, _ := strconv.Atoi(after)
	rank := -1
	var all []api.Instance
	for _, in := range list {
		if in.Local {
			switch attr {
			case "PUT":
				in.Put = false
			case "CLWLRANK":
				in.Rank = number
			}
		}
		rank = max(rank, 10*in.ChlRank+in.Rank)
		all = append(all, in)
	}
	return slices.ContainsFunc(all, func(in api.Instance) bool {
		bad := in.Suspended || in.Status == mqi.MQCHS_RETRYING || in.Status == mqi.MQCHS_PAUSED || in.Status == mqi.MQCHS_STOPPED
		return 10*in.ChlRank+in.Rank == rank && in.Put && !in.Local && !bad
	})
}

// beforeRequest runs before the queue manager executes a daemon's request.
func (h *host) beforeRequest(req api.Request) {
	if c, ok := req.(api.CommandReq); ok && c.Command.Verb == "ALTER" {
		h.snapshot(c.Command.Name)
		h.recordChanges(c.Command.Name, byNobody, nil)
		h.snapshot(c.Command.Name)
	}
}

// afterRequest runs after the queue manager has executed a daemon's request, and before it replies.
func (h *host) afterRequest(d *simDaemon, req api.Request) {
	if c, ok := req.(api.CommandReq); ok && c.Command.Verb == "ALTER" {
		h.recordChanges(c.Command.Name, byDaemon, d)
		h.recordOverwrites(c.Command)
	}
}

// recordOverwrites records a daemon's ALTER that changed nothing, because somebody had just set the same value.
// If no sample has shown that value yet, the daemon cannot tell it from its own.
func (h *host) recordOverwrites(alter *mqsc.Command) {
	in := h.queues[alter.Name]
	if in == nil {
		return
	}
	for _, attr := range levers {
		p, _ := alter.Param(attr)
		if value := in.values[attr]; !in.seen[attr] && slices.Contains(p.Values, value) {
			in.ours[attr] = value
			delete(in.other, attr)
		}
	}
}

// attrState is a snapshot of an attribute: its value, who set it, and what the daemon knew about it.
type attrState struct {
	by    actor
	value string
	seen  bool
	other bool
}

// snapshot saves the model of a queue in its field last, before the queue may change.
func (h *host) snapshot(queue string) {
	in := h.queues[queue]
	if in == nil {
		return
	}
	for _, attr := range levers {
		in.last[attr] = attrState{in.by[attr], in.values[attr], in.seen[attr], !in.other[attr].IsZero()}
	}
}

// onReply runs when the queue manager sends a reply to a daemon.
func (h *host) onReply(d *simDaemon, req api.Request, ans *enginetest.Answer) {
	now := h.w.cluster.Now()
	switch res := ans.Result.(type) {
	case *api.InstancesResult:
		asked, ok := req.(api.InstancesReq)
		if !ok || res == nil {
			return
		}
		for _, q := range asked.Queues {
			v := view{at: now}
			if old := d.views[q]; res.Unchanged && len(old) > 0 {
				v.instances = old[len(old)-1].instances
			}
			for _, in := range res.Instances {
				if in.Queue == q {
					v.instances = append(v.instances, in)
				}
			}
			d.views[q] = append(d.views[q], v)
		}
	case *api.MoveResult:
		if asked, ok := req.(api.MoveReq); ok && res != nil && !asked.DryRun {
			h.w.counts.Moved += len(res.Moved)
			h.w.counts.LeftAddressed += res.Addressed
			h.w.counts.LeftBound += res.Bound
		}
	}
}

// onSample records the values that a sample shows to a daemon.
func (h *host) onSample(s *local.Sample) {
	h.w.counts.Samples++
	for i := range s.Queues {
		q := &s.Queues[i]
		in := h.queues[q.Name]
		if in == nil || q.Attributes == nil {
			continue
		}
		shown := map[string]string{"CLWLRANK": strconv.Itoa(q.Attributes.ClwlRank), "CLWLPRTY": strconv.Itoa(q.Attributes.ClwlPrty), "PUT": "DISABLED"}
		if q.Attributes.Put {
			shown["PUT"] = "ENABLED"
		}
		for attr, value := range shown {
			if in.values[attr] == value {
				in.onShown(attr, value)
			}
		}
	}
}

// onShown records that a sample has shown the current value of an attribute.
func (in *instance) onShown(attr, value string) {
	in.seen[attr] = true
	if in.raisedFrom[attr] == value {
		return
	}
	delete(in.raisedFrom, attr)
	if in.ours[attr] != value && in.other[attr].IsZero() {
		in.other[attr] = time.Now()
	}
}

func TestModel_OperatorAfterALostRaising(t *testing.T) {
	const attr = "CLWLRANK"
	for name, c := range map[string]struct {
		samples []string
		knows   bool
	}{
		"sets the lowered value": {[]string{"0", "0"}, false},
		"sets another value":     {[]string{"3"}, true},
		"sets it after a sample": {[]string{"9", "0"}, true},
	} {
		in := newInstance()
		in.values[attr], in.by[attr] = "9", byDaemon
		in.ownPending(attr, "0", "9")
		for _, value := range c.samples {
			in.onShown(attr, value)
		}
		if knows := !in.other[attr].IsZero(); knows != c.knows {
			t.Errorf("the operator %s: the daemon knows it: %v, want %v", name, knows, c.knows)
		}
	}
}

// A daemon dies before its lowering, and an operator sets the same value. The next daemon must take it for its own,
// and a death before the raising does not change that.
func TestModel_AdoptedValueAfterALostRaising(t *testing.T) {
	in := newInstance()
	in.ownPending("PUT", "ENABLED", "DISABLED")
	in.values["PUT"], in.by["PUT"] = "DISABLED", byPerson
	in.onShown("PUT", "DISABLED")
	in.ownPending("PUT", "DISABLED", "ENABLED")
	in.onShown("PUT", "DISABLED")
	if !in.other["PUT"].IsZero() {
		t.Error("the model expects the daemon to know that the value is the operator's")
	}
}

// onSampleLost forgets the operators' values that only the sample of that time has shown.
func (h *host) onSampleLost(at time.Time) {
	for _, in := range h.queues {
		maps.DeleteFunc(in.other, func(_ string, since time.Time) bool { return since.Equal(at) })
	}
}

// adminSession returns the operators' connection on this host, or nil while the queue manager is down.
func (h *host) adminSession() *enginetest.Session {
	if h.admin == nil {
		h.admin = h.m.Connect(api.Appl{Tag: "runmqsc", UserID: "mqm"}, func() { h.admin = nil })
	}
	return h.admin
}

// command runs one MQSC command as the actor by, and passes the result to then, if it is not nil.
func (h *host) command(by actor, text string, then func(error)) {
	c := h.adminSession()
	if c == nil {
		if then != nil {
			then(fmt.Errorf("%s does not run", h.name))
		}
		return
	}
	for _, q := range queues {
		h.recordChanges(q, byNobody, nil)
	}
	c.Command(text, func(res mqsc.Result, ans enginetest.Answer) {
		err := ans.Err("MQSC", text)
		if err == nil && res.Failed {
			err = fmt.Errorf("%s: %v", text, res.Responses)
		}
		h.w.printf("%s: %s: %v", h.name, text, err)
		if then != nil {
			then(err)
		}
	})
	for _, q := range queues {
		h.recordChanges(q, by, nil)
	}
}
