package decide

import (
	"strings"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

const queueName = "DCQ1"

var localQueue = Target{QMgr: "QM2", Queue: queueName}

const (
	open   = rule.EdgeOpen
	closed = rule.EdgeClear
)

var moving = rule.Action{Verb: sample.VerbRedistribute}

func rank(value string) rule.Action {
	return rule.Action{Verb: sample.VerbRank, Value: value}
}

func put(value string) rule.Action {
	return rule.Action{Verb: sample.VerbPut, Value: value}
}

var (
	channelItem = sample.ChannelItem("TO.QM2").String()
	qmgrItem    = sample.QMgrItem("QM2").String()
)

// clusterQueue returns a queue of QM2 in C1 with a second instance on QM3. otherTakesPuts is that instance's PUT.
func clusterQueue(name string, otherTakesPuts bool) sample.Row {
	return sample.Row{
		Queue: name, Base: name, Type: "QLOCAL", Clusters: []string{"C1"}, InstancesKnown: true,
		Env: sample.Attributes{QUEUE: name, CLUSTER: "C1", PUT: enabled},
		Instances: []sample.Instance{
			{QMgr: "QM2", Cluster: "C1", Local: true, Put: true, Reachable: true},
			{QMgr: "QM3", Cluster: "C1", Put: otherTakesPuts, Reachable: true},
		},
	}
}

// channelFacts returns the facts for a channel with the given type and status.
func channelFacts(chlType, status string, queues ...sample.Row) *Facts {
	return factsOf(sample.Row{
		Queue: channelItem, Type: chlType, Clusters: []string{"C1"},
		Env: sample.ChannelAttributes{CHANNEL: "TO.QM2", CHLTYPE: chlType, STATUS: status, CLWLWGHT: 50, CLUSTER: "C1"},
	}, queues...)
}

func managerFacts(clusters, suspended []string, queues ...sample.Row) *Facts {
	env := sample.QMgrAttributes{QMGR: "QM2", SUSPEND: sample.No}
	if len(suspended) > 0 {
		env.SUSPEND = sample.Yes
	}
	return factsOf(sample.Row{Queue: qmgrItem, Clusters: clusters, Suspended: suspended, Env: env}, queues...)
}

func factsOf(row sample.Row, queues ...sample.Row) *Facts {
	return &Facts{
		Now: time.Unix(1000, 0), Target: Target{QMgr: "QM2", Queue: row.Queue}, Sampled: true, Present: true, Row: row,
		Queues: queues, Repository: true, JournalOK: true, BudgetFree: true, Claims: NewClaims(nil), Outs: NewLowerings(nil),
	}
}

func decideOne(f *Facts, a rule.Action) Decision {
	in := rule.Intent{Key: rule.Key{Situation: "S", QMgr: "QM2", Queue: f.Target.Queue}, Edge: open, Interval: time.Second, Actions: []rule.Action{a}}
	return Action(&in, 0, f)
}

// summary describes a decision: its changes, its holds, or the reason why nothing changes.
func summary(d Decision) string {
	switch d.Result {
	case Wait:
		return "held " + strings.Join(Codes(d.Holds), " ") + ": " + DescribeHolds(d.Holds)
	case NoChange:
		return "no change: " + d.Reason
	}
	var out []string
	for _, c := range d.Changes {
		out = append(out, c.Attr+" "+c.Before+"->"+c.After)
	}
	return strings.Join(out, ", ")
}
