package clusterlint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// deadLetters checks that the queue manager has a dead-letter queue.
func (r *Report) deadLetters(v *View) {
	const usual = "SYSTEM.DEAD.LETTER.QUEUE"
	f := Finding{
		Severity: Warning, Check: "no-dead-letter-queue", QMgr: v.QMgr, Object: v.Self["DEADQ"],
		Consequence: "a message that cannot be delivered stops its channel, and everything behind it waits; a nonpersistent message is discarded instead",
	}
	switch dead := v.Self["DEADQ"]; {
	case dead == "":
		f.Reason = "the queue manager has no dead-letter queue"
		if !v.defines(usual) && !v.QueuesHidden {
			f.MQSC = append(f.MQSC, "DEFINE QLOCAL("+usual+") DEFPSIST(YES)")
		}
		f.MQSC = append(f.MQSC, "ALTER QMGR DEADQ("+usual+")")
	case v.lacks(dead):
		f.Reason = fmt.Sprintf("DEADQ names %s, and there is no such local queue", dead)
		if !v.defines(dead) {
			f.MQSC = []string{"DEFINE QLOCAL(" + cmdline.MQSC(dead) + ") DEFPSIST(YES)"}
		}
	default:
		return
	}
	r.add(f)
}

// transmission finds queues that are used as transmission queues but have USAGE(NORMAL).
func (r *Report) transmission(v *View) {
	users := map[string][]string{}
	use := func(queue, user string) {
		if queue != "" && !slices.Contains(users[queue], user) {
			users[queue] = append(users[queue], user)
		}
	}
	use(v.Self["DEFXMITQ"], "DEFXMITQ of the queue manager")
	for _, q := range v.Remotes {
		use(q["XMITQ"], "QREMOTE("+q["QUEUE"]+")")
		if q["XMITQ"] == "" && q["RQMNAME"] != v.QMgr {
			use(q["RQMNAME"], "QREMOTE("+q["QUEUE"]+")")
		}
	}
	for _, c := range v.Channels {
		if t := c["CHLTYPE"]; t == "SDR" || t == "SVR" {
			use(c["XMITQ"], "CHANNEL("+c["CHANNEL"]+")")
		}
	}
	for _, q := range v.Queues {
		name := q["QUEUE"]
		if len(users[name]) == 0 || q["USAGE"] != "NORMAL" {
			continue
		}
		f := Finding{
			Severity: Error, Check: "transmission-queue-usage", QMgr: v.QMgr, Object: name,
			Reason:      fmt.Sprintf("%s is the transmission queue of %s, but has USAGE(NORMAL)", name, named(users[name])),
			Consequence: "its channel does not start, and puts that need it fail with 2092 or 2199",
		}
		if q["CURDEPTH"] == "0" && q["IPPROCS"] == "0" && q["OPPROCS"] == "0" {
			f.MQSC = []string{"ALTER QLOCAL(" + cmdline.MQSC(name) + ") USAGE(XMITQ)"}
		} else {
			f.Consequence += "; the queue is in use, so empty it before you set USAGE(XMITQ)"
		}
		r.add(f)
	}
}

const (
	nameLength = 48
	backoutEnd = ".BACKOUT"
)

// backout finds queues that have a backout threshold and no backout queue.
func (r *Report) backout(v *View, known []*cluster) {
	for _, q := range v.Queues {
		name := q["QUEUE"]
		threshold := q["BOTHRESH"]
		target := q["BOQNAME"]
		if threshold == "" || threshold == "0" || strings.HasPrefix(name, "SYSTEM.") {
			continue
		}
		f := Finding{
			Severity: Warning, Check: "backout-queue", QMgr: v.QMgr, Object: name,
			Consequence: "a message that makes its reader fail cannot be set aside when it reaches BOTHRESH: the reader gets it again and again, " +
				"or the client library makes it a dead letter",
		}
		base := v.baseOf(target)
		switch {
		case target == "":
			f.Reason = fmt.Sprintf("%s has BOTHRESH(%s) and no BOQNAME", name, threshold)
			f.MQSC = v.addBackoutQueue(q)
		case base == name:
			f.Reason = fmt.Sprintf("%s has BOQNAME(%s), which is the queue itself", name, target)
		case v.isMissing(base, known):
			f.Reason = fmt.Sprintf("%s has BOQNAME(%s), and there is no such queue", name, target)
			if base != target {
				f.Reason = fmt.Sprintf("%s has BOQNAME(%s), an alias of %s, and there is no such queue", name, target, base)
			}
			f.MQSC = []string{defineLike(base, q)}
		default:
			continue
		}
		r.add(f)
	}
}

