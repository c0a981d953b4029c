package siteinit

import (
	"net"
	"slices"
)

// hasAddress reports whether a text is the IP address of one of this host's interfaces.
func (h *Host) hasAddress(text string) bool {
	ip := net.ParseIP(text)
	return ip != nil && slices.Contains(h.Addresses, ip.String())
}

// isReachedAt reports whether a name or address leads to one of this host's interfaces.
func (h *Host) isReachedAt(host string) bool {
	isListed := func(address string) bool { return slices.Contains(aliases(h.HostsFile, address), host) }
	if h.hasAddress(host) || slices.ContainsFunc(h.Addresses, isListed) {
		return true
	}
	return h.Lookup != nil && slices.ContainsFunc(h.Lookup(host), h.hasAddress)
}

// ownHosts returns those hosts of a member that may be this one, by the best evidence. Without any, it returns all.
func (h *Host) ownHosts(hosts []string) []string {
	if len(hosts) == 1 {
		return hosts
	}
	byName := func(host string) bool { return slices.Contains(h.Names, host) }
	byShortName := func(host string) bool { return hasHost(h.Names, host) }
	for _, isOwn := range []func(string) bool{byName, h.isReachedAt, byShortName} {
		if own := slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return !isOwn(host) }); len(own) > 0 {
			return own
		}
	}
	return hosts
}
