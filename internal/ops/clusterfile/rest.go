package clusterfile

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/rest"
)

// restAPI is the optional REST API of a member. It is off without an address.
type restAPI struct {
	config.REST
	place yamlfile.Problem // the position of the address, for errors at the start
}

const restHelp = `write rest: "127.0.0.1:9443"`

// rest reads the keys rest and web_config. It does not open the web configuration, which may exist only on the
// member's own host.
func (l *loader) rest(address, web *yaml.Node) (api restAPI) {
	before := l.Count()
	if web != nil {
		if name, _ := l.Scalar(web, "web_config", "write web_config: rest.yaml"); name != "" {
			api.UsersFile = l.resolve(name)
		}
	}
	if address == nil {
		if web != nil {
			l.Fail(l.At(web), "missing", restHelp, "web_config is set, but the member has no address for its REST API")
		}
		return api
	}
	api.Address, _ = l.Scalar(address, "rest", restHelp)
	api.place = l.Here(address)
	if err := rest.CheckAddress(api.Address, api.UsersFile); err != nil && !l.FailedSince(before) {
		l.Fail(l.At(address), "value", restHelp+"; for other hosts, add web_config: FILE", "%v", err)
	}
	return api
}

// restShortfalls returns a warning for each reason why the API refuses callers. users may be nil.
func (m *Member) restShortfalls(users *webconfig.File) []*webconfig.Shortfall {
	return slices.DeleteFunc([]*webconfig.Shortfall{m.rest.SharedFile(nil), users.Shortfall()}, func(s *webconfig.Shortfall) bool { return s == nil })
}