// addBackoutQueue returns the commands that give q a backout queue, or nil if the usual name would be too
// long.
func (v *View) addBackoutQueue(q Row) (commands []string) {
	target := q["QUEUE"] + backoutEnd
	if len(target) > nameLength {
		return nil
	}
	if !v.defines(target) {
		commands = append(commands, defineLike(target, q))
	}
	return append(commands, fmt.Sprintf("ALTER QLOCAL(%s) BOQNAME(%s)", cmdline.MQSC(q["QUEUE"]), cmdline.MQSC(target)))
}

// baseOf returns the queue that an alias points to. Any other name is its own base.
func (v *View) baseOf(name string) string {
	if a := find(v.Aliases, "QUEUE", name); a != nil && a["TARGTYPE"] != "TOPIC" && a["TARGET"] != "" {
		return a["TARGET"]
	}
	return name
}

// isMissing reports whether a name is neither a queue of the queue manager nor one of a known cluster.
func (v *View) isMissing(name string, known []*cluster) bool {
	return v.lacks(name) && !v.defines(name) && !slices.ContainsFunc(known, func(c *cluster) bool { return len(c.instances[name]) > 0 })
}

// aliasTargets finds clustered aliases whose target does not exist.
func (r *Report) aliasTargets(v *View, known []*cluster) {
	if slices.ContainsFunc(known, func(c *cluster) bool { return !c.seenWhole }) {
		return // the target may be a cluster queue that no asked member has used
	}
	for _, a := range v.Aliases {
		name := a["QUEUE"]
		if base := v.baseOf(name); a["CLUSTER"]+a["CLUSNL"] != "" && v.isMissing(base, known) {
			r.add(Finding{
				Severity: Error, Check: "alias-target", QMgr: v.QMgr, Object: name,
				Reason:      fmt.Sprintf("the clustered alias %s has TARGET(%s), and there is no such queue", name, base),
				Consequence: "other members send it messages, which become dead letters here; define the queue or correct TARGET",
			})
		}
	}
}

// defineLike returns a DEFINE command for a queue with the same MAXDEPTH and MAXMSGL as q. It avoids LIKE,
// which would also advertise the new queue in the cluster.
func defineLike(name string, q Row) string {
	text := "DEFINE QLOCAL(" + cmdline.MQSC(name) + ")"
	for _, attr := range []string{"MAXDEPTH", "MAXMSGL"} {
		if q[attr] != "" {
			text += " " + attr + "(" + q[attr] + ")"
		}
	}
	return text
}

// levers finds queues on which a lowered priority has no effect for local programs, because of
// CLWLUSEQ(LOCAL).
func (r *Report) levers(v *View) {
	if v.Rules == nil {
		return
	}
	for _, q := range v.Queues {
		use := q["CLWLUSEQ"]
		if use == "QMGR" {
			use = v.Self["CLWLUSEQ"]
		}
		if use != "LOCAL" || q["CLUSTER"]+q["CLUSNL"] == "" {
			continue
		}
		row := sample.Row{Queue: q["QUEUE"], Clusters: v.clustersOf(q)}
		for _, s := range v.Rules.Situations {
			if !s.Runs(v.QMgr) || !s.Watch.Match(&row) || !slices.ContainsFunc(s.Actions, lowersWithoutUseQ) {
				continue
			}
			r.add(Finding{
				Severity: Warning, Check: "local-under-priority", QMgr: v.QMgr, Object: q["QUEUE"],
				Reason: fmt.Sprintf("the rule %s lowers the priority of %s, which has CLWLUSEQ(LOCAL)", s.Name, q["QUEUE"]),
				Consequence: "programs on " + v.QMgr + " go on putting to the local instance, whatever its priority; add useq: any to the rule's priority action, " +
					"which sets CLWLUSEQ(ANY) while the instance is lowered",
			})
			break
		}
	}
}

func lowersWithoutUseQ(a rule.Action) bool {
	return a.Verb == sample.VerbPriority && a.UseQ == "" && !a.KeepsUseQ && a.Lowest()
}

// clustersOf returns the clusters of a local queue, from CLUSTER or else from its instances.
func (v *View) clustersOf(q Row) []string {
	if c := q["CLUSTER"]; c != "" {
		return []string{c}
	}
	var out []string
	for _, i := range v.Instances {
		if i["QUEUE"] == q["QUEUE"] && i["QMID"] == v.Self["QMID"] {
			out = append(out, i["CLUSTER"])
		}
	}
	return out
}
