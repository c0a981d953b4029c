// Package tlstest generates certificate authorities and queue manager key repositories for tests, so that no
// certificate has to be checked in and later expire.
package tlstest
