package gameday

import (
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

// TestSurveyChangesNothing plays outages with and without the survey. With -outages it plays all that are not large.
func TestSurveyChangesNothing(t *testing.T) {
	seed := testseed.Seed(t)
	list := outages[:1]
	if *only != "" {
		list = slices.DeleteFunc(slices.Clone(outages), func(o *outage) bool { return o.large })
	}
	for _, o := range list {
		for _, c := range []*contender{byPriority, byPut} {
			t.Run(o.id+"/"+c.name, func(t *testing.T) {
				t.Parallel()
				alone, beside := playOnce(t, o, c, phases[1], seed), playOnce(t, o, withSurvey(c), phases[1], seed)
				alone.waits, beside.waits = nil, nil
				if !reflect.DeepEqual(alone, beside) {
					t.Errorf("alone: %+v\nbeside the survey: %+v", alone, beside)
				}
			})
		}
	}
}
