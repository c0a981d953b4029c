package redistribute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
)

// message is one message of the fake cluster.
type message struct {
	id        int
	seq       uint64
	addressed bool
	bound     bool
	poison    bool
	group     int  // 0 if the message is in no group
	taken     bool // an application has got it under syncpoint
	expired   bool
}

func keyOf(id int) Key {
	var k Key
	copy(k.MsgID[:], fmt.Sprintf("M%08d", id))
	k.PutDateTime = int64(id)
	return k
}

// fakeQueue simulates a queue on QM2 with a second instance on QM3, which may send messages back. It can inject
// faults, and it counts units and moves so that tests can detect duplicates.
type fakeQueue struct {
	mu          sync.Mutex
	here        []*message
	there       []int
	seq         uint64
	readers     int
	ready       int
	unknown     bool
	useQ        string
	defBind     string
	shown       bool
	inFlight    int
	scan        int // maximum number of messages that a unit examines; 0 for all
	gone        int // number of expired messages removed
	returned    int // number of messages that the target refused and returned
	getDisabled bool
	noHorizon   bool   // Look reports no horizon
	stopped     string // if set, every unit stops with this reason

	units, activeUnits, peakUnits int
	moves                         map[int]int // number of moves by message id
	// sendsBack returns every moved message at once, like an instance without a reader whose own daemon
	// also redistributes.
	sendsBack bool
	// before is called with the lock held at the start of unit n.
	before func(n int)
	// fault returns the error for unit n. If after is true, the unit commits before it fails.
	fault func(n int) (err error, after bool)
	// lookFault returns the error for call n of Look. If withFate is true, Look still returns the Fate.
	lookFault func(n int) (withFate bool, err error)
	looks     int
	dry       int
	remote    *remoteInstance // if nil, moved messages arrive at once and are not tracked
}

// remoteInstance is the other instance and the channel to it. Messages are in transit for a while, and the
// instance may refuse them.
type remoteInstance struct {
	room   int // capacity in messages
	pace   int // messages delivered per Look; 0 if the member is down
	dead   int // how many of the refused messages become dead letters
	moving []int
	lost   []int // dead letters
	fate   Fate
}

// land delivers some of the messages in transit. The caller holds the lock.
func (q *fakeQueue) land() {
	a := q.remote
	for range min(a.pace, len(a.moving)) {
		id := a.moving[0]
		a.moving = a.moving[1:]
		a.fate.Transit--
		switch {
		case len(q.there) < a.room:
			q.there = append(q.there, id)
			a.fate.Arrived++
			a.fate.To["QM3"]++
		case a.dead > 0:
			a.dead--
			a.lost = append(a.lost, id)
			a.fate.Dead++
			a.fate.Why["FULL"]++
		default:
			q.moves[id]--
			q.put(id)
			q.returned++
			a.fate.Refused++
			a.fate.Why["FULL"]++
			a.fate.Back = append(a.fate.Back, keyOf(id))
		}
	}
}

func (q *fakeQueue) fate() *Fate {
	if q.remote == nil || q.remote.fate.settled()+q.remote.fate.Transit == 0 {
		return nil
	}
	f := q.remote.fate
	return &f
}

func newFakeQueue(n int) *fakeQueue {
	q := &fakeQueue{ready: 1, useQ: "ANY", defBind: "NOTFIXED", shown: true, inFlight: 1, moves: map[int]int{}}
	for i := range n {
		q.put(i)
	}
	return q
}

func (q *fakeQueue) put(id int) *message {
	q.seq++
	m := &message{id: id, seq: q.seq}
	q.here = append(q.here, m)
	return m
}

func (q *fakeQueue) InFlight() int { return q.inFlight }

func (q *fakeQueue) Look(context.Context) (State, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.looks++
	if q.lookFault != nil {
		if withFate, err := q.lookFault(q.looks); err != nil && !withFate {
			return State{}, err
		} else if err != nil {
			q.land()
			return State{Fate: q.fate()}, err
		}
	}
	if q.remote != nil {
		q.land()
	}
	s := State{
		Fate: q.fate(), Follows: q.remote != nil,
		Readers: q.readers, Ready: q.ready, ReadyKnown: !q.unknown, UseQ: q.useQ,
		DefBind: q.defBind, BindShown: q.shown, Horizon: q.seq, Arrived: q.seq - uint64(q.returned), Expired: uint64(q.gone),
	}
	s.GetDisabled = q.getDisabled
	if q.noHorizon {
		s.Horizon = 0
	}
	for _, m := range q.here {
		if m.taken {
			s.Uncommitted++
		} else {
			s.Depth++
		}
	}
	return s, nil
}

