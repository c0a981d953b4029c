package replay

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// fakeQMgr is a queue manager whose readers and messages depend on the time. It is also the runner's store
// and sink.
type fakeQMgr struct {
	begun time.Time
	state map[rule.Key][]byte
}

func (d *fakeQMgr) Sample(context.Context) (*sample.Observation, error) {
	minute := int(time.Since(d.begun) / time.Minute)
	if minute%211 == 60 {
		return nil, errors.New("no answer")
	}
	obs := &sample.Observation{QMgr: "QM1", At: time.Now(), Complete: true}
	for i, name := range []string{"A", "B", "C"} {
		if name == "C" && minute/90%2 == 1 {
			continue // C is deleted and recreated periodically
		}
		row := queueRow(name, (minute+20*i)%50, minute%9)
		env := row.Env.(sample.Attributes)
		if (minute+50*i)%170 < 150 && minute%(23+i) != 4 {
			env.IPPROCS = 1
		}
		if name == "B" { // its reader polls in some hours
			env.LGETAGE, env.LastGet = 5, 1+min(minute%300, 200)
		}
		row.Env = env
		obs.Rows = append(obs.Rows, row)
	}
	return obs, nil
}

func (d *fakeQMgr) Load() (out []situations.ItemRecord, err error) {
	for k, data := range d.state {
		out = append(out, situations.ItemRecord{Key: k, Data: data})
	}
	return out, nil
}

func (d *fakeQMgr) Commit(_ context.Context, changes []situations.ItemChange, _ []rule.Intent) error {
	for _, c := range changes {
		if d.state[c.Key] = c.Data; c.Data == nil {
			delete(d.state, c.Key)
		}
	}
	return nil
}

func (*fakeQMgr) Dispatch(context.Context, []rule.Intent) {}
func (*fakeQMgr) Rename(_, _ rule.Key)                    {}
func (*fakeQMgr) UseRules(*rule.Set)                      {}
func (*fakeQMgr) Suppress([]rule.Intent)                  {}
func (*fakeQMgr) Observe(*sample.Observation)             {}

const dayRules = `version: 3
defaults: {sample: 1m, for: 1 sample}
situations:
  - availability: {queue: "*", by: put, name: Reader}
  - {name: Deep, watch: {queue: "*"}, formula: CURDEPTH > 30, sample: 5m, for: 10m, alert: {severity: minor, summary: deep}}
  - {name: Rising, watch: {queue: B}, formula: 'AVG(CURDEPTH, "10m") > 25', for: 3 samples, actions: [{event: rising}]}
`

func rulesOf(t *testing.T, text string) *rule.Set {
	t.Helper()
	rules, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(text)})
	if rules == nil {
		t.Fatal(problems)
	}
	return rules
}

// events replays the rules in text on a sample log, and returns the events from since onwards.
func events(t *testing.T, dir, text string, since time.Time) (out []Event) {
	t.Helper()
	stepper, comparison := situations.NewReplay("QM1", rulesOf(t, text)), Comparison{}
	err := Read(dir, "QM1", since, time.Now(), func(r *Record) error {
		decisions, err := stepper.Step(&r.Sampled)
		for _, e := range comparison.Step(r, decisions) {
			if !e.Time.Before(since) {
				out = append(out, e)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func count(list []Event) map[Found]int {
	out := map[Found]int{}
	for i := range list {
		out[list[i].Change]++
	}
	return out
}

// Replaying two recorded days, with a restart between them, gives the decisions that the daemon made. If one rule
// is changed, only that rule's decisions differ.
func TestReplay_RecordedDays(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	replayDays(t, strings.Replace(dayRules, "name: Reader", "name: Reader, max_wait: 4m, redistribute: true", 1))
}

func replayDays(t *testing.T, dayRules string) {
	t.Helper()
	dir := t.TempDir()
	var begun time.Time
	synctest.Test(t, func(t *testing.T) {
		d := &fakeQMgr{begun: time.Now(), state: map[rule.Key][]byte{}}
		begun = d.begun
		for range 2 {
			l := NewLog(Options{Dir: dir, QMgr: "QM1", Keep: 7 * 24 * time.Hour, Size: 1e9, Logger: hclog.NewNullLogger()})
			runner, err := situations.New(situations.Options{
				QMgr: "QM1", Source: d, Store: d, Sink: d, Rules: rulesOf(t, dayRules), Record: func(s *situations.Sampled) { l.take(s) },
			})
			if err != nil {
				t.Fatal(err)
			}
			var open []rule.Key
			for _, item := range runner.Snapshot().Items {
				if item.Phase == situations.Open || item.Phase == situations.Recovering {
					open = append(open, item.Key)
				}
			}
			l.Opened(open)
			ctx, stop := context.WithTimeout(t.Context(), 24*time.Hour+90*time.Second)
			if err := runner.Run(ctx); err != nil {
				t.Fatal(err)
			}
			stop()
			l.finish()
		}
	})
	whole := events(t, dir, dayRules, begun)
	if n := count(whole); n[Same] < 200 || len(n) != 1 {
		t.Errorf("the same rules: %v", n)
	}
	half := events(t, dir, dayRules, begun.Add(31*time.Hour+20*time.Minute))
	if diff := cmp.Diff(whole[len(whole)-len(half):], half); diff != "" || len(half) < 50 {
		t.Errorf("replaying only the last part: %d edges\n%s", len(half), diff)
	}
	changed := events(t, dir, strings.Replace(dayRules, "CURDEPTH > 30", "CURDEPTH > 20", 1), begun)
	if n := count(changed); n[Added] == 0 || n[Removed] == 0 {
		t.Errorf("a changed rule: %v", n)
	}
	for i := range changed {
		if e := &changed[i]; e.Change != Same && e.Situation != "Deep" {
			t.Fatalf("an unchanged rule differs: %+v", e)
		}
	}
}
