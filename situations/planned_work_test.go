package situations

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

func TestDrain_DelaysOnlyTheRulesThatItExplains(t *testing.T) {
	t.Parallel()
	const (
		idle     = "watch: {queue: Q}, formula: IPPROCS == 0"
		program  = ", actions: [{exec: [/bin/true]}]"
		retrying = `watch: {channel: C}, formula: STATUS != "RUNNING"`
		// The drain lasts from sample 2 to 6, and a rule needs three samples.
		asUsual, afterDrain = 3, 9
	)
	queue := func(depth, readers int) sample.Row {
		return sample.Row{Queue: "Q", Type: "QLOCAL", Env: sample.Attributes{QUEUE: "Q", CURDEPTH: depth, IPPROCS: readers}}
	}
	channel := func(to, status string) sample.Row {
		return sample.Row{Queue: "CHANNEL(C)", Env: sample.ChannelAttributes{CHANNEL: "C", RQMNAME: to, STATUS: status, XQMSGSA: 1}}
	}
	for name, c := range map[string]struct {
		rule    string
		row     sample.Row
		opensAt int
	}{
		"restart":           {idle + program, queue(0, 0), afterDrain},
		"alert":             {idle, queue(0, 0), afterDrain},
		"messages wait":     {idle + program, queue(1, 0), asUsual},
		"lowering":          {idle + ", actions: [{put: DISABLED}], on_clear: revert", queue(0, 0), asUsual},
		"too many readers":  {"watch: {queue: Q}, formula: IPPROCS > 1", queue(0, 2), asUsual},
		"not about readers": {"watch: {queue: Q}, formula: OPPROCS == 0" + program, queue(0, 0), asUsual},
		"queue manager":     {`watch: {qmgr: "*"}, formula: STATUS == "DOWN"`, downRow("QM2"), afterDrain},
		"channel":           {retrying, channel("QM3", "RETRYING"), afterDrain},
		"stopped channel":   {retrying, channel("QM3", "STOPPED"), asUsual},
		"another member":    {retrying, channel("QM4", "RETRYING"), asUsual},
		"channel's backlog": {retrying + " and XQMSGSA > 0", channel("QM3", "RETRYING"), asUsual},
	} {
		b := newEvaluatorBench(t, fmt.Sprintf("version: 3\nsituations:\n  - {name: R, sample: 10s, for: 3 samples, severity: major, %s}\n", c.rule))
		n := 0
		for len(b.evaluator.alerts()) == 0 && n <= afterDrain {
			n++
			b.at = b.at.Add(10 * time.Second)
			obs := completeSample(b.at, c.row)
			if b.group != sample.GroupQueue {
				obs.Rows, obs.Others = nil, obs.Rows
			}
			if b.group == sample.GroupQMgr {
				obs.Err = errors.New("2059")
			}
			if n >= 2 && n <= 6 {
				obs.Planned.Drained, obs.Planned.Stopped, obs.Planned.Peers = true, obs.Err != nil, []string{"QM3"}
			}
			b.evaluator.apply(new(b.evaluate(obs)))
		}
		if n != c.opensAt {
			t.Errorf("%s: opens at sample %d, want %d", name, n, c.opensAt)
		}
	}
}
