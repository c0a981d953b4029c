package ibmmq

import (
	"context"
	"slices"
)

// Authors reports which users changed queues.
type Authors interface {
	// Changes returns the changes since the last call, oldest first.
	Changes(ctx context.Context) ([]Change, error)
}

// Change is one change of a queue's definition.
type Change struct{ Queue, User string }

// markAutomatedChanges marks the queues that were last changed by a user in Need.Automation. A change event may
// be read before a sample shows the change, so each event applies to two samples.
func (c *Conn) markAutomatedChanges(ctx context.Context, need *Need, out *Sample) {
	source := c.runner.Abilities().Authors
	if source == nil || len(need.Automation) == 0 {
		return
	}
	changes, err := source.Changes(ctx)
	if err != nil {
		out.Problems = append(out.Problems, "configuration events cannot be read, so the daemon treats changes by your deployment tools as changes by a person: "+err.Error())
		return
	}
	latestAuthors := map[string]string{}
	for _, change := range changes {
		latestAuthors[change.Queue] = change.User
	}
	out.Automated = map[string]bool{}
	for _, users := range []map[string]string{c.last.authors, latestAuthors} { // new events override those of the previous sample
		for queue, user := range users {
			out.Automated[queue] = slices.Contains(need.Automation, user)
		}
	}
	c.last.authors = latestAuthors
}
