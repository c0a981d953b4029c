package daemon

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// maxPropagationDelay is how long a change may take to reach a member before there is a warning.
const maxPropagationDelay = 5 * time.Second

// unseenChanges finds, for each member of a cluster, the oldest change that it has not confirmed.
type unseenChanges struct {
	queriedAt time.Time // the time of the last query
	rows      []map[string]string
}

// find returns the warnings. It reads the embedded engine's change log at most every channelQueryInterval.
func (u *unseenChanges) find(ctx context.Context, link *backend.Link, now time.Time) []apitype.Warning {
	if link != nil && now.Sub(u.queriedAt) >= channelQueryInterval {
		ctx, cancel := context.WithTimeout(ctx, channelsTimeout)
		defer cancel()
		// An error gives no warnings. The status reports the lost connection instead.
		u.rows, _ = backend.Display(ctx, link, "CLUSLOG", "*", mqsc.Param{Keyword: "UNSEEN"})
		u.queriedAt = now
	}
	var list []apitype.Warning
	for _, row := range u.rows {
		since, err := time.Parse(time.RFC3339, row["CHGTIME"])
		if err != nil || u.queriedAt.Sub(since) < maxPropagationDelay {
			continue
		}
		list = append(list, apitype.Warning{
			Code:  catalog.UnseenChange,
			Since: since,
			Text: fmt.Sprintf(
				"change %s of cluster %s, %s(%s) on %s, has not reached %s; see DISPLAY CHSTATUS(*)",
				row["CHGNO"], row["CLUSLOG"], row["CHGTYPE"], row["CHGNAME"], row["CHGQMGR"], wording.List(strings.Split(row["UNSEENBY"], ","), 3)),
		})
	}
	return list
}
