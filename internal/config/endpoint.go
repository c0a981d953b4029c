package config

import (
	"net/url"
	"slices"

	promconfig "github.com/prometheus/common/config"
	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/config/httpconfig"
	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Endpoint is an HTTP server that the daemon calls, with the settings of the client.
type Endpoint struct {
	URL string
	// File and Scheme replace URL in an item of peers that names a members file.
	File, Scheme string
	HTTP         promconfig.HTTPClientConfig
}

// NewEndpoint returns an Endpoint with the default client settings.
func NewEndpoint(address string) Endpoint {
	return Endpoint{URL: address, HTTP: promconfig.DefaultHTTPClientConfig}
}

// endpoint reads a url and the keys of Prometheus's HTTP clients. Secrets can only come from files.
func (l *loader) endpoint(n *yaml.Node, place string, more ...key) Endpoint {
	e := NewEndpoint("")
	h := &e.HTTP
	// Webhooks and peers do not follow redirects by default, so that a request reaches only the
	// configured server.
	h.FollowRedirects = place == placeAlertmanager
	keys := []key{
		{"url", func(v *yaml.Node) { e.URL, _ = l.httpURL(v, "url") }},
		{"basic_auth", func(v *yaml.Node) { h.BasicAuth = l.basicAuth(v) }},
		{"authorization", func(v *yaml.Node) { h.Authorization = l.authorization(v) }},
		{"bearer_token_file", l.file("bearer_token_file", &h.BearerTokenFile)},
		{"oauth2", func(v *yaml.Node) { h.OAuth2 = l.oauth2(v) }},
		{"follow_redirects", l.boolean("follow_redirects", &h.FollowRedirects)},
		{"enable_http2", l.boolean("enable_http2", &h.EnableHTTP2)},
		{"http_headers", func(v *yaml.Node) { h.HTTPHeaders = l.headers(v) }},
	}
	l.mapping(n, place, slices.Concat(keys, l.transportKeys(&h.TLSConfig, &h.ProxyConfig), more)...)
	if err := h.Validate(); err != nil && !l.failed() {
		l.errorf(n, "client", "", "%s: %v", place, err)
	}
	return e
}

func (l *loader) basicAuth(n *yaml.Node) *promconfig.BasicAuth {
	var b promconfig.BasicAuth
	l.mapping(n, placeBasicAuth,
		key{"username", l.word("username", &b.Username)},
		key{"username_file", l.file("username_file", &b.UsernameFile)},
		key{"password_file", l.file("password_file", &b.PasswordFile)},
	)
	if b.Username == "" && b.UsernameFile == "" && !l.failed() {
		l.errorf(n, "missing", "", "basic_auth has no username")
	}
	return &b
}

func (l *loader) authorization(n *yaml.Node) *promconfig.Authorization {
	a := promconfig.Authorization{Type: "Bearer"}
	l.mapping(n, placeAuthorization,
		key{"type", l.word("type", &a.Type)},
		key{"credentials_file", l.file("credentials_file", &a.CredentialsFile)},
	)
	if a.CredentialsFile == "" && !l.failed() {
		l.errorf(n, "missing", "", "authorization has no credentials_file")
	}
	return &a
}

func (l *loader) oauth2(n *yaml.Node) *promconfig.OAuth2 {
	var o promconfig.OAuth2
	keys := []key{
		{"client_id", l.word("client_id", &o.ClientID)},
		{"client_secret_file", l.file("client_secret_file", &o.ClientSecretFile)},
		{"token_url", func(v *yaml.Node) { o.TokenURL, _ = l.httpURL(v, "token_url") }},
		{"scopes", l.words("scopes", &o.Scopes)},
		{"endpoint_params", func(v *yaml.Node) {
			o.EndpointParams = map[string]string{}
			l.freeMap(v, "endpoint_params", func(name string, value *yaml.Node) {
				if text, ok := l.text(value, name); ok {
					o.EndpointParams[name] = text
				}
			})
		}},
	}
	l.mapping(n, placeOAuth2, append(keys, l.transportKeys(&o.TLSConfig, &o.ProxyConfig)...)...)
	return &o
}

// headers reads extra headers for each request, such as a tenant's name.
func (l *loader) headers(n *yaml.Node) *promconfig.Headers {
	h := promconfig.Headers{Headers: map[string]promconfig.Header{}}
	l.freeMap(n, "http_headers", func(name string, value *yaml.Node) {
		var one promconfig.Header
		l.mapping(value, placeHeader,
			key{"values", l.words("values", &one.Values)},
			key{"files", func(v *yaml.Node) {
				l.list(v, "files", func(item *yaml.Node) {
					if file, ok := l.existing(item, "a file"); ok {
						one.Files = append(one.Files, file)
					}
				})
			}},
		)
		h.Headers[name] = one
	})
	return &h
}

// transportKeys returns the keys for TLS and for a proxy. Without a proxy key no proxy is used, even
// if the environment names one.
func (l *loader) transportKeys(t *promconfig.TLSConfig, p *promconfig.ProxyConfig) []key {
	return []key{
		{"tls_config", func(v *yaml.Node) {
			var own TLS
			l.tls(v, &own)
			*t = promconfig.TLSConfig{
				CAFile: own.CAFile, CertFile: own.CertFile, KeyFile: own.KeyFile,
				ServerName: own.ServerName, InsecureSkipVerify: own.InsecureSkipVerify,
			}
			if l.failed() {
				return
			}
			if err := httpconfig.CheckTLS(*t); err != nil {
				l.errorf(v, "tls", "", "tls_config: %v", err)
			}
		}},
		{"proxy_url", func(v *yaml.Node) { p.ProxyURL.URL = l.proxyURL(v) }},
		{"no_proxy", l.word("no_proxy", &p.NoProxy)},
		{"proxy_from_environment", l.boolean("proxy_from_environment", &p.ProxyFromEnvironment)},
	}
}

func (l *loader) proxyURL(n *yaml.Node) *url.URL {
	text, ok := l.text(n, "proxy_url")
	if !ok {
		return nil
	}
	u, err := url.Parse(text)
	switch {
	case err != nil || u.Host == "" || !slices.Contains([]string{"http", "https", "socks5", "socks5h"}, u.Scheme):
		l.errorf(n, "url", "write http://HOST:PORT", "proxy_url must be an http, https or socks5 address, not %s", redact.Address(text))
	case u.User != nil:
		l.errorf(n, "secret", "write proxy_from_environment: true, and put the address with its password into HTTPS_PROXY",
			"proxy_url has a password in it; passwords do not belong in this file")
	default:
		return u
	}
	return nil
}

// words reads a list of strings.
func (l *loader) words(what string, into *[]string) func(*yaml.Node) {
	return func(v *yaml.Node) {
		l.list(v, what, func(item *yaml.Node) {
			if text, ok := l.text(item, what); ok {
				*into = append(*into, text)
			}
		})
	}
}

// freeMap reads a map with arbitrary keys.
func (l *loader) freeMap(n *yaml.Node, what string, read func(name string, value *yaml.Node)) {
	m := yamlfile.Follow(n)
	if m.Kind != yaml.MappingNode {
		l.errorf(n, "type", "", "%s must be a map; this is %s", what, l.KindOf(m))
		return
	}
	for i := 0; i+1 < len(m.Content); i += 2 {
		name := m.Content[i]
		if name.Kind != yaml.ScalarNode || name.Value == "" {
			l.errorf(name, "yaml", "", "a key must be a plain word")
			continue
		}
		read(name.Value, m.Content[i+1])
	}
}
