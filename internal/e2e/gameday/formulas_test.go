package gameday

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// exampleRank is the CLWLRANK that examples/rules.yaml asks for.
const exampleRank = 5

var formulaRules = []*contender{togglePut, toggleRank}

// noReaderRule is the rule of examples/rules.yaml that pages for its formulas. Its alert has the same name.
const noReaderRule = "NoReader"

// exampleRule returns one formula of examples/rules.yaml and noReaderRule, for the queues of a site.
func exampleRule(formula string) func(site) (string, error) {
	return func(site) (string, error) {
		text, err := os.ReadFile("../../../examples/rules.yaml")
		if err != nil {
			return "", err
		}
		rules := "version: 3\nsituations:\n"
		for _, name := range []string{formula, noReaderRule} {
			rule := regexp.MustCompile(`  - name: ` + name + `\n(    .*\n)+`).Find(text)
			if rule == nil {
				return "", fmt.Errorf("examples/rules.yaml has no rule %s", name)
			}
			rules += string(rule)
		}
		return regexp.MustCompile(`watch: .*`).ReplaceAllString(rules, `watch: {queue: "PAY.*", cluster: C1}`), nil
	}
}

// crashesThenDies stops the first reader for each of the given seconds in turn, and then for a minute.
func crashesThenDies(seconds ...time.Duration) func(*play) {
	return func(p *play) {
		for _, down := range seconds {
			p.fail(p.instances[0], dead, down*time.Second)
			p.wait(2 * time.Second)
		}
		p.fail(p.instances[0], dead, time.Minute)
	}
}

func healthyPolls(id, name string, s site, readers *behavior) *outage {
	return &outage{id: id, name: "all is well; " + name, site: s, readers: readers, script: allIsWell(10 * time.Minute), cost: huge}
}

var (
	fourASecond = site{every: 250 * time.Millisecond}
	sparse      = site{threads: []int{1}, load: 0.15}.busy(0.5)
)

// formulaOutages make a formula open and clear every few samples, or make its samples slow.
var formulaOutages = playedBy(formulaRules, []*outage{
	{id: "92a", name: "a reader crashes three times, and stays dead", cost: huge, site: fourASecond, script: crashesThenDies(3, 3, 3)},
	{id: "92b", name: "the same after ten uneven crashes", cost: huge, site: fourASecond, script: crashesThenDies(3, 4, 3, 5, 3, 3, 4, 3, 4, 3)},
	healthyPolls("93a", "readers poll every 5 s", fourASecond, polling(5*time.Second)),
	healthyPolls("93b", "polls every 5.3 s", fourASecond, polling(5300*time.Millisecond)),
	healthyPolls("93c", "polls every 5 s, and random arrivals", oneThread, polling(5*time.Second)),
	healthyPolls("93d", "polls every 7 s, and random arrivals", oneThread, quickPolls),
	healthyPolls("93e", "polls every 7 s, and few arrivals", sparse, quickPolls),
	healthyPolls("93f", "JmsTemplate every 4 s", oneThread, receiving(time.Second, 4*time.Second)),
	healthyPolls("93g", "polls every 3 s, and random arrivals", oneThread, polling(3*time.Second)),
	{id: "94", name: "a reader dies; a reply takes 250 ms", cost: huge, site: site{replyTime: 250 * time.Millisecond}, script: oneReaderDies(outageTime)},
})

// formulaTarget limits a play of formulaRules. A zero field sets no limit.
type formulaTarget struct {
	longestWait float64 // in seconds, without the backed-out requests, which a formula leaves
	alters      int
}

// formulaTargets are by outage. The ALTERs are those of the worse rule in 0.7.0, which lowered nothing while a rule flapped.
// Those of 93a vary between 8 and 220 with the phase of the samples.
var formulaTargets = map[string]formulaTarget{
	"1a": {longestWait: 5}, "5a": {longestWait: 5}, "5b": {longestWait: 6}, "92a": {longestWait: 9}, "92b": {longestWait: 9},
	"93a": {alters: 220}, "93b": {alters: 180}, "93c": {alters: 142}, "93d": {alters: 134},
	"93e": {alters: 136}, "93f": {alters: 34}, "93g": {alters: 104}, "94": {longestWait: 35},
	"16": {longestWait: 5}, "44a": {longestWait: 5}, "44b": {longestWait: 5}, "44c": {longestWait: 5}, "44d": {longestWait: 5}, "44e": {longestWait: 5},
}

func (f formulaTarget) misses(r *result) (out missList) {
	longest := r.withoutBackedOut().LongestWait
	out.addIf(f.longestWait > 0 && longest > f.longestWait, quick, "%.1f s, allowed %.1f s", longest, f.longestWait)
	out.addIf(f.alters > 0 && r.Alters > f.alters, leftAlone, "%d ALTERs, allowed %d", r.Alters, f.alters)
	out.addIf(r.FailedPuts > 0, noDamage, "%d failed puts", r.FailedPuts)
	out.addIf(r.PoisonHops > 0, noDamage, "the poison message moved %d times, and ended %d readers", r.PoisonHops, r.DeadReaders)
	out.addIf(r.DeadReaders > 0 && r.Pages == 0, paged, "a poison message ended a reader, and no page came")
	out.addIf(r.Unpaged == unexplained, paged, "requests were late, and no page came")
	out.addIf(r.LostOrTwice > 0, nothingLost, "%d requests lost or read twice", r.LostOrTwice)
	out.addIf(r.NeedPerson > 0, restored, "%d instances with a reader are still lowered after %v", r.NeedPerson, quietTime)
	return out
}

func TestFormulas_Targets(t *testing.T) {
	page := alertCounts{Pages: 1}
	for name, c := range map[string]struct {
		result result
		want   []target
	}{
		"the poison stays":  {result{DeadReaders: 1, alertCounts: page}, nil},
		"it moves":          {result{DeadReaders: 2, PoisonHops: 1, alertCounts: page}, []target{noDamage}},
		"it causes no page": {result{DeadReaders: 1}, []target{paged}},
		"late, and no page": {result{Unpaged: unexplained}, []target{paged}},
		"a request in hand": {result{LongestWait: 60, NotBackedOut: &waitFigures{LongestWait: 5}}, nil},
		"another request":   {result{LongestWait: 60, NotBackedOut: &waitFigures{LongestWait: 5.1}}, []target{quick}},
	} {
		if got := (formulaTarget{longestWait: 5}).misses(&c.result); !slices.Equal(targetsOf(got), c.want) {
			t.Errorf("%s: missed %v, want %v", name, got, c.want)
		}
	}
}

// The soak plays the other outages of formulaTargets.
func TestFormulas_RescueAfterACrashLoop(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	o := outages[slices.IndexFunc(outages, func(o *outage) bool { return o.id == "92a" })]
	playAndReport(t, []*game{newGame(o, publishedSeed, formulaRules...)})
}
