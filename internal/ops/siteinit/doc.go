// Package siteinit sets up the hosts of a site for situationd init: certificates, logins, files and services.
//
// The first host makes a Site, and the others get it as a bundle. Each host stores what it knows as its State, and
// every other file is derived from that and from the facts that each run finds. The State is written first, so an
// interrupted run can be repeated, and a repeated run changes nothing. It has two files: the site with its authority,
// which fits every member, and the history of this host. The history gives the text that init wrote last, so that a
// change can be merged into an edited file.
//
// With --clients, one folder takes the place of a host that has all members (clients*.go). The clients file gives its
// facts, each daemon's files go into a folder of their own, and the plan has no steps.
//
// gather*.go read the host, secrets.go makes keys and passwords, and apply.go carries out a Plan. The other files
// are pure. The package starts no goroutines.
package siteinit
