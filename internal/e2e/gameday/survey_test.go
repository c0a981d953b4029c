package gameday

import (
	"math"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/testseed"
)

// withSurvey returns the contender with the packaged survey ahead of its own rule.
func withSurvey(c *contender) *contender {
	out := *c
	out.rules = func(s site) (string, error) {
		rules, err := c.rules(s)
		if err != nil {
			return "", err
		}
		survey, err := os.ReadFile("../../../packaging/etc/survey.yaml")
		_, own, _ := strings.Cut(rules, "situations:\n")
		return string(survey) + own, err
	}
	return &out
}

// TestSurveyChangesNothing plays outages with and without the survey. With -outages it plays those that match and are cheap.
func TestSurveyChangesNothing(t *testing.T) {
	seed := testseed.Seed(t)
	list, field := outages[:1], []*contender{byPriority}
	if *only != "" {
		named, err := chooseOutages(cheap)
		if err != nil {
			t.Fatal(err)
		}
		list = slices.DeleteFunc(named, func(o *outage) bool { return o.cost > cheap })
		field = append(field, byPut)
	}
	for _, o := range list {
		for _, c := range field {
			t.Run(o.id+"/"+c.name, func(t *testing.T) {
				t.Parallel()
				var alone, beside result
				playOnce(t, o, c, phases[1], seed, func(r result) { alone = r })
				playOnce(t, o, withSurvey(c), phases[1], seed, func(r result) { beside = r })
				if !alike(alone, beside) {
					alone.waits, beside.waits = nil, nil
					t.Errorf("alone: %+v\nbeside the survey: %+v", alone, beside)
				}
			})
		}
	}
}

// alike reports whether two results differ by no more than a small delay explains: the survey's
// inquiry precedes each sample.
func alike(a, b result) bool {
	seconds, requests, share := 2.0, 0.0, 0.0
	if a.Late > 0 { // in an overloaded cluster, that delay changes the steps and shifts some waits
		seconds, requests, share = sampleInterval.Seconds(), 1, 0.1
		b.Moved, b.Alters, b.Excused = a.Moved, a.Alters, a.Excused
	}
	near := func(x, y, least float64) bool { return math.Abs(x-y) <= max(least, share*x) }
	if !near(a.LongestWait, b.LongestWait, seconds) || !near(a.MeanWait, b.MeanWait, seconds) || !near(float64(a.Late), float64(b.Late), requests) {
		return false
	}
	b.Late, b.LongestWait, b.MeanWait, b.waits = a.Late, a.LongestWait, a.MeanWait, a.waits
	return reflect.DeepEqual(a, b)
}
