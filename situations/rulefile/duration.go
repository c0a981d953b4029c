package rulefile

import (
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// ParseDuration parses a duration in rule-file syntax: 90s, 5m, 1h30m or 2d.
func ParseDuration(s string) (time.Duration, error) {
	d, bad := yamlfile.ParseDuration(s)
	if bad != nil {
		return 0, bad
	}
	return d, nil
}
