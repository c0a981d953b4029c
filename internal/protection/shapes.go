package protection

import (
	"slices"

	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/situations/sample"
)

// checkViews repeats checkInstances for the senders of each cluster, who know only the instances there. It reports
// whether the rule can still lower the instance.
func (c *checker) checkViews(r *coveringRule) (canLower bool) {
	canLower = true
	verb := r.lever().Verb
	for _, view := range c.row.SenderViews() {
		if view.View == "" || r.lower == nil {
			continue
		}
		isOnlyInstance := view.InstanceCount() == 1
		isHarmless := verb == sample.VerbPriority || (verb == sample.VerbRank && isOnlyInstance)
		level := rating.Missing
		if isHarmless || r.Guard.AllowsLast(r.lower) {
			level = rating.Limit
		}
		gaps := c.gapsOfView(r, view)
		if isOnlyInstance {
			gaps = []Gap{c.onlyInstanceGap(r, view.View, level)}
		}
		for _, gap := range gaps {
			c.addGap(gap.Code, level, gap.Fix, "in the cluster %s, %s", view.View, gap.Text)
			canLower = canLower && level == rating.Limit
		}
	}
	return canLower
}

func (c *checker) gapsOfView(r *coveringRule, view *sample.Row) []Gap {
	inView, _ := newChecker(c.Facts, view)
	ruleInView := *r
	ruleInView.guards.Row = view
	inView.checkInstances(&ruleInView)
	return inView.Gaps
}

func (c *checker) onlyInstanceGap(r *coveringRule, cluster string, level rating.Level) Gap {
	gap := Gap{Code: rating.NoOtherInstance, Text: "there is no other instance, so ", Fix: "share another instance in " + cluster}
	switch {
	case level == rating.Missing:
		gap.Text += "the rule does not disable this one"
		gap.Fix += ", or " + c.ruleFix(r, "use priority", "--by", "priority")
	case r.lever().Verb == sample.VerbPut:
		gap.Text += "puts fail while this one is disabled"
	default:
		gap.Text += "applications in that cluster go on putting to this one"
	}
	return gap
}

// checkFaults records the instances to which the cluster sends messages that do not reach their readers.
func (c *checker) checkFaults() {
	level := rating.Limit
	if c.countReady(sample.Lever{}, anyInstance) == 0 {
		level = rating.Missing
	}
	if fault := c.row.LocalFault(); fault != "" && c.env.PUT == sample.Enabled && !c.IsLowered(c.Name) {
		c.addFaultGap(c.Sample.QMgr, fault, rating.Limit)
	}
	for in := range c.row.OtherInstances() {
		isOnlyLowered := in.Peer.Fault == sample.FaultForwards && in.Peer.Lowered
		if in.Peer.Fault != "" && in.Put && !isOnlyLowered {
			c.addFaultGap(in.QMgr, in.Peer.Fault, level)
		}
	}
}

// checkGateways records the instances that pass their messages on to a cluster queue elsewhere.
func (c *checker) checkGateways(r *coveringRule) {
	gateways := c.otherQMgrs(func(in *sample.Instance) bool { return in.Peer.Gateway })
	if len(gateways) == 0 {
		return
	}
	const fix = "give the queue an instance with readers on another queue manager"
	lever := r.lever()
	hasFault := slices.ContainsFunc(c.row.Instances, func(in sample.Instance) bool { return in.Peer.Fault != "" })
	namesTarget := c.row.Type == "QALIAS" || len(c.row.Namesakes) > 0 || hasFault
	isTarget := func(in sample.Instance) bool { return !in.Local && !in.Peer.Gateway && in.TakesPuts() }
	hasOtherTarget := slices.ContainsFunc(c.row.Chosen(&lever), isTarget)
	if r.move != nil && c.Config.QueueManager.Features().Careful && namesTarget && !hasOtherTarget {
		c.addGap(rating.Gateway, rating.Missing, fix, "the instance on %s is an alias of a queue elsewhere; a move from here must name its target, so no message can move there", joinNames(gateways))
		return
	}
	c.addGap(rating.Gateway, rating.Limit, fix, "the instance on %s is an alias of a queue elsewhere, whose readers and free space are unknown; it may get all new messages", joinNames(gateways))
}

