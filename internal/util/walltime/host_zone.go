package walltime

import (
	"os"
	"strings"
	"time"
)

// HostZone returns the name of the host's time zone, such as Europe/Zurich, or "" if the host does not name it.
// Package time calls that zone Local.
func HostZone() string {
	if time.Local.String() == "UTC" {
		return "UTC"
	}
	name, isSet := os.LookupEnv("TZ")
	name = strings.TrimPrefix(name, ":")
	if !isSet || name == "/etc/localtime" {
		name, _ = os.Readlink("/etc/localtime") // a copied file has no name
	}
	if _, below, isPath := strings.Cut(name, "zoneinfo/"); isPath {
		name = below
	}
	if _, err := time.LoadLocation(name); err != nil {
		return ""
	}
	return name
}
