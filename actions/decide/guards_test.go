package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// With Careful, PUT(DISABLED) needs a report from the daemon of every other instance. Lowering the priority does
// not, because it never makes a put fail.
func TestDecide_Careful_PutNeedsEveryOtherDaemon(t *testing.T) {
	t.Parallel()
	row := func(known bool) sample.Row {
		return sample.Row{
			Queue: "DCQ1", Base: "DCQ1", Type: "QLOCAL", Clusters: []string{"C1"}, InstancesKnown: true,
			Env: sample.Attributes{QUEUE: "DCQ1", PUT: enabled, CLWLPRTY: 5, CLWLUSEQ: UseQAny, CLUSTER: "C1"},
			Instances: []sample.Instance{
				{QMgr: "QM2", Local: true, Put: true, ClwlPrty: 5, Reachable: true},
				{QMgr: "QM3", Put: true, ClwlPrty: 5, Reachable: true, ReadersKnown: known},
			},
		}
	}
	put := rule.Action{Verb: sample.VerbPut, Value: disabled}
	last := put
	last.AllowLast = true
	for _, c := range []struct {
		name     string
		a        rule.Action
		known    bool
		embedded bool
		want     string
	}{
		{name: "QM3 is not a peer", a: put, want: "held peers: the daemon of QM3 is not among the peers"},
		{name: "QM3 is a peer", a: put, known: true, want: "PUT ENABLED->DISABLED"},
		{name: "allow_last", a: last, want: "PUT ENABLED->DISABLED"},
		{name: "priority", a: rule.Action{Verb: sample.VerbPriority, Value: "0", UseQ: "any"}, want: "CLWLPRTY 5->0"},
		{name: "the embedded engine", a: put, embedded: true, want: "PUT ENABLED->DISABLED"},
	} {
		f := factsOf(row(c.known))
		f.Careful = !c.embedded
		if got := summary(decideOne(f, c.a)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestDecide_Inactive_HoldsEverythingButEvents(t *testing.T) {
	t.Parallel()
	f := factsOf(sample.Row{Queue: "Q", Type: "QLOCAL", Env: sample.Attributes{QUEUE: "Q", PUT: disabled}})
	f.Inactive = "the daemon on host7 acts for QM2"
	for _, a := range []rule.Action{{Verb: sample.VerbPut, Value: enabled}, {Verb: sample.VerbExec, Args: []string{"x"}}, {Verb: sample.VerbRevert}} {
		if got := summary(decideOne(f, a)); got != "held inactive: the daemon on host7 acts for QM2" {
			t.Errorf("%s: %s", a.Verb, got)
		}
	}
	if got := decideOne(f, rule.Action{Verb: sample.VerbEvent}); got.Result != Act {
		t.Errorf("an event: %s", summary(got))
	}
}

func TestGuard_TriggeredQueues(t *testing.T) {
	t.Parallel()
	canFire := sample.Row{OnDemand: true}
	cannotFire := sample.Row{OnDemand: true, TriggerFault: "it has no INITQ"}
	belowDepth := sample.Row{OnDemand: true, BelowTriggerDepth: true}
	for name, c := range map[string]struct {
		intent rule.Intent
		held   [3]bool // for canFire, cannotFire and belowDepth
	}{
		"a formula":       {rule.Intent{Origin: rule.CustomRule}, [3]bool{true, true, true}},
		"an availability": {rule.Intent{Origin: rule.BuiltInRule, MaxWait: time.Minute}, [3]bool{false, false, true}},
		"a person":        {rule.Intent{By: "anna"}, [3]bool{true, false, true}},
	} {
		for i, row := range []sample.Row{canFire, cannotFire, belowDepth} {
			for k, a := range map[Kind]rule.Action{KindLowering: put(disabled), KindNeutral: moving} {
				codes := Codes(guardHolds(&Facts{Row: row}, k, &a, Lever{}, &c.intent))
				if slices.Contains(codes, string(HoldTrigger)) != c.held[i] {
					t.Errorf("%s, %s of %+v: held by %v", name, a.Verb, row, codes)
				}
			}
		}
	}
}

func TestGraceFor(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		stated         bool
		interval, want time.Duration
	}{
		{false, 10 * time.Second, 20 * time.Second},
		{false, time.Hour, 2 * time.Minute},
		{true, time.Second, 5 * time.Minute},
	} {
		if got := GraceFor(5*time.Minute, c.stated, c.interval); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// overlapping returns a row with instances on QM1, QM2 and QM3, each in two clusters. QM2 is the local one.
func overlapping() *sample.Row {
	row := &sample.Row{Queue: queueName, Clusters: []string{"C1", "C2"}, InstancesKnown: true}
	for _, cluster := range row.Clusters {
		for _, qmgr := range []string{"QM1", "QM2", "QM3"} {
			row.Instances = append(row.Instances, sample.Instance{
				QMgr: qmgr, Cluster: cluster, Local: qmgr == "QM2", Put: true, Reachable: true, Readers: 1, ReadersKnown: true,
			})
		}
	}
	return row
}

func TestGuards_OverlappingClusters_CountEachInstanceOnce(t *testing.T) {
	t.Parallel()
	row, lower := overlapping(), put(disabled)
	lever := leverOf(&lower, false)
	half := rule.GuardLimits{AvailableSet: true, Available: 50, Percent: true}
	if need := RequiredInstances(&lower, &half, row, lever); need != 2 {
		t.Errorf("half of three instances are %d", need)
	}
	if holdIfTooFew(row, 2, lever) != nil || holdIfTooFew(row, 3, lever) == nil || ReadersElsewhere(row) != 2 {
		t.Errorf("%d instances are ready, with %d readers", ReadyElsewhere(*row, lever), ReadersElsewhere(row))
	}
	reports := []PeerInstance{{QMgr: "QM1", Put: true}, {QMgr: "QM3", Put: true}}
	for answers, want := range map[int]PeerResult{2: PeersAllow, 1: PeersWithdraw} {
		got, why := ByWitnesses(&WitnessQuery{Row: row, Lever: lever, Need: 2}, &PeerLook{Instances: slices.Clone(reports[:answers])})
		if got != want {
			t.Errorf("%d peers answer: decision %d, %s", answers, got, why)
		}
	}
}
