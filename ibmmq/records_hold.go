package ibmmq

import (
	"slices"
	"strings"
	"time"
	"unicode"
)

const (
	holdPrefix       = "SITD.HOLD"
	eachHoldPrefix   = "SITD.EACH.HOLD" // earlier versions report every other name below holdPrefix as damaged
	allowRestoreName = "ALLOW.RESTORE"
	maxByLength      = 128 // bytes of Hold.By
)

// Hold is the stored record of an operator's hold, which pauses the actions on matching items. It applies to
// every daemon of the queue manager.
//
// It is stored as a namelist. DESCR has the beginning of the reason, and NAMES has the other fields:
//
//	AT.20260314.060001, UNTIL.20260314.080001, ALLOW.RESTORE, ON.1.PAY.%2A, BY.1.anna
//
// records_holds.go explains the names of the namelists.
type Hold struct {
	Pattern, By, Reason string
	Since, Until        time.Time // Until is zero for a hold without an end
	AllowRestore        bool
}

func holdName(pattern string) string {
	if name := holdPrefix + "." + escape(pattern); len(name) <= maxNameLength {
		return name
	}
	return hashedName(holdPrefix, pattern)
}

func (h *Hold) names() []string {
	names := []string{"AT." + h.Since.UTC().Format(recordTimeLayout)}
	if !h.Until.IsZero() { // round up, so that no daemon ends the hold early
		names = append(names, "UNTIL."+h.Until.Add(time.Second-1).UTC().Format(recordTimeLayout))
	}
	if h.AllowRestore {
		names = append(names, allowRestoreName)
	}
	return slices.Concat(names, encodeText("ON", h.Pattern), encodeText("BY", truncate(h.By, maxByLength)))
}

func parseHold(row map[string]string) (Hold, bool) {
	names := strings.Split(row["NAMES"], ",")
	since, err := time.Parse("AT."+recordTimeLayout, names[0])
	if err != nil || len(names) < 2 {
		return Hold{}, false
	}
	h, rest := Hold{Since: since, Reason: strings.TrimSpace(row["DESCR"])}, names[1:]
	if until, err := time.Parse("UNTIL."+recordTimeLayout, rest[0]); err == nil {
		h.Until, rest = until, rest[1:]
	}
	if len(rest) > 0 && rest[0] == allowRestoreName {
		h.AllowRestore, rest = true, rest[1:]
	}
	h.Pattern, rest = decodeText("ON", rest)
	h.By, rest = decodeText("BY", rest)
	return h, len(rest) == 0 && h.Pattern != "" && (holdName(h.Pattern) == row["NAMELIST"] || isEachHold(row["NAMELIST"]))
}

func isEachHold(namelist string) bool { return strings.HasPrefix(namelist, eachHoldPrefix) }

// Key identifies a hold. It is the same for the hold and for its record, which has whole seconds and a shorter
// reason. It ignores the characters that a queue manager may convert.
func (h *Hold) Key() string {
	reason := strings.Map(func(r rune) rune {
		if r < unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r)) {
			return r
		}
		return -1
	}, toDescr(h.Reason))
	return strings.Join(h.names(), ",") + " " + reason
}
