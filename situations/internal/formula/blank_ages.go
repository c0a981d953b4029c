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

// WithAge returns a copy of the row in which one of its BlankAges has a value.
func WithAge(row *Row, name string, age time.Duration) *Row {
	var e Evaluation
	e.Load(row, 0)
	queue, channel := *e.Attrs, *e.channel
	out := *row
	out.Missing = slices.DeleteFunc(slices.Clone(row.Missing), func(missing string) bool { return missing == name })
	switch seconds := int(age / time.Second); name {
	case "LGETAGE":
		queue.LGETAGE = seconds
		out.Env = queue
	case "LPUTAGE":
		queue.LPUTAGE = seconds
		out.Env = queue
	case "LSTMSGAGE":
		channel.LSTMSGAGE = seconds
		out.Env = channel
	}
	return &out
}
