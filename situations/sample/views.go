package sample

import "slices"

// SenderViews returns the queue as its senders know it: one row for each of its clusters, with only the instances of
// that cluster. A decision that needs another instance must hold in every view. A row of one cluster is its own view.
func (r *Row) SenderViews() []*Row {
	var clusters []string
	for i := range r.Instances {
		if x := &r.Instances[i]; x.Local && !slices.Contains(clusters, x.Cluster) {
			clusters = append(clusters, x.Cluster)
		}
	}
	if len(clusters) == 0 || !slices.ContainsFunc(r.Instances, isOutside(clusters[0])) {
		return []*Row{r}
	}
	views := make([]*Row, len(clusters))
	for i, cluster := range clusters {
		view := *r
		view.View = cluster
		view.Instances = slices.DeleteFunc(slices.Clone(r.Instances), isOutside(cluster))
		views[i] = &view
	}
	return views
}

func isOutside(cluster string) func(Instance) bool {
	return func(x Instance) bool { return x.Cluster != cluster && x.Cluster != "" && cluster != "" }
}

// InView returns " in the cluster C2" for a view that SenderViews has narrowed, and else "".
func (r *Row) InView() string {
	if r.View == "" {
		return ""
	}
	return " in the cluster " + r.View
}

// Chosen returns the instances that share the new messages of a sender on another member, after the local instance is
// lowered. A nil lever leaves that instance as it is. The result is empty if a put fails.
func (r *Row) Chosen(lever *Lever) (chosen []Instance) {
	var best []int
	for i := range r.Instances {
		x := r.Instances[i]
		if x.Local && lever != nil {
			x = afterLowering(x, *lever)
		}
		if r.V6 && !x.Put {
			continue
		}
		order := []int{x.ChannelRank, x.ClwlRank, oneIf(x.Put), oneIf(!x.Suspended), oneIf(x.Reachable), x.ChannelPrty, x.ClwlPrty}
		if slices.Compare(order, best) > 0 {
			best, chosen = order, nil
		}
		if slices.Equal(order, best) && x.Put {
			chosen = append(chosen, x)
		}
	}
	return chosen
}

func oneIf(b bool) int {
	if b {
		return 1
	}
	return 0
}

// WithNamesakes returns the queue as a sender in all clusters of this queue manager knows it.
func (r *Row) WithNamesakes() *Row {
	if len(r.Namesakes) == 0 {
		return r
	}
	all := *r
	all.Instances, all.Namesakes = slices.Concat(r.Instances, r.Namesakes), nil
	return &all
}

// InstanceFault is the reason why messages that the cluster sends to an instance do not reach its readers. Only the
// instance's own daemon can see it. The values travel between daemons.
type InstanceFault string

// The faults of an instance.
const (
	FaultBaseDisabled InstanceFault = "base_disabled"
	FaultBaseMissing  InstanceFault = "base_missing"
	FaultForwards     InstanceFault = "forwards"
	FaultGatewayBinds InstanceFault = "gateway_binds"
)

// Clause completes the sentence "The instance on QM3 ...".
func (f InstanceFault) Clause() string {
	switch f {
	case FaultBaseDisabled:
		return "is an alias whose queue is put-disabled"
	case FaultBaseMissing:
		return "is an alias whose queue is missing"
	case FaultGatewayBinds:
		return "is an alias of a queue elsewhere, and cannot forward the messages that its DEFBIND binds"
	case FaultForwards:
		return "is outranked in another cluster, and does not keep its messages"
	}
	return "cannot take messages"
}

// LocalFault returns the fault of the local instance, or "".
func (r *Row) LocalFault() InstanceFault {
	if r.BaseFault != "" {
		return r.BaseFault
	}
	if r.forwardsToNamesake() {
		return FaultForwards
	}
	return ""
}

// forwardsToNamesake reports whether a message that arrives from another instance may go on to a queue that shares no
// cluster with that instance, or to a broken alias. MQ compares the ranks again on arrival. MQ 6 and 7 prefer the local instance before that.
func (r *Row) forwardsToNamesake() bool {
	isFlat := len(r.Namesakes) == 0 && r.SenderViews()[0] == r
	if isFlat || r.V6 {
		return false
	}
	all := r.WithNamesakes()
	if len(all.Chosen(nil)) == 0 { // the highest rank is put-disabled, and the message becomes a dead letter
		return slices.ContainsFunc(r.Instances, func(x Instance) bool { return x.Local && x.Put })
	}
	for i := range all.Instances { // any higher rank counts, because the source may be lowered
		target := &all.Instances[i]
		keepsMessages := func(x Instance) bool { return x.Local && higherPair(rankOf(&x), rankOf(target)) == rankOf(&x) }
		if slices.ContainsFunc(r.Instances, keepsMessages) {
			continue
		}
		if fault := target.Peer.Fault; fault == FaultBaseMissing || fault == FaultBaseDisabled {
			return true
		}
		for source := range r.OtherInstances() {
			if !all.shareACluster(source.QMgr, target.QMgr) {
				return true
			}
		}
	}
	return false
}

// shareACluster reports whether the instances on two queue managers are in the same cluster.
func (r *Row) shareACluster(a, b string) bool {
	return slices.ContainsFunc(r.Instances, func(x Instance) bool {
		return x.QMgr == a && slices.ContainsFunc(r.Instances, func(y Instance) bool { return y.QMgr == b && y.Cluster == x.Cluster })
	})
}

// TakesPuts reports whether the instance is put-enabled, and has no known fault.
func (x *Instance) TakesPuts() bool { return x.Put && x.Peer.Fault == "" }
