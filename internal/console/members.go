package console

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
)

// membersPatience is how long the cluster page waits for members. It must be shorter than the timeout of the page's own
// refresh request.
const membersPatience = 4 * time.Second

// memberOptions limit the requests to members. They are lower than those of the command line, because a page is waiting.
// The requests run at once, so that members that hang delay no others.
var memberOptions = estate.Options{Timeout: 2 * time.Second, Parallel: 256, MaxBytes: 4 << 20}

// Daemons is the table of status --members, with the time at which the daemons were asked.
type Daemons struct {
	estate.Table
	At time.Time `json:"at"`
}

// daemons returns the table of members, or nil if the daemon has no members and no peers.
func (c *Console) daemons(qmgr string) *Daemons {
	answers, at := c.rounds.Answers(membersPatience)
	if len(answers) == 0 {
		return nil
	}
	if own := c.source.OwnReply(); own != nil {
		i := slices.IndexFunc(answers, func(a estate.Answer[estate.Facts]) bool { return a.QMgr == qmgr })
		if i < 0 {
			i = len(answers)
			answers = append(answers, estate.Answer[estate.Facts]{QMgr: qmgr})
		}
		answers[i].Replies = append(slices.Clone(answers[i].Replies), *own) // other pages share the replies
	}
	return &Daemons{Table: *estate.NewTable(answers), At: at.UTC()}
}

// clusterDocument builds the cluster page. The table of members does not depend on the local queue manager, so
// it is also shown on a standby host.
func clusterDocument(s *site, _ *http.Request, snap *snapshot, q *query) (hasHead, string, error) {
	var (
		daemons *Daemons
		asking  sync.WaitGroup
	)
	if !q.localOnly {
		asking.Go(func() { daemons = s.daemons(snap.QMgr) })
	}
	v, err := s.cluster(snap, q)
	asking.Wait()
	if daemons != nil && errors.Is(err, apitype.ErrUnavailable) {
		v = newClusterView(snap.head(q.user))
		v.Unavailable, err = triage.Sentence(apitype.Text(err)), nil
	}
	if err != nil {
		return nil, "", err
	}
	v.Daemons = daemons
	return v, strings.TrimSpace("Cluster "+strings.Join(v.Clusters, ", ")) + ", situationd " + snap.QMgr, nil
}

// Class returns the CSS class of the summary.
func (d *Daemons) Class() string {
	switch {
	case d.NeedYou > 0 || d.Answering < d.Total:
		return "open"
	case slices.ContainsFunc(d.Members, func(r estate.Row) bool { return !r.Normal }):
		return "warn"
	}
	return "good"
}
