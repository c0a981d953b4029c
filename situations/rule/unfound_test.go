package rule_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/situations/sample"
)

func unfoundObs() *sample.Observation {
	obs := &sample.Observation{QMgr: "SHOP", Complete: true, Rows: []sample.Row{
		{Queue: "DCQ1", Clusters: []string{"C1"}}, {Queue: "ORDERS.IN"}, {Queue: "ORDERS.OUT"},
		{Queue: "SYSTEM.ADMIN.QUEUE", System: true}, {Queue: "XQ", Transmission: true},
	}}
	for _, name := range []string{sample.ChannelItem("TO.QM1").String(), sample.QMgrItem("SHOP").String()} {
		obs.Others = append(obs.Others, sample.Row{Queue: name})
	}
	return obs
}

// Unfound reports a rule that matches no item, and suggests the name that was probably meant.
func TestUnfound(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ watch, want string }{
		{"{queue: ORDERS.IN}", ""},
		{"{queue: 'ORD*'}", ""},
		{"{queue: ORDER.IN}", "SHOP has no queue ORDER.IN; did you mean ORDERS.IN?"},
		{"{queue: orders.in}", "SHOP has no queue orders.in, but it has ORDERS.IN; names are case-sensitive"},
		{"{queue: PAYMENTS}", "SHOP has no queue PAYMENTS"},
		{"{queue: 'PAY*'}", "SHOP has no such queue"},
		{"{queue: DCQ1, cluster: C9}", "DCQ1 is in the cluster C1, but the rule watches cluster C9"},
		{"{queue: 'ORDERS.*', cluster: C1}", "ORDERS.IN is in no cluster, but the rule watches cluster C1"},
		{"{queue: 'X*'}", "XQ has the type transmission; name it exactly, or write in watch: type: transmission"},
		{"{channel: TO.QM2}", "SHOP has no channel TO.QM2; did you mean TO.QM1?"},
		{"{qmgr: QM2}", "the daemon's queue manager is SHOP"},
		{"{queue: [ORDERS.IN, ORDRES.OUT]}", "partly: SHOP has no queue ORDRES.OUT; did you mean ORDERS.OUT?"},
		{"{queue: [ORDERS.IN, ORDERS.ON]}", ""}, // the only similar name is ORDERS.IN, which the rule already watches
		{"{queue: [ORDERS.IN, PAYMENTS]}", ""},  // perhaps on another queue manager
	} {
		source := "IPPROCS == 0"
		if strings.Contains(c.watch, "channel") {
			source = `STATUS == "RETRYING"`
		} else if strings.Contains(c.watch, "qmgr") {
			source = "CONNS > 5"
		}
		rules := mustLoad(t, "version: 3\nsituations:\n  - {name: S, watch: "+c.watch+", severity: minor, formula: '"+source+"'}\n")
		got := ""
		for _, u := range rules.Unfound(unfoundObs()) {
			got += u.Reason
			if u.Partly {
				got = "partly: " + got
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got)\n%s", c.watch, diff)
		}
	}
}

// Unfound reports nothing for an incomplete sample, or for a situation that does not run on this queue manager.
func TestUnfound_IgnoresIncompleteSamplesAndInactiveRules(t *testing.T) {
	t.Parallel()
	rules := mustLoad(t, "version: 3\nsituations:\n  - {name: S, watch: {queue: NONE}, distribution: QM9, severity: minor, formula: IPPROCS == 0}\n"+
		"  - {name: T, watch: {queue: NONE}, enabled: false, severity: minor, formula: IPPROCS == 0}\n")
	if got := rules.Unfound(unfoundObs()); got != nil {
		t.Errorf("situations that do not run here are reported: %v", got)
	}
	rules = mustLoad(t, "version: 3\nsituations:\n  - {name: S, watch: {queue: NONE}, severity: minor, formula: IPPROCS == 0}\n")
	half := unfoundObs()
	half.Complete = false
	if got := rules.Unfound(half); got != nil {
		t.Errorf("an incomplete sample is reported: %v", got)
	}
}

func TestSituation_WhyNot(t *testing.T) {
	t.Parallel()
	s := mustLoad(t, "version: 3\nsituations:\n  - {name: S, watch: {queue: 'DCQ*', cluster: C9}, severity: minor, formula: IPPROCS == 0}\n").Situations[0]
	for item, want := range map[string]string{
		"DCQ1":                                "DCQ1 is in the cluster C1, but the rule watches cluster C9",
		"dcq1":                                "SHOP has no queue dcq1, but it has DCQ1; names are case-sensitive",
		"ORDERS.IN":                           `the rule watches only "DCQ*"`,
		sample.ChannelItem("TO.QM1").String(): "the rule watches only queues",
	} {
		if got := s.WhyNot(item, unfoundObs()); got != want {
			t.Errorf("%s: %q, want %q", item, got, want)
		}
	}
}

func TestUnfound_ProbeWithoutItemsNamesTheCause(t *testing.T) {
	t.Parallel()
	rules := mustLoad(t, `version: 3
probes: [{name: broker, command: [/bin/list], items: once}]
situations: [{name: Down, watch: {probe: broker}, formula: RESULT == "FAILED", severity: minor}]
`)
	for want, results := range map[string]map[string]sample.ProbeResult{
		"the probe broker has no result":                          {},
		"the probe broker fails: there are more than 10000 items": {"broker": {Reason: "there are more than 10000 items"}},
		"the probe broker prints no such item":                    {"broker": {OK: true}},
	} {
		got := rules.Unfound(&sample.Observation{QMgr: "QM1", Complete: true, Around: &sample.Surroundings{Probes: results}})
		if len(got) != 1 || !strings.HasPrefix(got[0].Reason, want) {
			t.Errorf("%+v, want %q", got, want)
		}
	}
}
