package rule

import (
	"strings"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// selectChannelTypes finds the types of channel that lack an attribute without which the formula cannot be true.
func selectChannelTypes(s *Situation) {
	w := &s.Watch
	if WatchedGroup(w) != sample.GroupChannel || s.Formula == nil {
		return
	}
	w.acts, w.skippedChannels = s.Acts(), map[string]uint64{}
	for channelType, lacked := range sample.LackedByChannelType {
		lacked &= formula.InfoOf(s.Formula).RequiredAttrs
		without := formula.Assumption{Values: map[string]any{"CHLTYPE": channelType}, Deciding: lacked}
		if lacked != 0 && without.Forces(s.Formula, false) {
			w.skippedChannels[channelType] = lacked
		}
	}
}

// SkipsChannel reports whether a watch skips a channel because of its type. A row that has the values anyway, as in a
// rule test, is watched.
func SkipsChannel(w *Watch, row *sample.Row) bool {
	lacked := w.skippedChannels[row.Type]
	if lacked == 0 {
		return false
	}
	var l sample.Loaded
	l.Load(row, lacked)
	return l.Lacking(lacked) == lacked
}

// describeLack names the attributes for which SkipsChannel is true.
func (w *Watch) describeLack(row *sample.Row) string {
	return row.Type + " has no " + strings.Join(sample.ChannelTable.NamesOutside(^w.skippedChannels[row.Type]), " or ")
}

// Withheld returns the attributes of a row that a formula must treat as missing. The zeros of a receiving or inactive
// channel must not bring it within the reach of an action whose author has not named it.
func Withheld(w *Watch, row *sample.Row) uint64 {
	if !w.acts || w.Channel.Exactly(row.Item().Name) {
		return 0
	}
	switch channel, _ := row.ChannelAttrs(); {
	case sample.IsReceiving(row.Type):
		return sample.ChannelTable.Bits("XQMSGSA", "RETRIES")
	case channel.STATUS == "INACTIVE":
		return sample.ChannelTable.Bits("RETRIES")
	}
	return 0
}

// lacksByNature reports whether a channel lacks some of the given attributes, and all of them because of its type or
// because it is inactive.
func lacksByNature(w *Watch, l *sample.Loaded, attrs uint64) bool {
	channel, isChannel := l.Row.ChannelAttrs()
	if !isChannel {
		return false
	}
	natural := sample.LackedByChannelType[l.Row.Type] | Withheld(w, l.Row)
	if channel.STATUS == "INACTIVE" && !l.Lacks(sample.ChannelTable.Bits("STATUS")) {
		natural |= sample.SenderStatusAttrs
	}
	return l.Lacks(attrs) && !l.Lacks(attrs&^natural)
}
