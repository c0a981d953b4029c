package qmgr

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// define implements DEFINE. Unspecified attributes come from the LIKE object or the default object
// of that kind, even with REPLACE.
func (cs *commands) define(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	kind, ids := cmd.Kind, replyIDsOf(cmd.Kind)
	if err := checkObjectName(kind, cmd.Name); err != nil {
		return failed("AMQ8424E", err.Error())
	}
	old := cs.catalog.find(spaceOf(kind), cmd.Name)
	switch {
	case old != nil && !cmd.Replace:
		return failed(ids.exists)
	case old != nil && old.Kind() != kind, kind == object.Listener && cs.catalog.inertNamed(cmd.Noun, cmd.Name, "") != nil:
		return failed("AMQ8151E")
	}
	o, res := cs.template(cmd)
	if o == nil {
		return res
	}
	remarks, err := applyParams(o, cmd)
	if err != nil {
		return refused(err)
	}
	if old == nil {
		o.SetTimes(fx.now, fx.now)
		if kind.IsQueue() {
			cs.definitions.addQueue(fx, o)
		} else {
			cs.definitions.setOther(fx, o)
		}
		return done(ids.created, remarks...)
	}
	keepFixed(o, old)
	if res := cs.change(fx, old, o, false); res.Failed {
		return res
	}
	return cs.clusterCommands.noteRestartNeeded(done(ids.created, remarks...), old, o)
}

// applyParams sets the attributes of a DEFINE or ALTER on o. A value that needs an unimplemented feature
// is an error, or only a remark if ignoring it is harmless.
func applyParams(o *object.Object, cmd *mqsc.Command) (remarks []mqsc.Response, err error) {
	if err := cmd.Apply(o); err != nil {
		return nil, err
	}
	for _, p := range cmd.Params {
		lack := o.Lack(p.Keyword)
		switch {
		case lack == nil:
		case lack.Refuse:
			return nil, lack
		default:
			remarks = append(remarks, mqsc.Reply(mqi.ValueWithoutEffect, lack.Error()))
		}
	}
	return remarks, o.Validate()
}

// template returns the object that a DEFINE starts from.
func (cs *commands) template(cmd *mqsc.Command) (*object.Object, mqsc.Result) {
	from := cs.catalog.find(spaceOf(cmd.Kind), object.DefaultName(cmd.Kind))
	if cmd.Like != "" {
		from = cs.catalog.find(spaceOf(cmd.Kind), cmd.Like)
		if from == nil || from.Kind() != cmd.Kind {
			return nil, notFound(cmd.Like)
		}
	}
	if from == nil || from.Kind() != cmd.Kind {
		return object.New(cmd.Kind, cmd.Name), mqsc.Result{}
	}
	o := from.Clone()
	o.Name = cmd.Name
	if o.Kind() == object.QLocal {
		mustFix(o, "DEFTYPE", "PREDEFINED")
	}
	return o, mqsc.Result{}
}

// keepFixed copies the attributes that REPLACE does not change: the creation time and DEFTYPE.
func keepFixed(o, old *object.Object) {
	for _, keyword := range []string{"CRDATE", "CRTIME"} {
		if o.Has(keyword) {
			mustFix(o, keyword, old.Str(keyword))
		}
	}
	if o.Kind() == object.QLocal {
		mustFix(o, "DEFTYPE", old.Str("DEFTYPE"))
	}
}

// mustFix sets an attribute, even a read-only one, to a value known to be valid. An error means
// a bug in the attribute table.
func mustFix(o *object.Object, keyword, value string) {
	if err := o.SetFixed(keyword, value); err != nil {
		panic(err)
	}
}

// alter implements ALTER.
func (cs *commands) alter(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	old := cs.catalog.qmgr
	if cmd.Kind != object.QMgr {
		var res mqsc.Result
		old, res = cs.lookup(cmd)
		if old == nil {
			return res
		}
	}
	o := old.Clone()
	remarks, err := applyParams(o, cmd)
	if err != nil {
		return refused(err)
	}
	if res := cs.change(fx, old, o, cmd.Force); res.Failed {
		return res
	}
	return cs.clusterCommands.noteRestartNeeded(done(replyIDsOf(cmd.Kind).changed, remarks...), old, o)
}

// lookup finds the object of a command by name and kind.
func (cs *commands) lookup(cmd *mqsc.Command) (*object.Object, mqsc.Result) {
	kind := kindOf(cmd)
	o := cs.catalog.find(spaceOf(kind), cmd.Name)
	switch {
	case o == nil:
		return nil, notFound(cmd.Name)
	case o.Kind() == kind, cmd.Kind == object.KindNone && o.Kind().IsChannel() && kind.IsChannel():
		return o, mqsc.Result{}
	case kind.IsQueue():
		return nil, failed("AMQ8138E")
	}
	return nil, failed("AMQ8151E")
}

