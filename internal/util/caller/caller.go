package caller

import (
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// TLSOffHint names the setting that opens the engine's ports, for a refusal.
const TLSOffHint = "on a closed network or behind a proxy, set tls: off (for strmqm, --tls off)"

// Caller has the two addresses of an accepted connection. They are invalid if it does not use TCP.
type Caller struct{ Local, Remote netip.AddrPort }

// Of parses the addresses of a connection.
func Of(local, remote string) Caller { return Caller{parse(local), parse(remote)} }

// OfConn returns the caller of an accepted connection.
func OfConn(c net.Conn) Caller { return Of(c.LocalAddr().String(), c.RemoteAddr().String()) }

func parse(address string) netip.AddrPort {
	a, _ := netip.ParseAddrPort(address) // a pipe or a Unix socket has none
	return netip.AddrPortFrom(a.Addr().Unmap().WithZone(""), a.Port())
}

// IsOtherHost reports whether the connection has crossed a network. A local call to a host's second address comes
// from its first. A link-local address proves nothing, because a neighbour may have the same one on another link.
func (c Caller) IsOtherHost() bool {
	from := c.Remote.Addr()
	return from.IsValid() && from != c.Local.Addr() && (from.IsLinkLocalUnicast() || !isOwnAddress(from))
}

// IsLoopback reports whether only this host can reach a listener on the host, which is a name or an address.
func IsLoopback(host string) bool {
	return host == "localhost" || net.ParseIP(host).IsLoopback()
}

// IsOwnName reports whether a Host header has an address, localhost or one of the names. A page of another site can
// make its own name resolve to this host, and only that header then distinguishes its requests.
func IsOwnName(header string, names ...string) bool {
	host := (&url.URL{Host: header}).Hostname()
	if host == "" || net.ParseIP(host) != nil {
		return true
	}
	return slices.ContainsFunc(append(names, "localhost"), func(name string) bool { return strings.EqualFold(name, host) })
}
