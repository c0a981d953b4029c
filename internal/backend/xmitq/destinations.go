package xmitq

// Destinations describes what lies behind the channels. The headers do not show it.
type Destinations struct {
	// Aliases has the aliases of each member.
	Aliases map[string]Aliases
	// Suspended lists the suspended members with an instance, for each queue whose messages wait.
	Suspended map[string][]Suspended
}

// Aliases has the clustered aliases and remote queues of a member, by name.
type Aliases map[string]AliasTarget

// TargetOf returns the queue that the member will put some messages to, if they are addressed to one of its aliases.
func (a Aliases) TargetOf(w *Waiting) (target AliasTarget, isAlias bool) {
	target = a[w.Queue]
	if target.Queue != "" {
		return target, true
	}
	target, isAlias = a[w.QMgr]
	target.Queue = w.Queue
	return target, isAlias
}

// AliasTarget is the queue to which a clustered alias or remote queue leads.
type AliasTarget struct {
	// Queue is empty for a queue manager alias, which leads to any queue.
	Queue string `json:"queue"`
	// Clusters are those of the queue, or those of the member if its samples lack the queue.
	Clusters []string `json:"clusters,omitempty"`
}

// Suspended is a member that the workload balancing avoids.
type Suspended struct {
	QMgr, Cluster string
	// IsDrained and IsUnserved are set only if the member's daemon has reported it.
	IsDrained, IsUnserved bool
}
