package situations

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// A ServiceHistory yields the same result as the running rule at every sample, even when it skips a row in
// which only the ages have changed.
func TestServiceHistory_AgreesWithTheRule(t *testing.T) {
	t.Parallel()
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\nsituations:\n  - availability: {queue: Q, by: priority}\n")})
	if rules == nil {
		t.Fatal(problems)
	}
	testseed.Check(t, func(t *rapid.T) {
		var assessor Assessor
		var got sample.Service
		replay, history, anchor := NewReplay("QM1", rules), NewServiceHistory(rules.Situations[0]), time.Unix(1_700_000_000, 0)
		env, missing := sample.Attributes{QUEUE: "Q", GET: sample.Enabled, LGETAGE: 100, LastGet: 1}, rapid.SampledFrom([][]string{nil, {"MSGAGE", "LGETAGE"}}).Draw(t, "missing")
		for n := range 40 {
			if env.LGETAGE += 10; env.CURDEPTH > 0 {
				env.MSGAGE += 10
			}
			before := env
			switch rapid.IntRange(0, 9).Draw(t, "event") {
			case 0:
				env.IPPROCS = 1 - env.IPPROCS
			case 1, 2:
				env.CURDEPTH, env.MSGAGE = env.CURDEPTH+1, max(env.MSGAGE, 1)
			case 3:
				env.CURDEPTH, env.LGETAGE, env.LastGet = max(env.CURDEPTH-2, 0), 2, env.LastGet+1
				env.MSGAGE *= min(env.CURDEPTH, 1)
			}
			at := anchor.Add(time.Duration(n) * 10 * time.Second)
			obs := &sample.Observation{QMgr: "QM1", At: at, Complete: true, Rows: []sample.Row{{Queue: "Q", Type: "QLOCAL", Env: env, Missing: missing}}}
			s := &Sampled{Observation: obs, Now: at, Due: at, Anchor: anchor, Every: 10 * time.Second}
			if _, err := replay.Step(s); err != nil {
				t.Fatal(err)
			}
			if !assessor.Begin(s) || env != before || !assessor.Skip(history) {
				got, _ = assessor.Assess(history, &obs.Rows[0])
			}
			if want := replay.evaluator.service("Q").Service; got != want {
				t.Fatalf("sample %d: the history has %q, the rule has %q", n, got, want)
			}
		}
	})
}
