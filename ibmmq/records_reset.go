package ibmmq

import (
	"context"
	"slices"
	"strconv"
	"strings"
)

// ResetRecords is the command that lists the queues which a deployment has reset, and which still wait for their
// priority. NAMES has the queues. Releases up to 0.4.0 ignore these namelists.
var ResetRecords = Display{Noun: "NAMELIST", Name: resetPrefix + "*"}

const (
	resetPrefix      = "SITD.RESET."
	maxNamelistNames = 256 // MQNC_MAX_NAMELIST_NAME_COUNT
)

// ResetIn returns the sorted queues in the answer to ResetRecords.
func ResetIn(rows []map[string]string) (queues []string) {
	for _, row := range rows {
		queues = append(queues, strings.Split(row["NAMES"], ",")...)
	}
	slices.Sort(queues)
	return slices.Compact(queues)
}

// KeepReset replaces the records in rows, the answer to ResetRecords, with those of some queues.
func (c *Conn) KeepReset(ctx context.Context, rows []map[string]string, queues []string) error {
	var written []string
	for names := range slices.Chunk(queues, maxNamelistNames) {
		name := resetPrefix + strconv.Itoa(len(written)+1)
		if err := c.defineNamelist(ctx, name, "queues that wait for their prepared CLWLPRTY", names, true); err != nil {
			return err
		}
		written = append(written, name)
	}
	for _, row := range rows {
		if slices.Contains(written, row["NAMELIST"]) {
			continue
		}
		if err := c.deleteNamelist(ctx, row["NAMELIST"]); err != nil {
			return err
		}
	}
	return nil
}
