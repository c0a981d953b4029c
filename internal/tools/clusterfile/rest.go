package clusterfile

import (
	"net"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/mqengine/rest"
	"github.com/situationd/situationd/situations/yamlfile"
)

// restAPI is the optional REST API of a member. It is off without an address.
type restAPI struct {
	address   string
	webConfig string
	place     yamlfile.Problem // the position of the address, for errors at the start
}

const restHelp = `write rest: "127.0.0.1:9443"`

// rest reads the keys rest and web_config. It does not open the web configuration, which may exist only on the
// member's own host.
func (l *loader) rest(address, web *yaml.Node) (api restAPI) {
	before := l.Count()
	if web != nil {
		if name, _ := l.Scalar(web, "web_config", "write web_config: rest.yaml"); name != "" {
			api.webConfig = l.resolve(name)
		}
	}
	if address == nil {
		if web != nil {
			l.Fail(l.At(web), "missing", restHelp, "web_config is for the REST API, which has no address")
		}
		return api
	}
	api.address, _ = l.Scalar(address, "rest", restHelp)
	api.place = l.Here(address)
	if err := rest.CheckAddress(api.address, api.webConfig); err != nil && !l.FailedSince(before) {
		l.Fail(l.At(address), "value", restHelp+"; for other hosts, add web_config: FILE", "%v", err)
	}
	return api
}

// checkRESTPorts reports a REST address that the file uses twice on one host. Members on different hosts may all
// have 127.0.0.1:9443.
func (l *loader) checkRESTPorts(nodes []*yaml.Node) {
	type socket struct{ host, address string }
	users := map[socket]string{}
	for _, m := range l.file.Members {
		users[socket{m.host(), m.Listen}] = "the listener of " + m.Name
	}
	for i, m := range l.file.Members {
		if _, port, err := net.SplitHostPort(m.rest.address); err != nil || port == "0" {
			continue
		}
		key := socket{m.host(), m.rest.address}
		if user := users[key]; user != "" {
			l.Fail(l.At(nodes[i]), "twice", "choose another port", "%s has the address %s already", user, m.rest.address)
		}
		users[key] = "the REST API of " + m.Name
	}
}

func (m *Member) host() string {
	host, _, _ := net.SplitHostPort(m.Listen) // the loader reports a wrong address
	return host
}

// HasREST reports whether the member serves the REST API.
func (m *Member) HasREST() bool { return m.rest.address != "" }

// ServesREST reports whether the member has the key rest.
func (m *Member) ServesREST() bool { return m.rest.address != "" }
