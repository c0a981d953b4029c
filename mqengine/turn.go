package mqengine

import (
	"fmt"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/internal/samples"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/store"
)

// turnsMax is the maximum number of turns in flight. The committer writes all waiting turns as one batch, so
// there are at most two batches: one being written and one accumulating. With few turns, events that arrive
// during a sync would miss the next sync. With sixteen clients, a sync covers 7 puts if turnsMax is 16, and 5
// if it is 3.
const turnsMax = 16

// turn holds the effects of one round of the actor. It includes all data that its release needs, so the release
// never touches the actor's state.
type turn struct {
	number uint64
	fx     qmgr.Effects
	bodies [][]byte   // per reply
	frames []outFrame // encoded
	rows   []*samples.Row
	old    []*samples.Row
	after  []func()
	fault  error // the turn failed; none of its effects may be applied
	// written is the total size of the bodies that the turn stores.
	written int
	done    func(error) // created once, so that submitting a turn does not allocate
}

type outFrame struct {
	link qmgr.LinkID
	data []byte
	asks bool // the partner must answer at once
}

func (t *turn) reset() {
	t.fx.Reset()
	clear(t.bodies)
	clear(t.frames)
	clear(t.rows)
	clear(t.old)
	clear(t.after)
	t.fault, t.written = nil, 0
	t.bodies = t.bodies[:0]
	t.frames = t.frames[:0]
	t.rows = t.rows[:0]
	t.old = t.old[:0]
	t.after = t.after[:0]
}

// finish detaches the turn from the actor's state. It resolves the body references in the unit, the replies and
// the frames to bytes, and takes a snapshot of each touched queue.
func (t *turn) finish(m *qmgr.Machine, bodies *bodyTable) error {
	for _, c := range t.fx.Copies {
		if err := bodies.copyPart(c); err != nil {
			return err
		}
	}
	for i := range t.fx.Unit.Ops {
		op := &t.fx.Unit.Ops[i]
		if op.Kind == store.OpSetBody {
			var err error
			if op.Value, err = bodies.write(op.Body, t.number); err != nil {
				return err
			}
			t.written += len(op.Value)
		}
	}
	for i := range t.fx.Replies {
		data, err := replyBody(&t.fx.Replies[i], bodies)
		if err != nil {
			return err
		}
		t.bodies = append(t.bodies, data)
	}
	for i := range t.fx.Frames {
		if err := t.encode(&t.fx.Frames[i], bodies); err != nil {
			return err
		}
	}
	for i := range t.fx.Unit.Ops {
		if op := &t.fx.Unit.Ops[i]; op.Kind == store.OpDeleteBody {
			bodies.drop(op.Body)
		}
	}
	for _, id := range t.fx.Drop {
		bodies.drop(id)
	}
	t.touch(m)
	bodies.trim()
	return nil
}

// replyBody returns the body for an MQGET reply, truncated to the getter's buffer.
func replyBody(rep *qmgr.Reply, bodies *bodyTable) ([]byte, error) {
	res, ok := rep.Result.(*api.GetResult)
	if !ok || res == nil {
		return nil, nil
	}
	data, err := res.Whole(func(ref qmgr.BodyRef) ([]byte, error) { return bodies.bytes(ref.ID) })
	if err != nil {
		return nil, fmt.Errorf("answer an MQGET: %w", err)
	}
	return data, nil
}

func (t *turn) encode(out *qmgr.FrameOut, bodies *bodyTable) error {
	var failed error
	data := channel.AppendFrame(nil, out.Frame, func(ref channel.BodyRef) []byte {
		b, err := bodies.bytes(ref.ID)
		if err != nil && failed == nil {
			failed = err
		}
		return b
	})
	if failed != nil {
		return fmt.Errorf("send a batch: %w", failed)
	}
	asks := out.Frame.Kind == channel.FrameHello || out.Frame.Kind == channel.FrameHeartbeat
	t.frames = append(t.frames, outFrame{out.Link, data, asks})
	return nil
}

// touch adds a row for each queue whose status changed.
func (t *turn) touch(m *qmgr.Machine) {
	t.rows = samples.AppendTouched(t.rows, m, t.fx.Touched)
	for range t.rows {
		t.old = append(t.old, nil)
	}
}

// failedReply returns the reply for a call whose turn could not be made durable.
func failedReply(tag uint64, err error) local.Reply {
	return local.Reply{
		Tag: tag, CompCode: mqi.MQCC_FAILED, Reason: mqi.MQRC_UNEXPECTED_ERROR,
		Detail: "the queue manager ends: " + err.Error(),
	}
}
