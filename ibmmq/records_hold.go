package ibmmq

import (
	"context"
	"slices"
	"strings"
	"time"
)

const (
	holdPrefix       = "SITD.HOLD"
	allowRestoreName = "ALLOW.RESTORE"
	maxByLength      = 128 // bytes of Hold.By
)

// Hold is the stored record of an operator's hold, which pauses the actions on matching items. It applies to
// every daemon of the queue manager.
//
// It is stored as a namelist. DESCR has the beginning of the reason, and NAMES has the other fields:
//
//	AT.20260314.060001, UNTIL.20260314.080001, ALLOW.RESTORE, ON.1.PAY.%2A, BY.1.anna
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
	return h, len(rest) == 0 && h.Pattern != "" && holdName(h.Pattern) == row["NAMELIST"]
}

// HoldsIn reads the holds from the answer to Records.
func HoldsIn(rows []map[string]string) []Hold {
	var list []Hold
	for _, row := range rows {
		if h, ok := parseHold(row); ok {
			list = append(list, h)
		}
	}
	return list
}

// KeepHold writes the record of a hold, in place of an earlier one with the same pattern.
func (c *Conn) KeepHold(ctx context.Context, h Hold) error {
	return c.defineNamelist(ctx, holdName(h.Pattern), h.Reason, h.names(), true)
}

// DropHold deletes the record of a hold, if there is one.
func (c *Conn) DropHold(ctx context.Context, pattern string) error {
	return c.deleteNamelist(ctx, holdName(pattern))
}
