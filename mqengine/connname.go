package mqengine

import (
	"net"
	"os"
)

// connName formats a listener address as host(port) for CONNAME, or returns "" if there is none. A wildcard
// address is replaced by the host name.
func connName(addr string) string {
	host, port, err := net.SplitHostPort(addr)
	if err != nil || port == "" {
		return ""
	}
	if ip := net.ParseIP(host); host == "" || (ip != nil && ip.IsUnspecified()) {
		if host, err = os.Hostname(); err != nil {
			host = "localhost"
		}
	}
	return host + "(" + port + ")"
}
