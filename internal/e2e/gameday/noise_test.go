package gameday

import (
	"fmt"
	"math/rand/v2"
	"time"
)

const (
	// longestBadRun is the largest number of bad messages in a row that counts as noise.
	longestBadRun = 9
	// noisyLead is the healthy traffic before the reader dies, and noisyOutage the traffic after that.
	noisyLead, noisyOutage = time.Minute, 3 * time.Minute
)

// disturbance is an ordinary event beside a dead reader.
type disturbance string

const (
	fillsNeighbor  disturbance = "another queue is full for three seconds"
	addressesQMgr  disturbance = "three messages name the queue manager"
	replacesQueue  disturbance = "a deployment with REPLACE"
	replacesAll    disturbance = "a deployment with REPLACE on all"
	altersQueue    disturbance = "a deployment with ALTER"
	restartsWatch  disturbance = "the daemon restarts"
	noSingleTarget             = -1
)

// noiseEvent is a disturbance on one host. Its time counts from the death of the reader.
type noiseEvent struct {
	kind disturbance
	host int
	at   time.Duration
}

// badMessages describes the messages that every reader passes to its backout queue.
type badMessages struct {
	oneIn int // of all messages; 0 means none
	inRow int
	host  int // a local program puts them all there, or noSingleTarget
}

// noisyShape is a shape in which only the first reader dies. The others are healthy, and each can take twice the whole load.
type noisyShape struct {
	*shape
	rule               *contender
	perSecond, threads int
	backlog            int // the messages that wait when the reader dies
	bad                badMessages
	events             []noiseEvent
}

func drawNoisyShape(seed uint64) *noisyShape {
	r := rand.New(rand.NewPCG(seed, 149))
	n := &noisyShape{rule: pick(r, asProtect, asProtect, togglePut, toggleRank)}
	n.drawClusters(r)
	n.perSecond, n.threads = pick(r, 1, 4, 10), pick(r, 1, 1, 8)
	n.backlog = pick(r, 0, 5, 20) * n.perSecond
	n.nonpersistentInFour = pick(r, 0, 0, 1, 4)
	n.bad = badMessages{oneIn: pick(r, 0, 10, 10, 21), inRow: pick(r, 1, 1, 4, longestBadRun), host: pick(r, noSingleTarget, noSingleTarget, 0, 1)}
	for range r.IntN(4) {
		n.events = append(n.events, n.drawEvent(r))
	}
	return n
}

// drawClusters draws the members. Their queues have MQ's defaults, apart from what the rule asks the site to set.
func (n *noisyShape) drawClusters(r *rand.Rand) {
	chance := func(percent int) bool { return r.IntN(100) < percent }
	n.shape = &shape{isEmbedded: chance(50), hasLocalSender: chance(25), senders: []shapeMember{{name: "FR1", memberOf: onlyC1}}}
	n.risks = risks{retriesPuts: true, hasBackout: true, lacksDeadQ: chance(40), isBound: n.rule == asProtect && chance(50)}
	host := shapeMember{memberOf: onlyC1, sharedIn: onlyC1, rank: n.rule.rank}
	if chance(40) {
		n.senders = append(n.senders, shapeMember{name: "FR2", memberOf: onlyC2})
		host.memberOf, host.sharedIn = bothClusters, bothClusters
	}
	if n.rule == asProtect && chance(25) {
		host.base = baseEnabled
	}
	for i := range pick(r, 2, 2, 3) {
		host.name = fmt.Sprint("QM", i+2)
		n.hosts = append(n.hosts, host)
	}
	if chance(25) { // the others are reserves
		n.hosts[0].priority = 7
	}
}

func (n *noisyShape) drawEvent(r *rand.Rand) noiseEvent {
	e := noiseEvent{
		kind: pick(r, fillsNeighbor, fillsNeighbor, addressesQMgr, replacesQueue, replacesAll, altersQueue, restartsWatch, restartsWatch),
		host: pick(r, 0, 0, 1),
		at:   time.Duration(r.IntN(80_000)-20_000) * time.Millisecond,
	}
	if e.kind == restartsWatch {
		e.host = 1
	}
	return e
}

// undoesLowering reports whether a deployment sets the attributes of the first instance during its outage.
func (e noiseEvent) undoesLowering() bool {
	hitsFirst := e.kind == replacesAll || e.host == 0 && (e.kind == replacesQueue || e.kind == altersQueue)
	return hitsFirst && e.at > 0
}

// workTime is the time that a thread needs for a good message.
func (n *noisyShape) workTime() time.Duration {
	return time.Duration(n.threads) * time.Second / time.Duration(2*n.perSecond)
}

// isBad reports whether the message with a number is bad. The first ones are.
func (b badMessages) isBad(number int) bool {
	return b.oneIn > 0 && number%(b.oneIn*b.inRow) < b.inRow
}

func (n *noisyShape) String() string {
	text := fmt.Sprintf("%s; embedded %v, local sender %v, %d a second, %d threads, backlog %d, %d in 4 nonpersistent, bad %+v\n%+v\n%+v",
		n.rule.name, n.isEmbedded, n.hasLocalSender, n.perSecond, n.threads, n.backlog, n.nonpersistentInFour, n.bad, n.risks, n.events)
	for _, h := range n.hosts {
		text += fmt.Sprintf("\n%+v", h)
	}
	return text
}
