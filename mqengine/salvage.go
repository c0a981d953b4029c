package mqengine

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/mqengine/store"
)

// Damaged reports whether err means that the store of a queue manager is damaged. Examine
// reports the losses, and Salvage removes the damaged part.
func Damaged(err error) bool {
	return errors.Is(err, store.ErrDamaged) || errors.Is(err, store.ErrNoBody)
}

// Losses describes the damage of a store and the lost data.
type Losses struct {
	Whole bool     // the store is not damaged
	Lines []string // a report with one finding per line
	Kept  string   // folder of the damaged store after a salvage

	salvage *qmgr.Salvage
}

// salvageLines is the maximum number of lines in a report.
const salvageLines = 100

// Examine reads the whole store of a stopped queue manager, including the bodies. It changes nothing.
func Examine(data, name string) (*Losses, error) {
	lock, folder, err := lockNamed(data, name)
	if err != nil {
		return nil, err
	}
	s := qmgr.NewSalvage()
	found, err := store.Rescue(storePath(folder), store.Options{}, s)
	if err = errors.Join(err, lock.release(false)); err != nil {
		return nil, fmt.Errorf("examine queue manager %s: %w", name, err)
	}
	return lossesOf(found, s, nil), nil
}

// Salvage replaces the store of a stopped queue manager with a copy of all readable data. The damaged store is
// kept next to the new one.
func Salvage(data, name string) (_ *Losses, err error) {
	lock, folder, err := lockNamed(data, name)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err = errors.Join(err, lock.release(false)); err != nil {
			err = fmt.Errorf("salvage queue manager %s: %w", name, err)
		}
	}()
	old, fresh := storePath(folder), storePath(folder)+".new"
	if _, err := os.Stat(old); errors.Is(err, os.ErrNotExist) {
		if _, err := os.Stat(fresh); err == nil { // an earlier salvage was interrupted before its last rename
			return &Losses{Lines: []string{"an earlier salvage was completed"}}, atomicfile.Rename(fresh, old)
		}
	}
	if err := os.RemoveAll(fresh); err != nil {
		return nil, err
	}
	s, now := qmgr.NewSalvage(), time.Now()
	var remade []string
	var recreateErr error
	found, err := store.Salvage(old, fresh, store.Options{}, s, func(u *store.Unit) {
		remade, recreateErr = s.Refound(now, name, object.QMID(name, now), u)
	})
	if err = errors.Join(err, recreateErr); err != nil {
		return nil, errors.Join(err, os.RemoveAll(fresh))
	}
	kept := old + ".damaged-" + now.UTC().Format("20060102T150405.000Z")
	if err := errors.Join(os.Rename(old, kept), atomicfile.Rename(fresh, old)); err != nil {
		return nil, err
	}
	l := lossesOf(found, s, remade)
	l.Kept = kept
	return l, nil
}

func lockNamed(data, name string) (*folderLock, string, error) {
	info, err := Look(data, name)
	if err != nil {
		return nil, "", err
	}
	lock, err := lockFolder(info.Folder, name)
	return lock, info.Folder, err
}

// lossesOf formats the findings as a report.
func lossesOf(found *store.Findings, s *qmgr.Salvage, remade []string) *Losses {
	l := &Losses{Whole: found.Whole(), salvage: s}
	addLine := func(format string, args ...any) {
		if len(l.Lines) < salvageLines {
			l.Lines = append(l.Lines, fmt.Sprintf(format, args...))
		}
	}
	for _, fault := range found.Faults {
		addLine("damaged: %s", oneLine(fault))
	}
	if found.Nothing {
		addLine("lost: everything: all definitions and messages")
	}
	for _, q := range slices.Sorted(maps.Keys(found.Bodies)) {
		addLine("lost: %s of %s, whose %s cannot be read", wording.Count(found.Bodies[q], "message"), s.Queue(q), wording.Agree(found.Bodies[q], "body", "bodies"))
	}
	for _, q := range slices.Sorted(maps.Keys(found.Headers)) {
		addLine("lost: %s of %s, whose %s cannot be read", wording.Count(found.Headers[q], "message"), s.Queue(q), wording.Agree(found.Headers[q], "header", "headers"))
	}
	for _, gap := range found.Gaps {
		addLine("lost: %s", l.gap(gap))
	}
	strays := s.Strays()
	for _, q := range slices.Sorted(maps.Keys(strays)) {
		addLine("out of reach: %s of %s; %s in the store and cannot be got", wording.Count(strays[q], "message"), s.Queue(q), wording.Agree(strays[q], "it stays", "they stay"))
	}
	for _, name := range remade {
		addLine("as new: %s, whose definition is lost", name)
	}
	addLine("whole: %d definitions and states, %s", found.Records, wording.Count(found.Messages, "message"))
	return l
}

// gap describes the possible contents of an unreadable key range. An empty First or Last means that the range
// is unbounded on that side.
func (l *Losses) gap(g store.Gap) string {
	if g.Space == store.SpaceRecord {
		if len(g.Last) == 0 {
			return fmt.Sprintf("definitions and states from %q on", keyText(g.First))
		}
		return fmt.Sprintf("definitions and states from %q up to %q", keyText(g.First), keyText(g.Last))
	}
	from, first := g.Position(g.First)
	to, last := g.Position(g.Last)
	switch {
	case len(g.First)+len(g.Last) == 0:
		return "the messages of all queues"
	case len(g.First) == 0:
		return fmt.Sprintf("the messages of all queues up to position %d of %s", last, l.salvage.Queue(to))
	case len(g.Last) == 0:
		return fmt.Sprintf("the messages of %s from position %d on, and of all queues of higher number", l.salvage.Queue(from), first)
	case from == to:
		return fmt.Sprintf("the messages of %s from position %d up to %d", l.salvage.Queue(from), first, last)
	}
	return fmt.Sprintf("the messages of %s from position %d on, up to position %d of %s", l.salvage.Queue(from), first, last, l.salvage.Queue(to))
}

// keyText returns a record key up to its first zero byte. The remainder only delimits a gap and is no part of
// the name.
func keyText(key []byte) []byte {
	text, _, _ := bytes.Cut(key, []byte{0})
	return text
}
