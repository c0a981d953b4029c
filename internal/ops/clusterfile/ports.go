package clusterfile

import (
	"net"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// amqpPort is the optional AMQP port of a member. It is off without an address.
type amqpPort struct {
	config.AMQP
	place yamlfile.Problem // the position of the address, for errors at the start
}

func (l *loader) amqp(member yamlfile.Entries, webConfig string) amqpPort {
	keys := config.AMQPKeys{Address: member.Get("amqp"), UsersFile: member.Get("amqp_config"), IdleTimeout: member.Get("amqp_idle_timeout")}
	port := amqpPort{AMQP: keys.Read(l.Document, l.resolve, webConfig)}
	if keys.Address != nil {
		port.place = l.Here(keys.Address)
	}
	return port
}

// checkPorts reports a REST or AMQP port that the file uses twice on one host. Members on different hosts may all
// have 127.0.0.1:9443. entries has the keys of each member.
func (l *loader) checkPorts(entries []yamlfile.Entries) {
	type port struct{ user, address string }
	taken := map[string][]port{}
	for _, m := range l.file.Members {
		taken[m.Host()] = append(taken[m.Host()], port{"the listener of " + m.Name, m.Listen})
	}
	take := func(host string, n *yaml.Node, p port) {
		if n == nil {
			return
		}
		others := taken[host]
		if i := slices.IndexFunc(others, func(other port) bool { return config.SamePort(other.address, p.address) }); i >= 0 {
			l.Fail(l.At(n), "twice", "choose another port", "%s has the address %s already", others[i].user, others[i].address)
		}
		taken[host] = append(others, p)
	}
	for i, m := range l.file.Members {
		take(m.Host(), entries[i].Get("rest"), port{"the REST API of " + m.Name, m.rest.Address})
		take(m.Host(), entries[i].Get("amqp"), port{"the AMQP port of " + m.Name, m.amqp.Address})
	}
}

// Host returns the host of the member's listener.
func (m *Member) Host() string {
	host, _, _ := net.SplitHostPort(m.Listen) // the loader reports a wrong address
	return host
}

// HasREST reports whether the member serves the REST API.
func (m *Member) HasREST() bool { return m.rest.Address != "" }

// HasAMQP reports whether the member has an AMQP port.
func (m *Member) HasAMQP() bool { return m.amqp.Address != "" }

func (f *File) hosts() (hosts []string) {
	for i := range f.Members {
		hosts = append(hosts, f.Members[i].Host())
	}
	return hosts
}
