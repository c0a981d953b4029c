package situations

import (
	"slices"
	"testing"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

func TestChannelRules_TypesWithoutTheAttributeAreNotWatched(t *testing.T) {
	t.Parallel()
	for formula, want := range map[string][]string{
		`SHORTRTS == 0`:                        {"CLUSSDR", "SDR"},
		`INSTANCES >= MAXINST`:                 {"SVRCONN"},
		`SUSPEND == "YES"`:                     {"CLUSRCVR", "CLUSSDR"},
		`SHORTRTS == 0 or MAXINST < 5`:         {"CLUSSDR", "SDR", "SVRCONN"},
		`SHORTRTS == 0 or STATUS == "STOPPED"`: {"AMQP", "CLUSRCVR", "CLUSSDR", "RCVR", "SDR", "SVRCONN"},
		`(SHORTRTS ?? 0) == 0`:                 {"AMQP", "CLUSRCVR", "CLUSSDR", "RCVR", "SDR", "SVRCONN"},
	} {
		text := "version: 3\nsituations:\n  - {name: R, watch: {channel: '*'}, alert: {summary: x}, formula: '" + formula + "'}\n"
		rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(text)})
		if rules == nil {
			t.Fatal(problems)
		}
		var watched []string
		for _, kind := range []string{"AMQP", "CLUSRCVR", "CLUSSDR", "RCVR", "SDR", "SVRCONN"} {
			row := sample.Row{Queue: sample.ChannelItem("C").String(), Type: kind, Env: sample.ChannelAttributes{CHLTYPE: kind}, Missing: []string{"SHORTRTS", "MAXINST"}}
			if s := rules.Situations[0]; s.Watch.Match(&row) {
				watched = append(watched, kind)
			} else if !rule.SkipsChannel(&s.Watch, &row) || s.WhyNot(row.Queue, &sample.Observation{Others: []sample.Row{row}}) == "" {
				t.Errorf("%s: no reason for %s", formula, kind)
			}
		}
		if !slices.Equal(watched, want) {
			t.Errorf("%s watches %v, want %v", formula, watched, want)
		}
	}
}

func TestChannelRules_HealthyChannelsAreQuiet(t *testing.T) {
	t.Parallel()
	runRuleTests(t, `version: 3
situations:
  - {name: LastTry, watch: {channel: "*"}, formula: SHORTRTS == 0, alert: {summary: x}}
  - {name: Either, watch: {channel: "*"}, formula: 'SHORTRTS == 0 or STATUS == "STOPPED"', alert: {summary: x}}
  - {name: Follows, watch: {channel: "*"}, formula: 'SITUATION("LastTry")', alert: {summary: x}}
`, `tests:
  - name: channels
    items:
      QM1/CHANNEL(IN): {CHLTYPE: RCVR, STATUS: RUNNINGx2 STOPPEDx2}
      QM1/CHANNEL(IDLE): {STATUS: INACTIVE, SHORTRTS: "?"}
      QM1/CHANNEL(UNREAD): {STATUS: RETRYING, SHORTRTS: "?"}
      QM1/CHANNEL(DOWN): {STATUS: RETRYING, SHORTRTS: 0}
    expect:
      - {at: 10s, item: QM1/CHANNEL(IN), active: [], stale: false}
      - {at: 30s, item: QM1/CHANNEL(IN), active: [Either]}
      - {at: 30s, item: QM1/CHANNEL(IDLE), active: [], stale: false}
      - {at: 30s, item: QM1/CHANNEL(UNREAD), active: [], stale: true}
      - {at: 30s, item: QM1/CHANNEL(DOWN), active: [Either, Follows, LastTry]}
`)
}

func TestChannelRules_ActionsGainNoChannels(t *testing.T) {
	t.Parallel()
	runRuleTests(t, `version: 3
situations:
  - {name: Acts, watch: {channel: ["*", NAMED]}, formula: 'XQMSGSA == 0 and RETRIES < 3', actions: [{event: true}]}
`, `tests:
  - name: channels
    items:
      QM1/CHANNEL(IN): {CHLTYPE: RCVR, STATUS: RUNNINGx4}
      QM1/CHANNEL(IDLE): {STATUS: INACTIVE}
      QM1/CHANNEL(NAMED): {CHLTYPE: RCVR}
      QM1/CHANNEL(OUT): {CHLTYPE: SDR}
    expect:
      - {at: 30s, item: QM1/CHANNEL(IN), active: [], stale: false}
      - {at: 30s, item: QM1/CHANNEL(IDLE), active: [], stale: false}
      - {at: 30s, item: QM1/CHANNEL(NAMED), active: [Acts]}
      - {at: 30s, item: QM1/CHANNEL(OUT), active: [Acts]}
`)
}

func runRuleTests(t *testing.T, rules, tests string) {
	t.Helper()
	report, problems := RunTests(yamlfile.File{Name: "t.yaml", Data: []byte("rule_files: [r.yaml]\n" + tests)}, TestOptions{
		Read: func(string) ([]byte, error) { return []byte(rules), nil }, Actor: newPlainActor,
	})
	if len(problems) > 0 {
		t.Fatalf("%s", yamlfile.FormatText(problems))
	}
	for _, result := range report.Tests {
		for _, f := range result.Failures {
			t.Error(f.String())
		}
	}
}
