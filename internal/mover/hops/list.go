package hops

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/api"
)

// maxMarks limits the messages on the list of one queue.
const maxMarks = 10_000

// digestBytes is the length of a digest. If two messages of one second share a digest, both stay.
const digestBytes = 8

// Mark identifies a message without revealing its ids.
type Mark struct {
	// Put is the message's put time in Unix seconds.
	Put int64 `json:"put"`
	// Digest is a digest of its MsgId and CorrelId.
	Digest string `json:"digest"`
}

// MarkOf returns the mark of a message. It drops the fraction of the put time, because IBM MQ and the embedded engine
// keep different numbers of digits.
func MarkOf(key api.MoveKey) Mark {
	sum := sha256.Sum256(slices.Concat(key.MsgId[:], key.CorrelId[:]))
	return Mark{Put: max(time.UnixMilli(key.PutDateTime).Unix(), 0), Digest: hex.EncodeToString(sum[:digestBytes])}
}

func compareMarks(a, b Mark) int {
	return cmp.Or(cmp.Compare(a.Put, b.Put), strings.Compare(a.Digest, b.Digest))
}

// List has the backed-out messages of one queue that are known to have moved. Entries do not expire.
type List struct {
	// CompleteFrom is a time in Unix seconds. A message that was put earlier may have been dropped from the list, and
	// counts as listed.
	CompleteFrom int64 `json:"complete_from,omitempty"`
	// Marks has the messages, sorted by put time and digest.
	Marks []Mark `json:"marks,omitempty"`
}

// MayHaveMoved reports whether the list has a message, or may have dropped it.
func (l *List) MayHaveMoved(m Mark) bool {
	_, isListed := slices.BinarySearchFunc(l.Marks, m, compareMarks)
	return isListed || m.Put < l.CompleteFrom
}

// Add lists messages. A full list drops those with the earliest put times. Dropping in the order of the moves would
// allow one message from a clock that runs ahead to raise CompleteFrom above all others.
func (l *List) Add(marks []Mark) {
	l.Marks = slices.Concat(l.Marks, marks)
	slices.SortFunc(l.Marks, compareMarks)
	l.Marks = slices.Compact(l.Marks)
	if excess := len(l.Marks) - maxMarks; excess > 0 {
		l.CompleteFrom = max(l.CompleteFrom, l.Marks[excess-1].Put+1)
		l.Marks = l.Marks[excess:]
	}
}

// Remove takes messages off the list.
func (l *List) Remove(marks []Mark) {
	var removed List
	removed.Add(marks)
	l.Marks = slices.DeleteFunc(l.Marks, removed.MayHaveMoved)
}

// Since returns the part of the list for the messages that were put at the given second or later.
func (l *List) Since(put int64) List {
	first, _ := slices.BinarySearchFunc(l.Marks, Mark{Put: put}, compareMarks)
	return List{CompleteFrom: l.CompleteFrom, Marks: l.Marks[first:]}
}
