package ibmmq

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// Holds with the same pattern add up, so each has a namelist of its own, SITD.EACH.HOLD%hash. Daemons of version
// 43831b95 know only one namelist for each pattern, SITD.HOLD.pattern. That is the main record, and it stays in use:
//
//   - It is a copy of the only hold, or else a summary that is as strict and as long as all holds together.
//   - An earlier daemon overwrites it to set a hold. That hold adds to the others, and RepairHolds writes the summary again.
//   - An earlier daemon deletes it to release the pattern. The other records then do not count, and RepairHolds deletes them.

// summaryBy marks a main record that summarizes other holds and is not a hold itself.
const summaryBy = "several holds"

// patternRecords are the namelists of one pattern.
type patternRecords struct {
	hasMain bool
	main    *Hold           // nil if the main record is missing or damaged
	each    map[string]Hold // by the name of the namelist
}

// recordsByPattern groups the records of holds. It returns an entry for each pattern with a readable record.
func recordsByPattern(rows []map[string]string) map[string]*patternRecords {
	byPattern, exists := map[string]*patternRecords{}, make(map[string]bool, len(rows))
	for _, row := range rows {
		name := row["NAMELIST"]
		exists[name] = true
		h, ok := parseHold(row)
		if !ok {
			continue
		}
		if byPattern[h.Pattern] == nil {
			byPattern[h.Pattern] = &patternRecords{each: map[string]Hold{}}
		}
		if r := byPattern[h.Pattern]; isEachHold(name) {
			r.each[name] = h
		} else {
			r.main = &h
		}
	}
	for pattern, r := range byPattern {
		r.hasMain = exists[holdName(pattern)]
	}
	return byPattern
}

// holds returns the holds that the records stand for, the oldest first.
func (r *patternRecords) holds() []Hold {
	if !r.hasMain {
		return nil
	}
	list := slices.Collect(maps.Values(r.each))
	if r.main != nil && (r.main.By != summaryBy || len(list) == 0) {
		list = append(list, *r.main)
	}
	return sortedHolds(list)
}

// sortedHolds sorts holds by their start, and removes duplicates.
func sortedHolds(list []Hold) []Hold {
	byKey := make(map[string]Hold, len(list))
	for i := range list {
		byKey[list[i].Key()] = list[i]
	}
	var sorted []Hold
	for _, key := range slices.Sorted(maps.Keys(byKey)) { // a key begins with the start
		sorted = append(sorted, byKey[key])
	}
	return sorted
}

// mainFor returns the main record for a list of holds, and whether it differs from the present one.
func (r *patternRecords) mainFor(list []Hold) (main Hold, differs bool) {
	main = list[0]
	for _, h := range list[1:] {
		main.By = summaryBy
		main.Since = h.Since
		main.AllowRestore = main.AllowRestore && h.AllowRestore
		main.Reason = strings.Trim(main.Reason+"; "+h.Reason, "; ")
		if !main.Until.IsZero() && (h.Until.IsZero() || h.Until.After(main.Until)) {
			main.Until = h.Until
		}
	}
	if r.main == nil {
		return main, true
	}
	if len(list) == 1 {
		return main, main.Key() != r.main.Key()
	}
	present := *r.main
	present.Since = main.Since
	differs = present.Key() != main.Key()
	if differs && main.Since.Unix() == r.main.Since.Unix() {
		main.Since = main.Since.Add(time.Second) // an earlier daemon reads the record again only if its start has changed
	}
	return main, differs
}

// HoldsIn reads the holds from the answer to Records.
func HoldsIn(rows []map[string]string) []Hold {
	var list []Hold
	byPattern := recordsByPattern(rows)
	for _, pattern := range slices.Sorted(maps.Keys(byPattern)) {
		list = append(list, byPattern[pattern].holds()...)
	}
	return list
}

// HoldsToRepair returns the patterns whose records disagree in a complete answer to Records. It returns none while a
// person must repair the record of a single hold, because the summary would lose that hold.
func HoldsToRepair(rows []map[string]string) (patterns []string) {
	for pattern, r := range recordsByPattern(rows) {
		if len(r.each) == 0 {
			continue
		}
		list := r.holds()
		if len(list) == len(r.each) {
			if _, differs := r.mainFor(list); !differs {
				continue
			}
		}
		patterns = append(patterns, pattern)
	}
	if len(patterns) == 0 || slices.ContainsFunc(DamagedIn(rows), func(d Damaged) bool { return isEachHold(d.Namelist) }) {
		return nil
	}
	slices.Sort(patterns)
	return patterns
}

