package qmgr

import (
	"cmp"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/object"
)

// space is a namespace of objects: all queues share one, all channels another.
type space uint8

const (
	spaceQueue space = iota
	spaceChannel
	spaceNamelist
	spaceProcess
	spaceListener
	spaces
)

// spaceWords are the names of the namespaces in record keys.
var spaceWords = [spaces]string{"queue", "channel", "namelist", "process", "listener"}

func spaceOf(k object.Kind) space {
	switch {
	case k.IsChannel():
		return spaceChannel
	case k == object.Namelist:
		return spaceNamelist
	case k == object.Process:
		return spaceProcess
	case k == object.Listener:
		return spaceListener
	}
	return spaceQueue
}

// catalog holds all objects of the queue manager, and its name, id and configuration.
type catalog struct {
	cfg    Config
	name   string
	qmid   string
	limits limits
	ids    idSource

	qmgr     *object.Object
	queues   map[string]*queue
	byNumber map[uint32]*queue
	others   [spaces]map[string]*object.Object
	aliases  map[string][]*queue // clustered aliases by TARGET, even if the target does not exist
	number   uint32              // highest queue number assigned so far
	sorted   []*queue            // queues sorted by name; reset to nil when one is added or removed
	// triggered lists the queues that have triggering on, by INITQ. A changed definition resets it to nil.
	triggered map[string][]*queue
	xmitQs    clusterXmitQs
	inert     inerts
	lastAttr  *queueAttr     // the last result of firstAttributes
	lastDef   *object.Object // the definition that lastAttr was built from
}

// systemTime converts Unix milliseconds of the machine's clock to the system clock, with which applications compare them.
func (k *catalog) systemTime(ms int64) int64 {
	if k.cfg.ClockLead == nil {
		return ms
	}
	return ms - k.cfg.ClockLead().Milliseconds()
}

func (k *catalog) init() {
	k.queues = map[string]*queue{}
	k.byNumber = map[uint32]*queue{}
	k.aliases = map[string][]*queue{}
	k.xmitQs = clusterXmitQs{inUse: map[string]*queue{}, patterns: map[*queue]string{}}
	k.inert.byKey = map[string]*object.Inert{}
	for s := spaceChannel; s < spaces; s++ {
		k.others[s] = map[string]*object.Object{}
	}
}

// sortedQueues returns the queues of all kinds, sorted by name. The caller must not keep the slice.
func (k *catalog) sortedQueues() []*queue {
	if k.sorted == nil {
		k.sorted = make([]*queue, 0, len(k.queues))
		for _, q := range k.queues {
			k.sorted = append(k.sorted, q)
		}
		slices.SortFunc(k.sorted, func(a, b *queue) int { return strings.Compare(a.name, b.name) })
	}
	return k.sorted
}

// sortedObjects returns the objects of a namespace, sorted by name. It does not handle queues.
func (k *catalog) sortedObjects(s space) []*object.Object {
	out := make([]*object.Object, 0, len(k.others[s]))
	for _, o := range k.others[s] {
		out = append(out, o)
	}
	slices.SortFunc(out, func(a, b *object.Object) int { return cmp.Compare(a.Name, b.Name) })
	return out
}

func (k *catalog) add(q *queue) {
	k.queues[q.name], k.byNumber[q.number] = q, q
	k.number = max(k.number, q.number)
	k.xmitQs.define(q)
	k.resetLists(q)
}

func (k *catalog) remove(q *queue) {
	delete(k.queues, q.name)
	delete(k.byNumber, q.number)
	delete(k.xmitQs.patterns, q)
	k.resetLists(q)
}

// resetLists runs when q is added or removed. It keeps k.triggered if it can, because a first reader would rebuild it.
func (k *catalog) resetLists(q *queue) {
	k.sorted = nil
	if q.def.Kind() == object.QLocal && q.def.Flag("TRIGGER") {
		k.triggered = nil
	}
}

