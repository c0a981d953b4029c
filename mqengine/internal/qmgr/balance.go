package qmgr

import (
	"slices"

	"github.com/situationd/situationd/mqengine/workload"
)

// maxQueueTurns bounds the pairs of queue and channel that a balance remembers.
const maxQueueTurns = 1 << 16

// balance has the counters of the workload algorithm. IBM MQ counts by channel, so a sender that alternates between
// two queues can reach only one instance of each. With Config.BalanceByQueue, each queue has its own counters too.
type balance struct {
	channels *workload.Counters
	queues   map[queueRoute]queueTurn // nil without BalanceByQueue
	// round is the number of resets. It spares a reset the walk through all queues.
	round uint64
}

// queueRoute is a queue, as its senders name it, and one channel to an instance.
type queueRoute struct{ queue, cluster, channel string }

// queueTurn has the Factor and Seq of a candidate for one queue. The factor is valid only in its round.
type queueTurn struct {
	factor     int64
	seq, round uint64
}

func newBalance(byQueue bool) balance {
	b := balance{channels: workload.NewCounters()}
	if byQueue {
		b.queues = map[queueRoute]queueTurn{}
	}
	return b
}

// fill sets the Factor and Seq of the candidates. A new queue begins at the least recently used channel.
func (b *balance) fill(queue string, req *workload.Request, cands []workload.Candidate) {
	for i := range cands {
		b.channels.Fill(&cands[i])
	}
	if b.queues == nil {
		return
	}
	isNew := !slices.ContainsFunc(cands, func(c workload.Candidate) bool {
		_, isKnown := b.turnOf(queueRoute{queue, c.Cluster, c.Channel})
		return isKnown
	})
	limitsChannels := req.MRUC > 0 && len(cands) > req.MRUC // CLWLMRUC needs the order in which the channels were used
	for i := range cands {
		c := &cands[i]
		turn, _ := b.turnOf(queueRoute{queue, c.Cluster, c.Channel})
		c.Factor = turn.factor
		if !isNew && !limitsChannels {
			c.Seq = turn.seq
		}
	}
}

func (b *balance) turnOf(route queueRoute) (queueTurn, bool) {
	turn, isKnown := b.queues[route]
	if turn.round != b.round {
		turn.factor = 0
	}
	return turn, isKnown
}

// count records a message for the winner. A queue with a single candidate needs no counters of its own.
func (b *balance) count(queue string, winner *workload.Candidate, candidates int) {
	if b.queues == nil || candidates == 1 {
		b.channels.Bump(winner)
		return
	}
	before, after := *winner, *winner
	b.channels.Fill(&before)
	b.channels.Bump(winner)
	b.channels.Fill(&after)
	route := queueRoute{queue, winner.Cluster, winner.Channel}
	turn, _ := b.turnOf(route)
	step := after.Factor - before.Factor
	b.setTurn(route, queueTurn{factor: turn.factor + step, seq: after.Seq, round: b.round})
}

// keepUp raises the factor of a late candidate to that of the winner. Otherwise it would get every message after its
// return until it had caught up. A reset would upset the weights of all other queues, once for each late batch.
func (b *balance) keepUp(queue string, late, winner *workload.Candidate) {
	if b.queues == nil {
		b.channels.Raise(late, winner.Factor)
		return
	}
	route := queueRoute{queue, late.Cluster, late.Channel}
	b.setTurn(route, queueTurn{factor: winner.Factor, seq: b.queues[route].seq, round: b.round})
}

func (b *balance) setTurn(route queueRoute, turn queueTurn) {
	if len(b.queues) >= maxQueueTurns {
		if _, isKnown := b.queues[route]; !isKnown {
			clear(b.queues) // costs each queue at most one round of its instances
		}
	}
	b.queues[route] = turn
}

// reset sets all factors to zero, and keeps the order of last use.
func (b *balance) reset() {
	b.channels.Reset()
	b.round++
}
