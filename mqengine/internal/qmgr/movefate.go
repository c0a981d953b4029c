package qmgr

import (
	"maps"
	"slices"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// movedFrom records the source of a moved message until another queue has accepted it. If the new queue
// refuses the message, it returns to the source, where it was safe, instead of becoming a dead letter.
type movedFrom struct {
	run   uint64 // MoveReq.Run
	qmgr  string
	queue string
	back  mqi.Reason // why the message is being sent back; MQRC_NONE on the way out
}

// Limits on the state kept about redistributions.
const (
	maxMoveRuns = 1000
	maxMoveBack = 1000 // keys of returned messages, per run
)

// moveRuns holds the outcome counters of recent redistributions. order lists their ids, oldest first.
type moveRuns struct {
	byID  map[uint64]*api.MoveFate
	order []uint64
}

// of returns the counters of a run, or nil if it is not tracked. With create it starts tracking the run.
func (r *moveRuns) of(run uint64, create bool) *api.MoveFate {
	if f := r.byID[run]; f != nil || run == 0 || !create {
		return f
	}
	if len(r.order) >= maxMoveRuns {
		delete(r.byID, r.order[0])
		r.order = append(r.order[:0], r.order[1:]...)
	}
	if r.byID == nil {
		r.byID = map[uint64]*api.MoveFate{}
	}
	f := &api.MoveFate{To: map[string]int{}, Why: map[string]int{}}
	r.byID[run] = f
	r.order = append(r.order, run)
	return f
}

// report returns a copy of a run's counters, because other goroutines read the reply while they change.
func (r *moveRuns) report(run uint64) *api.MoveFate {
	f := r.of(run, false)
	if f == nil {
		return nil
	}
	out := *f
	out.To = map[string]int{}
	out.Why = map[string]int{}
	out.Back = slices.Clone(f.Back)
	maps.Copy(out.To, f.To)
	maps.Copy(out.Why, f.Why)
	return &out
}

// moveFate returns the counters of the run that moved msg, or nil if this queue manager does not track it.
func (qs *queues) moveFate(msg *message) *api.MoveFate {
	if msg.moved == nil || msg.moved.qmgr != qs.catalog.name {
		return nil
	}
	return qs.moves.of(msg.moved.run, false)
}

// countMovedRemoved counts a moved message that expired on a transmission queue or was removed from it.
func (qs *queues) countMovedRemoved(msg *message) {
	if f := qs.moveFate(msg); f != nil {
		f.Transit--
		f.Expired++
	}
}

// leastLimit returns the smaller of two limits, where 0 means no limit.
func leastLimit(a, b int) int {
	if a == 0 || (b > 0 && b < a) {
		return b
	}
	return a
}

// moveRoom tracks the remaining capacity of the target instances during one unit of a redistribution.
type moveRoom struct {
	left     map[string]*api.MoveRoom // remaining capacity by QMID
	full     bool                     // an instance was skipped because it is full
	oversize api.Oversize             // has the highest limit for which an instance was skipped
}

func newMoveRoom(rooms []api.MoveRoom) *moveRoom {
	r := &moveRoom{left: make(map[string]*api.MoveRoom, len(rooms))}
	for _, x := range rooms {
		r.left[x.QMID] = &x
	}
	return r
}

// takes reports whether an instance has room for a group of messages. length is the size of the longest
// one, and limit is that of the way to the instance.
func (r *moveRoom) takes(qmid string, messages, length int, limit api.LengthLimit) bool {
	x := r.left[qmid]
	switch {
	case !limit.Fits(length):
		if limit.MaxMsgL > r.oversize.Limit.MaxMsgL {
			r.oversize = api.Oversize{Length: length, Limit: limit}
		}
	case x != nil && x.Messages < messages:
		r.full = true
	default:
		return true
	}
	return false
}

// took subtracts planned messages from an instance's capacity.
func (r *moveRoom) took(qmid string, messages int) {
	if x := r.left[qmid]; x != nil {
		x.Messages -= messages
	}
}
