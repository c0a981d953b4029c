package local

import (
	"context"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/wire"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Transfer moves messages in one unit of work, on a queue manager that does not support MoveReq.
func Transfer(ctx context.Context, p Port, req api.TransferReq) (*api.TransferResult, error) {
	rep, err := p.RoundTrip(ctx, req, nil)
	if err := CallError("TRANSFER", req.From, &rep, err); err != nil {
		return nil, err
	}
	res, ok := rep.Result.(*api.TransferResult)
	if !ok {
		return nil, noResult("TRANSFER", req.From)
	}
	return res, nil
}

func appendTransfer(b []byte, q *api.TransferReq) []byte {
	b = wire.AppendString(b, q.From)
	b = wire.AppendString(b, q.To)
	b = wire.AppendInt(b, int64(q.Max))
	for _, v := range [...]bool{q.Start, q.Nonpersistent, q.DryRun} {
		b = wire.AppendBool(b, v)
	}
	b = appendMoveKeys(b, q.Skip)
	b = wire.AppendString(b, q.ToQMgr)
	b = appendOptionalKey(b, q.After)
	b = wire.AppendInt(b, int64(q.MaxLength))
	b = appendRejections(b, q.Rejections)
	b = wire.AppendUint(b, uint64(len(q.BindTo)))
	for _, name := range q.BindTo {
		b = wire.AppendString(b, name)
	}
	hasRelease := q.ListKept || len(q.Release) > 0 || q.GetLog != ""
	hasOwnBackouts := q.ListUndone || len(q.OwnBackouts) > 0
	hasRuleKeys := q.KeepBackedOut || q.BesideReaders
	hasBacklog := hasRuleKeys || hasOwnBackouts || hasRelease
	if q.Step != api.TransferWhole || hasBacklog {
		b = append(b, byte(q.Step))
	}
	if hasBacklog {
		for _, v := range [...]bool{q.KeepBackedOut, q.BesideReaders, q.ListUndone} {
			b = wire.AppendBool(b, v)
		}
		b = appendMoveKeys(b, q.OwnBackouts)
	}
	if hasRelease {
		b = appendMoveKeys(wire.AppendBool(b, q.ListKept), q.Release)
		b = wire.AppendString(b, q.GetLog)
	}
	return b
}

func appendMoveKeys(b []byte, keys []api.MoveKey) []byte {
	b = wire.AppendUint(b, uint64(len(keys)))
	for i := range keys {
		b = appendMoveKey(b, &keys[i])
	}
	return b
}

func readMoveKeys(r *wire.Reader) []api.MoveKey {
	n := r.Count(2*len(mqi.MsgId{}) + 1)
	if n == 0 {
		return nil
	}
	keys := make([]api.MoveKey, n)
	for i := range keys {
		readMoveKey(r, &keys[i])
	}
	return keys
}

func appendOptionalKey(b []byte, k *api.MoveKey) []byte {
	b = wire.AppendBool(b, k != nil)
	if k != nil {
		b = appendMoveKey(b, k)
	}
	return b
}

func readOptionalKey(r *wire.Reader) *api.MoveKey {
	if !r.Bool() {
		return nil
	}
	k := new(api.MoveKey)
	readMoveKey(r, k)
	return k
}

func appendRejections(b []byte, list []api.Rejection) []byte {
	b = wire.AppendUint(b, uint64(len(list)))
	for i := range list {
		b = appendMoveKey(b, &list[i].Key)
		b = wire.AppendInt(b, int64(list[i].Reason))
	}
	return b
}

func readRejections(r *wire.Reader) []api.Rejection {
	n := r.Count(2*len(mqi.MsgId{}) + 2)
	if n == 0 {
		return nil
	}
	list := make([]api.Rejection, n)
	for i := range list {
		readMoveKey(r, &list[i].Key)
		list[i].Reason = mqi.Reason(r.Int32())
	}
	return list
}

func readTransfer(r *wire.Reader) api.TransferReq {
	q := api.TransferReq{From: r.String(), To: r.String(), Max: int(r.Int32()), Start: r.Bool(), Nonpersistent: r.Bool(), DryRun: r.Bool()}
	q.Skip = readMoveKeys(r)
	q.ToQMgr = r.String()
	q.After = readOptionalKey(r)
	q.MaxLength = int(r.Int32())
	q.Rejections = readRejections(r)
	for range r.Count(1) {
		q.BindTo = append(q.BindTo, r.String())
	}
	if r.Err() == nil && r.Len() > 0 {
		q.Step = api.TransferStep(r.Byte())
	}
	if r.Err() == nil && r.Len() > 0 {
		q.KeepBackedOut = r.Bool()
		q.BesideReaders = r.Bool()
		q.ListUndone = r.Bool()
		q.OwnBackouts = readMoveKeys(r)
	}
	if r.Err() == nil && r.Len() > 0 {
		q.ListKept = r.Bool()
		q.Release = readMoveKeys(r)
		q.GetLog = r.String()
	}
	return q
}

func transferCounts(res *api.TransferResult) [8]*int {
	return [...]*int{&res.Grouped, &res.Poison, &res.Replies, &res.Receipts, &res.Nonpersistent, &res.Returned, &res.TooLong, &res.Rejected}
}

func appendMoved(b []byte, list []api.Moved) []byte {
	b = wire.AppendUint(b, uint64(len(list)))
	for i := range list {
		b = appendMoveKey(b, &list[i].Key)
		b = wire.AppendString(b, list[i].QMgr)
	}
	return b
}

func readMoved(r *wire.Reader) []api.Moved {
	n := r.Count(2*len(mqi.MsgId{}) + 2)
	if n == 0 {
		return nil
	}
	list := make([]api.Moved, n)
	for i := range list {
		readMoveKey(r, &list[i].Key)
		list[i].QMgr = r.String()
	}
	return list
}

func appendTransferResult(b []byte, res *api.TransferResult, moreFollows bool) []byte {
	b = appendMoved(b, res.Moved)
	for _, n := range transferCounts(res) {
		b = wire.AppendInt(b, int64(*n))
	}
	b = wire.AppendString(b, res.Stopped)
	b = wire.AppendInt(b, int64(res.Reason))
	b = wire.AppendBool(b, res.More)
	b = appendRejections(b, res.Rejections)
	b = appendOptionalKey(b, res.Last)
	b = wire.AppendBool(b, res.BackedOut)
	// The remaining fields are set only for a client that requested them, and so can decode them.
	hasKept := len(res.Kept) > 0 || moreFollows
	if res.KeptBackedOut != 0 || len(res.Undone) > 0 || hasKept {
		b = appendMoveKeys(wire.AppendInt(b, int64(res.KeptBackedOut)), res.Undone)
	}
	if hasKept {
		b = appendMoveKeys(b, res.Kept)
	}
	return b
}

func readTransferResult(r *wire.Reader) *api.TransferResult {
	res := &api.TransferResult{Moved: readMoved(r)}
	for _, n := range transferCounts(res) {
		*n = int(r.Int32())
	}
	res.Stopped = r.String()
	res.Reason = mqi.Reason(r.Int32())
	res.More = r.Bool()
	res.Rejections = readRejections(r)
	res.Last = readOptionalKey(r)
	res.BackedOut = r.Bool()
	if r.Err() == nil && r.Len() > 0 {
		res.KeptBackedOut, res.Undone = int(r.Int32()), readMoveKeys(r)
	}
	if r.Err() == nil && r.Len() > 0 {
		res.Kept = readMoveKeys(r)
	}
	return res
}
