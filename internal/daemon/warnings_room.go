package daemon

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/ops/doctor"
	"github.com/situationd/situationd/mqengine/api"
)

// memoryNearlyFull is the NPMUSE, in percent, from which there is a warning.
const memoryNearlyFull = 90

// roomTimeout is long, because the answer waits for the syncs before it.
const roomTimeout = 20 * time.Second

// engineRoom watches the disk, the memory, the logins and the release of an embedded queue manager.
type engineRoom struct {
	queriedAt  time.Time
	status     map[string]string // the last answer, or nil
	isDiskLow  bool
	isDiskSlow bool
	memory     int    // percent
	largest    string // the queue that uses most of it

	refusedLogin atomic.Value // LSTREFUSED; any goroutine may read it
}

// warn reads the status at most every channelQueryInterval. link is nil on IBM MQ.
func (r *engineRoom) warn(ctx context.Context, link *backend.Link, now time.Time, add addWarning) {
	if link != nil && now.Sub(r.queriedAt) >= channelQueryInterval {
		ctx, cancel := context.WithTimeout(ctx, roomTimeout)
		defer cancel()
		// Without an answer the warning about the disk stays, because a full disk may have ended the queue manager.
		if rows, err := backend.Display(ctx, link, "QMSTATUS", ""); err == nil && len(rows) == 1 {
			r.isDiskLow, r.memory = rows[0]["DISKLOW"] == "YES", backend.NumberOrZero(rows[0]["NPMUSE"])
			r.isDiskSlow = int64(backend.NumberOrZero(rows[0]["SYNCTIME"])) >= api.SlowSync.Milliseconds()
			r.largest, r.status = rows[0]["NPMQ"], rows[0]
			r.refusedLogin.Store(rows[0]["LSTREFUSED"])
		} else {
			r.memory, r.status = 0, nil
			r.isDiskSlow = r.isDiskSlow && ctx.Err() != nil // a slow disk explains a timeout, but no other failure
		}
		r.queriedAt = now
	}
	if text := doctor.OlderRelease(r.status); text != "" {
		add(catalog.OlderRelease, "", "%s", text)
	}
	if r.isDiskLow {
		add(catalog.DiskFull, "", "the queue manager's disk is full except for the disk reserve, so puts fail with 2056, and channels cannot deliver persistent messages to it")
	}
	if r.isDiskSlow {
		add(catalog.DiskSlow, "", "the queue manager's disk is slow: each sync takes %d ms or more, and readers and channels wait for it", api.SlowSync.Milliseconds())
	}
	if r.memory >= memoryNearlyFull {
		where := ""
		if r.largest != "" {
			where = ", and queue " + r.largest + " uses the largest part"
		}
		add(catalog.MemoryFull, "", "the memory for nonpersistent messages and large properties is at least %d %% full%s; when it is full, puts of such messages fail with 2056, and inbound channels pause", memoryNearlyFull, where)
	}
}