func (q *fakeQueue) MoveUnit(_ context.Context, u Unit) (Result, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.units++
	n := q.units
	q.activeUnits++
	q.peakUnits = max(q.peakUnits, q.activeUnits)
	defer func() { q.activeUnits-- }()
	if q.before != nil {
		q.before(n)
	}
	var fault error
	after := false
	if q.fault != nil {
		fault, after = q.fault(n)
	}
	if fault != nil && !after {
		return Result{}, fault
	}
	res := q.unit(u)
	if u.DryRun {
		q.dry++
		return res, nil
	}
	q.commit(res)
	res.Fate = q.fate()
	if fault != nil {
		return Result{}, fault // in doubt: the unit committed, but its answer is lost
	}
	return res, nil
}

// unit selects the messages that a unit of work moves.
func (q *fakeQueue) unit(u Unit) Result {
	res := Result{Horizon: q.seq, Next: u.After, Stopped: q.stopped, Reader: q.stopped == readerIsBack}
	if q.stopped != "" {
		return res
	}
	if u.Until != 0 {
		res.Horizon = u.Until
	}
	skip := map[Key]bool{}
	for _, k := range u.Skip {
		skip[k] = true
	}
	looked := 0
	selected := map[*message]bool{} // messages already selected as part of a group
	for _, m := range slices.Clone(q.here) {
		if m.seq <= u.After.Seq || m.seq > res.Horizon {
			continue
		}
		if looked++; q.scan > 0 && looked > q.scan {
			res.More = true
			break
		}
		if m.taken || m.expired || selected[m] {
			res.Next = Cursor{Seq: m.seq, Valid: true}
			if m.expired && !u.DryRun {
				q.here = slices.DeleteFunc(q.here, func(x *message) bool { return x == m })
				q.gone++
			}
			continue
		}
		if len(res.Moved) >= u.Max {
			res.More = true
			break
		}
		var whole []*message
		if why := skipCounter(m, u, skip, &res.Skipped); why != nil {
			*why++
		} else if whole = q.wholeGroup(m, u, skip, res.Horizon); whole == nil {
			res.Skipped.Grouped++
		}
		if len(res.Moved) > 0 && len(res.Moved)+len(whole) > u.Max {
			res.More = true // the group moves in the next unit
			break
		}
		res.Next = Cursor{Seq: m.seq, Valid: true}
		for _, m := range whole {
			selected[m] = true
			res.Moved = append(res.Moved, Sent{Key: keyOf(m.id), QMgr: "QM3"})
		}
	}
	return res
}

// skipCounter returns the counter for the reason why m must stay, or nil if m may move.
func skipCounter(m *message, u Unit, skip map[Key]bool, n *Skipped) *int {
	switch {
	case skip[keyOf(m.id)]:
		return &n.Returned
	case m.addressed:
		return &n.Addressed
	case m.bound && !u.EvenIfBound:
		return &n.Bound
	case m.poison:
		return &n.Poison
	}
	return nil
}

// wholeGroup returns all messages of met's group, wherever they are in the queue. It returns nil if one of
// them must stay or the group is too large, and an empty slice if a dry run has already listed them.
func (q *fakeQueue) wholeGroup(met *message, u Unit, skip map[Key]bool, horizon uint64) []*message {
	if met.group == 0 {
		return []*message{met}
	}
	var list []*message
	for _, m := range q.here {
		if m.group != met.group {
			continue
		}
		if m.taken || m.expired || m.seq > horizon || skipCounter(m, u, skip, &Skipped{}) != nil {
			return nil
		}
		list = append(list, m)
	}
	switch {
	case len(list) > max(u.Max, u.Group):
		return nil
	case list[0].seq <= u.After.Seq:
		return []*message{}
	}
	return list
}

func (q *fakeQueue) commit(res Result) {
	gone := map[Key]bool{}
	for _, m := range res.Moved {
		gone[m.Key] = true
	}
	var stay []*message
	var back []int
	for _, m := range q.here {
		if !gone[keyOf(m.id)] {
			stay = append(stay, m)
			continue
		}
		q.moves[m.id]++
		switch {
		case q.remote != nil:
			q.remote.moving = append(q.remote.moving, m.id)
			q.remote.fate.Transit++
		case q.sendsBack:
			back = append(back, m.id)
		default:
			q.there = append(q.there, m.id)
		}
	}
	q.here = stay
	for _, id := range back {
		q.put(id)
	}
}

// total returns the number of messages on both instances.
func (q *fakeQueue) total() int { return len(q.here) + len(q.there) }

// fakeStore is an in-memory ledger store that can outlive a Ledger.
type fakeStore struct {
	entries map[string][]LedgerEntry
	fail    error
}

var errDown = errors.New("MQRC 2009: connection broken")
