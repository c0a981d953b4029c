package mover

import (
	"context"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/mqengine/api"
)

// TreatedAsBackedOut returns the messages near the head of a queue that the embedded engine treats as backed out.
// A browse does not show them all, because a failed get leaves the backout count at 0. IBM MQ has no such list.
func (m *Mover) TreatedAsBackedOut(ctx context.Context, o *actions.Order) ([]api.MoveKey, error) {
	d, err := current(m.link)
	e, isEmbedded := d.(*embedded)
	if !isEmbedded {
		return nil, err
	}
	res, err := e.conn.Move(ctx, api.MoveReq{
		From: o.Base, To: o.Queue, Max: api.MaxKept, DryRun: true, EvenIfBound: true, KeepBackedOut: true, ListKept: true,
	})
	if err != nil {
		return nil, err
	}
	return res.Kept, nil
}
