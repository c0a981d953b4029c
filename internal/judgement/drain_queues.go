package judgement

import (
	"cmp"
	"slices"
	"strings"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
)

// IsClusterQueue reports whether a row is a cluster queue of applications.
func IsClusterQueue(row *situations.Row) bool {
	return len(row.Clusters) > 0 && !row.System && !row.Transmission
}

// MustDrain reports whether a queue must be empty before its queue manager stops.
func MustDrain(row *situations.Row) bool { return IsClusterQueue(row) || row.Transmission }

// DrainRisk returns the reason why a cluster queue may not be served once the local instance is gone, or "".
func DrainRisk(row *situations.Row, v6 bool) string {
	if !row.InstancesKnown {
		return "its other instances are not known"
	}
	ranked := *row
	ranked.V6 = v6
	served := func(in *situations.Instance) bool { return in.IsServed() && !in.Peer.Withdrawn }
	if situations.ReadyAmong(&ranked, situations.Lever{}, served) > 0 {
		return ""
	}
	var reasons []string
	for in := range row.OtherInstances() {
		reasons = append(reasons, "the instance on "+in.QMgr+" "+whyNotReady(in))
	}
	if len(reasons) == 0 {
		return "it has no other instance"
	}
	return wording.List(reasons, 3)
}

// whyNotReady completes the sentence "The instance on QM3 ...".
func whyNotReady(in *situations.Instance) string {
	switch {
	case in.Suspended, in.Peer.Withdrawn:
		return "is suspended or drained"
	case !in.Put:
		return "is put-disabled"
	case !in.Reachable:
		return "cannot be reached"
	case !in.HasReport():
		return "has no daemon among the peers that reports on it"
	case in.ServiceState() == situations.StateBehind:
		return "is behind"
	case !in.IsServed():
		return "is not served"
	}
	return "has too low a rank"
}

// ArrivalsDespiteSuspension names the senders whose messages reach a cluster queue although its queue manager is
// suspended. qmgrUseQ is the queue manager's CLWLUSEQ. It returns "" if no sender has the queue open.
func ArrivalsDespiteSuspension(row *situations.Row, qmgrUseQ string) string {
	env, ok := EnvOf(row)
	if !ok || env.OPPROCS == 0 || env.PUT == situations.Disabled || !IsClusterQueue(row) {
		return ""
	}
	var senders []string
	if useQ := env.CLWLUSEQ; useQ != "ANY" && (useQ != "QMGR" || qmgrUseQ != "ANY") {
		senders = append(senders, "local senders, because of CLWLUSEQ(LOCAL)")
	}
	if env.DEFBIND != "NOTFIXED" && !slices.Contains(row.Missing, "DEFBIND") {
		senders = append(senders, "bound senders, because of DEFBIND("+env.DEFBIND+")")
	}
	if len(senders) == 0 {
		senders = append(senders, "senders that are bound to this instance or name its queue manager")
	}
	return "it is open for output, and messages can still come from " + strings.Join(senders, ", and from ")
}

// WhyRunLeft returns the reason why a finished run left messages on its queue.
func WhyRunLeft(job *actions.Job) string {
	if obstacle := runObstacle(job); obstacle != nil {
		return obstacle.why
	}
	return cmp.Or(job.Reason, "the last run moved none of them")
}