// change replaces the definition old with o.
func (cs *commands) change(fx *Effects, old, o *object.Object, force bool) mqsc.Result {
	affected, res := cs.affected(old, o)
	if res.Failed {
		return res
	}
	if len(affected) > 0 && !force {
		return failed("AMQ8148E")
	}
	for _, h := range affected {
		cs.sessions.invalidate(fx, h)
	}
	o.SetTimes(fx.now, time.Time{})
	switch {
	case o.Kind() == object.QMgr:
		cs.definitions.changeQMgr(fx, o)
	case !o.Kind().IsQueue():
		cs.definitions.setOther(fx, o)
	default:
		cs.definitions.changeQueue(fx, cs.catalog.queues[o.Name], o)
	}
	return mqsc.Result{}
}

// affected returns the open handles that a change invalidates. Such a change needs FORCE, and the handles
// get MQRC_OBJECT_CHANGED afterwards. It refuses a change of USAGE while the queue has messages.
func (cs *commands) affected(old, o *object.Object) ([]*handle, mqsc.Result) {
	differs := func(keyword string) bool { return o.Has(keyword) && old.Str(keyword) != o.Str(keyword) }
	if o.Kind() == object.QMgr {
		if !differs("DEFXMITQ") {
			return nil, mqsc.Result{}
		}
		return cs.handlesWhere(func(h *handle) bool { return h.dest.byDefault }), mqsc.Result{}
	}
	q := cs.catalog.queues[o.Name]
	switch {
	case !o.Kind().IsQueue():
	case differs("USAGE") && q.live() > 0:
		return nil, failed("AMQ8143E")
	case differs("USAGE") && cs.definitions.usedByQMgr(q):
		return nil, failed("AMQ8148E")
	case needsForce(old, o):
		return cs.holders(q), mqsc.Result{}
	case differs("SHARE") && !o.Flag("SHARE") && q.inputs > 1:
		return cs.handlesWhere(func(h *handle) bool { return h.queue == q && h.input != 0 }), mqsc.Result{}
	}
	return nil, mqsc.Result{}
}

// needsForce reports whether a change affects an attribute that was used to resolve open handles.
func needsForce(old, o *object.Object) bool {
	return slices.ContainsFunc(object.Attrs(o.Kind()), func(a *object.Attr) bool {
		return a.Force && old.Str(a.Keyword) != o.Str(a.Keyword)
	})
}

// holders returns the handles that are open on a queue or were resolved through it.
func (cs *commands) holders(q *queue) []*handle {
	if q.def.Kind() == object.QLocal {
		return q.handles
	}
	return cs.handlesWhere(func(h *handle) bool { return h.object == q || h.dest.path[0] == q || h.dest.path[1] == q })
}

// handlesWhere returns the open handles that pick selects.
func (cs *commands) handlesWhere(pick func(*handle) bool) []*handle {
	var out []*handle
	for _, c := range cs.sessions.sortedConns() {
		for _, h := range c.handles {
			if h != nil && pick(h) {
				out = append(out, h)
			}
		}
	}
	return out
}

// delete implements DELETE.
func (cs *commands) delete(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	o, res := cs.lookup(cmd)
	if o == nil && lacksPartnerName(cmd.Name) {
		// No CLUSSDR has this literal name, so +QMNAME+ stands for this queue manager's name.
		own := *cmd
		own.Name = strings.ReplaceAll(cmd.Name, partnerInsert, cs.catalog.name)
		return cs.delete(fx, &own)
	}
	if strings.HasPrefix(param(cmd, "CHLTABLE"), "CLNT") {
		o, res = nil, notFound(cmd.Name) // a channel of another type may have the same name
	}
	if o == nil {
		if d := cs.catalog.inertNamed(cmd.Noun, cmd.Name, ""); d != nil {
			cs.catalog.deleteInert(fx, d)
			return done(inertReplyIDs[cmd.Noun].deleted)
		}
		if p, ok := cmd.Param("IGNSTATE"); ok && slices.Contains(p.Values, "YES") {
			return done(replyIDsOf(kindOf(cmd)).deleted)
		}
		return res
	}
	if !o.Kind().IsQueue() {
		if o.Kind() == object.Listener && cs.listeners.active[o.Name] != nil {
			return failed("AMQ8148E") // as in MQ, a running listener cannot be deleted
		}
		cs.definitions.deleteOther(fx, o)
		return done(replyIDsOf(o.Kind()).deleted)
	}
	q := cs.catalog.queues[o.Name]
	switch {
	case len(cs.holders(q)) > 0 || q.uncommitted > 0 || cs.definitions.usedByQMgr(q):
		return failed("AMQ8148E")
	case q.live() > 0 && !cmd.Purge:
		return failed("AMQ8143E")
	}
	cs.definitions.deleteQueue(fx, q)
	if param(cmd, "AUTHREC") == "YES" {
		return done(replyIDsOf(o.Kind()).deleted, mqsc.Reply(mqi.AcceptedWithoutEffect, "AUTHREC(YES)", "authority records stay until DELETE AUTHREC"))
	}
	return done(replyIDsOf(o.Kind()).deleted)
}

// clear implements CLEAR QLOCAL. As in MQ, the queue must not be open.
func (cs *commands) clear(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	o, res := cs.lookup(cmd)
	if o == nil {
		return res
	}
	q := cs.catalog.queues[o.Name]
	if len(q.handles) > 0 || q.uncommitted > 0 || cs.definitions.usedByQMgr(q) {
		return failed("AMQ8148E")
	}
	cs.definitions.purge(fx, q)
	return done("AMQ8022I")
}
