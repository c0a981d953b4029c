package siteinit

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/wording"
)

// The places that the packaged units use.
const (
	SystemDir   = "/etc/situationd"
	systemData  = "/var/lib/situationd"
	serviceUser = "situationd"
	stateFile   = "init.json"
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

// reference returns a path as a daemon file names it. Below the root it is relative, so that the tree can be moved.
func (p *Place) reference(path string) string {
	if p.Root != "" && strings.HasPrefix(path, p.Root+"/") {
		if rel, err := filepath.Rel(p.Dir, path); err == nil {
			return rel
		}
	}
	return path
}

// Host is what init has found on this host.
type Host struct {
	Place
	Name  string
	State *State // nil before the first run
	QMgrs []QMgr
	// Searched says where init has looked for queue managers.
	Searched string
	// Read returns the content of a file, or nil if there is none.
	Read func(path string) ([]byte, error)
	// The rest is known only in the system's place.
	Systemd  bool
	InMQM    bool            // the service's user is in the group mqm
	Running  map[string]bool // the units that are enabled and active
	UID, GID int             // of the service's user

	stateText []byte
}

// QMgr is a queue manager of this host.
type QMgr struct {
	Name   string
	Daemon Daemon
	// RunMQSC is the command line of IBM's runmqsc as an administrator, without the queue manager.
	RunMQSC []string
	Standby bool
	// Silent says why the queue manager could not be asked. If it is "", the other fields are known.
	Silent   string
	Clusters []string
	// Partial lists the clusters for which it is not a full repository.
	Partial []string
	// Known has the hosts of each queue manager in its clusters.
	Known   map[string][]string
	Queues  int // its cluster queues
	HasLock bool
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

// known returns the hosts of each member of the chosen queue managers' clusters.
func (h *Host) known(names []string) map[string][]string {
	all := map[string][]string{}
	for _, q := range h.chosen(names) {
		for name, hosts := range q.Known {
			if len(hosts) == 0 && h.qmgr(name) != nil { // a blank CONNAME stands for the queue manager's own host
				hosts = []string{strings.ToLower(h.Name)}
			}
			if len(all[name]) == 0 {
				all[name] = hosts
			}
		}
	}
	return all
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
