package gameday

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/protection/rating"
)

// fixedShapes are the seeds that are played without -days. They have a cluster's only instance, a namesake on the embedded
// engine and on IBM MQ, a broken alias, and a second receiver of a higher rank. The others have a bound sender, an addressing
// one, a gateway, a failing reader, a silent daemon, a flood under each kind of rule, and a gateway beside a broken alias.
// The last has a failing reader under a formula, which only the probes find.
var fixedShapes = []uint64{43, 31, 47, 57, 259, 80, 137, 34, 62, 221, 191, 234, 412654441, 111}

// shapeMaxWait is the max_wait of the built-in rule of a shape. A formula must meet it too.
const shapeMaxWait = 30 * time.Second

// A reader dies in a random shape of clusters. If a put fails or a dead letter arises, the same shape is played without situationd.
func TestNeverWorse_Shapes(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, seed := range seedsOrFixed(t, fixedShapes) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			s := drawShape(seed)
			t.Logf("%v\nSITUATIOND_SEED=%d go test ./internal/e2e/gameday -run TestNeverWorse_Shapes -days=1 -log", s, seed)
			with := s.play(t, asProtect)
			without := sync.OnceValue(func() *shapeResult { return s.play(t, noWatchdog) })
			harms := slices.Concat(s.newHarms(with, without), s.strayMoves(with), s.lateMessages(with), s.wrongStatus(with), with.changed)
			slices.Sort(harms)
			for _, harm := range slices.Compact(harms) {
				t.Error(harm)
			}
		})
	}
}

func (r *shapeResult) has(match func(*journey) bool) bool {
	return slices.ContainsFunc(r.journeys, func(j journey) bool { return match(&j) })
}

func (s *shape) host(name string) *shapeMember {
	if i := slices.IndexFunc(s.hosts, func(m shapeMember) bool { return m.name == name }); i >= 0 {
		return &s.hosts[i]
	}
	return nil
}

// isUnforeseeable reports whether the harm to a message is one that no daemon can see in time under the lever put.
func (s *shape) isUnforeseeable(j *journey) bool {
	return s.lever == "put" && j.route == binds && s.isLocalRoute
}

// harm describes the fate of a message that no reader has got, or returns "".
func (s *shape) harm(j *journey) string {
	switch h := s.host(j.endsAt); {
	case j.failure != nil:
		return fmt.Sprintf("a put on %s failed", j.from)
	case j.isDead && h != nil && h.base == baseMissing: // such aliases pass a message to each other
		return "a message became a dead letter behind an alias without a queue"
	case j.isDead:
		return "a message became a dead letter on " + j.endsAt
	case j.endsAt == "" && !j.isOnItsWay:
		return "a message was lost"
	}
	return ""
}

// newHarms describes the failed puts, dead letters and lost messages that a phase does not have without situationd.
func (s *shape) newHarms(with *shapeResult, without func() *shapeResult) (harms []string) {
	type fate struct {
		phase phase
		harm  string
	}
	isJudged := map[fate]bool{}
	for i := range with.journeys {
		j := &with.journeys[i]
		f := fate{j.phase, s.harm(j)}
		if f.harm == "" || j.phase == warmingUp || isJudged[f] || s.isUnforeseeable(j) {
			continue
		}
		isJudged[f] = true
		if !without().has(func(k *journey) bool { return f == fate{k.phase, s.harm(k)} }) {
			harms = append(harms, fmt.Sprintf("%s: %s only with situationd: %+v", j.phase, f.harm, *j))
		}
	}
	return harms
}

// maxSetAside limits the moved messages that a failing reader gets: probes of 10 and 40 for each of three verdicts.
const maxSetAside = 150

