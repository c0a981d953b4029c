package sample

import (
	"slices"
	"strings"
	"time"
)

// BlankableAttrs returns the ages of a group whose times MQ leaves blank until the first get, put or message.
func BlankableAttrs(g Group) uint64 {
	switch g {
	case GroupQueue:
		return QueueTable.Bits("LGETAGE", "LPUTAGE", "QTIME")
	case GroupChannel:
		return ChannelTable.Bits("LSTMSGAGE")
	default:
		return 0
	}
}

// BlankAges lists the ages that have no value although MQ collects them: the queue has MSGAGE, or the channel runs.
func BlankAges(row *Row) []string {
	has := func(name string) bool { return !slices.Contains(row.Missing, name) }
	ofQueue := func(depth int) []string {
		if !has("MSGAGE") {
			return nil
		}
		// A missing LGETTIME or LPUTTIME is not blank: its time zone is unknown.
		isSet := func(age string) bool { return has(age) || !has(strings.TrimSuffix(age, "AGE")+"TIME") }
		blank := slices.DeleteFunc([]string{"LGETAGE", "LPUTAGE"}, isSet)
		if !has("QTIME") && (depth == 0 || !isSet("LGETAGE")) { // otherwise it is unknown, as from an older member
			blank = append(blank, "QTIME")
		}
		return blank
	}
	switch a := row.Env.(type) {
	case Attributes:
		return ofQueue(a.CURDEPTH)
	case *Attributes:
		return ofQueue(a.CURDEPTH)
	case ChannelAttributes:
		if a.STATUS == "RUNNING" && has("CHSTAAGE") && !has("LSTMSGAGE") {
			return []string{"LSTMSGAGE"}
		}
	}
	return nil
}

// WithAges returns a copy of the row in which its BlankAges have values, as far as ageOf knows them. It runs for each
// idle queue in each sample, so it copies the attributes only once.
func WithAges(row *Row, ageOf func(name string) (time.Duration, bool)) *Row {
	blank := BlankAges(row)
	if len(blank) == 0 {
		return row
	}
	out := *row
	out.Missing = slices.Clone(row.Missing)
	fill := func(name string, value *int, unit time.Duration) {
		if age, isKnown := ageOf(name); isKnown && slices.Contains(blank, name) {
			*value = int(age / unit)
			out.Missing = slices.DeleteFunc(out.Missing, func(missing string) bool { return missing == name })
		}
	}
	if queue, isPointer := row.Env.(*Attributes); isPointer {
		out.Env = *queue
	}
	switch a := out.Env.(type) {
	case Attributes:
		fill("LGETAGE", &a.LGETAGE, time.Second)
		fill("LPUTAGE", &a.LPUTAGE, time.Second)
		fill("QTIME", &a.QTIME, time.Microsecond)
		if a.CURDEPTH == 0 && slices.Contains(blank, "QTIME") {
			a.QTIME = 0 // no message can be waiting
		}
		out.Env = a
	case ChannelAttributes:
		fill("LSTMSGAGE", &a.LSTMSGAGE, time.Second)
		out.Env = a
	}
	return &out
}
