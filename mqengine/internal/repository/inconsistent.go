package repository

import (
	"fmt"
	"strings"
)

// consistentAttrs are the attributes that all instances of a cluster queue should agree on, because MQINQ
// and MQOPEN take them from whichever instance is chosen.
var consistentAttrs = []string{"DEFBIND", "DEFPRTY", "DEFPSIST", "DEFPRESP"}

// compareInstances logs a warning if a change makes the instances of a queue differ in consistentAttrs.
func (ca *cache) compareInstances(rec, old *Record, fx *Effects) {
	if rec.Kind != QueueRecord || rec.Deleted || rec.QMgrAlias() {
		return
	}
	changed := func(attr string) bool {
		return old == nil || old.Deleted || old.Object.Str(attr) != rec.Object.Str(attr)
	}
	for _, other := range ca.queues[rec.Name] {
		if other.Cluster != rec.Cluster || other.QMID == rec.QMID || other.QMgrAlias() {
			continue
		}
		var differ []string
		for _, attr := range consistentAttrs {
			if mine, theirs := rec.Object.Str(attr), other.Object.Str(attr); mine != theirs && changed(attr) {
				differ = append(differ, fmt.Sprintf("%s is %s at queue manager '%s' and %s at '%s'", attr, mine, rec.QMgr, theirs, other.QMgr))
			}
		}
		if len(differ) > 0 {
			fx.Log = append(fx.Log, Log{"AMQ9407W", fmt.Sprintf("Cluster queue '%s' is defined inconsistently in cluster '%s': %s. What MQOPEN and MQINQ find depends on the instance that is chosen.",
				rec.Name, rec.Cluster, strings.Join(differ, ", "))})
			return
		}
	}
}
