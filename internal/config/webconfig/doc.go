// Package webconfig reads and applies a web configuration: the users, certificates and headers of a port,
// in the format of Prometheus' exporter toolkit.
//
// The toolkit's own server applies the file unchecked: an emptied file opens the port to everyone, and an invalid
// file locks everyone out. This package keeps using the last good version instead. It also rejects a version
// that drops a login or TLS. An AMQP or REST port differs: it always needs a login, so a version without one admits nobody.
//
// The package has no goroutines.
package webconfig
