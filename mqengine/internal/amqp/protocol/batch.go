package protocol

import "time"

const (
	// A reader is quick after quickAnswers answers in a row, each within quickPause of the one before.
	quickAnswers = 8
	quickPause   = 10 * time.Millisecond
)

// batch has the pace and the size of a reader's transactions. A quick reader gets the rest of a transaction like its
// last one at once, because it would hold those messages before its commit anyway. That needs a library which answers
// before each job; another may be silent until it has done them all.
type batch struct {
	size, lastSize int
	streak         int
	answeredAt     time.Time
}

func (b *batch) enlisted(now time.Time) {
	if !now.Before(b.slowAt()) {
		b.streak = 0
	}
	b.streak++
	b.size++
	b.answeredAt = now
}

// ended runs for each delivery of a transaction.
func (b *batch) ended(commits bool) {
	switch {
	case !commits:
		*b = batch{}
	case b.size > 0:
		b.size, b.lastSize = 0, min(b.size, widestWindow)
	}
}

func (b *batch) slowAt() time.Time { return b.answeredAt.Add(quickPause) }

// rest returns the number of unanswered deliveries that the reader may have, or 0.
func (b *batch) rest(now time.Time) int {
	if b.streak < quickAnswers || !now.Before(b.slowAt()) {
		return 0
	}
	return max(b.lastSize-b.size, 0)
}
