package gameday

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
)

// withSurvey returns the contender with the packaged survey ahead of its own rule.
func withSurvey(c *contender) *contender {
	out := *c
	out.name += " beside the survey"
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

// surveyPlays returns the first outage with the recommended rule, or the cheap outages of -outages with both levers.
func surveyPlays(t *testing.T) ([]*outage, []*contender) {
	if *only == "" {
		return outages[:1], []*contender{byPriority}
	}
	named, err := chooseOutages(cheap)
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(named, func(o *outage) bool { return o.cost > cheap }), []*contender{byPriority, byPut}
}

// surveyRounds limits how often a play is repeated. The scheduler orders the daemons that act at the same virtual
// instant, so some plays have several possible results.
const surveyRounds = 8

// shareResult reports whether a result is in both lists.
func shareResult(a, b []result) bool {
	return slices.ContainsFunc(a, func(x result) bool {
		return slices.ContainsFunc(b, func(y result) bool { return reflect.DeepEqual(x, y) })
	})
}

// TestSurveyChangesNothing requires the same result with and without the survey, down to the longest wait at each second.
// Commands take no time here. Otherwise the survey's inquiry would delay each sample a little, and under load any
// delay can tip a decision.
func TestSurveyChangesNothing(t *testing.T) {
	slowtest.Mark(t)
	list, entrants := surveyPlays(t)
	for _, o := range list {
		for _, c := range entrants {
			t.Run(o.id+"/"+c.name, func(t *testing.T) {
				t.Parallel()
				instant := *c
				instant.instantCommands = true
				play := func(c *contender) result {
					r := playAlone(t, o, c, phases[1], publishedSeed)
					r.Commands = 0 // the survey has inquiries of its own
					return r
				}
				var alone, beside []result
				for range surveyRounds {
					alone = append(alone, play(&instant))
					beside = append(beside, play(withSurvey(&instant)))
					if t.Failed() || shareResult(alone, beside) {
						return
					}
				}
				a, b := alone[0], beside[0]
				sameWaits := slices.Equal(a.waits, b.waits)
				a.waits, b.waits = nil, nil
				t.Errorf("alone: %+v\nbeside the survey: %+v\nthe same waits: %t", a, b, sameWaits)
			})
		}
	}
}

// TestSurveyMissesNoTarget shows that the delay by the survey's inquiry does no harm.
func TestSurveyMissesNoTarget(t *testing.T) {
	slowtest.Mark(t)
	seed := testseed.Seed(t)
	list, entrants := surveyPlays(t)
	for i, c := range entrants {
		entrants[i] = withSurvey(c)
	}
	var games []*game
	for _, o := range list {
		games = append(games, newGame(o, seed, entrants...))
	}
	playAndReport(t, games)
}
