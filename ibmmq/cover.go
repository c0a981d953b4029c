package ibmmq

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/nameset"
)

// A name costs a command, and a prefix costs a reply for each other queue that it covers. This file weighs the two
// with the list of the queues' names, which costs one reply.

const (
	// listAge is short, because thousands of new queues under a prefix would make the samples fail.
	listAge = 8 * time.Second
	// listPause follows a failed inquiry for names.
	listPause = time.Minute
)

var (
	errNoNamer = errors.New("only connect: mqi has that inquiry")
	errNoNames = errors.New("the queue manager refuses the inquiry")
)

// nameList is the result of the last inquiry for names.
type nameList struct {
	generic string
	queues  []string // sorted
	until   time.Time
	err     error
}

// Cover is Generic, but splits each prefix whose other queues cost more than the commands that it saves. share is the
// part of the other queues that would reply: 1, unless the inquiry has a filter. Cover equals Generic if the names
// cannot be listed; see CoverError.
func (c *Conn) Cover(ctx context.Context, names []string, limit int, share float64) []string {
	wanted, widest := Generic(names, len(names)), Generic(names, limit)
	if len(wanted) <= limit {
		return wanted
	}
	known, err := c.catalogOfOthers(ctx, wanted, widest)
	if err != nil {
		return widest
	}
	known.silentShare = 1 - share
	chosen, _ := known.cheapest(wanted)
	return chosen
}

// CoverError returns the reason why the last choice between names and prefixes lacked the list of names, or nil.
func (c *Conn) CoverError() error {
	if list := c.names.Load(); list != nil {
		return list.err
	}
	return nil
}

// catalogOfOthers returns the queues that a prefix may add to the wanted ones. widest limits the prefixes.
func (c *Conn) catalogOfOthers(ctx context.Context, wanted nameset.Set, widest []string) (*catalog, error) {
	list := c.listNames(ctx, Generic(widest, 1)[0])
	others := slices.DeleteFunc(slices.Clone(list.queues), wanted.Covers)
	return &catalog{requested: widest, queues: others, repliesPerCommand: c.repliesPerCommand()}, list.err
}

// listNames returns a recent list that has all queues under a generic name.
func (c *Conn) listNames(ctx context.Context, generic string) *nameList {
	last := c.names.Load()
	fits := last != nil && Covers(last.generic, generic)
	if fits && time.Now().Before(last.until) {
		return last
	}
	list := &nameList{generic: generic, until: time.Now().Add(listAge)}
	list.queues, list.err = c.inquireNames(ctx, generic)
	if list.err != nil {
		list.until = time.Now().Add(listPause)
		if fits && last.err == nil { // an old list is a better guide than none
			list.generic = last.generic
			list.queues = last.queues
			list.err = nil
		}
	}
	if ctx.Err() == nil {
		c.names.Store(list)
	}
	return list
}

// inquireNames is QueueNames with an error for a refusal.
func (c *Conn) inquireNames(ctx context.Context, generic string) ([]string, error) {
	if c.runner.Abilities().Namer == nil {
		return nil, errNoNamer
	}
	for _, name := range slices.Compact([]string{generic, "*"}) { // every queue manager has some queues
		if queues, err := c.QueueNames(ctx, []string{name}); err != nil || len(queues) > 0 {
			return queues, err
		}
	}
	return nil, errNoNames
}

// cheapest returns the names that read the wanted ones at the least cost, and the replies that they save. Unlike
// widen, it compares a prefix with the best choice below it, so two dense groups do not bring in the queues between them.
func (c *catalog) cheapest(wanted nameset.Set) (names []string, saving float64) {
	if len(wanted) < 2 {
		return wanted, 0
	}
	prefix := commonPrefix(nameset.Stem(wanted[0]), nameset.Stem(wanted[len(wanted)-1]))
	for rest := wanted; len(rest) > 0; {
		n := 1
		for rest[0] != prefix && n < len(rest) && strings.HasPrefix(rest[n], rest[0][:len(prefix)+1]) {
			n++
		}
		some, saved := c.cheapest(rest[:n])
		names = append(names, some...)
		saving += saved
		rest = rest[n:]
	}
	if whole := c.saving(prefix, len(wanted)); whole > saving && anyCovers(c.requested, prefix+"*") {
		return []string{prefix + "*"}, whole
	}
	return names, saving
}

func commonPrefix(a, b string) string {
	n := 0
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return a[:n]
}