// KeepHold adds the record of a hold. The other holds with its pattern stay.
func (c *Conn) KeepHold(ctx context.Context, h Hold) error {
	add := func(list []Hold) []Hold { return sortedHolds(append(list, h)) }
	err := c.changeHolds(ctx, h.Pattern, add)
	if errors.Is(err, ErrNotWritten) { // another daemon may have created the main record first
		err = c.changeHolds(ctx, h.Pattern, add)
	}
	return err
}

// DropOneHold deletes the record of one hold, if there is one.
func (c *Conn) DropOneHold(ctx context.Context, h *Hold) error {
	key := h.Key()
	return c.changeHolds(ctx, h.Pattern, func(list []Hold) []Hold {
		return slices.DeleteFunc(list, func(other Hold) bool { return other.Key() == key })
	})
}

// DropHold deletes the records of all holds with a pattern.
func (c *Conn) DropHold(ctx context.Context, pattern string) error {
	return c.changeHolds(ctx, pattern, func([]Hold) []Hold { return nil })
}

// RepairHolds makes the records of a pattern agree. See HoldsToRepair.
func (c *Conn) RepairHolds(ctx context.Context, pattern string) error {
	return c.changeHolds(ctx, pattern, func(list []Hold) []Hold { return list })
}

// changeHolds reads the holds with a pattern, and writes the result of change. The commands are ordered so that no
// remaining hold is missing from the records at any point.
func (c *Conn) changeHolds(ctx context.Context, pattern string, change func([]Hold) []Hold) error {
	r, err := c.readHolds(ctx, pattern)
	if err != nil {
		return err
	}
	list := change(r.holds())
	if len(list) == 0 {
		if r.hasMain {
			err = c.deleteNamelist(ctx, holdName(pattern))
		}
		if err != nil {
			return err
		}
		return c.deleteEachExcept(ctx, r, nil)
	}
	main, differs := r.mainFor(list)
	if !r.hasMain {
		// Delete the records of released holds first, because a main record would make them count again. Then write
		// the main record before the new hold's own, or another daemon would treat that hold as released.
		if err := c.deleteEachExcept(ctx, r, nil); err != nil {
			return err
		}
		if err := c.defineNamelist(ctx, holdName(pattern), main.Reason, main.names(), false); err != nil {
			return err
		}
		differs = false
	}
	if err := c.defineEach(ctx, r, list); err != nil {
		return err
	}
	if differs {
		if err := c.defineNamelist(ctx, holdName(pattern), main.Reason, main.names(), true); err != nil {
			return err
		}
	}
	return c.deleteEachExcept(ctx, r, list)
}

func (h *Hold) eachName() string { return hashedName(eachHoldPrefix, h.Key()) }

// defineEach writes the missing records of single holds.
func (c *Conn) defineEach(ctx context.Context, r *patternRecords, list []Hold) error {
	for i := range list {
		h := &list[i]
		if _, exists := r.each[h.eachName()]; exists {
			continue
		}
		if err := c.defineNamelist(ctx, h.eachName(), h.Reason, h.names(), true); err != nil {
			return err
		}
	}
	return nil
}

// deleteEachExcept deletes the records of the single holds that are not in a list.
func (c *Conn) deleteEachExcept(ctx context.Context, r *patternRecords, list []Hold) error {
	stays := make(map[string]bool, len(list))
	for i := range list {
		stays[list[i].eachName()] = true
	}
	for _, name := range slices.Sorted(maps.Keys(r.each)) {
		if stays[name] {
			continue
		}
		if err := c.deleteNamelist(ctx, name); err != nil {
			return err
		}
		delete(r.each, name)
	}
	return nil
}

// readHolds reads the records of a pattern. It fails unless it can read the main record, whose absence means a release.
func (c *Conn) readHolds(ctx context.Context, pattern string) (*patternRecords, error) {
	var (
		rows    []map[string]string
		refused error
	)
	b := &batch{qmgr: c.about.Name, user: c.opt.User}
	for _, name := range []string{eachHoldPrefix + "*", holdName(pattern)} { // in the reverse order of their creation
		b.add(displayCommand("NAMELIST", name), func(result mqsc.Result, refusal *Refusal) {
			rows = append(rows, Rows(result)...)
			if refusal != nil && !refusal.Partial {
				refused = refusal
			}
		})
	}
	if err := b.run(ctx, c.runner); err != nil {
		return nil, err
	}
	if r := recordsByPattern(rows)[pattern]; r != nil {
		return r, refused
	}
	return &patternRecords{hasMain: slices.ContainsFunc(rows, func(row map[string]string) bool { return row["NAMELIST"] == holdName(pattern) })}, refused
}
