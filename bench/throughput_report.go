package main

import (
	"fmt"
	"slices"
)

// level is the lowest ratio of two medians that counts as equally fast. Rounds differ by more than that.
const level = 0.9

type rateKey struct {
	row       string
	contender jmsContender
}

// rateTable has the messages a second of each measured round.
type rateTable map[rateKey][]float64

func (rates rateTable) sorted(row jmsRow, c jmsContender) []float64 {
	return slices.Sorted(slices.Values(rates[rateKey{row.name, c}]))
}

// ratio compares two medians. It returns false if either contender did not run.
func (rates rateTable) ratio(row jmsRow, ours, theirs jmsContender) (float64, bool) {
	a, b := rates.sorted(row, ours), rates.sorted(row, theirs)
	if len(a) == 0 || len(b) == 0 {
		return 0, false
	}
	return median(a) / median(b), true
}

func (rates rateTable) besideArtemis(row jmsRow) string {
	ratio, ok := rates.ratio(row, row.judged, artemis)
	if !ok {
		return "-"
	}
	name := fmt.Sprint(row.goal)
	if row.goal == level {
		name = "level"
	}
	return fmt.Sprintf("%s %.2f times; goal %s: %s", row.judged, ratio, name, goal{must: row.goal}.verdict(ratio))
}

// besideRelease compares the two builds with default queues.
func (rates rateTable) besideRelease(row jmsRow) string {
	ratio, ok := rates.ratio(row, defaultWindow, lastRelease)
	if !ok {
		return "-"
	}
	verdict := "level"
	if ratio < level {
		verdict = "SLOWER"
	} else if ratio > 1/level {
		verdict = "faster"
	}
	return fmt.Sprintf("%.2f times: %s", ratio, verdict)
}

func (t *throughput) printRates(rates rateTable) {
	title := fmt.Sprintf("Persistent messages of 1 KiB a second: min / median / max of %d", t.rounds)
	printTableHead(t.out, title, "", append(namesOf(t.contenders), "beside Artemis", "situationd beside the release")...)
	for _, row := range t.rows {
		var cells []string
		for _, c := range t.contenders {
			cells = append(cells, spread(rates.sorted(row, c)))
		}
		printTableRow(t.out, row.title, append(cells, rates.besideArtemis(row), rates.besideRelease(row))...)
	}
}
