package gameday

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/protection"
)

// fixedShapes are the seeds that are played without -days. They have a cluster's only instance, a namesake on the embedded
// engine and on IBM MQ, a broken alias, and a second receiver of a higher rank.
var fixedShapes = []uint64{43, 31, 47, 57, 259}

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

// warns reports whether the daemon of a queue manager had a finding before the outage.
func (r *shapeResult) warns(qmgr string, code protection.Code) bool {
	return slices.ContainsFunc(r.verdicts[qmgr].Gaps, func(g httpapi.Gap) bool { return g.Reason == string(code) })
}

func (s *shape) host(name string) *shapeMember {
	if i := slices.IndexFunc(s.hosts, func(m shapeMember) bool { return m.name == name }); i >= 0 {
		return &s.hosts[i]
	}
	return nil
}

// newHarms describes the failed puts and dead letters of a sender that it does not have in that phase without situationd.
func (s *shape) newHarms(with *shapeResult, without func() *shapeResult) (harms []string) {
	for _, j := range with.journeys {
		isLocal := j.from == s.hosts[0].name
		switch {
		case j.phase == warmingUp:
		case j.failure != nil && isLocal && with.warns(j.from, protection.LocalPuts):
		case j.failure != nil:
			if !without().has(func(k *journey) bool { return k.phase == j.phase && k.from == j.from && k.failure != nil }) {
				harms = append(harms, fmt.Sprintf("%s: a put on %s failed only with situationd: %v", j.phase, j.from, j.failure))
			}
		case j.isDead:
			if !without().has(func(k *journey) bool { return k.phase == j.phase && k.isDead && k.endsAt == j.endsAt }) {
				harms = append(harms, fmt.Sprintf("%s: a message from %s became a dead letter on %s only with situationd", j.phase, j.from, j.endsAt))
			}
		}
	}
	return harms
}

// strayMoves describes the messages that waited for the dead reader, and ended in the wrong place.
func (s *shape) strayMoves(r *shapeResult) (harms []string) {
	for _, j := range r.journeys {
		switch {
		case !j.waited:
		case j.isDead:
			harms = append(harms, "a waiting message became a dead letter on "+j.endsAt)
		case j.endsAt == "":
			harms = append(harms, "a waiting message was never read")
		case s.isNamesake(s.host(j.endsAt)):
			harms = append(harms, "a waiting message was moved to the namesake on "+j.endsAt)
		}
	}
	return harms
}

// lateMessages describes the waiting messages that were late, although the rule was said to work as written.
func (s *shape) lateMessages(r *shapeResult) (harms []string) {
	state := protection.State(r.verdicts[s.hosts[0].name].State)
	if state != protection.Protected && state != protection.Partly {
		return nil
	}
	if r.has(func(j *journey) bool { return j.phase == readerless && j.waited && j.readTime > shapeMaxWait }) {
		harms = append(harms, "a waiting message was late, although the queue was "+state.Phrase())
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
	if slices.ContainsFunc(named, s.mayForward) {
		return nil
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
			if j.phase == probing && j.from == sender.name && j.failure == nil && !slices.Contains(named, arrivesAt) {
				harms = append(harms, fmt.Sprintf("a new message from %s arrived on %q, but the status has %+v", j.from, arrivesAt, r.flow))
			}
		}
	}
	return harms
}

// mayForward reports whether a host may pass arriving messages on, for a reason that the cluster does not show to the first
// host. Either its alias has no queue, or it is outranked in a cluster that the first host has not joined.
func (s *shape) mayForward(name string) bool {
	first, h := &s.hosts[0], s.host(name)
	hasUnusualRank := func(m shapeMember) bool { return m.rank != h.rank || (m.second != nil && m.second.rank > 0) }
	seesMore := len(h.memberOf) > len(first.memberOf)
	return h.base == baseMissing || (seesMore && slices.ContainsFunc(s.hosts, hasUnusualRank))
}
