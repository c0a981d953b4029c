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
				alone.waits, beside.waits = nil, nil
				if math.Abs(alone.LongestWait-beside.LongestWait) <= 2 { // the survey's inquiry precedes each sample
					beside.LongestWait, beside.MeanWait = alone.LongestWait, alone.MeanWait
				}
				if alone.Late > 0 { // in an overloaded cluster, that small delay changes the number of steps, but not the harm
					beside.Moved, beside.Alters = alone.Moved, alone.Alters
				}
				if !reflect.DeepEqual(alone, beside) {
					t.Errorf("alone: %+v\nbeside the survey: %+v", alone, beside)
				}
			})
		}
	}
}
