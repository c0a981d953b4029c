// Package members reads the members file, which lists the daemons of a site's queue managers.
//
// The file has the format of Prometheus' file_sd_configs, in YAML or JSON, so the same file is the
// scrape list. Each item is one queue manager: the label __qmgr is its name, and the targets are the
// hosts on which its daemon may run.
//
// Only load.go opens a file. The package starts no goroutines.
package members
