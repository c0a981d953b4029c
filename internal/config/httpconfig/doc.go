// Package httpconfig makes Prometheus's HTTP client configuration work with files as
// editors save them. Prometheus's libraries use the raw bytes of a file, so a byte order mark would
// become part of a password, or hide a certificate.
// The package also has the proxy fallback for requests, and names the look-ups that fail.
//
// Its only goroutines read a file or look up a name, and end with that call.
package httpconfig
