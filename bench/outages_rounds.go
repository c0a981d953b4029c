package main

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"
)

// cellRounds has one cell's outcome in each round.
type cellRounds []outcome

// worst combines the worst figures of all rounds, including the void ones.
func (rounds cellRounds) worst() (o outcome) {
	for _, round := range rounds {
		o = o.worse(round)
	}
	return o
}

// ranked returns the valid rounds from best to worst. A stuck message is worse than any wait.
func (rounds cellRounds) ranked() []outcome {
	valid := slices.DeleteFunc(slices.Clone(rounds), func(o outcome) bool { return !o.isValid })
	slices.SortFunc(valid, func(a, b outcome) int {
		return cmp.Or(cmp.Compare(a.stuck, b.stuck), cmp.Compare(a.longest(), b.longest()))
	})
	return valid
}

// middle returns the median of sorted values. For an even count it is the higher of the middle two.
func middle[T any](sorted []T) T { return sorted[len(sorted)/2] }

// medianWait returns the longest wait of the median round, or the whole outage if messages were stuck in that round.
// It returns false if no round is valid.
func (rounds cellRounds) medianWait() (time.Duration, bool) {
	ranked := rounds.ranked()
	if len(ranked) == 0 {
		return 0, false
	}
	if middle(ranked).stuck > 0 {
		return outageFor, true
	}
	return middle(ranked).longest(), true
}

// summary is a cell of the published table: the median and the range of the waits, and of the repeated jobs.
func (rounds cellRounds) summary() string {
	ranked := rounds.ranked()
	if len(ranked) == 0 {
		return "void"
	}
	var repeats []int
	for _, o := range ranked {
		repeats = append(repeats, o.repeats)
	}
	slices.Sort(repeats)
	text := middle(ranked).waitText() + rangeText(ranked, outcome.waitText)
	if slices.Max(repeats) > 0 {
		text += fmt.Sprintf(", %d repeated%s", middle(repeats), rangeText(repeats, strconv.Itoa))
	}
	if void := len(rounds) - len(ranked); void > 0 {
		text += fmt.Sprintf("; %d of %d rounds void", void, len(rounds))
	}
	return text
}

// waitText leaves the wait out beside stuck messages. It would mislead, because their own wait has not ended.
func (o outcome) waitText() string {
	if o.stuck > 0 {
		return fmt.Sprintf("%d stuck", o.stuck)
	}
	return formatWait(o.longest())
}

// rangeText returns the first and the last value in brackets, or nothing if they read the same.
func rangeText[T any](sorted []T, format func(T) string) string {
	first, last := format(sorted[0]), format(sorted[len(sorted)-1])
	if first == last {
		return ""
	}
	return " (" + first + " to " + last + ")"
}
