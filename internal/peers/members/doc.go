// Package members reads the members file, which lists the daemons of a site's queue managers.
//
// The file has the format of Prometheus' file_sd_configs, in YAML or JSON, so the same file is the
// scrape list. The label __qmgr of a group names a queue manager, and the targets are the hosts on
// which its daemon may run.
//
// Only load.go opens a file. The package starts no goroutines.
package members
