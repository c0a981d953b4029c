package clusterlint

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Judge checks the views of one or more queue managers.
func Judge(views []*View) *Report {
	r := &Report{Findings: []Finding{}, Notes: []string{}}
	views = distinct(views)
	r.Asked = len(views)
	// A cluster without members is a misspelt name, which membership reports.
	known := slices.DeleteFunc(clusters(views), func(c *cluster) bool { return c.name == "" || len(c.members)+len(c.unmet) == 0 })
	for _, c := range known {
		if !c.seenWhole {
			r.Notes = append(r.Notes, fmt.Sprintf("cluster %s: no full repository was queried, and partial repositories know only the queues that they use", c.name))
		}
		if left := c.where(func(m member) bool { return !wasAsked(m) }); len(left) > 0 {
			r.Notes = append(r.Notes, fmt.Sprintf("cluster %s: these queue managers were not queried, so their own definitions are unchecked: %s", c.name, wording.List(namesOf(left), 20)))
		}
		r.repositories(c)
		r.links(c)
		r.addresses(c)
		r.sharedAddresses(c)
		r.shadows(c)
		r.channelNames(c)
		r.duplicateQMIDs(c)
		r.differing(c, views)
		r.binding(c)
	}
	for _, v := range views {
		r.Notes = append(r.Notes, v.Refused...)
		r.deadLetters(v)
		r.transmission(v)
		r.backout(v, known)
		r.aliasTargets(v, known)
		r.membership(v)
		r.systemQueues(v)
		r.messageLength(v, views)
		r.levers(v)
	}
	return r
}

func namesOf(members []member) []string {
	out := make([]string, len(members))
	for i := range members {
		out[i] = members[i].name
	}
	return out
}

// repositories checks the number, the hosts and the queues of the full repositories.
func (r *Report) repositories(c *cluster) {
	full := c.where(isFull)
	f := Finding{Severity: Warning, Check: "full-repositories", Cluster: c.name, Object: named(namesOf(full))}
	switch {
	case len(full) == 0 && len(c.unmet) > 0 && !c.seenWhole:
		f.Severity, f.Object = Error, named(c.unmet)
		f.Reason = "no full repository was ever reached at " + f.Object
		f.Consequence = "the member knows no other queue manager; check the address and its listener, and that the CLUSSDR has the same name as the full repository's CLUSRCVR"
	case len(full) == 0:
		f.Severity = Error
		f.Reason = "the cluster has no full repository"
		f.Consequence = "no member learns of new queues or of changes; to make a queue manager a full repository, run ALTER QMGR REPOS(" + mqsc.Quote(c.name) + ") on it"
	case len(full) == 1:
		f.Reason = f.Object + " is the only full repository"
		f.Consequence = "while it is down, no member learns of new queues or of changes, and situationd lowers only the CLWLPRTY of queues; define a second full repository"
	case len(full) > 2:
		f.Reason = fmt.Sprintf("%d queue managers are full repositories: %s", len(full), f.Object)
		f.Consequence = "a member sends its changes to only two of them, so each further repository depends on those two, and can be out of date"
	}
	if f.Reason != "" {
		r.add(f)
	}
	host := hostOf(first(full))
	isElsewhere := func(m member) bool { return hostOf(&m) != host }
	mayOutliveHost := !c.seenWhole || slices.ContainsFunc(c.members, isElsewhere) // otherwise the whole cluster fails with it
	if len(full) > 1 && host != "" && mayOutliveHost && !slices.ContainsFunc(full, isElsewhere) {
		r.add(Finding{
			Severity: Warning, Check: "repositories-one-host", Cluster: c.name, Object: f.Object,
			Reason:      fmt.Sprintf("all full repositories, %s, are on the host %s", f.Object, host),
			Consequence: "if the host fails, no member learns of new queues or of changes; move one full repository to another host",
		})
	}
	for _, m := range full {
		var hosted []string
		for _, name := range c.queues() {
			if slices.ContainsFunc(c.instances[name], func(q Row) bool { return q["QMID"] == m.qmid }) {
				hosted = append(hosted, name)
			}
		}
		if len(hosted) > 0 {
			r.add(Finding{
				Severity: Warning, Check: "repository-with-queues", Cluster: c.name, QMgr: m.name, Object: named(hosted),
				Reason:      "the full repository hosts application queues: " + named(hosted),
				Consequence: "their load delays the updates of the whole cluster, and stopping the repository stops these queues too",
			})
		}
	}
}

