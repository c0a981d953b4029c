// Package caller identifies the other end of a TCP connection: its host, on this host its user, and the name in its
// certificate. All ports share it, so that they refuse alike.
package caller
