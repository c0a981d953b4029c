package ibmmq

import (
	"context"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// probeQueue exists on every distributed queue manager. A generic answer omits the queues that the user may not
// display, so only an inquiry by name shows that the user lacks DSP on all queues.
const probeQueue = "SYSTEM.ADMIN.COMMAND.QUEUE"

// Listing is the result of ListClusterQueues.
type Listing struct {
	// Names are the local queues and aliases with CLUSTER or CLUSNL, sorted.
	Names []string
	// Restricted is set if the user may not display some queues. IBM MQ logs each of them at each listing.
	Restricted bool
}

// ListClusterQueues finds the cluster queues that match some names and patterns. The queue manager does the
// filtering, so other queues cost no reply. It filters with WHERE, because CLUSTER(*) also matches a blank name.
func (c *Conn) ListClusterQueues(ctx context.Context, patterns []string) (Listing, error) {
	var (
		list   Listing
		failed error
	)
	read := func(result mqsc.Result, refusal *Refusal) {
		switch {
		case refusal == nil:
		case refusal.Reason == mqi.MQRC_NOT_AUTHORIZED:
			list.Restricted = true
		case !refusal.Partial:
			failed = refusal
		}
		for row := range eachRow(result) {
			if name := row["QUEUE"]; name != probeQueue && (row["TYPE"] == "QLOCAL" || row["TYPE"] == "QALIAS") {
				list.Names = append(list.Names, name)
			}
		}
	}
	b := batch{qmgr: c.about.Name, user: c.opt.User}
	for _, name := range Generic(patterns, MaxNames) {
		for _, attribute := range []string{"CLUSTER", "CLUSNL"} { // a command takes only one filter
			cmd := displayCommand("QUEUE", name, attribute)
			cmd.Where = &mqsc.Where{Keyword: attribute, Op: "NE", Value: " "}
			cmd.Text = cmd.String()
			b.add(cmd, read)
		}
		if name == "*" || name == probeQueue {
			b.add(displayCommand("QUEUE", probeQueue, "CLUSTER"), read)
		}
	}
	if err := b.run(ctx, c.runner); err != nil {
		return Listing{}, err
	}
	slices.Sort(list.Names)
	list.Names = slices.Compact(list.Names)
	return list, failed
}

// Namer gets the names of many queues in one reply. MQSC has no such command.
type Namer interface {
	// QueueNames returns the names of the queues of all types that match a generic name. It returns none if the queue
	// manager refuses the inquiry.
	QueueNames(ctx context.Context, generic string) ([]string, error)
}

// QueueNames returns the sorted names of the queues that some patterns may match, or none if the Runner has no Namer.
func (c *Conn) QueueNames(ctx context.Context, patterns []string) ([]string, error) {
	namer := c.runner.Abilities().Namer
	if namer == nil {
		return nil, nil
	}
	var all []string
	for _, generic := range Generic(patterns, MaxNames) {
		names, err := namer.QueueNames(ctx, generic)
		if err != nil {
			return nil, classifyRunError(err)
		}
		all = append(all, names...)
	}
	slices.Sort(all)
	return slices.Compact(all), nil
}

// SplitListing splits a call of ListClusterQueues into smaller ones, and returns one name for each. all has the
// sorted names of all queues; each returned name matches at most limit of them.
func SplitListing(patterns, all []string, limit int) []string {
	var parts []string
	for _, generic := range Generic(patterns, MaxNames) {
		covered := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return !Covers(generic, name) })
		if len(covered) <= limit {
			parts = append(parts, generic)
			continue
		}
		if generic == "*" {
			parts = append(parts, probeQueue)
		}
		parts = appendPrefixes(parts, strings.TrimSuffix(generic, "*"), covered, limit)
	}
	return parts
}

// appendPrefixes appends the shortest prefixes that cover names and each match at most limit of them. The names
// are sorted, and all begin with stem.
func appendPrefixes(parts []string, stem string, names []string, limit int) []string {
	if len(names) <= limit {
		return append(parts, stem+"*")
	}
	if names[0] == stem {
		parts = append(parts, stem)
		names = names[1:]
	}
	for len(names) > 0 {
		longer, n := names[0][:len(stem)+1], 1
		for n < len(names) && strings.HasPrefix(names[n], longer) {
			n++
		}
		parts, names = appendPrefixes(parts, longer, names[:n], limit), names[n:]
	}
	return parts
}
