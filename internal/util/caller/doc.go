// Package caller identifies the other end of a TCP connection that has no login: its host, and on this host its user.
// All ports share it, so that they refuse alike.
package caller
