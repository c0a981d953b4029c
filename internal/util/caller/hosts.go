package caller

import (
	"context"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
)

// lookupTimeout limits all look-ups of one call of OtherHost, so that check stays quick without a name server.
const lookupTimeout = time.Second

var lookup = net.DefaultResolver.LookupNetIP

// localNames has the names of the site's files whose last answer was an address of this machine. A slow name server
// must not turn them into other hosts, for which the daemon would page.
var localNames sync.Map

// OtherHost returns the first of the hosts that differs from own, or "". All are names or addresses. Those of this
// machine count as one host, and a name that has never had an answer counts as another.
func OtherHost(own string, hosts []string) string {
	ctx, cancel := context.WithTimeout(context.Background(), lookupTimeout)
	defer cancel()
	for _, host := range slices.Compact(slices.Sorted(slices.Values(hosts))) {
		isSame := strings.EqualFold(host, own) || IsLoopback(host)
		if !isSame && !(leadsHere(ctx, host) && leadsHere(ctx, own)) {
			return host
		}
	}
	return ""
}

func leadsHere(ctx context.Context, host string) bool {
	if IsThisHost(host) {
		return true
	}
	switch addresses, err := lookup(ctx, "ip", host); {
	case slices.ContainsFunc(addresses, isOwnAddress):
		localNames.Store(host, true)
	case err == nil:
		localNames.Delete(host)
	}
	_, isLocal := localNames.Load(host)
	return isLocal
}

// IsThisHost reports whether a host is this machine's name or one of its addresses. It asks no name server.
func IsThisHost(host string) bool {
	if address, err := netip.ParseAddr(host); err == nil {
		return isOwnAddress(address)
	}
	name, _ := os.Hostname() // without it, only the addresses count
	return IsLoopback(host) || strings.EqualFold(host, name)
}

func isOwnAddress(address netip.Addr) bool {
	if address.IsLoopback() {
		return true
	}
	own, _ := net.InterfaceAddrs() // without them, fewer callers count as local
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		network, ok := a.(*net.IPNet)
		return ok && network.IP.Equal(address.AsSlice())
	})
}
