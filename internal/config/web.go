package config

import (
	"slices"

	"github.com/situationd/situationd/internal/config/webconfig"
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
	}
	return o
}

// RESTWeb is like PortWeb, for the REST API of a hosted queue manager.
func (c *Config) RESTWeb(dir string) webconfig.Options {
	return webconfig.Options{Path: c.QueueManager.Hosted.WebConfig, Copy: lastgood.In(dir, "rest-web.yaml"), NeedsLogin: true}
}

// AMQPWeb is like PortWeb, for the AMQP port of a hosted queue manager.
func (c *Config) AMQPWeb(dir string) webconfig.Options { return c.QueueManager.Hosted.AMQP.Users(dir) }
