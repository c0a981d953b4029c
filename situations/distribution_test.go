package situations

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// distributions are the ways to say whether a situation runs on QM1.
var distributions = map[string]bool{
	"distribution: all": true, "distribution: [QM1]": true, `distribution: ["QM*"]`: true,
	"distribution: [QM2]": false, `distribution: ["QM*", "!QM1"]`: false, "enabled: false": false,
}

// A situation has an effect on a queue manager only if it runs there.
func TestDistribution_DecidesEveryEffect(t *testing.T) {
	t.Parallel()
	const (
		probes = "probes: [{name: check, command: [/opt/check.sh]}]\n"
		idle   = "watch: {queue: Q}, formula: IPPROCS == 0"
	)
	row := &Row{Queue: "Q", Base: "Q", Clusters: []string{"C1"}}
	probed := func(rs *RuleSet) bool { return len(rs.ProbesOf("QM1")) > 0 }
	selected := func(rs *RuleSet) bool { return rs.Selector("QM1")(row) }
	for name, tt := range map[string]struct {
		rule   string
		effect func(*RuleSet) bool
	}{
		"a watched probe":      {`watch: {probe: check}, formula: RESULT == "FAILED"`, probed},
		"a probe in a formula": {`watch: {queue: Q}, formula: 'not PROBE("check")'`, probed},
		"a selected queue":     {idle, selected},
		"a queue's lever":      {"watch: {qmgr: QM1}, formula: CONNS == 0, actions: [{suspend: all}]", selected},
		"needs":                {idle, func(rs *RuleSet) bool { return !reflect.DeepEqual(rs.Needs("QM1"), Needs{}) }},
		"a watched group":      {idle, func(rs *RuleSet) bool { return rs.Watches("QM1", GroupQueue) }},
		"evaluation":           {idle, func(rs *RuleSet) bool { return len(newEvaluator("QM1", rs, time.Unix(0, 0)).live) > 0 }},
		"a missing queue":      {idle, func(rs *RuleSet) bool { return len(rs.Unfound(&Observation{QMgr: "QM1", Complete: true})) > 0 }},
		"redistribute: never":  {idle + ", actions: [{redistribute: never}]", func(rs *RuleSet) bool { return rs.NeverRedistribute("QM1", row) }},
		"monitoring that is off": {"watch: {queue: Q}, formula: MSGAGE > 5", func(rs *RuleSet) bool {
			return len(rs.Unmeasured("QM1", "mqi", &Observation{Rows: []Row{{Queue: "Q", Missing: []string{"MSGAGE"}}}})) > 0
		}},
	} {
		for where, runs := range distributions {
			rs := mustLoad(t, "version: 1\n"+probes+"situations: [{name: S, severity: minor, "+where+", "+tt.rule+"}]\n")
			if got := tt.effect(rs); got != runs {
				t.Errorf("%s with %s: %v, want %v", name, where, got, runs)
			}
		}
	}
}

func TestProbesOf_EachQueueManager_GetsItsOwn(t *testing.T) {
	t.Parallel()
	rs := mustLoad(t, `version: 1
probes: [{name: one, command: [/opt/one.sh]}, {name: two, command: [/opt/two.sh]}, {name: unused, command: [/opt/unused.sh]}]
situations:
  - {name: A, distribution: [QM1], watch: {probe: one}, formula: RESULT == "FAILED", severity: minor}
  - {name: B, distribution: [QM2], watch: {queue: Q}, formula: 'not PROBE("two")', severity: minor}
`)
	for qmgr, want := range map[string]string{"QM1": "one", "QM2": "two", "QM3": ""} {
		var names []string
		for _, p := range rs.ProbesOf(qmgr) {
			names = append(names, p.Name)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s runs the probes %q, want %q", qmgr, got, want)
		}
	}
}

// Two situations affect each other only on a queue manager that runs both.
func TestDistribution_DecidesWarningsAboutPairs(t *testing.T) {
	t.Parallel()
	for code, first := range map[string]string{
		"situation-unknown": `formula: 'SITUATION("Other")'`,
		"until-never":       "formula: CURDEPTH > 5, until: {situation: Other}",
	} {
		for where, runs := range distributions {
			rs, problems := Load(File{Name: "r.yaml", Data: []byte("version: 1\nsituations:\n" +
				"  - {name: S, distribution: [QM1], watch: {queue: Q}, severity: minor, " + first + "}\n" +
				"  - {name: Other, " + where + ", watch: {queue: Q}, severity: minor, formula: IPPROCS > 0}\n")})
			if warned := slices.ContainsFunc(problems, func(p Problem) bool { return p.Code == code }); rs == nil || warned == runs {
				t.Errorf("%s with %s: %s", code, where, FormatText(problems))
			}
		}
	}
}

func TestDistribution_TwoLevers_ConflictOnlyOnOneQueueManager(t *testing.T) {
	t.Parallel()
	for where, runs := range distributions {
		_, problems := Load(File{Name: "r.yaml", Data: []byte("version: 1\nsituations:\n" +
			"  - {name: Put, distribution: [QM1], watch: {queue: Q}, formula: IPPROCS == 0, actions: [{put: DISABLED}], on_clear: revert}\n" +
			"  - {name: Rank, " + where + ", watch: {queue: Q}, formula: IPPROCS == 0, actions: [{rank: 0}], on_clear: revert}\n")})
		if refused := slices.ContainsFunc(problems, func(p Problem) bool { return p.Code == "put-and-rank" }); refused != runs {
			t.Errorf("with %s: %s", where, FormatText(problems))
		}
	}
}
