package cli

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
)

// routingQuestion is the input of explain routing.
type routingQuestion struct {
	api.ExplainReq
	from, bind string
	daemon     daemonFlags
}

// ask gets the explanation from the embedded queue manager if it runs on this host, and otherwise from a daemon.
// If --qmgr names the daemon of another queue manager, only that daemon is asked.
func (q *routingQuestion) ask(ctx context.Context, env *cmdutil.Env) (*api.Explanation, error) {
	asksOtherDaemon := len(q.daemon.members.qmgrs) > 0 && q.daemon.qmgr != q.from
	if q.daemon.url != "" || asksOtherDaemon {
		return q.askDaemon(ctx, env)
	}
	dir, err := env.DaemonData(q.daemon.data)
	if err != nil {
		return nil, err
	}
	conn, err := env.Connect(ctx, dir, q.from, "explain")
	if errors.Is(err, mqi.MQRC_Q_MGR_NAME_ERROR) || errors.Is(err, mqi.MQRC_Q_MGR_NOT_AVAILABLE) {
		q.daemon.qmgr = cmp.Or(q.daemon.qmgr, daemonForRouting(dir, q.from))
		if q.daemon.qmgr != "" {
			return q.askDaemon(ctx, env)
		}
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Disconnect(ctx) }() // there is nothing to commit
	res, err := conn.Explain(ctx, q.ExplainReq)
	if failed := (*mqi.Error)(nil); errors.As(err, &failed) && failed.Detail != "" {
		return nil, cmdutil.Failedf("explain routing %s: %s: %s", q.Queue, failed.Reason, failed.Detail)
	}
	return res, err
}

// daemonForRouting picks a running daemon under dir that can explain routing from the queue manager from. It
// prefers that queue manager's own daemon. It returns "" if no daemon runs, or if several run and from is "".
func daemonForRouting(dir, from string) string {
	running, err := datadir.FindDaemons(dir)
	switch {
	case err != nil, len(running) == 0, from == "" && len(running) > 1:
		return ""
	case slices.Contains(running, from):
		return from
	}
	return running[0]
}

func (q *routingQuestion) askDaemon(ctx context.Context, env *cmdutil.Env) (*api.Explanation, error) {
	client, err := q.daemon.find(env)
	if err != nil {
		return nil, err
	}
	query := url.Values{"queue": {q.Queue}, "bind": {q.bind}}
	if q.from != "" {
		query.Set("from", q.from)
	}
	if q.QMgr != "" {
		query.Set("qmgr", q.QMgr)
	}
	if q.Arriving {
		query.Set("arriving", "yes")
	}
	var answer struct {
		Route *api.Explanation `json:"route"`
	}
	if err := client.get(ctx, "/api/v1/routing?"+query.Encode(), &answer); err != nil {
		return nil, err
	}
	if answer.Route == nil {
		return nil, cmdutil.Failedf("explain routing %s: the answer of the daemon %s has no route", q.Queue, client.name)
	}
	for i := range answer.Route.Steps {
		s := &answer.Route.Steps[i]
		s.Step = workload.StepNumbered(s.Number)
	}
	return answer.Route, nil
}
