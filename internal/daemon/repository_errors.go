package daemon

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/sampler"
)

// repositoryErrors finds out why an embedded queue manager reaches no full repository.
type repositoryErrors struct {
	queriedAt time.Time
	senders   atomic.Pointer[[]xmitq.Sender]
}

// update reads the failed channels to the full repositories, at most every channelQueryInterval.
func (r *repositoryErrors) update(ctx context.Context, link *backend.Link, latest *sampler.Latest, now time.Time) {
	if link == nil || latest == nil || latest.Observation.Repository {
		r.senders.Store(nil)
		return
	}
	if now.Sub(r.queriedAt) < channelQueryInterval {
		return
	}
	r.queriedAt = now
	ctx, cancel := context.WithTimeout(ctx, channelsTimeout)
	defer cancel()
	// A failed inquiry leaves the general advice.
	members, _ := backend.Display(ctx, link, "CLUSQMGR", "*")
	members = slices.DeleteFunc(members, func(row map[string]string) bool {
		isUnanswered := row["DEFTYPE"] == "CLUSSDR" // a new member knows only the channel to its repository
		return row["QMTYPE"] != "REPOS" && !isUnanswered
	})
	var status []map[string]string
	if len(members) > 0 {
		status, _ = backend.Display(ctx, link, "CHSTATUS", "*")
	}
	r.senders.Store(new(sampler.FailedSenders(members, status)))
}

func (r *repositoryErrors) current() []xmitq.Sender {
	if senders := r.senders.Load(); senders != nil {
		return *senders
	}
	return nil
}
