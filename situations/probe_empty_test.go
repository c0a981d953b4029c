package situations

import (
	"fmt"
	"strings"
	"testing"
)

func TestUnfound_ProbeWithoutItemsNamesTheCause(t *testing.T) {
	t.Parallel()
	rules := mustLoad(t, `version: 1
probes: [{name: broker, command: [/bin/list], items: once}]
situations: [{name: Down, watch: {probe: broker}, formula: RESULT == "FAILED", severity: minor}]
`)
	for want, results := range map[string]map[string]ProbeResult{
		"the probe broker has no result":                          {},
		"the probe broker fails: there are more than 10000 items": {"broker": {Reason: "there are more than 10000 items"}},
		"the probe broker prints no such item":                    {"broker": {OK: true}},
	} {
		got := rules.Unfound(&Observation{QMgr: "QM1", Complete: true, Around: &Surroundings{Probes: results}})
		if len(got) != 1 || !strings.HasPrefix(got[0].Reason, want) {
			t.Errorf("%+v, want %q", got, want)
		}
	}
}

func TestLoad_ProbeOverTheLimitIsNotMissing(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	text.WriteString("version: 1\nprobes:\n")
	for i := range maxProbes + 5 {
		fmt.Fprintf(&text, "  - {name: p%d, tcp: \"127.0.0.1:1\"}\n", i)
	}
	fmt.Fprintf(&text, "situations: [{name: Down, watch: {probe: p%d}, formula: not PROBE(\"p%d\"), severity: minor}]\n", maxProbes, maxProbes+4)
	if _, problems := Load(File{Name: "r.yaml", Data: []byte(text.String())}); len(problems) != 1 || problems[0].Code != "too-long" {
		t.Errorf("%s", FormatText(problems))
	}
}
