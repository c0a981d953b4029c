package webconfig

import (
	"slices"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// The sections of the file in which keys can appear.
const (
	placeTop   = "a web configuration"
	placeUsers = "basic_auth_users"
	placeTLS   = "tls_server_config"
	placeHTTP  = "http_server_config"
	placeRate  = "rate_limit"
)

// IsTopKey reports whether name is a valid top-level key of a web configuration.
func IsTopKey(name string) bool {
	return slices.Contains([]string{placeUsers, placeTLS, placeHTTP, placeRate}, name)
}

func kind() *yamlfile.Kind {
	k := &yamlfile.Kind{OfPrometheus: true, HasSecrets: true, MayBeEmpty: true}
	for _, names := range [][]string{
		{placeTop, placeUsers, placeTLS, placeHTTP, placeRate},
		{
			placeTLS, "cert", "cert_file", "key", "key_file", "client_ca", "client_ca_file", "client_auth_type", "client_allowed_sans",
			"cipher_suites", "curve_preferences", "min_version", "max_version", "prefer_server_cipher_suites",
		},
		{placeHTTP, "http2", "headers"},
		{placeRate, "burst", "interval"},
	} {
		for _, name := range names[1:] {
			k.Keys = append(k.Keys, yamlfile.Key{Place: names[0], Name: name})
		}
	}
	return k
}

// headerValues returns the values that Prometheus allows for each header. A nil list allows any value.
func headerValues() map[string][]string {
	return map[string][]string{
		"Content-Security-Policy": nil, "Strict-Transport-Security": nil, "X-XSS-Protection": nil,
		"X-Content-Type-Options": {"nosniff"}, "X-Frame-Options": {"deny", "sameorigin"},
	}
}
