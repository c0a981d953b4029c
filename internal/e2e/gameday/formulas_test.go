package gameday

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"
)

// exampleRank is the CLWLRANK that examples/rules.yaml asks for.
const exampleRank = 5

var formulaRules = []*contender{togglePut, toggleRank}

// exampleRule returns one rule of examples/rules.yaml, for the queues of a site.
func exampleRule(name, queue string) func(site) (string, error) {
	return func(site) (string, error) {
		text, err := os.ReadFile("../../../examples/rules.yaml")
		if err != nil {
			return "", err
		}
		rule := regexp.MustCompile(`  - name: ` + name + `\n(    .*\n)+`).Find(text)
		if rule == nil {
			return "", fmt.Errorf("examples/rules.yaml has no rule %s", name)
		}
		return "version: 3\nsituations:\n" + strings.Replace(string(rule), queue, `"PAY.*"`, 1), nil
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

// flappingReaders make a formula open and clear every few samples.
var flappingReaders = playedBy(formulaRules, []*outage{
	{id: "92a", name: "a reader crashes three times, and stays dead", cost: huge, site: fourASecond, script: crashesThenDies(3, 3, 3)},
	{id: "92b", name: "the same after ten uneven crashes", cost: huge, site: fourASecond, script: crashesThenDies(3, 4, 3, 5, 3, 3, 4, 3, 4, 3)},
	healthyPolls("93a", "readers poll every 5 s", fourASecond, polling(5*time.Second)),
	healthyPolls("93b", "polls every 5.3 s", fourASecond, polling(5300*time.Millisecond)),
	healthyPolls("93c", "polls every 5 s, and random arrivals", oneThread, polling(5*time.Second)),
	healthyPolls("93d", "polls every 7 s, and random arrivals", oneThread, quickPolls),
	healthyPolls("93e", "polls every 7 s, and few arrivals", sparse, quickPolls),
	healthyPolls("93f", "JmsTemplate every 4 s", oneThread, receiving(time.Second, 4*time.Second)),
	healthyPolls("93g", "polls every 3 s, and random arrivals", oneThread, polling(3*time.Second)),
})
