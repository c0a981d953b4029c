package object

import (
	"net"
	"strconv"
	"strings"
)

// HostsOf returns the hosts of a CONNAME such as 'host(port),host2(port)'.
func HostsOf(conname string) (hosts []string) {
	for _, address := range Addresses(conname) {
		if host, _, err := net.SplitHostPort(address); err == nil {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

const defaultPort = 1414

// Addresses converts a CONNAME such as 'host(port),host2(port)' to a list of host:port.
func Addresses(conname string) []string {
	var out []string
	for part := range strings.SplitSeq(conname, ",") {
		part = strings.TrimSpace(part)
		if part == "" {
			continue
		}
		host, rest, ok := strings.Cut(part, "(")
		port := strings.TrimSuffix(rest, ")")
		if !ok || port == "" {
			port = strconv.Itoa(defaultPort)
		}
		host = strings.TrimSpace(host)
		if strings.Contains(host, ":") && !strings.HasPrefix(host, "[") {
			host = "[" + host + "]"
		}
		out = append(out, host+":"+strings.TrimSpace(port))
	}
	return out
}
