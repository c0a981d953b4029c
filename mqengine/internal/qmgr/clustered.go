package qmgr

import (
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/object"
)

// receivingObject returns the named CLUSRCVR or RCVR, or nil.
func (k *catalog) receivingObject(name string) *object.Object {
	if o := k.objectNamed(object.ClusRcvr, name); o != nil {
		return o
	}
	return k.objectNamed(object.Receiver, name)
}

// withConnName returns a CLUSRCVR as it is published: a blank CONNAME is replaced with Config.ConnName.
func (k *catalog) withConnName(o *object.Object) *object.Object {
	if o.Str("CONNAME") != "" || k.cfg.ConnName == "" {
		return o
	}
	o = o.Clone()
	if err := o.Set("CONNAME", k.cfg.ConnName); err != nil {
		return k.objectNamed(o.Kind(), o.Name)
	}
	return o
}

// clustersOf returns the clusters of an object: CLUSTER, or the names in CLUSNL.
func (k *catalog) clustersOf(o *object.Object) []string {
	if o == nil || !o.Has("CLUSTER") {
		return nil
	}
	if c := o.Str("CLUSTER"); c != "" {
		return []string{c}
	}
	if nl := o.Str("CLUSNL"); nl != "" {
		return k.names(nl)
	}
	return nil
}

// returnLimit returns the smallest MAXMSGL of the CLUSRCVR channels that are in a cluster. A longer message must not be
// moved away: if its new queue refused it, it could not be sent back.
func (k *catalog) returnLimit() (limit api.LengthLimit) {
	for _, o := range k.objectsOf(object.ClusRcvr) {
		if len(k.clustersOf(o)) > 0 {
			limit = limit.Lower(api.LengthLimit{Of: wording.TheChannel + o.Name, MaxMsgL: o.Int("MAXMSGL")})
		}
	}
	return limit
}

// linkAlias registers a clustered alias with its base queue, whose counts the alias's samples report.
func (k *catalog) linkAlias(q *queue) {
	if q.def.Kind() == object.QAlias && q.attr.clustered() {
		k.setAliases(q.attr.target, append(k.aliases[q.attr.target], q))
	}
}

func (k *catalog) unlinkAlias(q *queue) {
	if q.def.Kind() == object.QAlias {
		k.setAliases(q.attr.target, without(k.aliases[q.attr.target], q))
	}
}

func (k *catalog) setAliases(target string, aliases []*queue) {
	if len(aliases) == 0 {
		delete(k.aliases, target)
		aliases = nil
	} else {
		k.aliases[target] = aliases
	}
	if base := k.localQueue(target); base != nil {
		base.aliases = aliases
	}
}
