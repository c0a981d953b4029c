package q

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// move gets messages and puts them elsewhere, or with -i copies them. With the same queue on both
// sides it empties an instance that has no reader. Such a move ends at the depth seen at its start,
// and stops if the cluster sends a message back.
func (r *qRun) move(ctx context.Context) error {
	if r.passesContextByDefault() {
		r.context = 'a'
	}
	r.settleContext()
	if err := r.openOutputs(ctx); err != nil {
		return err
	}
	bound := -1
	if slices.ContainsFunc(r.outs, func(o qOutput) bool { return o.same }) {
		var err error
		if bound, err = r.depth(ctx); err != nil {
			return err
		}
	}
	if err := r.openReplyQueue(ctx); err != nil {
		return err
	}
	var options int32
	if r.zeroMsgID && r.put.msg == nil {
		options = mqi.MQPMO_NEW_MSG_ID
	}
	for !r.limited() && (bound < 0 || r.done < bound) {
		msg, err := r.next(ctx)
		if err != nil || msg == nil {
			return err
		}
		if r.echo {
			if err := r.reply(ctx, msg); err != nil {
				return err
			}
		}
		r.applyOptions(&msg.MD)
		if _, err := r.putAll(ctx, msg, options); err != nil {
			return err
		}
		if err := r.count(ctx); err != nil {
			return err
		}
	}
	r.verbosef(1, "%s moved", wording.Count(r.done, "message"))
	return nil
}

// passesContextByDefault reports whether the run acts as with -Ca. A message that entered by AMQP needs its context:
// without it, a reader gets neither its ids nor the type of its body.
func (r *qRun) passesContextByDefault() bool {
	if r.context != 0 || r.browse {
		return false
	}
	setsIdentity := r.hasUser || r.identity != "" || r.accounting != ""
	return r.movesToItself() || (!setsIdentity && r.origin == "")
}

// movesToItself reports whether an output has the name of the input queue.
func (r *qRun) movesToItself() bool {
	return !r.browse && r.to == r.conn && slices.Contains(r.outputs, r.input)
}

// depth returns the current CURDEPTH of the input queue.
func (r *qRun) depth(ctx context.Context) (int, error) {
	cmd, bad := mqsc.Parse("DISPLAY QLOCAL('" + r.from + "') CURDEPTH")
	if bad != nil {
		return 0, fmt.Errorf("depth of %s: %w", r.from, bad)
	}
	res, err := r.conn.Command(ctx, cmd)
	if err != nil {
		return 0, err
	}
	for _, resp := range res.Responses {
		for _, f := range resp.Fields {
			if f.Key == "CURDEPTH" && len(f.Values) == 1 {
				return strconv.Atoi(f.Values[0])
			}
		}
	}
	return 0, fmt.Errorf("depth of %s: the queue manager does not report it", r.from)
}
