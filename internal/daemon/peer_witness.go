package daemon

import (
	"context"
	"slices"
	"strconv"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/peers"
)

// witness finds out which queue managers have seen a change of the local instance. The local
// queue manager knows where it has sent the change, and each peer reports its own view.
type witness struct {
	qmgr   string
	link   *backend.Link
	peers  *peers.Client // nil without peers
	logger hclog.Logger
}

var _ actions.Witness = (*witness)(nil)

// SeenBy lists the queue managers that know the given values, and those that do not yet.
// A peer's report takes precedence, because the peer reads the values at its own queue manager.
func (w *witness) SeenBy(ctx context.Context, queue string, values []decide.Value) (seen, pending []string) {
	sentTo, waiting, err := w.link.Propagation(ctx, queue)
	if err != nil {
		w.logger.Debug("cannot determine which queue managers know of a change", "queue", queue, "error", err)
	}
	hasSeen := map[string]bool{}
	for _, name := range sentTo {
		hasSeen[name] = true
	}
	for _, name := range waiting {
		hasSeen[name] = false
	}
	for _, view := range w.peers.Views(ctx, queue, w.qmgr) {
		hasSeen[view.QMgr] = !slices.ContainsFunc(values, func(v decide.Value) bool { return viewedValue(view, v.Attr) != v.Value })
	}
	for name, ok := range hasSeen {
		if ok {
			seen = append(seen, name)
		} else {
			pending = append(pending, name)
		}
	}
	slices.Sort(seen)
	slices.Sort(pending)
	return seen, pending
}

func viewedValue(v apitype.PeerView, attr string) string {
	return map[string]string{"PUT": v.Put, "CLWLRANK": strconv.Itoa(v.ClwlRank), "CLWLPRTY": strconv.Itoa(v.ClwlPrty)}[attr]
}

// PeerView returns the local queue manager's view of the instance of a queue on qmgr.
func (p *peerReporter) PeerView(ctx context.Context, queue, qmgr string) (apitype.PeerView, error) {
	view := apitype.PeerView{QMgr: p.qmgr}
	ctx, cancel := context.WithTimeout(ctx, peerQueryTimeout)
	defer cancel()
	rows, err := backend.Display(ctx, p.link, "QCLUSTER", queue)
	if err != nil {
		return view, wrapQueryError(err)
	}
	for _, row := range rows {
		if row["CLUSQMGR"] != qmgr {
			continue
		}
		view.Put = row["PUT"]
		rank, rankErr := strconv.Atoi(row["CLWLRANK"])
		priority, priorityErr := strconv.Atoi(row["CLWLPRTY"])
		view.Known = rankErr == nil && priorityErr == nil
		view.ClwlRank, view.ClwlPrty = rank, priority
		return view, nil
	}
	return view, nil
}

// Propagation lists the queue managers that know these values of the local instance.
func (p *peerReporter) Propagation(ctx context.Context, queue string, values map[string]string) (apitype.Propagation, error) {
	ctx, cancel := context.WithTimeout(ctx, peerQueryTimeout)
	defer cancel()
	var list []decide.Value
	for attr, value := range values {
		list = append(list, decide.Value{Attr: attr, Value: value})
	}
	seen, pending := p.witness.SeenBy(ctx, queue, list)
	return apitype.Propagation{Queue: queue, SeenBy: seen, UnseenBy: pending}, nil
}