func first(members []member) *member {
	if len(members) == 0 {
		return &member{}
	}
	return &members[0]
}

// addresses finds members that advertise a loopback address, which other hosts cannot reach.
func (r *Report) addresses(c *cluster) {
	elsewhere := slices.ContainsFunc(c.members, func(m member) bool { return len(m.hosts) > 0 && hostOf(&m) != "localhost" })
	if !elsewhere {
		return // a cluster on one host
	}
	for _, m := range c.members {
		if hostOf(&m) != "localhost" {
			continue
		}
		r.add(Finding{
			Severity: Error, Check: "loopback-address", Cluster: c.name, QMgr: m.name, Object: m.channel,
			Reason:      fmt.Sprintf("the CLUSRCVR %s has CONNAME(%s), and other members are on other hosts", m.channel, m.hosts[0]),
			Consequence: "the other members connect to their own host instead of " + m.name + "; set CONNAME to an address at which they can reach it",
		})
	}
}

// sharedAddresses finds members that advertise the same address, for example after a script was copied.
func (r *Report) sharedAddresses(c *cluster) {
	byAddress := map[string][]member{}
	for _, m := range c.members {
		if a := firstAddress(m.conname); a != "" {
			byAddress[a] = append(byAddress[a], m)
		}
	}
	for _, address := range slices.Sorted(maps.Keys(byAddress)) {
		if names := slices.Compact(namesOf(byAddress[address])); len(names) > 1 {
			r.add(Finding{
				Severity: Error, Check: "duplicate-address", Cluster: c.name, Object: address,
				Reason:      fmt.Sprintf("the CLUSRCVRs of %s have the same CONNAME, %s", named(names), address),
				Consequence: "only one queue manager listens there, and messages for the others wait; each CLUSRCVR needs the address of its own queue manager",
			})
		}
	}
}

// shadows finds local queues outside the cluster that have the name of a cluster queue.
func (r *Report) shadows(c *cluster) {
	for _, m := range c.where(wasAsked) {
		for _, q := range m.view.Queues {
			if name := q["QUEUE"]; q["CLUSTER"]+q["CLUSNL"] == "" && len(c.instances[name]) > 0 && !strings.HasPrefix(name, "SYSTEM.") {
				r.add(Finding{
					Severity: Warning, Check: "unshared-instance", Cluster: c.name, QMgr: m.name, Object: name,
					Reason:      fmt.Sprintf("%s is a cluster queue elsewhere, but the local queue of that name is in no cluster", name),
					Consequence: "programs on " + m.name + " put to the local queue, and other members never do; add CLUSTER if it is meant as an instance",
				})
			}
		}
	}
}

// channelNames finds members whose CLUSRCVRs have the same name.
func (r *Report) channelNames(c *cluster) {
	byChannel := map[string][]member{}
	for _, m := range c.members {
		byChannel[m.channel] = append(byChannel[m.channel], m)
	}
	for _, m := range c.members {
		same := byChannel[m.channel]
		names := slices.Compact(namesOf(same))
		if m.channel == "" || len(names) < 2 || same[0].qmid != m.qmid {
			continue
		}
		r.add(Finding{
			Severity: Error, Check: "duplicate-channel", Cluster: c.name, Object: m.channel,
			Reason:      fmt.Sprintf("%s have a CLUSRCVR of the same name, %s", named(names), m.channel),
			Consequence: "other members reach only one of them by that name, so messages for the other wait or go to the wrong queue manager; define one CLUSRCVR under a new name",
		})
	}
}

// duplicateQMIDs finds a queue manager that was recreated and is still known by its former QMID.
func (r *Report) duplicateQMIDs(c *cluster) {
	for i := 1; i < len(c.members); i++ {
		if a, b := c.members[i-1], c.members[i]; a.name == b.name {
			r.add(Finding{
				Severity: Error, Check: "two-qmids", Cluster: c.name, QMgr: a.name, Object: a.name,
				Reason:      fmt.Sprintf("the cluster knows %s by two QMIDs, %s and %s", a.name, a.qmid, b.qmid),
				Consequence: "messages also go to the QMID that no longer exists; to remove it, run RESET CLUSTER with ACTION(FORCEREMOVE) and that QMID on a full repository",
			})
		}
	}
}

