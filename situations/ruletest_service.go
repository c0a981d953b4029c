package situations

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/situationd/situationd/situations/yamlfile"
)

// readExpectedService reads the keys state and on_trial of an expectation.
func (l *testLoader) readExpectedService(x *expectation, entries yamlfile.Entries) {
	state, onTrial := entries.Get("state"), entries.Get("on_trial")
	if state != nil {
		x.state = ServiceState(l.OneOf(state, "state", []string{string(StateUnserved), string(StateBehind), string(StateBusy), string(StateKeepsUp)}))
	}
	if onTrial != nil {
		x.onTrial = new(l.Boolean(onTrial, "on_trial"))
	}
	if x.item == "" && (state != nil || onTrial != nil) {
		l.Fail(x.position, "missing", "write: item: QM2/DCQ1", "state and on_trial need an item")
	}
}

// checkService returns a message for each of the keys state and on_trial that is not met now.
func (w *testCluster) checkService(x *expectation) (messages []string) {
	var got ServiceStatus
	for _, d := range w.daemons {
		if queue, ok := strings.CutPrefix(x.item, d.qmgr+"/"); ok {
			got = d.evaluator.serviceStatus(queue)
		}
	}
	if x.state != "" && x.state != got.State {
		messages = append(messages, fmt.Sprintf("state: want [%s], got [%s]", x.state, cmp.Or(got.State, "none: no availability rule of version 2 has a sample of this item")))
	}
	if x.onTrial != nil && *x.onTrial != got.OnTrial {
		messages = append(messages, fmt.Sprintf("on_trial: want [%t], got [%t]", *x.onTrial, got.OnTrial))
	}
	return messages
}
