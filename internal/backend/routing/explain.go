package routing

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
	"github.com/situationd/situationd/situations/sample"
)

// QueueManager is the source of an explanation.
type QueueManager struct {
	// Display returns all attributes of the matching objects. The name is blank for the noun QMGR.
	Display func(ctx context.Context, noun, name string) ([]map[string]string, error)
	// Sampled returns the instances of a queue in the last sample, and whether they are known. A sample may have
	// them from a full repository, while the queue manager's own cache does not.
	Sampled func(queue string) ([]sample.Instance, bool)
	V6      bool
}

// Explain works out where a message would go if it were put on the member from. For a member other than q, it
// assumes that the name has no definition there except a cluster instance. It returns an *mqi.Error if the
// name does not resolve.
func (q QueueManager) Explain(ctx context.Context, from string, req api.ExplainReq) (*api.Explanation, error) {
	v, err := q.gather(ctx, from, req)
	if err != nil {
		return nil, err
	}
	x := &api.Explanation{
		Queue: req.Queue, From: from, Bind: v.bind(req.Bind), Workload: "modern", QMgr: req.QMgr, Arriving: req.Arriving,
		Steps: []workload.Step{}, Share: map[string]float64{}, Path: v.path,
	}
	if q.V6 {
		x.Workload = "v6"
	}
	switch {
	case v.inhibited:
		x.Reason = mqi.MQRC_PUT_INHIBITED.Error()
	case v.target != "":
		x.Chosen, x.Share[v.target] = &v.target, 1
	default:
		v.choose(x, q.V6)
	}
	x.Unknown = v.gaps(x)
	return x, nil
}

// choose runs the workload algorithm on the instances.
func (v *view) choose(x *api.Explanation, v6 bool) {
	for i := range v.instances {
		v.instances[i].Local = v.instances[i].QMgr == x.From
	}
	cands := Candidates(v.instances, v.members)
	for i := range cands {
		if c := &cands[i]; x.From != v.name() && IsStarting(c.Status) {
			c.Status = mqi.MQCHS_INACTIVE // a channel that is starting here may be idle on the other member
		}
	}
	req := workload.Request{UseAny: v.useQ() == "ANY", FromCluster: x.Arriving}
	if v6 {
		req.Order = workload.V6
	}
	var trace workload.Trace
	if winner, reason := workload.Choose(&req, cands, &trace); winner < 0 {
		x.Reason = reason.Error()
	} else {
		x.Chosen, x.Share = &cands[winner].QMgr, sumShares(cands, &trace)
	}
	x.Steps = append(x.Steps, trace.Steps...)
	if last := len(x.Steps) - 1; last >= 0 && x.Steps[last].Step == workload.StepLeastUsed {
		x.Steps[last].Rule = string(workload.StepLeastUsed) + ": the instances that are left share the messages by weight"
		for i := range x.Steps[last].Candidates {
			c := &x.Steps[last].Candidates[i]
			c.Kept, c.Why = true, "weight "+c.Value
		}
	}
	for _, name := range slices.Sorted(maps.Keys(x.Share)) {
		if !slices.ContainsFunc(cands, func(c workload.Candidate) bool { return c.QMgr == name && (c.Local || carries(c.Status)) }) {
			x.Notes = append(x.Notes, "warning: the channel to "+name+" does not run; messages wait on the transmission queue until it does")
		}
	}
	if lost := v.describeLostRepositories(); lost != "" {
		x.Notes = append(x.Notes, "warning: "+lost+", so the data of "+v.name()+" may be old")
	}
	if len(x.Share) > 1 {
		x.Notes = append(x.Notes, "IBM MQ counts messages by channel, so traffic to other queues can shift these shares")
	}
}

func carries(s mqi.ChannelStatus) bool {
	return s == mqi.MQCHS_RUNNING || s == mqi.MQCHS_INACTIVE || IsStarting(s)
}

// useQ returns the CLWLUSEQ in force. Another member's value is not visible, so the default is assumed.
func (v *view) useQ() string {
	switch own := v.definition["CLWLUSEQ"]; {
	case v.from != v.name():
		return "LOCAL"
	case own == "" || own == "QMGR":
		return v.manager["CLWLUSEQ"]
	default:
		return own
	}
}

// bind returns the binding in force, as api.Explanation spells it.
func (v *view) bind(option int32) string {
	word := v.defBind
	for i := range v.instances {
		word = cmp.Or(word, v.instances[i].DefBind)
	}
	switch {
	case option == mqi.MQOO_BIND_ON_OPEN, option == 0 && word == "OPEN":
		return "open"
	case option == mqi.MQOO_BIND_ON_GROUP, option == 0 && word == "GROUP":
		return "group"
	}
	return "notfixed"
}

// gaps lists the influences on the route that the queue manager does not show.
func (v *view) gaps(x *api.Explanation) []string {
	var out []string
	add := func(applies bool, format string, args ...any) {
		if applies {
			out = append(out, fmt.Sprintf(format, args...))
		}
	}
	here, balanced := v.name(), len(x.Steps) > 0
	hasInstance := slices.ContainsFunc(v.instances, func(in api.Instance) bool { return in.QMgr == x.From })
	add(v.incomplete, "other instances: %s learns of them only after a program has opened the queue there", here)
	add(v.target != "" && v.target != here && !v.isMember(v.target), "whether a channel leads to %s: %s has no cluster record of it", v.target, here)
	add(v.target != "" && v.target != here, "the rest of the route: %s may resolve the name again", v.target)
	add(x.From != here && !hasInstance && !v.isMember(x.From), "whether %s is a member of the cluster: %s has no record of it", x.From, here)
	add(x.From != here, "the definitions and channel states of %s: those of %s are used instead", x.From, here)
	add(x.From != here && hasInstance, "CLWLUSEQ on %s: this assumes the default, LOCAL", x.From)
	if !balanced {
		return out
	}
	add(x.From == here, "the channel states of other members: their messages may go elsewhere")
	add(true, "handles that are bound to an instance: they keep it until they are closed")
	if exit := v.manager["CLWLEXIT"]; x.From == here && exit != "" {
		add(true, "the choice of the workload exit %s, which can overrule this result", exit)
	} else {
		add(true, "workload exits on other members, which can overrule this result")
	}
	add(len(x.Share) > 1, "the position of the round robin, and so the instance that gets the next message")
	limit := numberOrZero(v.manager["CLWLMRUC"])
	add(x.From == here && limit > 0 && limit < len(x.Share), "the %d most recently used channels: with CLWLMRUC(%[1]d) only they get messages", limit)
	return out
}