// strayMoves describes the messages that waited for the dead reader, and ended in the wrong place.
func (s *shape) strayMoves(r *shapeResult) (harms []string) {
	setAside := 0
	for i := range r.journeys {
		j := &r.journeys[i]
		switch h := s.host(j.endsAt); {
		case !j.waited:
		case j.isDead:
			harms = append(harms, "a waiting message became a dead letter on "+j.endsAt)
		case j.endsAt == "":
			harms = append(harms, "a waiting message was never read")
		case h != nil && s.isNamesake(h) && s.trouble != allBlock: // then its next instance moves it again
			harms = append(harms, "a waiting message was moved to the namesake on "+j.endsAt)
		case j.isSetAside:
			setAside++
		}
	}
	if setAside > maxSetAside {
		harms = append(harms, fmt.Sprintf("%d waiting messages were moved to a failing reader", setAside))
	}
	return harms
}

// lateMessages describes the waiting messages that were late, although the rule was said to work as written.
func (s *shape) lateMessages(r *shapeResult) (harms []string) {
	state := r.verdicts[s.hosts[0].name].State
	if state != rating.Protected && state != rating.Partly {
		return nil
	}
	endsPut := s.lever == "put" && (s.route == binds || s.route == addresses)
	mayComeBack := !s.isEmbedded && s.hosts[1].base == baseElsewhere && s.hosts[1].priority < s.hosts[0].priority // until the gateway learns of the lowering
	if s.isBound || endsPut || mayComeBack || s.trouble != noTrouble {
		return nil
	}
	mayMove := func(j *journey) bool { return j.route != binds && j.route != addresses }
	if r.has(func(j *journey) bool {
		return j.phase == readerless && mayMove(j) && j.waited && j.readTime > shapeMaxWait
	}) {
		harms = append(harms, "a waiting message was late, although the queue was "+string(state))
	}
	return harms
}

// wrongStatus compares the destinations in the status with those of the senders that know the first instance. A sender in
// both clusters counts only if the first host is in both too, because the daemon cannot see another cluster.
func (s *shape) wrongStatus(r *shapeResult) (harms []string) {
	first := &s.hosts[0]
	if !r.flow.Determined {
		return []string{"the status does not know where new messages go"}
	}
	named := slices.Concat(r.flow.To, r.flow.Unsure, r.flow.Namesakes)
	if s.isBound && r.flow.Bound { // the status has that caveat
		named = append(named, first.name)
	}
	mayEndLowering := s.trouble == secondFails // the probing messages can complete a verdict
	if mayEndLowering || slices.ContainsFunc(named, s.mayForward) {
		return nil
	}
	isByAlias := func(j *journey) bool { return j.phase == probing && j.route == usesAlias && j.waited }
	if r.has(isByAlias) && !slices.Contains(named, first.name) && !slices.Contains(r.flow.Bypasses, shapeAlias) {
		harms = append(harms, fmt.Sprintf("new messages for the alias arrived on %s, but the status has %+v", first.name, r.flow))
	}
	for i := range s.senders {
		sender := &s.senders[i]
		if !overlap(sender.memberOf, first.sharedIn) || len(sender.memberOf) > len(first.memberOf) {
			continue
		}
		for _, j := range r.journeys {
			arrivesAt := j.endsAt
			if j.waited {
				arrivesAt = first.name
			}
			if j.phase == probing && j.from == sender.name && j.route == reopens && j.failure == nil && !slices.Contains(named, arrivesAt) {
				harms = append(harms, fmt.Sprintf("a new message from %s arrived on %q, but the status has %+v", j.from, arrivesAt, r.flow))
			}
		}
	}
	return harms
}

// mayForward reports whether a host may pass arriving messages on, for a reason that the cluster does not show to the first
// host. Either its alias has no local queue, or it is outranked in a cluster that the first host has not joined.
func (s *shape) mayForward(name string) bool {
	first, h := &s.hosts[0], s.host(name)
	hasUnusualRank := func(m shapeMember) bool { return m.rank != h.rank || (m.second != nil && m.second.rank > 0) }
	seesMore := len(h.memberOf) > len(first.memberOf)
	return !h.hasQueue() || (seesMore && slices.ContainsFunc(s.hosts, hasUnusualRank))
}
