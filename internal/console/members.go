package console

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/judgement"
	"github.com/situationd/situationd/internal/peers/estate"
)

const (
	// membersTTL is how long the table of members is cached. While a page is open, every member is queried this often.
	membersTTL = 10 * time.Second
	// membersTimeout limits the queries. It must be shorter than the timeout of the page's own refresh request.
	membersTimeout = 4 * time.Second
)

var errNotInTime = errors.New("no answer in time for this page; situationd status --members FILE waits longer")

// Daemons is the table of status --members, with the time at which the daemons were asked.
type Daemons struct {
	estate.Table
	At time.Time `json:"at"`
}

// membersCache holds the newest table. Only a request for the cluster page fills it.
type membersCache struct {
	mu      sync.Mutex
	daemons *Daemons
}

// current returns a recent table, or nil if the daemon has no members and no peers. The queries do not use the
// caller's context, because other requests may be waiting for the same table.
func (c *membersCache) current(source Inquirer) *Daemons {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.daemons != nil && time.Since(c.daemons.At) < membersTTL {
		return c.daemons
	}
	ctx, cancel := context.WithTimeoutCause(context.Background(), membersTimeout, errNotInTime)
	defer cancel()
	c.daemons = nil
	if table := source.Members(ctx); table != nil {
		c.daemons = &Daemons{Table: *table, At: time.Now().UTC()}
	}
	return c.daemons
}

// clusterDocument builds the cluster page. The table of members does not depend on the local queue manager, so
// it is also shown on a standby host.
func clusterDocument(s *site, _ *http.Request, snap *snapshot, q *query) (any, string, error) {
	var (
		daemons *Daemons
		asking  sync.WaitGroup
	)
	if !q.localOnly {
		asking.Go(func() { daemons = s.members.current(s.source) })
	}
	v, err := s.cluster(snap, q)
	asking.Wait()
	if daemons != nil && errors.Is(err, httpapi.ErrUnavailable) {
		v = &ClusterView{Head: snap.head(q.user), Clusters: []string{}, Members: []Member{}, Channels: []ChannelsOf{}, Advice: []judgement.Text{}}
		v.Unavailable, err = judgement.Sentence(httpapi.Text(err)), nil
	}
	if err != nil {
		return nil, "", err
	}
	v.Daemons = daemons
	return v, strings.TrimSpace("Cluster "+strings.Join(v.Clusters, ", ")) + ", situationd " + snap.QMgr, nil
}

// Notable returns the rows that a person should look at.
func (d *Daemons) Notable() []estate.Row { return d.Members[:d.firstNormal()] }

// Normal returns the other rows.
func (d *Daemons) Normal() []estate.Row { return d.Members[d.firstNormal():] }

func (d *Daemons) firstNormal() int {
	for i := range d.Members {
		if d.Members[i].Normal {
			return i
		}
	}
	return len(d.Members)
}

// maxOpenRows is the largest number of normal rows that the page shows without collapsing them.
const maxOpenRows = 12

// Folded reports whether the normal rows are too many to show at once.
func (d *Daemons) Folded() bool { return len(d.Normal()) > maxOpenRows }

// Class returns the CSS class of the summary.
func (d *Daemons) Class() string {
	switch {
	case d.NeedYou > 0 || d.Answering < d.Total:
		return "open"
	case len(d.Notable()) > 0:
		return "warn"
	}
	return "good"
}
