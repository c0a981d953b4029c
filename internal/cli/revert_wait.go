package cli

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/util/wording"
)

// propagateEvery is the interval for polling the propagation of a change.
const propagateEvery = 100 * time.Millisecond

// waitPropagated waits until all other members of the cluster know the restored values of each queue,
// and prints their names.
func waitPropagated(ctx context.Context, env *cmdutil.Env, client *daemonClient, answer *apitype.Reverted, timeout time.Duration) error {
	values := map[string]url.Values{}
	for i := range answer.Reverted {
		l := &answer.Reverted[i]
		if l.Queue == "" || l.Before == nil || stillLowered(answer.Left, l) || !slices.Contains([]string{"PUT", "CLWLRANK", "CLWLPRTY"}, l.Attribute) {
			continue
		}
		if values[l.Queue] == nil {
			values[l.Queue] = url.Values{"queue": {l.Queue}}
		}
		values[l.Queue].Set(l.Attribute, *l.Before)
	}
	queues := make([]string, 0, len(values))
	for queue := range values {
		queues = append(queues, queue)
	}
	slices.Sort(queues)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	missing := 0
	for _, queue := range queues {
		seen, err := client.propagated(ctx, values[queue])
		if err != nil {
			return err
		}
		all := len(seen.SeenBy) + len(seen.UnseenBy)
		switch {
		case all == 0:
			fmt.Fprintf(env.Stderr, "%s: local change done; it is unknown which other members have learned of it\n", queue)
		case len(seen.UnseenBy) > 0:
			missing++
			fmt.Fprintf(env.Stderr, "%s: local change done, %d of %d peers informed; not yet %s\n", queue, len(seen.SeenBy), all, strings.Join(seen.UnseenBy, ", "))
		default:
			fmt.Fprintf(env.Stderr, "%s: seen by %s\n", queue, strings.Join(seen.SeenBy, ", "))
		}
	}
	if missing > 0 {
		return cmdutil.Failedf("revert: not every member knows of %s after %s", wording.Count(missing, "change"), timeout)
	}
	return nil
}

// propagated polls until all members know the values or ctx ends, and returns the last answer.
func (c *daemonClient) propagated(ctx context.Context, question url.Values) (*apitype.Propagation, error) {
	tick := time.NewTicker(propagateEvery)
	defer tick.Stop()
	for {
		var seen apitype.Propagation
		// Do not cancel a running request, so that there is always an answer to report.
		if err := c.get(context.WithoutCancel(ctx), "/api/v1/propagation?"+question.Encode(), &seen); err != nil {
			return nil, err
		}
		if len(seen.UnseenBy) == 0 {
			return &seen, nil
		}
		select {
		case <-ctx.Done():
			return &seen, nil
		case <-tick.C:
		}
	}
}
