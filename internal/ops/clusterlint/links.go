package clusterlint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// links checks the manually defined CLUSSDR channels. Each full repository needs one to every other full
// repository, and each other member needs one to any full repository. None may lead to a partial repository.
func (r *Report) links(c *cluster) {
	if len(c.where(isFull)) == 0 {
		return // Report.repositories has already reported this
	}
	split := r.split(c)
	for _, m := range c.where(wasAsked) {
		linked := r.senders(c, &m)
		switch {
		case m.full && !split:
			r.unlinked(c, &m, linked)
		case !m.full && len(linked) == 0:
			r.add(Finding{
				Severity: Warning, Check: "no-cluster-sender", Cluster: c.name, QMgr: m.name, Object: m.name,
				Reason:      "no CLUSSDR leads to a full repository",
				Consequence: "the member cannot join the cluster, or rejoin it after REFRESH CLUSTER or a long absence; define a CLUSSDR to " + c.where(isFull)[0].name,
			})
		}
	}
}

// split reports whether the queried members form groups that have no full repository in common, and adds a
// finding if so.
func (r *Report) split(c *cluster) bool {
	type part struct{ repositories, members []string }
	var parts []part
	for _, m := range c.where(wasAsked) {
		own := part{members: []string{m.name}}
		for _, full := range c.where(isFull) {
			if slices.ContainsFunc(m.view.Members, func(row Row) bool { return row["CLUSTER"] == c.name && row["QMID"] == full.qmid }) {
				own.repositories = append(own.repositories, full.qmid)
			}
		}
		if len(own.repositories) == 0 {
			continue
		}
		parts = slices.DeleteFunc(parts, func(p part) bool {
			joined := slices.ContainsFunc(p.repositories, func(qmid string) bool { return slices.Contains(own.repositories, qmid) })
			if joined {
				own = part{slices.Concat(own.repositories, p.repositories), slices.Concat(own.members, p.members)}
			}
			return joined
		})
		parts = append(parts, own)
	}
	if len(parts) < 2 {
		return false
	}
	texts := make([]string, len(parts))
	for i := range parts {
		texts[i] = named(parts[i].members)
	}
	slices.Sort(texts)
	// The finding offers no command: two clusters that only share a name cannot be separated once they are
	// joined.
	r.add(Finding{
		Severity: Error, Check: "split-cluster", Cluster: c.name, Object: named(namesOf(c.where(isFull))),
		Reason:      "the full repositories do not know each other, and the cluster is split: one part has " + strings.Join(texts, "; another has "),
		Consequence: "no message goes from one part to another; if this is one cluster, define a CLUSSDR on each full repository to every other",
	})
	return true
}

// senders checks the defined CLUSSDRs of a member, and returns the full repositories that they name.
func (r *Report) senders(c *cluster, m *member) (linked []string) {
	for _, row := range m.view.Members {
		if t := row["DEFTYPE"]; row["CLUSTER"] != c.name || (t != "CLUSSDR" && t != "CLUSSDRB") {
			continue
		}
		_, unmet := ibmmq.UnmetAddress(row["CLUSQMGR"])
		target, found := c.targetOf(row, unmet)
		f := Finding{Cluster: c.name, QMgr: m.name, Object: row["CHANNEL"]}
		if found && target.full {
			linked = append(linked, target.qmid)
		}
		switch {
		case found && !target.full:
			f.Severity, f.Check = Error, "sender-to-partial"
			f.Reason = fmt.Sprintf("the CLUSSDR %s leads to %s, which is not a full repository", f.Object, target.name)
			f.Consequence = "the member sends its changes to a queue manager that does not pass them on; define a CLUSSDR to a full repository, then delete this one"
		case unmet:
			f.Severity, f.Check = Warning, "sender-unanswered"
			f.Reason = fmt.Sprintf("the CLUSSDR %s to %s has never had an answer", f.Object, row["CONNAME"])
			f.Consequence = "the member learns nothing through it; " + unansweredHint(row, target, found)
		default:
			continue
		}
		r.add(f)
	}
	return linked
}

// targetOf finds the member that a sender leads to. The target of a sender that never got an answer is found by name
// or address.
func (c *cluster) targetOf(sender Row, unmet bool) (member, bool) {
	matches := c.where(func(m member) bool { return m.qmid == sender["QMID"] })
	if unmet {
		address := firstAddress(sender["CONNAME"])
		matches = slices.Concat(
			c.where(func(m member) bool { return m.channel == sender["CHANNEL"] }),
			c.where(func(m member) bool { return address != "" && firstAddress(m.conname) == address }))
	}
	return *first(matches), len(matches) > 0
}

func unansweredHint(sender Row, target member, found bool) string {
	switch {
	case found && target.channel != sender["CHANNEL"]:
		return fmt.Sprintf("the CLUSRCVR of %s at that address is named %s, and the CLUSSDR needs the same name", target.name, target.channel)
	case found && firstAddress(target.conname) != firstAddress(sender["CONNAME"]):
		return fmt.Sprintf("%s has that CLUSRCVR at %s", target.name, target.conname)
	}
	return "check the address, the listener there, and the CONNAME of this member's CLUSRCVR, which the full repository uses to answer"
}

// unlinked finds the other full repositories to which the full repository m has no defined CLUSSDR.
func (r *Report) unlinked(c *cluster, m *member, linked []string) {
	for _, other := range c.where(isFull) {
		if other.name == m.name || slices.Contains(linked, other.qmid) {
			continue
		}
		f := Finding{
			Severity: Error, Check: "repositories-unlinked", Cluster: c.name, QMgr: m.name, Object: other.name,
			Reason:      "the full repository has no CLUSSDR to the full repository " + other.name,
			Consequence: "full repositories pass on changes only over manually defined channels, so " + other.name + " misses some",
		}
		if len(other.hosts) > 0 && find(m.view.Channels, "CHANNEL", other.channel) == nil {
			f.MQSC = []string{fmt.Sprintf("DEFINE CHANNEL(%s) CHLTYPE(CLUSSDR) CONNAME(%s) CLUSTER(%s)",
				cmdline.MQSC(other.channel), cmdline.MQSC(other.conname), cmdline.MQSC(c.name))}
			f.Consequence += "; add the TLS attributes of its CLUSRCVR, if it has any"
		}
		r.add(f)
	}
}
