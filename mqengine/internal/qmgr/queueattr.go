package qmgr

import (
	"reflect"
	"strings"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/object"
)

// queueAttr is a queue's definition, parsed for fast access by puts and gets.
// It is immutable: a change of the definition creates a new one.
type queueAttr struct {
	public      *api.QueueAttributes
	put, get    bool
	xmit        bool // USAGE(XMITQ)
	share       bool
	defExcl     bool // DEFSOPT(EXCL)
	fifo        bool // MSGDLVSQ(FIFO)
	temporary   bool // DEFTYPE(TEMPDYN)
	dynamic     bool // DEFTYPE(TEMPDYN) or (PERMDYN)
	monQ        monitoring
	defBind     bindType
	defPersist  bool
	defPriority int32
	maxDepth    int
	maxMsgL     int
	maxBytes    int64 // MAXFSIZE
	boThresh    int32
	capExpiry   int64  // CAPEXPRY in milliseconds; 0 for no limit
	target      string // QALIAS: TARGET
	rname       string // QREMOTE
	rqmname     string
	xmitq       string
	events      depthEvents
	// keepsNonpersistent is NPMCLASS(HIGH) on a queue that outlasts a restart.
	keepsNonpersistent bool
	triggerAttributes
}

// monitoring is the queue's own MONQ.
type monitoring uint8

const (
	monInherit monitoring = iota
	monOff
	monOn
)

// firstAttributes returns the queueAttr for a new or restored queue. Among thousands of queues most have
// the same attributes as the previous one, so it reuses the previous result if it can.
func (k *catalog) firstAttributes(o *object.Object) *queueAttr {
	namelist := o.Has("CLUSNL") && !o.IsDefault("CLUSNL") // the namelist may have changed since the last call
	if k.lastDef != nil && o.SameValues(k.lastDef) && !namelist {
		return k.lastAttr
	}
	k.lastDef = o.Clone()
	if a := attributesOf(o, k.names); !reflect.DeepEqual(a, k.lastAttr) {
		k.lastAttr = a
	}
	return k.lastAttr
}

// attributesOf parses a queue's definition. names returns the names in a namelist.
func attributesOf(o *object.Object, names func(namelist string) []string) *queueAttr {
	a := &queueAttr{
		put:         o.Str("PUT") == "ENABLED",
		get:         true,
		defPriority: int32(o.Int("DEFPRTY")),
		defPersist:  o.Str("DEFPSIST") == "YES",
		defBind:     bindNotFixed,
	}
	if n := o.CapExpiry(); n > 0 {
		a.capExpiry = int64(n) * 100
	}
	p := &api.QueueAttributes{
		Put: a.put, Get: true, DefPrty: int(a.defPriority), DefPsist: o.Str("DEFPSIST"), Descr: o.Str("DESCR"),
	}
	a.public = p
	if o.Has("GET") {
		a.get = o.Str("GET") == "ENABLED"
		p.Get = a.get
	}
	if o.Has("CLUSTER") {
		a.clusterAttributes(o, names)
	}
	switch o.Kind() {
	case object.QLocal, object.QModel:
		a.localAttributes(o)
	case object.QAlias:
		a.target = o.Str("TARGET")
	case object.QRemote:
		a.rname = o.Str("RNAME")
		a.rqmname = o.Str("RQMNAME")
		a.xmitq = o.Str("XMITQ")
	default: // no other kind is a queue
	}
	return a
}

func (a *queueAttr) clusterAttributes(o *object.Object, names func(string) []string) {
	p := a.public
	p.DefBind = o.Str("DEFBIND")
	a.defBind = bindOf(p.DefBind)
	p.ClwlRank, p.ClwlPrty = o.Int("CLWLRANK"), o.Int("CLWLPRTY")
	p.Cluster, p.ClusNL = o.Str("CLUSTER"), o.Str("CLUSNL")
	switch {
	case p.Cluster != "":
		p.Clusters = []string{p.Cluster}
	case p.ClusNL != "":
		p.Clusters = names(p.ClusNL)
	}
}

func (a *queueAttr) localAttributes(o *object.Object) {
	a.share, a.defExcl = o.Flag("SHARE"), o.Str("DEFSOPT") == "EXCL"
	a.fifo = o.Str("MSGDLVSQ") == "FIFO"
	a.maxDepth = o.Int("MAXDEPTH")
	a.maxMsgL = o.Int("MAXMSGL")
	a.boThresh = int32(o.Int("BOTHRESH"))
	a.maxBytes = int64(o.Int("MAXFSIZE")) << 20
	a.xmit = o.Str("USAGE") == "XMITQ"
	defType := o.Str("DEFTYPE")
	a.temporary = defType == "TEMPDYN"
	a.dynamic = a.temporary || defType == "PERMDYN"
	a.keepsNonpersistent = o.Str("NPMCLASS") == "HIGH" && !a.temporary
	switch o.Str("MONQ") {
	case "QMGR":
		a.monQ = monInherit
	case "OFF":
		a.monQ = monOff
	default:
		a.monQ = monOn
	}
	a.events, a.triggerAttributes = depthEventsOf(o), triggering(o)
	p := a.public
	p.Trigger, p.Share = o.Flag("TRIGGER"), a.share
	p.TrigType = o.Str("TRIGTYPE")
	p.InitQ = a.initQ
	p.Process = a.process
	p.TrigDepth = a.trigDepth
	p.DepthTrigger = p.TrigType == "DEPTH" && a.initQ != ""
	p.Created = strings.TrimSpace(o.Str("CRDATE") + " " + o.Str("CRTIME"))
	p.MaxDepth = a.maxDepth
	p.MaxMsgL = a.maxMsgL
	p.BoThresh = int(a.boThresh)
	if o.Has("BOQNAME") {
		p.BoQName = o.Str("BOQNAME")
	}
	p.QDepthHi, p.QDepthLo = o.Int("QDEPTHHI"), o.Int("QDEPTHLO")
	p.Usage = o.Str("USAGE")
	p.DefType = defType
	p.MonQ = o.Str("MONQ")
	if o.Has("CLWLUSEQ") {
		p.ClwlUseQ = o.Str("CLWLUSEQ")
	}
}

func bindOf(defBind string) bindType {
	switch defBind {
	case "OPEN":
		return bindOnOpen
	case "GROUP":
		return bindOnGroup
	}
	return bindNotFixed
}

// clustered reports whether the queue is advertised in any cluster.
func (a *queueAttr) clustered() bool { return len(a.public.Clusters) > 0 }
