package config

import (
	"cmp"
	"net/url"
	"slices"

	promconfig "github.com/prometheus/common/config"
	"gopkg.in/yaml.v3"
)

// maxPeers limits the items of peers, because the daemon may ask each url before a lowering.
const maxPeers = 100

// peers reads the other daemons, which act on other instances of the same queues.
func (l *loader) peers(n *yaml.Node) {
	l.list(n, "peers", func(item *yaml.Node) {
		e := l.peer(item)
		switch {
		case e.URL == "" && e.File == "":
			if !l.failed() {
				l.errorf(item, "missing", `write - url: "http://127.0.0.1:9421", or - file: members.yaml`, "a peer has no url")
			}
		case slices.ContainsFunc(l.cfg.Peers, func(o Endpoint) bool { return o.URL == e.URL && o.File == e.File }):
			l.errorf(item, "twice", "", "%s is listed twice", cmp.Or(e.URL, e.File))
		case len(l.cfg.Peers) >= maxPeers:
			l.errorf(item, "too-long", "list them in a members file, and write - file: members.yaml", "there are more than %d peers", maxPeers)
		default:
			l.cfg.Peers = append(l.cfg.Peers, e)
		}
	})
	l.peersNode = n
}

// peer reads one daemon or one members file. The content of the file is not read here: commands that
// need only the configuration file must work while a members file is wrong.
func (l *loader) peer(n *yaml.Node) Endpoint {
	var file, scheme string
	var schemeNode *yaml.Node
	e := l.endpoint(n, placePeer,
		key{"file", l.watchedFile("file", &file)},
		key{"scheme", func(v *yaml.Node) { schemeNode = v; l.choice(v, "scheme", &scheme, "http", "https") }},
	)
	hasTLS := e.HTTP.TLSConfig != promconfig.TLSConfig{}
	switch {
	case e.URL != "" && file != "":
		l.errorf(n, "twice", "write two items", "a peer may have a url or a file, but not both")
	case e.URL != "" && schemeNode != nil:
		l.errorf(schemeNode, "scheme", "remove it: the url has its own scheme", "scheme applies only to a members file")
	case file == "":
	case scheme == "" && hasTLS:
		e.File, e.Scheme = file, "https"
	default:
		e.File, e.Scheme = file, cmp.Or(scheme, "http")
		if hasTLS && scheme == "http" {
			l.warnf(schemeNode, "scheme", "write scheme: https", "with scheme: http, tls_config applies only to members with __scheme__: https")
		}
	}
	return e
}

// MemberFiles returns the items of peers that name a members file.
func (c *Config) MemberFiles() []Endpoint {
	return slices.DeleteFunc(slices.Clone(c.Peers), func(e Endpoint) bool { return e.File == "" })
}

// PeerURLHosts returns the hosts of the peers that have a url.
func (c *Config) PeerURLHosts() (hosts []string) {
	for _, e := range c.Peers {
		if u, err := url.Parse(e.URL); err == nil && e.URL != "" {
			hosts = append(hosts, u.Hostname())
		}
	}
	return hosts
}

// PeerHosts returns the hosts of all peers. hostsIn returns those of a members file.
func (c *Config) PeerHosts(hostsIn func(file string) []string) []string {
	hosts := c.PeerURLHosts()
	for _, e := range c.MemberFiles() {
		hosts = append(hosts, hostsIn(e.File)...)
	}
	return hosts
}

// checkPeers warns if the peers cannot reach this daemon, or if their login could make changes.
func (l *loader) checkPeers() {
	switch h := l.cfg.HTTP; {
	case len(l.cfg.Peers) == 0 || l.failed():
	case h == nil:
		l.warnf(l.peersNode, "peers", `write http: {listen: "127.0.0.1:9420"}`, "this daemon has peers, but no port where they can reach it")
	default:
		for _, e := range l.cfg.Peers {
			if login := e.HTTP.BasicAuth; login != nil && slices.Contains(h.Operators, login.Username) {
				l.warnf(l.peersNode, "operators", "give the peers a user of their own",
					"the peers log in as %s, who is also an operator, so a peer may run hold, revert and redistribute", login.Username)
			}
		}
	}
}
