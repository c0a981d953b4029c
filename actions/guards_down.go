package actions

import (
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/revise"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// usesFailedSample reports whether the newest sample has failed, and the entry is decided on it all the same. The
// lock is held.
func (st *state) usesFailedSample(en *entry) bool {
	latest := st.guards.view.latest
	return en.intent.RunsWhileDown && latest != nil && latest.Err != nil
}

// addFactsWhileDown completes the facts from a failed sample. The lease lives in the queue manager, so the
// daemon's last known role takes its place. The lock is held.
func (st *state) addFactsWhileDown(f *decide.Facts, en *entry, a *rule.Action) {
	view := &st.guards.view
	f.Row, f.Present = decide.RowOf(view.latest, en.target.Queue)
	f.Sampled = view.isFresh(view.latest, en, f.Now) && !decide.AltersAttributes(a)
	f.Inactive = ""
	f.Down = st.obstacleWhileDown(a)
}

// obstacleWhileDown returns why an action must wait until the queue manager answers, or "". The lock is held.
func (st *state) obstacleWhileDown(a *rule.Action) string {
	qmgr := st.opt.QMgr
	row, _ := decide.RowOf(st.guards.view.latest, st.qmgrTarget().Queue)
	manager, _ := row.QMgrAttrs()
	switch {
	case a.Notifies():
		return ""
	case a.Verb != sample.VerbExec:
		return qmgr + " does not answer"
	case manager.STATUS == "STANDBY":
		return qmgr + " is active on another host, and no program runs on a standby"
	case st.opt.StoodBy != nil && st.opt.StoodBy():
		return "this daemon was on standby when " + qmgr + " last ran, and no program runs on a standby"
	case st.currentDrain() != nil:
		return qmgr + " is drained, so no program runs while it is down"
	case !a.WhileDown:
		return qmgr + " does not answer, and the action lacks while_down: true"
	case manager.STATUS == "":
		return qmgr + " cannot be sampled but may be running, so another daemon may act for it"
	}
	return ""
}

// splitOffNotifications moves the entry's remaining webhooks and events to an intent of their own. Otherwise they
// would wait behind an action that needs the queue manager, and never report that it is down. The lock is held.
func (b *outbox) splitOffNotifications(en *entry) {
	in := en.intent
	in.Actions = nil
	var indexes []int
	for i := en.progress.Next; i < len(en.intent.Actions); i++ {
		if a := &en.intent.Actions[i]; a.Notifies() {
			in.Actions = append(in.Actions, *a)
			indexes = append(indexes, i)
		}
	}
	if en.progress.Notified || len(in.Actions) == 0 {
		return
	}
	in.ID += "n"
	in.SplitOff = true
	en.progress.Notified = true
	b.unsavedProgress[en] = true
	b.unsavedIntents = append(b.unsavedIntents, in)
	split := &entry{intent: in, afterSample: en.afterSample, progress: statedb.Progress{Edited: revise.Subset(en.stored(), indexes)}}
	b.unsavedProgress[split] = true
	b.add(split)
}
