package triage

import (
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/internal/backend/routing"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// Flow describes where new messages go when they are put on a cluster member without an instance of the
// queue.
type Flow struct {
	// Determined is set if a fresh sample has the instances of the queue.
	Determined bool `json:"destinations_known"`
	// To lists the queue managers that get new messages. It is empty if a put fails, or if the destinations are unknown.
	To []string `json:"new_messages_go_to"`
	// Unsure lists the queue managers that other members may or may not be able to reach.
	Unsure []string `json:"unsure,omitempty"`
	// LocalStays is set if the local instance is not in To, but may get the messages of local applications.
	LocalStays bool `json:"local_puts_may_stay,omitempty"`
	// Bound is set if an instance is not in To, but DEFBIND(OPEN) may keep existing senders bound to it.
	Bound bool `json:"senders_may_be_bound,omitempty"`
	// Bypasses lists the clustered aliases and gateway definitions whose messages reach the local instance, although it
	// is not in To.
	Bypasses []string `json:"bypasses,omitempty"`
	// Namesakes lists the queue managers with a queue of the same name in another cluster, to which a member of both
	// clusters sends messages.
	Namesakes []string `json:"namesakes,omitempty"`
}

// FlowOf applies the workload algorithm to the instances of a queue.
func (j *Judgement) FlowOf(row *sample.Row) Flow {
	env, ok := EnvOf(row)
	switch {
	case !ok || slices.Contains(row.Missing, "PUT") || j.Standby || j.Runner.SampleErr != "" || j.SampleIsLate():
		return Flow{To: []string{}}
	case len(row.Clusters) == 0 && env.PUT == sample.Enabled:
		return Flow{Determined: true, To: []string{j.QMgr}}
	case len(row.Clusters) == 0:
		return Flow{Determined: true, To: []string{}}
	case !row.InstancesKnown:
		return Flow{To: []string{}}
	}
	row = j.afterChange(row, env)
	f := routing.FlowOf(row, routing.Surroundings{V6: j.V6, Closed: receiversStopped(j.Sample, row), Silent: j.Unreported})
	flow := Flow{Determined: true, To: append([]string{}, f.To...), Unsure: f.Unsure, LocalStays: f.LocalStays, Bound: hasBoundSenders(row, f.To), Namesakes: chosenNamesakes(row)}
	if !slices.Contains(f.To, j.QMgr) {
		flow.Bypasses = slices.DeleteFunc(row.Bypasses(), j.isAvoided)
	}
	return flow
}

// isAvoided reports whether the cluster avoids the local instance of an alias, as when a rule has lowered that too.
func (j *Judgement) isAvoided(alias string) bool {
	i, found := slices.BinarySearchFunc(j.Sample.Rows, alias, func(r sample.Row, name string) int { return strings.Compare(r.Queue, name) })
	if !found || j.Sample.Rows[i].Type != "QALIAS" {
		return false
	}
	flow := j.FlowOf(&j.Sample.Rows[i])
	return flow.Determined && !slices.Contains(flow.To, j.QMgr)
}

// chosenNamesakes returns the sorted queue managers of the namesakes that get messages.
func chosenNamesakes(row *sample.Row) (qmgrs []string) {
	if len(row.Namesakes) == 0 {
		return nil
	}
	for _, in := range row.WithNamesakes().Chosen(nil) {
		if slices.Contains(row.Namesakes, in) {
			qmgrs = append(qmgrs, in.QMgr)
		}
	}
	slices.Sort(qmgrs)
	return slices.Compact(qmgrs)
}

// hasBoundSenders reports whether senders may go on using an instance that the algorithm no longer chooses.
func hasBoundSenders(row *sample.Row, to []string) bool {
	return slices.ContainsFunc(row.Instances, func(in sample.Instance) bool { return in.DefBind == "OPEN" }) &&
		slices.ContainsFunc(row.Instances, func(in sample.Instance) bool { return !slices.Contains(to, in.QMgr) })
}

// afterChange returns the row with the values that the daemon has set since the sample.
func (j *Judgement) afterChange(row *sample.Row, env sample.Attributes) *sample.Row {
	change := j.Actions.Changed[row.Queue]
	if j.Observe || change.At.Before(j.Sample.At) {
		return row
	}
	out := *row
	out.Instances = slices.Clone(row.Instances)
	for _, s := range change.Values {
		n, _ := strconv.Atoi(s.Value) // only rank and priority use the number
		for i := range out.Instances {
			switch in := &out.Instances[i]; {
			case !in.Local:
			case s.Attr == sample.AttrPut:
				in.Put = s.Value == sample.Enabled
			case s.Attr == "CLWLRANK":
				in.ClwlRank = n
			case s.Attr == "CLWLPRTY":
				in.ClwlPrty = n
			case s.Attr == "CLWLUSEQ":
				env.CLWLUSEQ = s.Value
			}
		}
	}
	out.Env = env
	return &out
}

// receiversStopped reports whether all cluster-receiver channels that lead to a queue are stopped. A sample
// includes channels only if a rule watches them.
func receiversStopped(obs *sample.Observation, queue *sample.Row) bool {
	stopped := false
	for i := range obs.Others {
		row := &obs.Others[i]
		env, ok := row.ChannelAttrs()
		if !ok || env.CHLTYPE != "CLUSRCVR" || !slices.ContainsFunc(row.Clusters, func(c string) bool { return slices.Contains(queue.Clusters, c) }) {
			continue
		}
		stopped = env.STATUS == "STOPPED" || env.STATUS == "STOPPING"
		if !stopped {
			return false
		}
	}
	return stopped
}

// Targets lists the queue managers that get new messages.
func (f Flow) Targets() string {
	switch {
	case !f.Determined:
		return "not known here"
	case len(f.To) == 0:
		return "nobody"
	}
	return wording.Series(f.To)
}

// Caveat describes the limits of Targets, or is "".
func (f Flow) Caveat() string {
	var sentences []string
	if len(f.Unsure) > 0 {
		sentences = append(sentences, "It is not known here whether other queue managers can reach "+wording.Series(f.Unsure)+".")
	}
	if f.LocalStays {
		sentences = append(sentences, "Messages that are put on this queue manager may stay here.")
	}
	if len(f.Bypasses) > 0 {
		sentences = append(sentences, "Messages for "+wording.Series(f.Bypasses)+" still arrive here.")
	}
	if len(f.Namesakes) > 0 {
		sentences = append(sentences, "A member of several clusters also sends to the queue of this name on "+wording.Series(f.Namesakes)+".")
	}
	if f.Bound {
		sentences = append(sentences, "With DEFBIND(OPEN), applications that have the queue open keep putting to the same instance.")
	}
	return strings.Join(sentences, " ")
}
