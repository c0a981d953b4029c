package doctor

import (
	"context"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/filework"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// answerTimeout is below the 10 s after which the engine gives up a silent socket, with an error that names no cause.
const answerTimeout = 9 * time.Second

// FindHungQMgr returns a report if an embedded queue manager does not answer one inquiry, or else nil. The other checks
// would wait for it without end. It writes nothing, because a process cannot exit while its write hangs.
func FindHungQMgr(ctx context.Context, cfg *config.Config, data string) *Report {
	q := &cfg.QueueManager
	if q.Connect.IBM() {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ask := func() { // the other checks report errors
		conn, err := connect.NewDialer(q, connect.Options{Data: data, Tag: ownTag}).Dial(ctx)
		if err != nil {
			return
		}
		_, _ = conn.Command(ctx, &mqsc.Command{Verb: "DISPLAY", Noun: "QMSTATUS", Text: "DISPLAY QMSTATUS"}) // waits for the syncs before it
		_ = conn.Disconnect(ctx)
	}
	if new(filework.Task).RunWithin(answerTimeout, ask) { // no context ends the wait for a greeting, or for a read in the folder
		return nil
	}
	folder, _ := mqengine.Folder(data, q.Name) // package config has checked the name
	r := newReport(cfg)
	r.Add(apitype.CheckMissing, "connection", "check the storage of that folder, and then whether the process is stopped; "+q.Name+" continues by itself when the disk answers",
		"%s runs, but has not answered for %s; the disk of %s may hang", q.Name, answerTimeout, folder)
	return r
}
