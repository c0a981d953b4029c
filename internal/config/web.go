package config

import (
	"slices"

	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/util/lastgood"
)

// PortWeb returns how the daemon with the folder dir reads the web configuration of its port. Path is empty
// if the port has none. dir is empty if it is unknown.
func (c *Config) PortWeb(dir string) webconfig.Options {
	o := webconfig.Options{Copy: lastgood.In(dir, "web.yaml")}
	if h := c.HTTP; h != nil {
		// All daemons of a site have the same files, so a login for the peers shows that this port has one too.
		peersLogIn := slices.ContainsFunc(c.Peers, func(e Endpoint) bool { return e.HTTP.BasicAuth != nil || e.HTTP.TLSConfig.CertFile != "" })
		o.Path, o.NeedsLogin = h.WebConfig, peersLogIn || len(h.Operators) > 0 && h.Proxy == nil
	}
	return o
}

// RESTWeb is PortWeb for the REST API of a hosted queue manager.
func (c *Config) RESTWeb(dir string) webconfig.Options {
	return webconfig.Options{Path: c.QueueManager.Hosted.WebConfig, Copy: lastgood.In(dir, "rest-web.yaml"), NeedsLogin: true}
}
