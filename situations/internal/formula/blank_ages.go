package formula

import (
	"slices"
	"strings"
	"time"
)

// BlankableAttrs returns the ages of a group whose times MQ leaves blank until the first get, put or message.
func BlankableAttrs(g Group) uint64 {
	switch g {
	case GroupQueue:
		return QueueTable.Bits("LGETAGE", "LPUTAGE")
	case GroupChannel:
		return ChannelTable.Bits("LSTMSGAGE")
	default:
		return 0
	}
}

// BlankAges lists the ages that have no value although MQ collects them: the queue has MSGAGE, or the channel runs.
func BlankAges(row *Row) []string {
	has := func(name string) bool { return !slices.Contains(row.Missing, name) }
	switch a := row.Env.(type) {
	case Attributes, *Attributes:
		// A missing LGETTIME or LPUTTIME is not blank: its time zone is unknown.
		isSet := func(age string) bool { return has(age) || !has(strings.TrimSuffix(age, "AGE")+"TIME") }
		if has("MSGAGE") {
			return slices.DeleteFunc([]string{"LGETAGE", "LPUTAGE"}, isSet)
		}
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
	fill := func(name string, seconds *int) {
		if age, isKnown := ageOf(name); isKnown && slices.Contains(blank, name) {
			*seconds = int(age / time.Second)
			out.Missing = slices.DeleteFunc(out.Missing, func(missing string) bool { return missing == name })
		}
	}
	if queue, isPointer := row.Env.(*Attributes); isPointer {
		out.Env = *queue
	}
	switch a := out.Env.(type) {
	case Attributes:
		fill("LGETAGE", &a.LGETAGE)
		fill("LPUTAGE", &a.LPUTAGE)
		out.Env = a
	case ChannelAttributes:
		fill("LSTMSGAGE", &a.LSTMSGAGE)
		out.Env = a
	}
	return &out
}
