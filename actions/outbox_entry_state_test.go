package actions

import (
	"fmt"
	"testing"
)

// Every sequence of transitions keeps the invariants of entryState.
func TestEntryState_AllPaths_KeepTheInvariants(t *testing.T) {
	t.Parallel()
	reached := map[entryState]bool{}
	var walk func(state entryState, reason string, depth int)
	walk = func(state entryState, reason string, depth int) {
		reached[state] = true
		for name, transition := range map[string]func(*entry){
			"start": (*entry).start, "stop": (*entry).stop, "logEnd": (*entry).markEndJournaled,
			"supersede": func(en *entry) { en.supersede(fmt.Sprint("reason ", depth)) },
		} {
			was, en := &entry{state: state, endReason: reason}, &entry{state: state, endReason: reason}
			if depth == 5 || name == "start" && was.running() {
				continue
			}
			transition(en)
			switch {
			case en.live() != (en.endReason == ""), en.live() != (was.live() && name != "supersede"):
				t.Fatalf("%v, %s: %v with the reason %q", state, name, en.state, en.endReason)
			case !was.live() && en.endReason != reason:
				t.Fatalf("%v, %s: the reason changed", state, name)
			case en.running() != (name == "start" || was.running() && name != "stop"):
				t.Fatalf("%v, %s: running is %v", state, name, en.running())
			case !was.live() && (en.unjournaledEndReason() == "") != (was.unjournaledEndReason() == "" || name == "logEnd"):
				t.Fatalf("%v, %s: the unjournaled reason is %q", state, name, en.unjournaledEndReason())
			}
			walk(en.state, en.endReason, depth+1)
		}
	}
	walk(stateWaiting, "", 0)
	if len(reached) != int(stateClosed)+1 {
		t.Errorf("reached only %v", reached)
	}
}
