package triage

import (
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// LostMove is a connection that a daemon lost during a move, and that still has a local queue open.
type LostMove struct {
	Connection, Queue string
	HoldsMessages     bool
	Since             time.Time // when the daemon first saw it
}

// waitInLostMoves returns how long lost connections have held messages of a row, which may be nil.
func (j *Judgement) waitInLostMoves(row *sample.Row) (wait time.Duration) {
	for _, m := range j.LostMoves {
		if m.HoldsMessages && row != nil && row.Base == m.Queue {
			wait = max(wait, j.At.Sub(m.Since))
		}
	}
	return wait
}

// countLostMessages adds the messages that CURDEPTH omits. IBM MQ shows only the sum for all connections.
func (j *Judgement) countLostMessages(it *Item) {
	if j.waitInLostMoves(it.Row) > 0 {
		env, _ := EnvOf(it.Row)
		it.Messages += env.UNCOM
		it.Waiting += env.UNCOM
	}
}

// checkLostMoves pages at once for held messages: their age is unknown, and no reader or move can get them. A connection
// without messages matters only beside late ones, because a move may take its handle for a reader.
func (f *finder) checkLostMoves() {
	if f.Standby {
		return
	}
	byQueue := map[string][]LostMove{}
	for _, m := range f.LostMoves {
		byQueue[m.Queue] = append(byQueue[m.Queue], m)
	}
	for _, queue := range slices.Sorted(maps.Keys(byQueue)) {
		lost := byQueue[queue]
		items := f.Find(func(it *Item) bool { return it.mayAlert(f.Observe) && !it.IsCustom() && it.Row.Base == queue })
		effect := "has uncommitted messages of " + queue + " on " + f.QMgr + ", which no reader can get."
		if !slices.ContainsFunc(lost, func(m LostMove) bool { return m.HoldsMessages }) {
			if !slices.ContainsFunc(items, func(it *Item) bool { return it.Late }) {
				continue
			}
			effect = "has " + queue + " on " + f.QMgr + " open, which can block further moves."
		}
		found := f.add(catalog.LostMove, Plain("A connection that situationd lost during a move still "+effect))
		found.next = stopAdvice(f.QMgr, lost)
		summary := found.kind.Title + ": " + queue + " on " + f.QMgr
		alert := f.alert(found, occasion{key: rule.Key{Queue: queue}, since: lost[0].Since, summary: summary, detail: found.text.String()})
		if len(items) > 0 {
			withRuleLabels(alert, items[0])
		}
	}
}

// stopAdvice names runmqsc, because the daemon's user may lack the authority, and a hold blocks stop-connection.
func stopAdvice(qmgr string, lost []LostMove) Text {
	advice := Text{Plain("End the connection, which frees the messages. On " + qmgr + "'s host, run ")}
	for i, m := range lost {
		if i > 0 {
			advice = append(advice, Plain(" and "))
		}
		advice = append(advice, Code(cmdline.Shell("echo", "STOP CONN("+mqsc.Quote(m.Connection)+")")+" | "+cmdline.Shell("runmqsc", qmgr)))
	}
	return append(advice, Plain(" as an MQ administrator."))
}
