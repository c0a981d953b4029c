// Package webconfig reads and applies a web configuration: the users, certificates and headers of a port,
// in the format of Prometheus' exporter toolkit.
//
// The toolkit's own server follows the file blindly, so an emptied file opens the port and a wrong one
// closes it. Here the last good version stays in force instead. A version that drops a login or TLS is not good.
//
// The package has no goroutines.
package webconfig
