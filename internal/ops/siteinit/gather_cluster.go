package siteinit

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/ops/clusterfile"
	"github.com/situationd/situationd/internal/ops/clusterlint"
)

// readClusterFile takes the members from the cluster file, so that no queue manager has to run before init.
func (h *Host) readClusterFile() error {
	path := filepath.Join(h.Dir, clusterfile.Name)
	file, err := clusterfile.Read(path)
	isNewHost := len(h.QMgrs) == 0
	switch {
	case errors.Is(err, fs.ErrNotExist):
		h.Searched.MissingClusterFile = path
		return nil
	case err != nil && isNewHost:
		return err
	case err != nil:
		h.Warnings = append(h.Warnings, fmt.Sprintf("init skips a file: %v.", err))
		return nil
	}
	if s := file.Shortfall(); s != nil && s.CutsSite {
		return fmt.Errorf("%s: %s", path, s)
	}
	h.cluster = file
	h.Searched.ClusterFile = path
	records := h.recordsOfUnknownMembers()
	if file.HasTLS() {
		for _, m := range file.Members {
			h.NeedCertificates = append(h.NeedCertificates, m.Name)
		}
	}
	// With TLS, a member cannot start before init has made its certificate, so even a host in use gets new members.
	if isNewHost || file.HasTLS() {
		if err := h.addLocalMembers(path); err != nil {
			return err
		}
	}
	for i := range h.QMgrs {
		q := &h.QMgrs[i]
		if !q.Daemon.ibm() && file.Member(q.Name) != nil {
			q.Records = append(q.Records, records...)
		}
	}
	return nil
}

// recordsOfUnknownMembers describes the members of the cluster file that no queue manager has reported.
func (h *Host) recordsOfUnknownMembers() (records []Record) {
	known := h.known(nil)
	for _, m := range h.cluster.Members {
		if known[m.Name].QMgr == "" {
			records = append(records, Record{QMgr: m.Name, Cluster: h.cluster.Cluster, Hosts: []string{hostOfMember(m)}})
		}
	}
	return records
}

// addLocalMembers adds the members of the cluster file that listen on an address of this host, and do not exist yet.
func (h *Host) addLocalMembers(path string) error {
	hasRemoteMembers := func() bool { return slices.ContainsFunc(h.cluster.Members, h.isRemote) }
	for _, m := range h.cluster.Members {
		if h.qmgr(m.Name) != nil || h.isRemote(m) {
			continue
		}
		if host := hostOfMember(m); h.resolvesToLoopback(host) && hasRemoteMembers() {
			return fmt.Errorf("%s resolves to a loopback address on this host, so the other members could not reach %s; correct /etc/hosts, or write the host's IP address into %s",
				host, m.Name, path)
		}
		h.QMgrs = append(h.QMgrs, QMgr{Name: m.Name, Daemon: h.newDaemon(m.Name, "local"), Silent: "is new", ClusterFile: path})
	}
	return nil
}

// isRemote reports whether a member listens on another host.
func (h *Host) isRemote(m clusterfile.Member) bool {
	host := hostOfMember(m)
	return !clusterlint.IsLoopback(host) && !h.isReachedAt(host) && !h.resolvesToLoopback(host)
}

func hostOfMember(m clusterfile.Member) string { return strings.ToLower(m.Host()) }

// readMemberUnits marks the members that no unit would start. One that runs outside its unit has another way to start.
func (h *Host) readMemberUnits(root fs.FS, isActive func(unit string) bool) {
	for i := range h.QMgrs {
		q := &h.QMgrs[i]
		isMember := h.cluster != nil && h.cluster.Member(q.Name) != nil && q.Daemon.Connect == "local"
		if isMember && clusterfile.StaysDown(root, q.Name) {
			q.StaysDown = q.Silent != "" || isActive(clusterfile.Unit(q.Name))
		}
	}
}

// resolvesToLoopback finds a name such as Debian gives a host itself, with the address 127.0.1.1.
func (h *Host) resolvesToLoopback(host string) bool {
	isLoopback := func(address string) bool { return net.ParseIP(address).IsLoopback() }
	return h.Lookup != nil && !clusterlint.IsLoopback(host) && slices.ContainsFunc(h.Lookup(host), isLoopback)
}
