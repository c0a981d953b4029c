package apitype

import "bytes"

// IsWebPage reports whether a response body begins like HTML. Clients of the API get such a body from a proxy, or
// from another server on the daemon's port.
func IsWebPage(body []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(body, "\ufeff \t\r\n"), []byte("<"))
}
