package drain

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/situations/sample"
)

// prefersLocal reports whether local puts choose the local instance, whatever its priority. qmgrUseQ is the queue
// manager's CLWLUSEQ.
func prefersLocal(env *sample.Attributes, qmgrUseQ string) bool {
	return env.CLWLUSEQ != "ANY" && (env.CLWLUSEQ != "QMGR" || qmgrUseQ != "ANY")
}

// isLowered reports whether a queue has the values that a lowering by priority sets. An alias has no CLWLUSEQ.
func isLowered(row *sample.Row) bool {
	env, _ := triage.EnvOf(row)
	return env.CLWLPRTY == 0 && (env.CLWLUSEQ == "ANY" || row.Type != "QLOCAL")
}

// boundConnections returns the ids of the connections that have a bound output handle of a queue. handles is an answer
// to DISPLAY CONN TYPE(HANDLE).
func boundConnections(handles []map[string]string, queue, defBind string) (ids []string) {
	for id, h := range backend.HandlesOfConns(handles, "MQOO_OUTPUT") {
		bindsItself := strings.Contains(h["OPENOPTS"], "MQOO_BIND_ON_")
		bindsByDefault := defBind != "NOTFIXED" && !strings.Contains(h["OPENOPTS"], "MQOO_BIND_NOT_FIXED")
		if h["OBJNAME"] == queue && (bindsItself || bindsByDefault) {
			ids = append(ids, id)
		}
	}
	return slices.Compact(ids)
}

// openSenders names the senders whose messages reach a cluster queue although its queue manager is suspended. It returns
// "" if no sender has the queue open.
func openSenders(row *sample.Row, qmgrUseQ string) string {
	env, ok := triage.EnvOf(row)
	if !ok || env.OPPROCS == 0 || env.PUT == sample.Disabled || !triage.IsClusterQueue(row) {
		return ""
	}
	var senders []string
	if prefersLocal(&env, qmgrUseQ) {
		senders = append(senders, "local applications, because of CLWLUSEQ(LOCAL)")
	}
	if env.DEFBIND != "NOTFIXED" && !slices.Contains(row.Missing, "DEFBIND") {
		senders = append(senders, "bound applications, because of DEFBIND("+env.DEFBIND+")")
	}
	if len(senders) == 0 {
		senders = append(senders, "applications that are bound to this instance or name its queue manager")
	}
	return "it is open for output, and messages can still come from " + strings.Join(senders, ", and from ")
}
