package gameday

import (
	"fmt"
	"slices"
)

// target is a requirement that a contender must meet. docs/contributing/gameday.md describes the main ones.
type target string

const (
	noHarm      target = "no harm"
	meanWait    target = "mean wait"
	longestWait target = "longest wait"
	promise     target = "promise"
	noneLate    target = "none late"
	leftAlone   target = "left alone"
	noDamage    target = "no damage"
	nothingLost target = "nothing lost"
	restored    target = "restored"
	quick       target = "quick"
	noFalsePage target = "no false page"
	paged       target = "paged"
	noPage      target = "no page"
	warned      target = "warned"
	truthful    target = "true console"
	oneHop      target = "one hop"
	aim         target = "aim"
	fewExpire   target = "few expire"
)

// targetSet selects the targets that apply to a contender.
type targetSet int

const (
	noTargets targetSet = iota
	putTargets
	priorityTargets
	backlogTargets
)

// miss is a target that a contender has not met.
type miss struct {
	Target  target `json:"target"`
	Figures string `json:"figures"`
	// Tolerated is set if the miss is printed and does not count. Excuse says why.
	Tolerated bool   `json:"tolerated,omitempty"`
	Excuse    string `json:"excuse,omitempty"`
}

func (m *miss) tolerate(excuse string) {
	m.Tolerated = true
	m.Excuse = excuse
}

func (m miss) String() string {
	if m.Tolerated {
		return fmt.Sprintf("%s (%s): %s", m.Target, m.Excuse, m.Figures)
	}
	return fmt.Sprintf("%s: %s", m.Target, m.Figures)
}

// comparison holds the results of a contender and of the baselines: no watchdog, the shared queue, and the AMQSCLM
// model at 10 s. A baseline is nil if it has not played.
type comparison struct {
	own, without, shared, model *result
}

func (c comparison) withoutBackedOut() comparison {
	return comparison{c.own.withoutBackedOut(), c.without.withoutBackedOut(), c.shared.withoutBackedOut(), c.model.withoutBackedOut()}
}

type missList []miss

func (l *missList) addIf(missed bool, t target, format string, args ...any) {
	if missed {
		*l = append(*l, miss{Target: t, Figures: fmt.Sprintf(format, args...)})
	}
}

// misses lists the targets that a contender has not met in an outage.
func (o *outage) misses(who *contender, c comparison) []miss {
	d := who.targets
	if d == noTargets {
		return nil
	}
	if !who.movesBackedOut {
		c = c.withoutBackedOut()
	}
	var out missList
	r := c.own
	if d != putTargets {
		out = o.waitMisses(d, c)
		out.addIf(o.aim > 0 && r.LongestWait > o.aim.Seconds(), aim, "%d late, %.1f s; the aim is %.0f s", r.Late, r.LongestWait, o.aim.Seconds())
		if o.toleratesWaits(who, r) {
			for i := range out {
				out[i].tolerate(isExempt)
			}
		}
		out = append(out, c.damageMisses(who)...)
	}
	if d != putTargets || !o.noWitness {
		out.addIf(o.noneLate && r.Late+r.FailedPuts > 0, noneLate, "%d late, %d failed puts, %d dead letters", r.Late, r.FailedPuts, r.DeadLetters)
		out.addIf(o.nothingMoves && !who.early && r.Moved > 0, leftAlone, "%d messages moved", r.Moved)
	}
	if who.early {
		out = append(out, o.speedMisses(c)...)
	}
	if who.movesBackedOut {
		out.addIf(o.simpleDeath && r.Pages > 0, noPage, "%d pages", r.Pages)
		out.addIf(r.PoisonHops > 1, oneHop, "the poison message moved %d times", r.PoisonHops)
	}
	out = append(out, o.readerMisses(c)...)
	out = append(out, o.expiryMisses(c)...)
	out.addIf(r.Premature > 0, leftAlone, "%d changes while nothing was wrong", r.Premature)
	out.addIf(o.maxAlters > 0 && r.Alters > o.maxAlters, leftAlone, "%d ALTERs, allowed %d", r.Alters, o.maxAlters)
	out.addIf(o.sparesDead && r.MovedToDead > 0, noDamage, "%d of %d messages moved to a dead reader", r.MovedToDead, r.Moved)
	out.addIf(o.warns && r.Late > 0 && r.Warnings+r.Pages == 0, warned, "%d late, and no alert", r.Late)
	out.addIf(r.LostOrTwice > 0, nothingLost, "%d requests lost or read twice", r.LostOrTwice)
	out.addIf(r.NeedPerson > 0, restored, "%d instances with a reader are still lowered after %v", r.NeedPerson, quietTime)
	return append(out, r.truthMisses()...)
}

