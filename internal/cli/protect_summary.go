package cli

import (
	"fmt"
	"strings"

	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/wording"
)

func queuesOf(plans []*setup.Plan) (queues []string) {
	for _, p := range plans {
		queues = append(queues, p.Rule.Queue)
	}
	return queues
}

// section writes the texts of each plan, or else their summary in the given layout.
func (w *protectPrinter) section(plans []*setup.Plan, layout func(*wording.Alike, []string) []string, textsOf func(*setup.Plan) []string) {
	var alike wording.Alike
	for _, p := range plans {
		for _, text := range textsOf(p) {
			if w.summarizes {
				alike.Add(p.Rule.Queue, text)
			} else {
				w.lines(strings.Split(text, "\n"))
			}
		}
	}
	w.lines(layout(&alike, queuesOf(plans)))
}

func (w *protectPrinter) lines(lines []string) {
	for _, line := range lines {
		w.line(line)
	}
}

// summarizeInstances writes a line for the queues that have their instances and readers on the same members. The
// number of readers decides nothing, and would split the groups.
func (w *protectPrinter) summarizeInstances(plans []*setup.Plan) {
	var alike wording.Alike
	for _, p := range plans {
		alike.Add(p.Rule.Queue, describePlaces(p, func(readers int) string {
			if readers == 0 {
				return "no reader"
			}
			return "read"
		}))
	}
	all := queuesOf(plans)
	w.line(fmt.Sprintf("%s: %s. %s", wording.NumberOf(len(plans), "queue"), wording.List(all, fewNamed), eachHint))
	for _, g := range largestFirst(alike.Groups) {
		w.line("  " + wording.SomeQueues(g.Queues, all, fewNamed) + " " + g.Text())
	}
}
