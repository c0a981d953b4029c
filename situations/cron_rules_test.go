package situations

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
)

func dailyRule(hour int) string {
	return fmt.Sprintf(`version: 3
timezone: Europe/Zurich
situations:
  - {name: R, watch: {queue: DCQ1}, sample: "30 %d * * *", for: 1 sample, formula: IPPROCS == 0, actions: [{event: x}]}
`, hour)
}

// Each week has a change of daylight saving time. The daemon reloads, restarts and sees its clock jump.
func TestProperty_CronRule_OpensOnlyAtItsTimes(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	const step = 30 * time.Minute
	zurich, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	weeks := []time.Time{time.Date(2027, 3, 25, 0, 0, 0, 0, zurich), time.Date(2027, 10, 28, 0, 0, 0, 0, zurich)}
	testseed.Check(t, func(rt *rapid.T) {
		hour := rapid.IntRange(1, 6).Draw(rt, "hour")
		b := newEvaluatorBench(t, dailyRule(hour))
		b.at = rapid.SampledFrom(weeks).Draw(rt, "week")
		restart := func() {
			b.restart()
			(&Runner{evaluator: b.evaluator}).startSchedules(b.at)
		}
		isOpen := false
		sample := func(kind SampleKind, isItsTime bool) {
			letter := rapid.SampledFrom([]rune("TF")).Draw(rt, "formula")
			b.evaluator.markActive(kind)
			out := b.evaluator.tick(b.observation(letter), b.at)
			b.commit(&out)
			b.evaluator.apply(&out)
			staysOpen := letter == 'T' && (isOpen || isItsTime)
			repeats := isOpen && staysOpen && isItsTime
			if (staysOpen != isOpen || repeats) != (len(out.intents) > 0) {
				rt.Fatalf("at %s: %d edges; open %t, formula %c", b.at, len(out.intents), isOpen, letter)
			}
			isOpen = staysOpen
		}
		restart()
		lastDay := 0
		for range 7 * 24 * time.Hour / step {
			b.at = b.at.Add(step)
			isItsTime := b.at.Day() != lastDay && b.at.Hour()*60+b.at.Minute() >= hour*60+30
			if isItsTime {
				lastDay = b.at.Day()
			}
			event := rapid.SampledFrom([]string{"none", "jump", "reload", "restart"}).Draw(rt, "event")
			if event == "jump" {
				continue
			}
			b.evaluator.markDue(b.at, maxCronDelay)
			sample(DueSample, isItsTime)
			switch event {
			case "reload":
				b.evaluator.reload(b.rules, b.at)
			case "restart":
				restart()
			}
			sample(ExtraSample, false)
		}
	})
}

func TestRunner_DailyRule_SamplesBetweenItsTimes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFakeQM()
		f.readers = 0
		begin := time.Now() // 01:00 in Zurich
		startRules(t, f, dailyRule(1))
		advance(time.Hour)
		f.set(func(f *fakeQM) {
			if !slices.EqualFunc(f.sentAt, []time.Time{begin.Add(30 * time.Minute)}, time.Time.Equal) {
				t.Fatalf("edges at %v", f.sentAt)
			}
			if len(f.samples) != 61 || f.sent[0].Interval != time.Minute {
				t.Errorf("%d samples in an hour, and the actions count in %s", len(f.samples), f.sent[0].Interval)
			}
		})
	})
}
