package drain

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/routing"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/sampler"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/rule"
)

const (
	// maxViews limits the looks that peers cause at the same time.
	maxViews = 2
	// maxSingleInquiries is the number of queues up to which each gets an inquiry of its own. A full repository may
	// know very many others.
	maxSingleInquiries = 10
	// returnTime is how long after an undo the member's readers and channels may still be coming back.
	returnTime = 2 * time.Minute
)

// Stage returns the stage of a drain for the peers, or "" for nil.
func Stage(d *actions.Drain) apitype.PeerDrain {
	switch {
	case d == nil:
		return ""
	case d.InEffect():
		return apitype.DrainInEffect
	}
	return apitype.DrainAnnounced
}

// PeerDrain implements httpapi.Drainer. It takes no turn, because two daemons may ask each other at once.
func (d *Drainer) PeerDrain(ctx context.Context, qmgr string, queues []string) (view apitype.PeerDrainView, err error) {
	if qmgr == "" {
		return view, fmt.Errorf("%w: the parameter qmgr is needed", apitype.ErrBadRequest)
	}
	if err := (&apitype.DrainRequest{Except: queues}).Check(); err != nil {
		return view, fmt.Errorf("%w: the parameter queue must be the name of a queue, or *", apitype.ErrBadRequest)
	}
	select {
	case d.viewing <- struct{}{}:
		defer func() { <-d.viewing }()
	case <-ctx.Done():
		return view, fmt.Errorf("%w: other checks are running; try again", apitype.ErrUnavailable)
	}
	awaits := d.Peers.LearnDrain(ctx, qmgr)
	if view, err = d.view(ctx, qmgr, queues); err != nil {
		return view, err
	}
	view.AwaitsDrain = awaits
	view.Status.Drain = Stage(d.drains.Current())
	undoneAt := d.undoneAt.Load()
	view.Returning = view.Status.Drain == "" && undoneAt != nil && time.Since(*undoneAt) < returnTime
	return view, nil
}

// view describes the local instances of some queues, and the ways from here to a member and around it.
func (lk *looker) view(ctx context.Context, qmgr string, queues []string) (view apitype.PeerDrainView, err error) {
	obs, _, err := lk.peek(ctx, rule.Needs{Queues: []string{"*"}, Attributes: []string{"GET", "MSGAGE", "LGETAGE"}, Triggers: true})
	if err != nil {
		return view, err
	}
	view.Status = lk.Reporter.StatusOf(obs, lk.verdicts(ctx, obs.Rows, matching(queues)))

	rows, err := lk.readMembers(ctx)
	if err != nil {
		return view, err
	}
	inbound, _, err := lk.readInbound(ctx) // after a refusal, fewer ways are known
	if err != nil {
		return view, err
	}
	for _, in := range inbound {
		view.InboundFrom = append(view.InboundFrom, in.From)
	}
	members := toMembers(rows)
	view.Down = downChannels(members, lk.QMgr)
	view.Successors = map[string][]string{}
	if !slices.ContainsFunc(members, func(m Member) bool { return m.QMgr == qmgr }) {
		return view, nil
	}
	for _, m := range members {
		if m.QMgr == qmgr && !m.IsSuspended && !slices.Contains(view.SeesActive, m.Cluster) {
			view.SeesActive = append(view.SeesActive, m.Cluster)
		}
	}
	known, err := lk.readInstances(ctx, queues)
	if err != nil {
		return view, lk.unreadable(err)
	}
	for queue, records := range known {
		instances := make([]api.Instance, len(records))
		for i, record := range records {
			instances[i] = routing.RecordedInstance(record, obs.QMID)
		}
		if slices.ContainsFunc(instances, func(in api.Instance) bool { return in.QMgr == qmgr }) {
			view.Successors[queue] = append([]string{}, routing.Successors(instances, rows, qmgr, lk.V6)...)
		}
	}
	return view, lk.addWaiting(ctx, &view, qmgr)
}

// readInstances returns the rows of DISPLAY QCLUSTER by queue.
func (lk *looker) readInstances(ctx context.Context, queues []string) (map[string][]map[string]string, error) {
	wanted := matching(queues)
	if len(queues) > maxSingleInquiries || slices.Contains(queues, apitype.AllQueues) {
		queues = []string{"*"}
	}
	byQueue := map[string][]map[string]string{}
	for _, name := range queues {
		rows, err := backend.Inquire(ctx, lk.Link, &mqsc.Command{
			Verb: "DISPLAY", Noun: "QCLUSTER", Name: name, Show: []string{"CLUSQMGR", "CLUSQT", "CLUSTER", "QMID", "PUT", "CLWLRANK", "CLWLPRTY"},
		})
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			if wanted(row["QUEUE"]) {
				byQueue[row["QUEUE"]] = append(byQueue[row["QUEUE"]], row)
			}
		}
	}
	return byQueue, nil
}

// addWaiting adds the messages that wait here for the channels to a member.
func (lk *looker) addWaiting(ctx context.Context, view *apitype.PeerDrainView, qmgr string) error {
	look, err := sampler.LookAtChannels(ctx, lk.Link, sampler.ChannelLookOptions{})
	if err != nil {
		return lk.unreadable(err)
	}
	isDown := func(s *xmitq.Sender) bool { return s.Member == qmgr && !isUsable(s.State) }
	for i := range look.Queues {
		q := &look.Queues[i]
		isUnreadable := slices.ContainsFunc(q.Batches, func(b xmitq.Batch) bool { return isDown(&b.Sender) })
		for _, b := range q.Backlogs {
			isUnreadable = isUnreadable || (b.Gap != xmitq.NoGap && isDown(&b.Sender))
			for _, w := range b.Waiting {
				if b.Member == qmgr {
					view.Waiting = append(view.Waiting, w.Queue)
				}
			}
		}
		if isUnreadable {
			view.Unreadable = append(view.Unreadable, q.Name)
		}
	}
	return nil
}