// AliasesWithoutBase returns the put-enabled clustered aliases whose queue is missing. Judge leaves them out, because no
// rule can protect them.
func AliasesWithoutBase(f *Facts) (out []Queue) {
	for i := range f.Sample.Rows {
		c, _ := newChecker(f, &f.Sample.Rows[i])
		if c.row.BaseFault == sample.FaultBaseMissing && c.env.PUT == sample.Enabled {
			c.addFaultGap(f.Sample.QMgr, c.row.BaseFault, rating.Missing)
			out = append(out, c.Queue)
		}
	}
	return out
}

func (c *checker) addFaultGap(qmgr string, fault sample.InstanceFault, level rating.Level) {
	code, harm := rating.AliasBase, "; messages that the cluster sends there can become dead letters"
	fix := "on " + qmgr + ", enable put on that queue, or ALTER QALIAS(" + cmdline.MQSC(c.Name) + ") PUT(DISABLED)"
	switch fault {
	case sample.FaultBaseMissing:
		fix = "on " + qmgr + ", define that queue, or ALTER QALIAS(" + cmdline.MQSC(c.Name) + ") PUT(DISABLED)"
	case sample.FaultGatewayBinds:
		code = rating.Gateway
		fix = "on " + qmgr + ": ALTER QALIAS(" + cmdline.MQSC(c.Name) + ") DEFBIND(NOTFIXED)"
	case sample.FaultForwards:
		code, harm = rating.Namesake, ", so nothing moves there"
		fix = "give the queues of this name, and their cluster receivers, the same CLWLRANK in all clusters of " + qmgr
	default:
	}
	c.addGap(code, level, fix, "the instance on %s %s%s", qmgr, fault.Clause(), harm)
}

// checkNamesakes records the queues of the same name in other clusters.
func (c *checker) checkNamesakes(r *coveringRule) {
	if len(c.row.Namesakes) == 0 {
		return
	}
	var qmgrs, clusters []string
	for i := range c.row.Namesakes {
		qmgrs = append(qmgrs, c.row.Namesakes[i].QMgr)
		clusters = append(clusters, c.row.Namesakes[i].Cluster)
	}
	level, effect := rating.Limit, "no message moves there"
	if r.move != nil && c.namesakesStopMove(r) {
		level, effect = rating.Missing, "the cluster prefers it, so no message can move"
	}
	c.addGap(rating.Namesake, level, "if it belongs to another application, rename one of them; otherwise share both in one cluster",
		"%s has a queue of this name in another cluster, %s; %s, but MQ may send it the new messages of a member of both clusters",
		joinNames(sortedSet(qmgrs)), joinNames(sortedSet(clusters)), effect)
}

// namesakesStopMove reports whether the namesakes alone keep a rule's messages from moving. On IBM MQ, a move reaches only
// the instances that the cluster chooses, unless it names the queue manager. READY_ELSEWHERE compares their ranks too.
func (c *checker) namesakesStopMove(r *coveringRule) bool {
	lever, all := r.lever(), c.row.WithNamesakes()
	if c.countReady(lever, anyInstance) == 0 {
		return false
	}
	isOwn := func(in sample.Instance) bool { return !in.Local && slices.Contains(c.row.Instances, in) }
	followsCluster := c.Config.QueueManager.Features().Careful && c.row.Type != "QALIAS"
	if followsCluster && !slices.ContainsFunc(all.Chosen(&lever), isOwn) {
		return true
	}
	return r.isAvailabilityRule() && sample.ReadyElsewhere(all, lever) == 0
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
