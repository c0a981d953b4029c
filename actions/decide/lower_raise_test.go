package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func TestAction_ChannelOrQMgr(t *testing.T) {
	t.Parallel()
	weight := func(v string) rule.Action { return rule.Action{Verb: sample.VerbWeight, Value: v} }
	start, stop := rule.Action{Verb: sample.VerbStartChannel}, rule.Action{Verb: sample.VerbStopChannel}
	suspend, resume := rule.Action{Verb: sample.VerbSuspend}, rule.Action{Verb: sample.VerbResume}
	inC2 := rule.Action{Verb: sample.VerbSuspend, Clusters: []string{"C2"}}
	last := suspend
	last.AllowLast = true
	both, alone := clusterQueue("BOTH", true), clusterQueue("ALONE", false)
	unknown := clusterQueue("UNKNOWN", true)
	unknown.InstancesKnown = false
	for _, c := range []struct {
		name string
		f    *Facts
		a    rule.Action
		want string
	}{
		{"weight", channelFacts("CLUSRCVR", "RUNNING", both), weight("1"), "CLWLWGHT 50->1"},
		{"weight raised", channelFacts("CLUSRCVR", "RUNNING", alone), weight("99"), "CLWLWGHT 50->99"},
		{"weight, one queue is only here", channelFacts("CLUSRCVR", "RUNNING", both, alone), weight("1"), "held last_instance: no other instance of ALONE"},
		{"weight of a sender", channelFacts("CLUSSDR", "RUNNING", both), weight("1"), "held channel_type: CHANNEL(TO.QM2) is a CLUSSDR"},
		{"weight already", channelFacts("CLUSRCVR", "RUNNING", alone), weight("50"), "no change: CLWLWGHT(50) already"},
		{"stop a sender", channelFacts("SDR", "RUNNING", alone), stop, "STATUS STARTED->STOPPED"},
		{"stop the receiver", channelFacts("CLUSRCVR", "RUNNING", alone), stop, "held last_instance"},
		{"stop a channel that is stopped", channelFacts("SDR", "STOPPED"), stop, "no change: STATUS(STOPPED) already"},
		{"stop a channel that is stopping", channelFacts("SDR", "STOPPING"), stop, "no change: STATUS(STOPPING) already"},
		{"start a running channel", channelFacts("SDR", "RUNNING"), start, "no change: STATUS(RUNNING) already"},
		{"start a binding channel", channelFacts("SDR", "BINDING"), start, "held unknown: CHANNEL(TO.QM2) is BINDING"},
		{"start a channel that is idle", channelFacts("SDR", "INACTIVE"), start, "STATUS INACTIVE->STARTED"},
		{"start a retrying channel", channelFacts("SDR", "RETRYING"), start, "STATUS RETRYING->STARTED"},
		{"start a channel that is stopped", channelFacts("SDR", "STOPPED"), start, "STATUS STOPPED->STARTED"},
		{"status unknown", channelFacts("SDR", ""), start, "held unknown"},
		{"suspend", managerFacts([]string{"C1", "C2"}, nil, both), suspend, "SUSPEND(C1) NO->YES, SUSPEND(C2) NO->YES"},
		{"suspend the rest", managerFacts([]string{"C1", "C2"}, []string{"C1"}, alone), suspend, "SUSPEND(C2) NO->YES"},
		{"suspend, one queue is only here", managerFacts([]string{"C1"}, nil, both, alone), suspend, "held last_instance: no other instance of ALONE could be chosen; suspend takes all queues of QM2 away"},
		{"suspend, one is not known", managerFacts([]string{"C1"}, nil, unknown), suspend, "held last_instance: the other instances of UNKNOWN are not known yet"},
		{"suspend from another cluster", managerFacts([]string{"C1", "C2"}, nil, alone), inC2, "SUSPEND(C2) NO->YES"},
		{"suspend, even the last", managerFacts([]string{"C1"}, nil, alone), last, "SUSPEND(C1) NO->YES"},
		{"suspend in no cluster", managerFacts(nil, nil), suspend, "held unknown: QM2 is in no cluster"},
		{"suspend from a foreign cluster", managerFacts([]string{"C1"}, nil), inC2, "held unknown: SUSPEND(C2) has no value"},
		{"suspend, no local queues", managerFacts([]string{"C1"}, nil), suspend, "SUSPEND(C1) NO->YES"},
		{"resume", managerFacts([]string{"C1"}, []string{"C1"}, alone), resume, "SUSPEND(C1) YES->NO"},
		{"resume without a suspension", managerFacts([]string{"C1"}, nil), resume, "no change: SUSPEND(C1)(NO) already"},
	} {
		if got := summary(decideOne(c.f, c.a)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

// A channel's rank counts before the ranks of queues. Another instance must be above the new rank, not the
// present one.
func TestAction_ChannelRank(t *testing.T) {
	t.Parallel()
	q := clusterQueue("Q", true)
	q.Instances[0].ChannelRank = 9
	f := channelFacts("CLUSRCVR", "RUNNING", q)
	env := f.Row.Env.(sample.ChannelAttributes)
	env.CLWLRANK = 9
	f.Row.Env = env
	q.Instances[1].ChannelRank = 5
	if got := summary(decideOne(f, rank("0"))); got != "CLWLRANK 9->0" {
		t.Error(got)
	}
	if got := summary(decideOne(f, rank("6"))); !strings.HasPrefix(got, "held last_instance") {
		t.Errorf("still above the other: %s", got)
	}
}

// A value that a person has set stays, and its claim is dropped.
func TestAction_ValueSetByAPersonStays(t *testing.T) {
	t.Parallel()
	f := managerFacts([]string{"C1", "C2"}, nil, clusterQueue("Q", true))
	now, claims := time.Unix(900, 0), NewClaimTable(nil)
	f.Claims = claims.Claims
	for _, c := range []string{"C1", "C2"} {
		claims.BeginClaimedChange(f.Target, suspendIn(c), "S", sample.No, sample.Yes, now)
		claims.ResolveDoubt(f.Target, suspendIn(c), sample.Yes)
	}
	claims.CompareWithSample(f.Target, suspendIn("C1"), sample.No, false)
	d := decideOne(f, rule.Action{Verb: sample.VerbSuspend, Claim: true})
	if got := summary(d); got != "SUSPEND(C2) NO->YES" || !slices.Equal(d.Drop, []string{suspendIn("C1")}) {
		t.Errorf("%s, drops %v", got, d.Drop)
	}
	d = decideOne(f, rule.Action{Verb: sample.VerbRevert})
	if d.Result != NoChange || !slices.Contains(d.Drop, suspendIn("C1")) {
		t.Errorf("revert: %s, drops %v", summary(d), d.Drop)
	}
}

// After a restart, the START of a channel that was not stopped counts as done if its status has changed.
func TestShowsChange_StartChannel(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		before, status string
		want           bool
	}{
		{"INACTIVE", "INACTIVE", false}, {"INACTIVE", "RUNNING", true}, {"INACTIVE", "RETRYING", true}, {"RETRYING", "RETRYING", false},
		{"RETRYING", "STOPPED", false}, {sample.Stopped, "INACTIVE", true}, {sample.Stopped, "STOPPED", false},
	} {
		row := sample.Row{Env: sample.ChannelAttributes{STATUS: c.status}}
		if got := ShowsChange(&row, Change{Attr: attrStatus, Before: c.before, After: sample.Started}); got != c.want {
			t.Errorf("from %s to %s: got %v", c.before, c.status, got)
		}
	}
}

// A suspended queue manager or a lowered cluster receiver affects all local queues of its clusters.
func TestAffectedInstances(t *testing.T) {
	t.Parallel()
	elsewhere := clusterQueue("ELSEWHERE", true)
	elsewhere.Clusters = []string{"C2"}
	system := clusterQueue("SYSTEM.X", true)
	system.System = true
	queues := []sample.Row{clusterQueue("A", true), elsewhere, clusterQueue("B", false), system, {Queue: "NONE"}}
	suspend := rule.Action{Verb: sample.VerbSuspend}
	for _, c := range []struct {
		f        *Facts
		clusters []string
		want     string
	}{
		{managerFacts([]string{"C1"}, nil), nil, "A B"},
		{managerFacts([]string{"C1", "C2"}, nil), nil, "A ELSEWHERE B"},
		{managerFacts([]string{"C1", "C2"}, nil), []string{"C2"}, "ELSEWHERE"},
		{channelFacts("CLUSRCVR", "RUNNING"), nil, "A B"},
		{channelFacts("CLUSSDR", "RUNNING"), nil, ""},
	} {
		var got []string
		for _, r := range AffectedInstances(c.f.Target, &suspend, Lever{}, &c.f.Row, queues, c.clusters) {
			got = append(got, r.Queue)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s in %v: %v, want %s", c.f.Target.Queue, c.clusters, got, c.want)
		}
	}
}