// shared lists the attributes that should be equal on all instances of a queue. PUT, CLWLRANK and CLWLPRTY
// are not among them, since they differ whenever one instance is lowered.
var shared = []string{"DEFBIND", "DEFPRTY", "DEFPSIST", "DEFPRESP"}

// differing compares the instances of each queue.
func (r *Report) differing(c *cluster, views []*View) {
	for _, name := range c.queues() {
		list := c.instances[name]
		for _, attr := range shared {
			if text := spread(list, attr, "CLUSQMGR"); text != "" {
				r.add(Finding{
					Severity: Warning, Check: "differing-instances", Cluster: c.name, Object: name,
					Reason:      fmt.Sprintf("the instances of %s differ in %s: %s", name, attr, text),
					Consequence: "how a message is treated depends on which instance supplies the defaults for the put",
				})
			}
		}
		r.limits(c, name, views)
	}
}

// limits compares the attributes that the cluster does not publish. Raising a limit to that of the
// other instances is harmless.
func (r *Report) limits(c *cluster, name string, views []*View) {
	var local []Row
	for _, v := range views {
		if q := v.queue(name); q != nil && slices.ContainsFunc(c.instances[name], func(i Row) bool { return i["QMID"] == v.Self["QMID"] }) {
			own := Row{"CLUSQMGR": v.QMgr}
			for _, attr := range []string{"MAXDEPTH", "MAXMSGL", "BOTHRESH", "SHARE"} {
				own[attr] = q[attr]
			}
			local = append(local, own)
		}
	}
	for _, attr := range []string{"MAXDEPTH", "MAXMSGL", "BOTHRESH", "SHARE"} {
		text := spread(local, attr, "CLUSQMGR")
		if text == "" {
			continue
		}
		f := Finding{
			Severity: Warning, Check: "differing-instances", Cluster: c.name, Object: name,
			Reason:      fmt.Sprintf("the instances of %s differ in %s: %s", name, attr, text),
			Consequence: "how a message is treated depends on where the cluster sends it",
		}
		if attr == "MAXDEPTH" || attr == "MAXMSGL" {
			least, most := extremes(local, attr)
			f.QMgr = least["CLUSQMGR"]
			f.Consequence = "a message that one instance accepts can be refused by another, and stops the channel or becomes a dead letter"
			f.MQSC = []string{fmt.Sprintf("ALTER QLOCAL(%s) %s(%s)", cmdline.MQSC(name), attr, most[attr])}
		}
		r.add(f)
	}
}

// extremes returns the rows with the lowest and the highest value of an unsigned number.
func extremes(rows []Row, attr string) (least, most Row) {
	less := func(a, b Row) int {
		if len(a[attr]) != len(b[attr]) {
			return len(a[attr]) - len(b[attr])
		}
		return strings.Compare(a[attr], b[attr])
	}
	return slices.MinFunc(rows, less), slices.MaxFunc(rows, less)
}

// spread lists the different values of an attribute, each with the rows that have it, named by their
// attribute who. It returns "" if all rows that have a value agree.
func spread(rows []Row, attr, who string) string {
	values := map[string][]string{}
	for _, row := range rows {
		if v := row[attr]; v != "" {
			values[v] = append(values[v], row[who])
		}
	}
	if len(values) < 2 {
		return ""
	}
	var parts []string
	for v, names := range values {
		parts = append(parts, v+" on "+named(names))
	}
	slices.Sort(parts)
	return strings.Join(parts, ", ")
}

// binding finds queues with DEFBIND(OPEN), whose programs keep sending to one instance.
func (r *Report) binding(c *cluster) {
	var open []string
	for _, name := range c.queues() {
		if len(c.instances[name]) > 1 && slices.ContainsFunc(c.instances[name], func(q Row) bool { return q["DEFBIND"] == "OPEN" }) {
			open = append(open, name)
		}
	}
	if len(open) == 0 {
		return
	}
	r.add(Finding{
		Severity: Warning, Check: "bind-on-open", Cluster: c.name, Object: named(open),
		Reason: "DEFBIND(OPEN) on " + named(open),
		Consequence: "a program that keeps the queue open goes on sending to one instance, even if it has no reader, and these messages cannot be moved; " +
			"with DEFBIND(NOTFIXED) each message can go to an instance with a reader, but their order is not kept",
	})
}
