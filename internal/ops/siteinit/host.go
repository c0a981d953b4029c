package siteinit

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/ops/clusterfile"
	"github.com/situationd/situationd/internal/util/wording"
)

// The places that the packaged units use.
const (
	SystemDir   = "/etc/situationd"
	systemData  = "/var/lib/situationd"
	serviceUser = "situationd"
	lockQueue   = "SITD.DAEMON"
)

// Place says where init reads and writes.
type Place struct {
	// Root is the absolute folder that stands for /, or "".
	Root string
	// Dir is the absolute folder of the configuration, and Data the data folder.
	Dir, Data string
}

// IsSystem reports whether the place is that of the packaged service. Elsewhere init changes only files.
func (p *Place) IsSystem() bool { return p.Root == "" && p.Dir == SystemDir && p.Data == systemData }

// IsTrial reports whether the files are in a person's own folder. No packaged unit reads them there, so that person
// runs the daemons.
func (p *Place) IsTrial() bool { return p.Root == "" && p.Dir != SystemDir }

// reference returns a path as a configuration file names it. Below the root it is relative, so that the tree can be moved.
func (p *Place) reference(path string) string {
	if p.Root != "" && strings.HasPrefix(path, p.Root+"/") {
		if rel, err := filepath.Rel(p.Dir, path); err == nil {
			return rel
		}
	}
	return path
}

// resolve is the reverse of reference.
func (p *Place) resolve(reference string) string {
	if filepath.IsAbs(reference) {
		return reference
	}
	return filepath.Join(p.Dir, reference)
}

// Host is what init has found on this host.
type Host struct {
	Place
	Name string
	// Names has the host's names with and without its domain, and HostsFile the text of /etc/hosts.
	Names     []string
	HostsFile string
	// Addresses has the IP addresses of the host's interfaces.
	Addresses []string
	// Lookup returns the IP addresses of a name. It is nil outside the system's place.
	Lookup func(name string) []string
	// State is the content of stateFile, and History that of historyFile. Each is nil if the host has none.
	State, History *State
	QMgrs          []QMgr
	// Searched has the places where init has looked for queue managers.
	Searched Searched
	// cluster is the host's cluster file, or nil.
	cluster *clusterfile.File
	// NeedCertificates has the members of the host's cluster file, if that turns on TLS.
	NeedCertificates []string
	// Read returns the content of a file, or nil if there is none.
	Read func(path string) ([]byte, error)
	// Warnings has the facts that init could not read.
	Warnings []string
	// Group says whether the service's user is in the group mqm.
	Group Membership
	// The rest is known only in the system's place.
	Systemd  bool
	Running  map[string]bool // the units that are enabled and active
	UID, GID int             // of the service's user
	// Unreadable reports whether the service's user cannot read an existing file.
	Unreadable func(path string) bool

	// stored has the bytes of stateFile and historyFile, to detect another run.
	stored map[string][]byte
	// clients is set if the host stands for the folder of init --clients.
	clients *Clients
}

// Membership says whether a user is in a group.
type Membership int

// The values of Membership.
const (
	GroupUnknown Membership = iota
	InGroup
	NotInGroup
)

// membership finds the service's user in the text of /etc/group.
func membership(groups string) Membership {
	for line := range strings.Lines(groups) {
		if !strings.HasPrefix(line, "mqm:") {
			continue
		}
		users := strings.TrimSpace(line[strings.LastIndex(line, ":")+1:])
		if slices.Contains(strings.Split(users, ","), serviceUser) {
			return InGroup
		}
		return NotInGroup
	}
	return GroupUnknown
}

// Record is a queue manager as a cluster's repository has it.
type Record struct {
	QMgr, QMID, Cluster string
	Hosts               []string
	// Former has the records of deleted queue managers with this name.
	Former []Record
}

// QMgr is a queue manager of this host.
type QMgr struct {
	Name   string
	Daemon Daemon
	// RunMQSC is the command line of IBM's runmqsc as an administrator, without the queue manager.
	RunMQSC []string
	Standby bool
	// Instances has the hosts on which a multi-instance queue manager runs, as active or standby instance.
	Instances   []string
	MayFailOver bool
	// Silent says why the queue manager could not be asked. If it is "", the other fields are known.
	Silent   string
	Clusters []string
	// Partial lists the clusters for which it is not a full repository.
	Partial []string
	QMID    string
	// Records has the queue managers in its clusters.
	Records []Record
	Queues  int // its cluster queues
	HasLock bool
	// Granted reports whether the service's user may connect without the group mqm.
	Granted bool
	// ClusterFile is set for a member of that file that does not exist yet.
	ClusterFile string
	// StaysDown is set for an existing member whose unit is not enabled, as after a restore on a new disk.
	StaysDown bool
}

func (h *Host) qmgr(name string) *QMgr {
	if i := slices.IndexFunc(h.QMgrs, func(q QMgr) bool { return q.Name == name }); i >= 0 {
		return &h.QMgrs[i]
	}
	return nil
}

// chosen returns the named queue managers, or all if there is no name.
func (h *Host) chosen(names []string) []QMgr {
	return slices.DeleteFunc(slices.Clone(h.QMgrs), func(q QMgr) bool { return len(names) > 0 && !slices.Contains(names, q.Name) })
}

func (h *Host) isLocal(qmgr string) bool { return h.qmgr(qmgr) != nil }

// wasFirstHost reports whether an earlier run on this host had the site's authority.
func (h *Host) wasFirstHost() bool { return h.History != nil && h.History.Written[adminLogin] != nil }

// known returns each member of the chosen queue managers' clusters.
func (h *Host) known(names []string) map[string]Record {
	records := map[string][]Record{}
	for _, q := range h.chosen(names) {
		for _, r := range q.Records {
			records[r.QMgr] = append(records[r.QMgr], r)
		}
	}
	all := map[string]Record{}
	for name, list := range records {
		all[name] = h.currentRecord(list)
	}
	return all
}

// currentRecord chooses among the records of one name. A cluster lists a deleted queue manager for 90 days. A QMID
// ends with the time of creation, so the greatest one is the latest.
func (h *Host) currentRecord(list []Record) Record {
	current := slices.MaxFunc(list, func(a, b Record) int { return strings.Compare(a.QMID, b.QMID) })
	local := h.qmgr(current.QMgr)
	if i := slices.IndexFunc(list, func(r Record) bool { return local != nil && r.QMID == local.QMID }); i >= 0 {
		current = list[i]
	}
	for _, r := range list {
		switch {
		case r.QMID != current.QMID:
			current.Former = append(current.Former, r)
		case len(current.Hosts) == 0:
			current.Hosts = r.Hosts
		}
	}
	if len(current.Hosts) == 0 && local != nil { // a blank CONNAME stands for the queue manager's own host
		current.Hosts = []string{strings.ToLower(h.Name)}
	}
	return current
}

func (h *Host) whyNoCluster(names []string) error {
	var reasons []string
	for _, q := range h.chosen(names) {
		reasons = append(reasons, q.describe())
	}
	return fmt.Errorf("found no cluster: %s; run init beside a running member of the cluster, or name the members with --member QMGR=HOST",
		wording.List(reasons, maxNamed))
}

func (q *QMgr) describe() string {
	switch {
	case q.Silent != "":
		return q.Name + " " + q.Silent
	case len(q.Clusters) == 0:
		return q.Name + " is in no cluster"
	}
	return q.Name + " is in " + wording.Agree(len(q.Clusters), "cluster ", "clusters ") + wording.List(q.Clusters, maxNamed)
}
