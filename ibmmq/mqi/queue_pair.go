package mqi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/ibmmq/mqi/bridge"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const (
	commandQueue = "SYSTEM.ADMIN.COMMAND.QUEUE"
	// openReadAhead is MQOO_READ_AHEAD: over a client connection replies come in streams
	// instead of one for each round trip.
	openReadAhead = 1048576 // MQOO_READ_AHEAD
	// maxStaleReplyQueues bounds the reply queues that one connection deletes.
	maxStaleReplyQueues = 100
)

// openQueues opens the command queue and creates a reply queue.
func (r *Runner) openQueues(ctx context.Context) error {
	h, _, err := r.conn.Open(ctx, mqi.OD{ObjectName: commandQueue}, mqi.MQOO_OUTPUT|mqi.MQOO_FAIL_IF_QUIESCING)
	if err != nil {
		return fmt.Errorf("command queue: %w", err)
	}
	r.commandHandle = h
	model := mqi.OD{ObjectName: r.opt.ModelQueue, DynamicQName: bridge.ReplyQueues}
	h, opened, err := r.conn.Open(ctx, model, mqi.MQOO_INPUT_EXCLUSIVE|openReadAhead|mqi.MQOO_FAIL_IF_QUIESCING)
	if err != nil {
		return fmt.Errorf("reply queue: %w; the user needs GET on the model queue, and mqi.model_queue names another one", err)
	}
	if !ibmmq.Covers(bridge.ReplyQueues, opened.ResolvedQName) {
		// The Runner drops unexpected replies, so it would empty this queue.
		return mqi.Errorf("MQOPEN", r.opt.ModelQueue, mqi.MQRC_Q_TYPE_ERROR, "mqi.model_queue must name a model queue")
	}
	r.replyHandle = h
	r.replyTo = opened.ResolvedQName
	r.replyQueueCreatedAt = time.Now()
	r.replyQueueTooSmall, r.triedRaisingDepth = false, false
	return nil
}

// handleCallFailure handles a failed MQPUT or MQGET on the command or reply queue, and returns the error
// for the caller. After the first failure both queues are reopened before the next command, because
// a handle may have become invalid. A second failure in a row closes the connection.
func (r *Runner) handleCallFailure(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil:
		return err
	case ibmmq.ConnectionLost(err):
		return r.closeWithError(err)
	case r.lastCallFailed:
		return r.closeWithError(asConnectionLost(err))
	}
	r.lastCallFailed, r.mustReopen = true, true
	return err
}

// reopenIfNeeded opens the queues again if a call on them has failed.
func (r *Runner) reopenIfNeeded(ctx context.Context) error {
	if !r.mustReopen {
		return nil
	}
	_ = r.conn.Close(ctx, r.commandHandle, 0)                   // the handle may be invalid
	_ = r.conn.Close(ctx, r.replyHandle, mqi.MQCO_DELETE_PURGE) // likewise
	if err := r.openQueues(ctx); err != nil {
		return r.closeWithError(asConnectionLost(err))
	}
	r.mustReopen = false
	return nil
}

// asConnectionLost wraps an error as a lost connection, so that the owner reconnects.
func asConnectionLost(err error) error {
	if ibmmq.ConnectionLost(err) {
		return err
	}
	return mqi.Errorf(wording.CommandServer, "", mqi.MQRC_CONNECTION_BROKEN, "the connection was closed after %v", err)
}

// closeWithError disconnects, so that a queue manager that is shutting down does not wait for this connection. All
// later calls return err.
func (r *Runner) closeWithError(err error) error {
	r.closedErr = err
	disconnectCtx, cancel := context.WithTimeout(context.Background(), exitGrace)
	defer cancel()
	_ = r.conn.Disconnect(disconnectCtx) // a failure here only repeats err
	return err
}

// inspectReplyQueues runs once for each connection. It reads the creation time of the reply queue,
// and deletes permanent reply queues that a killed helper left behind. Neither is essential, so
// failures are ignored.
func (r *Runner) inspectReplyQueues(ctx context.Context) {
	r.inspected = true
	result, err := r.runOne(ctx, &mqsc.Command{
		Verb: "DISPLAY", Noun: "QLOCAL", Name: bridge.ReplyQueues, Show: []string{"CRDATE", "CRTIME", "DEFTYPE", "IPPROCS"},
	})
	if err != nil {
		return
	}
	rows := ibmmq.Rows(result)
	if i := slices.IndexFunc(rows, func(row map[string]string) bool { return row["QUEUE"] == r.replyTo }); i >= 0 {
		r.stamp.Store(&ibmmq.Stamp{Date: rows[i]["CRDATE"], Time: rows[i]["CRTIME"], At: r.replyQueueCreatedAt})
	}
	rows = slices.DeleteFunc(rows, func(row map[string]string) bool { return row["DEFTYPE"] != "PERMDYN" || row["IPPROCS"] != "0" })
	for _, row := range rows[:min(len(rows), maxStaleReplyQueues)] {
		_ = deleteQueue(ctx, r.conn, row["QUEUE"]) // the next connection tries again
	}
}

// deleteQueue deletes a dynamic queue, unless another program reads it.
func deleteQueue(ctx context.Context, conn local.Conn, name string) error {
	h, _, err := conn.Open(ctx, mqi.OD{ObjectName: name}, mqi.MQOO_INPUT_EXCLUSIVE|mqi.MQOO_FAIL_IF_QUIESCING)
	if err != nil {
		return err
	}
	if err := conn.Close(ctx, h, mqi.MQCO_DELETE_PURGE); err != nil {
		return errors.Join(err, conn.Close(ctx, h, 0))
	}
	return nil
}

// Stamp returns the creation time of the reply queue, which reveals the queue manager's time zone.
func (r *Runner) Stamp() (ibmmq.Stamp, bool) {
	if s := r.stamp.Load(); s != nil {
		return *s, true
	}
	return ibmmq.Stamp{}, false
}
