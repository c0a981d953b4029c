// Package account finds users and groups as the system does, also those of a directory such as LDAP. Without cgo,
// os/user reads only /etc/passwd and /etc/group.
package account
