package qmgr

import (
	"fmt"
	"strconv"

	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// display implements the DISPLAY commands that clusterCommand does not handle.
func (cs *commands) display(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	switch cmd.Noun {
	case "QUEUE", "QLOCAL", "QALIAS", "QREMOTE", "QMODEL":
		return cs.displayQueues(fx, cmd)
	case "QSTATUS":
		return cs.displayQStatus(fx.now, cmd)
	case "CONN":
		return cs.displayConns(fx.now, cmd)
	case "QMGR":
		r := newReport(cmd, replyIDsOf(object.QMgr).shown)
		r.object(cs.catalog.qmgr, nil)
		return r.result()
	case "QMSTATUS":
		return cs.displayQMStatus(fx.now, cmd)
	case "CHANNEL", "NAMELIST", "PROCESS", "LISTENER":
		return cs.displayObjects(cmd)
	case "LSSTATUS":
		return cs.listeners.displayListener(fx.now, cmd)
	}
	return failed("AMQ8404E")
}

// maxReport limits the bytes in the reply to one DISPLAY, well below the maximum frame size of a client
// connection. MQ has no such limit, because it sends a separate reply for each object.
const maxReport = 64 << 20

// report collects the records of one DISPLAY.
type report struct {
	cmd  *mqsc.Command
	id   string
	out  mqsc.Result
	seen map[object.Kind][]*object.Attr
	room int // bytes left until maxReport
}

func newReport(cmd *mqsc.Command, id string) *report {
	return &report{cmd: cmd, id: id, seen: map[object.Kind][]*object.Attr{}, room: maxReport}
}

// add appends a record with the fields that value returns, if it passes the WHERE filter.
// Attributes for which value returns false are omitted.
func (r *report) add(wanted []*object.Attr, value func(a *object.Attr) (mqsc.Field, bool)) {
	fields := make([]mqsc.Field, 0, len(wanted))
	passed := r.cmd.Where == nil
	for _, a := range wanted {
		f, ok := value(a)
		if !ok {
			continue
		}
		if w := r.cmd.Where; w != nil && w.Keyword == a.Keyword && w.Match(f) {
			passed = true
		}
		fields = append(fields, f)
	}
	if passed {
		r.append(mqsc.Response{ID: r.id, Text: mqsc.Reply(r.id).Text, Fields: fields})
	}
}

// append adds records until the reply exceeds maxReport.
func (r *report) append(records ...mqsc.Response) {
	for _, rec := range records {
		r.room -= len(rec.ID) + len(rec.Text)
		for _, f := range rec.Fields {
			r.room -= len(f.Key) + 4
			for _, v := range f.Values {
				r.room -= len(v) + 4
			}
		}
		if r.room < 0 {
			r.out.Responses = nil
			return
		}
		r.out.Responses = append(r.out.Responses, rec)
	}
}

// object appends an object's record. live supplies run-time values, which the definition does not hold.
func (r *report) object(o *object.Object, live func(keyword string) (string, bool)) {
	wanted, ok := r.seen[o.Kind()]
	if !ok {
		wanted = r.cmd.Wanted(object.Attrs(o.Kind()))
		r.seen[o.Kind()] = wanted
	}
	r.add(wanted, func(a *object.Attr) (mqsc.Field, bool) {
		if live != nil && a.Live {
			if v, ok := live(a.Keyword); ok {
				return field(a.Keyword, v), true
			}
		}
		key, values, bare := o.Field(a.Keyword)
		return mqsc.Field{Key: key, Values: values, Bare: bare}, true
	})
}

// result returns all records, or a "not found" failure if there are none.
func (r *report) result() mqsc.Result { return r.or(notFound(r.cmd.Name)) }

// or is like result, but returns none if there are no records.
func (r *report) or(none mqsc.Result) mqsc.Result {
	switch {
	case r.room < 0:
		return failed("AMQ8404E", fmt.Sprintf("The answer is longer than %d MiB: give a narrower name, a list of attributes, or WHERE.", maxReport>>20))
	case len(r.out.Responses) == 0:
		return none
	}
	return r.out
}

func field(key string, values ...string) mqsc.Field { return mqsc.Field{Key: key, Values: values} }

// displayQueues implements DISPLAY QUEUE and its forms for one queue type. With CLUSINFO, the cluster
// instances follow the local queues.
func (cs *commands) displayQueues(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	kind, typ := object.ParseKind(cmd.Noun), param(cmd, "TYPE")
	if typ != "" && typ != "ALL" {
		kind = object.ParseKind(typ)
	}
	r := newReport(cmd, replyIDsOf(object.QLocal).shown)
	if typ != "QCLUSTER" {
		cluster, clusNL := param(cmd, "CLUSTER"), param(cmd, "CLUSNL")
		for _, q := range cs.namedQueues(cmd.Name) {
			a := q.attr.public
			isOtherKind := kind != object.KindNone && q.def.Kind() != kind
			isOtherCluster := cluster != "" && !mqsc.Generic(cluster, a.Cluster)
			isOtherList := clusNL != "" && !mqsc.Generic(clusNL, a.ClusNL)
			if isOtherKind || isOtherCluster || isOtherList {
				continue
			}
			r.object(q.def, q.liveValue)
		}
	}
	if _, all := cmd.Param("CLUSINFO"); all || typ == "QCLUSTER" {
		r.append(cs.clusterInstances(fx, cmd)...)
	}
	return r.result()
}

// namedQueues returns the queues that match a name, which may be generic.
func (cs *commands) namedQueues(name string) []*queue {
	if q := cs.catalog.queues[name]; q != nil {
		return []*queue{q}
	}
	var out []*queue
	for _, q := range cs.catalog.sortedQueues() {
		if mqsc.Generic(name, q.name) {
			out = append(out, q)
		}
	}
	return out
}

// clusterInstances returns the records of DISPLAY QCLUSTER for the same name.
func (cs *commands) clusterInstances(fx *Effects, cmd *mqsc.Command) []mqsc.Response {
	other := *cmd
	other.Noun = "QCLUSTER"
	other.Kind = object.KindNone
	other.Params = nil
	for _, p := range cmd.Params {
		if p.Keyword == "CLUSTER" {
			other.Params = append(other.Params, p)
		}
	}
	res, ok := cs.clusterCommands.clusterCommand(fx, &other)
	if !ok || res.Failed {
		return nil
	}
	return res.Responses
}

// liveValue returns a run-time value of a queue, such as CURDEPTH.
func (q *queue) liveValue(keyword string) (string, bool) {
	switch keyword {
	case "CURDEPTH":
		return strconv.Itoa(q.depth), true
	case "IPPROCS":
		return strconv.Itoa(q.inputs), true
	case "OPPROCS":
		return strconv.Itoa(q.outputs), true
	}
	return "", false
}

// displayObjects implements DISPLAY for channels, namelists, processes and listeners.
func (cs *commands) displayObjects(cmd *mqsc.Command) mqsc.Result {
	kind := kindOf(cmd)
	r := newReport(cmd, replyIDsOf(kind).shown)
	typ := param(cmd, "CHLTYPE")
	for _, o := range cs.catalog.sortedObjects(spaceOf(kind)) {
		if mqsc.Generic(cmd.Name, o.Name) && (typ == "" || typ == "ALL" || typ == o.Kind().String()) {
			r.object(cs.listeners.inUse(o), nil)
		}
	}
	r.append(cs.catalog.inertRecords(cmd, typ)...)
	return r.result()
}
