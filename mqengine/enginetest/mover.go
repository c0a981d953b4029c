package enginetest

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// mover moves messages away while its instance is put-inhibited, as the daemon does.
type mover struct {
	queue string // source queue of the latest move
}

func (v *mover) connected(a *app) { v.next(a) }
func (*mover) died(*app)          {}

func (v *mover) unsent(a *app, ans answer) { a.s.ledger.took(place{a.n, v.queue}, ans.Result) }

func (v *mover) next(a *app) {
	if a.s.faultsOff {
		return
	}
	a.later(a.s.between(0, 2*a.s.cfg.moveEvery), func() { v.tryMove(a) })
}

// tryMove picks a queue and moves its messages if the local instance is put-inhibited.
func (v *mover) tryMove(a *app) {
	queue := pick(a.s.rng, a.s.queues...).name
	a.call(api.InstancesReq{Queues: []string{queue}}, func(ans answer) {
		res := ans.Result.(*api.InstancesResult)
		for _, in := range res.Instances {
			if in.Local && !in.Put {
				v.move(a, api.MoveReq{From: queue, To: queue, Max: 1 + a.s.rng.IntN(50), Group: a.s.rng.IntN(100)})
				return
			}
		}
		v.next(a)
	})
}

func (v *mover) move(a *app, req api.MoveReq) {
	v.queue = req.From
	a.call(req, func(ans answer) {
		res, ok := ans.Result.(*api.MoveResult)
		if ans.CompCode == mqi.MQCC_FAILED || !ok {
			a.s.printf("%s at %s: move: %v", a.name, a.n.name, ans.Reason)
			v.next(a)
			return
		}
		a.s.counts.Moves += len(res.Moved)
		a.s.ledger.moved(res.Moved)
		a.s.ledger.took(place{a.n, v.queue}, res)
		a.s.printf("%s at %s moved %d, stopped %q %v", a.name, a.n.name, len(res.Moved), res.Stopped, res.Reason)
		if !res.More || res.Stopped != "" || a.s.faultsOff {
			v.next(a)
			return
		}
		req.After, req.Until = res.Next, res.Horizon
		v.move(a, req)
	})
}