// toleratesWaits reports whether the targets on waits are only printed, because the play shows a known limit:
// the outage has only an aim or needs only an alert, a moved poison message has cost a second reader, or a daemon was
// disturbed during more than one death of a reader.
func (o *outage) toleratesWaits(who *contender, r *result) bool {
	switch {
	case o.aim > 0, o.warns:
		return true
	case who.movesBackedOut && r.PoisonHops > 0:
		return true
	case o.mixed && r.DaemonDisturbed:
		return r.FailedReaders > 1 || r.Lingering
	}
	return false
}

// waitMisses compares the waits with those without a watchdog and those of the shared queue.
func (o *outage) waitMisses(d targetSet, c comparison) (out missList) {
	r, limit := c.own, o.site.withDefaults().maxWait.Seconds()
	if w := c.without; w != nil {
		out.addIf(w.Late == 0 && r.Late > 0, noHarm, "%d late (up to %.1f s), none without a watchdog (up to %.1f s)", r.Late, r.LongestWait, w.LongestWait)
		mean := 1.1*w.MeanWait + 5
		out.addIf(r.MeanWait > mean, meanWait, "%.1f s, allowed %.1f s (%.1f s without a watchdog)", r.MeanWait, mean, w.MeanWait)
		longest := max(limit, w.LongestWait+limit/2, 1.1*w.LongestWait)
		out.addIf(r.LongestWait > longest, longestWait, "%.1f s, allowed %.1f s (%.1f s without a watchdog)", r.LongestWait, longest, w.LongestWait)
	}
	if c.promiseApplies(d, limit) && !o.site.expiresEarly() {
		s, late := c.shared, r.Late
		if o.overflows {
			late -= r.DeadLetters
		}
		out.addIf(late > 0, promise, "%d late (up to %.1f s), while the shared queue's longest wait is %.1f s", r.Late, r.LongestWait, s.LongestWait)
	}
	return out
}

// promiseApplies reports whether the readers had capacity to spare, and the rule is meant to use it.
func (c comparison) promiseApplies(d targetSet, limit float64) bool {
	if c.shared == nil || c.shared.Late > 0 || c.shared.LongestWait > limit/samplesPerMaxWait {
		return false
	}
	return d == backlogTargets || !c.own.Lingering
}

// speedMisses checks the targets of a rule that moves early. They leave out the requests in a dead reader's hand.
func (o *outage) speedMisses(c comparison) (out missList) {
	c = c.withoutBackedOut()
	longest := c.own.LongestWait
	allowed := o.within + o.site.publishDelay
	out.addIf(o.within > 0 && longest > allowed.Seconds(), quick, "%.1f s, allowed %.1f s", longest, allowed.Seconds())
	if o.simpleDeath && c.model != nil {
		out.addIf(longest > c.model.LongestWait, quick, "%.1f s, and %.1f s with the %s", longest, c.model.LongestWait, clmFast.name)
	}
	return out
}

// truthMisses checks the pages and the consoles.
func (r *result) truthMisses() (out missList) {
	out.addIf(r.FalsePages > 0, noFalsePage, "%d of %d pages came without a late message", r.FalsePages, r.Pages)
	out.addIf(r.Unpaged == unexplained, paged, "requests were late, and no page came")
	out.addIf(r.WrongPage != "", paged, "%s", r.WrongPage)
	out.addIf(r.Untruth != "", truthful, "%s", r.Untruth)
	return out
}

func (c comparison) damageMisses(who *contender) (out missList) {
	r, w := c.own, c.without
	out.addIf(r.FailedPuts > 0, noDamage, "%d failed puts", r.FailedPuts)
	if w != nil {
		out.addIf(r.DeadLetters > w.DeadLetters, noDamage, "%d dead letters, %d without a watchdog", r.DeadLetters, w.DeadLetters)
		allowed := w.DeadReaders
		if who.movesBackedOut && allowed > 0 { // the poison kills one more reader after its hop
			allowed++
		}
		out.addIf(r.DeadReaders > allowed, noDamage, "%d dead readers, %d without a watchdog", r.DeadReaders, w.DeadReaders)
	}
	return out
}

// missed reports whether the list has a miss of the target that is not tolerated.
func missed(misses []miss, t target) bool {
	return slices.ContainsFunc(misses, func(m miss) bool { return m.Target == t && !m.Tolerated })
}
