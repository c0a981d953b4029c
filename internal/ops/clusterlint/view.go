package clusterlint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/situations/rule"
)

// Row holds the attributes of one displayed object, keyed by MQSC keyword.
type Row = map[string]string

// View has the answers of one queue manager about itself and its clusters.
type View struct {
	QMgr      string
	Self      Row   // DISPLAY QMGR
	Queues    []Row // DISPLAY QLOCAL
	Remotes   []Row // DISPLAY QREMOTE
	Aliases   []Row // DISPLAY QALIAS
	Models    []Row // DISPLAY QMODEL
	Namelists []Row // DISPLAY NAMELIST
	Channels  []Row // DISPLAY CHANNEL
	Instances []Row // DISPLAY QCLUSTER
	Members   []Row // DISPLAY CLUSQMGR
	// Refused has a line for each inquiry that failed. The Hidden flags are set if objects may be missing
	// from the rows for that reason.
	Refused                       []string
	QueuesHidden, NamelistsHidden bool
	// Rules holds the rules of the queue manager's daemon, or nil if there is none.
	Rules *rule.Set
}

// lacks reports whether the queue manager is known to have no local queue with this name.
func (v *View) lacks(name string) bool {
	return len(v.Queues) > 0 && !v.QueuesHidden && v.queue(name) == nil
}

// queue finds a local queue, nil if there is none.
func (v *View) queue(name string) Row { return find(v.Queues, "QUEUE", name) }

// defines reports whether a queue of any type has this name, so that DEFINE QLOCAL would fail.
func (v *View) defines(name string) bool {
	return slices.ContainsFunc([][]Row{v.Queues, v.Aliases, v.Remotes, v.Models}, func(rows []Row) bool { return find(rows, "QUEUE", name) != nil })
}

// find returns the first row in which an attribute has a value, or nil.
func find(rows []Row, attr, value string) Row {
	for _, row := range rows {
		if row[attr] == value {
			return row
		}
	}
	return nil
}

// distinct returns one view for each queue manager. Several configuration files may name one repository.
func distinct(views []*View) []*View {
	var out []*View
	for _, v := range views {
		switch i := slices.IndexFunc(out, func(o *View) bool { return o.QMgr == v.QMgr && o.Self["QMID"] == v.Self["QMID"] }); {
		case i < 0:
			out = append(out, v)
		case out[i].Rules == nil:
			out[i] = v
		}
	}
	return out
}

// member is a queue manager in one cluster.
type member struct {
	name, qmid, channel, conname string
	full                         bool
	hosts                        []string // of CONNAME
	view                         *View    // nil if the member was not asked
}

// cluster is one cluster, joined from all views.
type cluster struct {
	name      string
	members   []member
	instances map[string][]Row // by queue; one for each queue manager
	seenWhole bool             // a full repository is among the views
	unmet     []string         // addresses of repositories that a member never reached
}

// clusters joins the views. A queue manager's data about itself overrides the data of others about
// it.
func clusters(views []*View) []*cluster {
	byName := map[string]*cluster{}
	var out []*cluster
	get := func(name string) *cluster {
		c := byName[name]
		if c == nil {
			c = &cluster{name: name, instances: map[string][]Row{}}
			byName[name] = c
			out = append(out, c)
		}
		return c
	}
	for _, own := range []bool{true, false} {
		for _, v := range views {
			for _, m := range v.Members {
				c, isSelf := get(m["CLUSTER"]), m["QMID"] == v.Self["QMID"]
				switch address, unmet := ibmmq.UnmetAddress(m["CLUSQMGR"]); {
				case unmet && own:
					c.unmet = append(c.unmet, address)
				case !unmet && isSelf && own:
					c.addMember(m, v)
				case !unmet && !isSelf && !own:
					c.addMember(m, nil)
				}
			}
			for _, q := range v.Instances {
				if (q["QMID"] == v.Self["QMID"]) == own {
					get(q["CLUSTER"]).addInstance(q)
				}
			}
		}
	}
	slices.SortFunc(out, func(a, b *cluster) int { return strings.Compare(a.name, b.name) })
	for _, c := range out {
		slices.SortFunc(c.members, func(a, b member) int { return strings.Compare(a.name+a.qmid, b.name+b.qmid) })
	}
	return out
}

func (c *cluster) addMember(m Row, own *View) {
	full := m["QMTYPE"] == "REPOS"
	c.seenWhole = c.seenWhole || (own != nil && full)
	if slices.ContainsFunc(c.members, func(o member) bool { return o.qmid == m["QMID"] }) {
		return
	}
	c.members = append(c.members, member{
		name: m["CLUSQMGR"], qmid: m["QMID"], channel: m["CHANNEL"], conname: m["CONNAME"],
		full: full, hosts: Hosts(m["CONNAME"]), view: own,
	})
}

// where returns the members that match.
func (c *cluster) where(matches func(member) bool) []member {
	return slices.DeleteFunc(slices.Clone(c.members), func(m member) bool { return !matches(m) })
}

func isFull(m member) bool   { return m.full }
func wasAsked(m member) bool { return m.view != nil }

func (c *cluster) addInstance(q Row) {
	name := q["QUEUE"]
	if !slices.ContainsFunc(c.instances[name], func(o Row) bool { return o["QMID"] == q["QMID"] }) {
		c.instances[name] = append(c.instances[name], q)
	}
}

// queues returns the names of the cluster's application queues.
func (c *cluster) queues() []string {
	var out []string
	for name := range c.instances {
		if !strings.HasPrefix(name, "SYSTEM.") {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}

// Hosts reads the addresses of a CONNAME: host(1414),other(1414).
func Hosts(conname string) []string {
	var out []string
	for part := range strings.SplitSeq(conname, ",") {
		host, _, _ := strings.Cut(strings.TrimSpace(part), "(")
		host = strings.ToLower(strings.TrimSpace(host))
		if host != "" {
			out = append(out, host)
		}
	}
	return out
}

// firstAddress returns the first address of a CONNAME, normalized to host(port), or "" if it has no host.
func firstAddress(conname string) string {
	first, _, _ := strings.Cut(strings.ToLower(strings.ReplaceAll(conname, " ", "")), ",")
	host, port, _ := strings.Cut(strings.TrimSuffix(first, ")"), "(")
	if host == "" {
		return ""
	}
	return host + "(" + cmp.Or(port, "1414") + ")"
}

// IsLoopback reports whether an address leads to the host that uses it.
func IsLoopback(host string) bool {
	return host == "localhost" || strings.HasPrefix(host, "localhost.") || strings.HasPrefix(host, "127.") || host == "::1"
}

// hostOf returns a member's host. All loopback addresses count as one.
func hostOf(m *member) string {
	switch {
	case len(m.hosts) == 0:
		return ""
	case IsLoopback(m.hosts[0]):
		return "localhost"
	}
	return m.hosts[0]
}
