// Package siteinit sets up the hosts of a site for situationd init: certificates, logins, files and services.
//
// The first host makes a Site, and the others get it as a bundle. Each host stores what it knows as its State, and
// every other file is derived from that. The State is written first, so an interrupted run can be repeated, and a
// repeated run changes nothing.
//
// gather.go reads the host, secrets.go makes keys and passwords, and apply.go carries out a Plan. The other files
// are pure. The package starts no goroutines.
package siteinit
