package mqadmin

import (
	"context"
	"errors"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// maxRemoteWait is the largest value of -w that runmqsc accepts.
const maxRemoteWait = 999_999

// checkRemote validates the options for a remote queue manager.
func (r *mqscRun) checkRemote(asked bool) error {
	switch {
	case !asked && r.local != "":
		return notRun("mqsc: -m works only with -w; for a local queue manager, give its name without -m")
	case !asked:
		return nil
	case r.wait < 1 || r.wait > maxRemoteWait:
		return notRun("mqsc: -w takes 1 to %d seconds, not %d", maxRemoteWait, r.wait)
	case r.qmgr == "":
		return notRun("mqsc: -w needs the name of the remote queue manager")
	}
	if _, err := mqengine.FolderName(r.qmgr); err != nil {
		return notRun("mqsc: %w", err)
	}
	return nil
}

// openRemote opens the remote command queue. It reports a failure like a failed connection.
func (r *mqscRun) openRemote(ctx context.Context) error {
	remote, err := mqengine.OpenRemote(ctx, r.conn, r.qmgr, time.Duration(r.wait)*time.Second)
	if err == nil {
		r.remote = remote
		return nil
	}
	id := "AMQ8146E"
	if errors.Is(err, mqi.MQRC_UNKNOWN_REMOTE_Q_MGR) || errors.Is(err, mqi.MQRC_UNKNOWN_OBJECT_NAME) {
		id = "AMQ8118E"
	}
	if errors.Is(err, mqi.MQRC_NOT_AUTHORIZED) {
		id = "AMQ8135E"
	}
	r.printer.Responses(mqsc.Reply(id))
	r.printer.Summary(false)
	local, _ := r.conn.QMgr()
	return errors.Join(notRun("mqsc: from %s: %w", local, err), r.conn.Disconnect(ctx))
}
