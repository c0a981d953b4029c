package config

import (
	"os"
	"path/filepath"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/util/lastgood"
)

// REST holds the settings of an embedded queue manager's REST API. The configuration file, the cluster file and strmqm share them.
type REST struct {
	Address   string // "" turns the API off
	UsersFile string // a web configuration; "" admits the users of qm.sock
	TLSOff    bool
	Setting   string // how to set TLSOff, for a warning
}

// Users returns the options for reading the users file. dir is the folder for its last good copy, or "".
func (r REST) Users(dir string) webconfig.Options {
	port := webconfig.Port{Name: "the REST API", Address: r.Address, TLSOff: r.TLSOff, Setting: r.Setting}
	return webconfig.Options{Path: r.UsersFile, Copy: lastgood.In(dir, "rest-web.yaml"), NeedsLogin: true, ForREST: true, Port: port}
}

// maxNeighbours limits the files that SharedFile reads.
const maxNeighbours = 200

// SharedFile returns nil unless a daemon's port has the same users file. The API has no read-only logins, so it must
// then refuse everyone. daemon is the configuration of the queue manager's daemon.
// If it is nil, the configuration files beside the users file count.
func (r REST) SharedFile(daemon *Config) *webconfig.Shortfall {
	own, err := os.Stat(r.UsersFile)
	if err != nil {
		return nil // no file, or one whose error is reported elsewhere
	}
	var others []string
	if daemon == nil {
		others = webConfigsIn(filepath.Dir(r.UsersFile))
	} else if daemon.HTTP != nil {
		others = []string{daemon.HTTP.WebConfig}
	}
	for _, path := range others {
		if other, err := os.Stat(path); err == nil && os.SameFile(own, other) {
			return &webconfig.Shortfall{
				Text: "the REST API refuses everyone, because it shares " + r.UsersFile + " with a daemon's port, whose read-only logins could run MQSC",
				Fix:  "give the API its own file of users, and restart the queue manager",
			}
		}
	}
	return nil
}

// webConfigsIn returns http.web_config of each configuration file in a folder.
func webConfigsIn(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir) // a folder need not be readable
	for _, e := range entries[:min(len(entries), maxNeighbours)] {
		if ext := filepath.Ext(e.Name()); ext != ".yaml" && ext != ".yml" {
			continue
		}
		var file struct {
			HTTP struct {
				WebConfig string `yaml:"web_config"`
			} `yaml:"http"`
		}
		text, _ := lastgood.Read(filepath.Join(dir, e.Name()))
		_ = yaml.Unmarshal(text, &file) // a file of another kind has no such key
		if path := file.HTTP.WebConfig; filepath.IsAbs(path) {
			paths = append(paths, path)
		} else if path != "" {
			paths = append(paths, filepath.Join(dir, path))
		}
	}
	return paths
}

// Refusal returns the text of SharedFile, or "".
func (r REST) Refusal(daemon *Config) string {
	if s := r.SharedFile(daemon); s != nil {
		return s.String()
	}
	return ""
}
