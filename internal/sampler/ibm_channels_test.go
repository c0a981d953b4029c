package sampler

import (
	"testing"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
)

func TestChannels_AllClientsAreReadOnlyIfNeeded(t *testing.T) {
	t.Parallel()
	const senders = `watch: {channel: "*"}, formula: CHLTYPE != "SVRCONN" and STATUS == "RETRYING"`
	for _, c := range []struct {
		rule                     string
		metrics, noClientMetrics bool
		want                     bool
	}{
		{rule: senders},
		{rule: senders, metrics: true, want: true},
		{rule: senders, metrics: true, noClientMetrics: true},
		{rule: `watch: {channel: "*"}, formula: STATUS == "STOPPED"`, noClientMetrics: true, want: true},
		{rule: `watch: {channel: "*"}, formula: "(LSTMSGAGE ?? 0) > 60"`, want: true},
		{rule: `watch: {channel: APP.IN}, formula: INSTANCES > 5`},
		{rule: `watch: {qmgr: "*"}, formula: RETRYING > 0`},
		{rule: `watch: {qmgr: "*"}, formula: CHANNELS > 100`, want: true},
	} {
		text := "version: 3\nsituations:\n  - {name: A, severity: warning, " + c.rule + "}\n"
		rules, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(text)})
		if rules == nil {
			t.Fatal(problems)
		}
		needs, answers := rules.Needs("QM1"), channelAnswers{noClientMetrics: c.noClientMetrics}
		answers.want(&needs, c.metrics)
		var need ibmmq.Need
		answers.addTo(&need, false)
		if readsAll := !need.NoClients; readsAll != c.want {
			t.Errorf("%+v: the sample asks for %+v", c, need)
		}
	}
}
