package config

import (
	"cmp"
	"path/filepath"
	"slices"

	promconfig "github.com/prometheus/common/config"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// placeClientFile is the name that error messages use for the top level of a file for --http-config.
const placeClientFile = "the client file"

// Client holds the HTTP settings that a command uses to call daemons.
type Client struct {
	// Scheme is http or https. Unless the file states it, a tls_config selects https.
	Scheme string
	HTTP   promconfig.HTTPClientConfig
}

// LoadClient reads a client file, which has the key scheme and the same client keys as an item of alertmanagers. It
// returns an error only if the file cannot be read. The Client is nil if any problem is an error.
func LoadClient(name string) (*Client, []yamlfile.Problem, error) {
	text, err := readFile(name)
	if err != nil {
		return nil, nil, err
	}
	abs, err := filepath.Abs(name)
	if err != nil {
		return nil, nil, err
	}
	doc := yamlfile.Read(yamlfile.File{Name: name, Data: text}, clientKind())
	c := &Client{Scheme: "http"}
	if doc.Root != nil {
		l := &loader{reader: reader{doc}, dir: filepath.Dir(abs)}
		c.HTTP = l.endpoint(doc.Root, placeClientFile).HTTP
		if !l.failed() {
			keys := doc.Mapping(doc.Root, placeClientFile, "")
			if keys.Get("tls_config") != nil {
				c.Scheme = "https"
			}
			if n := keys.Get("scheme"); n != nil {
				c.Scheme = cmp.Or(doc.OneOf(n, "scheme", []string{"http", "https"}), c.Scheme)
			}
		}
	}
	problems := doc.Problems()
	if yamlfile.HasErrors(problems) {
		return nil, problems, nil
	}
	return c, problems, nil
}

// IsClientKey reports whether name is a valid top-level key of a client file.
func IsClientKey(name string) bool {
	return slices.ContainsFunc(clientKind().Keys, func(k yamlfile.Key) bool { return k.Place == placeClientFile && k.Name == name })
}

func clientKind() *yamlfile.Kind {
	keys := append(slices.Clone(kind.Keys), yamlfile.Key{Place: placeClientFile, Name: "scheme"})
	for _, k := range kind.Keys {
		if k.Place == placeAlertmanager && k.Name != "url" {
			k.Place = placeClientFile
			keys = append(keys, k)
		}
	}
	return &yamlfile.Kind{Begin: "write basic_auth: {username: NAME, password_file: FILE}", Keys: keys, HasSecrets: true}
}
