package config

import (
	"slices"

	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/internal/util/lastgood"
)

// PortWeb returns the options for reading the web configuration of the daemon's HTTP port. Path is empty if the
// port has no web configuration. dir is the daemon's folder, or "" if that is unknown.
func (c *Config) PortWeb(dir string) webconfig.Options {
	o := webconfig.Options{Copy: lastgood.In(dir, "web.yaml")}
	if h := c.HTTP; h != nil {
		// All daemons of a site share the same files. If this daemon logs in to its peers, its own port must
		// therefore require a login too.
		peersLogIn := slices.ContainsFunc(c.Peers, func(e Endpoint) bool { return e.HTTP.BasicAuth != nil || e.HTTP.TLSConfig.CertFile != "" })
		o.Path, o.NeedsLogin = h.WebConfig, peersLogIn || (len(h.Operators) > 0 && h.Proxy == nil)
		o.Port = webconfig.Port{Name: "the daemon's port", Address: h.Listen, TLSOff: h.TLSOff, Setting: "write tls: off under http"}
	}
	return o
}

// RESTWeb is like PortWeb, for the REST API of a hosted queue manager.
func (c *Config) RESTWeb(dir string) webconfig.Options {
	return c.HostedREST().Users(dir)
}

const hostedTLSOff = "write tls: off under hosted"

// HostedREST returns the settings of a hosted queue manager's REST API.
func (c *Config) HostedREST() REST {
	h := &c.QueueManager.Hosted
	return REST{Address: h.REST, UsersFile: h.WebConfig, TLSOff: h.TLSOff, Setting: hostedTLSOff}
}

// AMQPWeb is like PortWeb, for the AMQP port of a hosted queue manager.
func (c *Config) AMQPWeb(dir string) webconfig.Options { return c.QueueManager.Hosted.AMQP.Users(dir) }

// Shortfalls returns a finding for each port that refuses callers. The files are the opened ones, or nil.
// hostsIn returns the hosts of a members file.
func (c *Config) Shortfalls(port, rest, amqp *webconfig.File, hostsIn func(file string) []string) []*webconfig.Shortfall {
	all := []*webconfig.Shortfall{c.portShortfall(port, hostsIn), c.HostedREST().SharedFile(c), rest.Shortfall(), amqp.Shortfall()}
	return slices.DeleteFunc(all, func(s *webconfig.Shortfall) bool { return s == nil })
}

func (c *Config) portShortfall(port *webconfig.File, hostsIn func(string) []string) *webconfig.Shortfall {
	s := c.PortWeb("").Shortfall(port)
	if s == nil {
		return nil
	}
	if host := caller.OtherHost("localhost", c.PeerHosts(hostsIn)); host != "" {
		s.Text += "; it therefore refuses the peer at " + host
		s.Fix = "set up TLS and a login under http.web_config and under peers, as situationd init does; on a closed network, write tls: off under http; then restart the daemon"
		s.CutsSite = true
	}
	return s
}
