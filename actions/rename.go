package actions

import (
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// Rename moves the intents and claims of an item to the new name of its situation. The runner has
// already renamed them in the store.
func (e *Engine) Rename(from, to situations.Key) {
	e.rename(from, to)
	e.observer.rename(from, to)
}

func (st *state) rename(from, to situations.Key) {
	st.mu.Lock()
	defer st.mu.Unlock()
	for _, en := range st.outbox.entries {
		if en.intent.Key != from {
			continue
		}
		en.keyMu.Lock()
		en.intent.Key = to
		en.keyMu.Unlock()
		if en.progress.Flight != nil && en.progress.Flight.Owner == from.Situation {
			en.progress.Flight.Owner = to.Situation
			st.outbox.unsavedProgress[en] = true
		}
	}
	t := Target{QMgr: from.QMgr, Queue: from.Queue}
	st.own.rename(t, from.Situation, to.Situation)
	st.wakeLoop()
}

// key returns the intent's key. It is safe to call without the engine's lock.
func (en *entry) key() situations.Key {
	en.keyMu.Lock()
	defer en.keyMu.Unlock()
	return en.intent.Key
}

// Suppress writes a journal line for each intent that a maintenance window suppresses. The runner
// decides again when the window ends.
func (e *Engine) Suppress(intents []situations.Intent) {
	for i := range intents {
		in := &intents[i]
		s := &step{entry: &entry{intent: *in}, row: in.Row, at: in.At}
		e.engineFor(in).journalStep(s, journal.Blocked, "a maintenance window is open")
	}
}