// find returns the named definition in a namespace, or nil.
func (k *catalog) find(s space, name string) *object.Object {
	if s != spaceQueue {
		return k.others[s][name]
	}
	if q := k.queues[name]; q != nil {
		return q.def
	}
	return nil
}

// names returns the names in a namelist, or nil if there is no such namelist.
func (k *catalog) names(namelist string) []string {
	if o := k.others[spaceNamelist][namelist]; o != nil {
		return o.List("NAMES")
	}
	return nil
}

// localQueue returns the named local queue (QLOCAL), or nil.
func (k *catalog) localQueue(name string) *queue {
	if q := k.queues[name]; q != nil && q.def.Kind() == object.QLocal {
		return q
	}
	return nil
}

// objectNamed returns the object of that kind and name, or nil.
func (k *catalog) objectNamed(kind object.Kind, name string) *object.Object {
	if kind == object.QMgr {
		return k.qmgr
	}
	if o := k.find(spaceOf(kind), name); o != nil && o.Kind() == kind {
		return o
	}
	return nil
}

// objectsOf returns the objects of one kind, sorted by name.
func (k *catalog) objectsOf(kind object.Kind) []*object.Object {
	var out []*object.Object
	if kind.IsQueue() {
		for _, q := range k.sortedQueues() {
			if q.def.Kind() == kind {
				out = append(out, q.def)
			}
		}
		return out
	}
	for _, o := range k.sortedObjects(spaceOf(kind)) {
		if o.Kind() == kind {
			out = append(out, o)
		}
	}
	return out
}

// qmgrObject returns the definition of the queue manager itself.
func (k *catalog) qmgrObject() *object.Object { return k.qmgr }

// limits are the attributes of the queue manager that calls are checked against.
type limits struct {
	maxHandles, maxUncommitted, maxMsgL int
	maxPropL                            int   // -1 for no limit
	memory                              int64 // bytes for nonpersistent messages and large properties
	monQ, monQNone                      bool
	perfmEvents, inhibitEvents          bool
	configEvents                        bool
	trigInt                             int
	deadQ, defXmitQ                     string
}

// setQMgr applies a definition of the queue manager itself.
func (k *catalog) setQMgr(o *object.Object) {
	k.qmgr = o
	if id := o.Str("QMID"); id != "" {
		k.qmid = id
	}
	monQ := o.Str("MONQ")
	k.limits = limits{
		maxHandles: o.Int("MAXHANDS"), maxUncommitted: o.Int("MAXUMSGS"), maxMsgL: o.Int("MAXMSGL"),
		maxPropL: o.Int("MAXPROPL"), memory: o.NonpersistentMemory(),
		monQ: monQ != "OFF" && monQ != "NONE", monQNone: monQ == "NONE",
		perfmEvents: o.Str("PERFMEV") == "ENABLED", inhibitEvents: o.Str("INHIBTEV") == "ENABLED", trigInt: o.Int("TRIGINT"),
		configEvents: o.Str("CONFIGEV") == "ENABLED", deadQ: o.Str("DEADQ"), defXmitQ: o.Str("DEFXMITQ"),
	}
}

// localBase returns the local queue that has this name or is the target of this alias, or nil.
func (k *catalog) localBase(name string) *queue {
	q := k.queues[name]
	if q != nil && q.def.Kind() == object.QAlias {
		q = k.queues[q.attr.target]
	}
	if q != nil && q.def.Kind() == object.QLocal {
		return q
	}
	return nil
}

// monitored reports whether monitoring (MONQ) is on for a queue.
func (k *catalog) monitored(q *queue) bool {
	switch q.attr.monQ {
	case monOn:
		return !k.limits.monQNone
	case monInherit:
		return k.limits.monQ
	default:
		return false
	}
}

// findTriggered rebuilds k.triggered.
func (k *catalog) findTriggered() {
	k.triggered = map[string][]*queue{}
	for _, q := range k.sortedQueues() {
		if q.def.Kind() == object.QLocal && q.attr.trigger != trigNone && q.attr.initQ != "" {
			k.triggered[q.attr.initQ] = append(k.triggered[q.attr.initQ], q)
		}
	}
}
