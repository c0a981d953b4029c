package wording

import (
	"strconv"
	"strings"
)

// Origin describes where a connection comes from, such as "PID 7, user amy, host 10.0.0.7". It omits unknown parts.
func Origin(pid int, user, host string) string {
	var parts []string
	if pid != 0 {
		parts = append(parts, "PID "+strconv.Itoa(pid))
	}
	if user != "" {
		parts = append(parts, "user "+user)
	}
	if host != "" {
		parts = append(parts, "host "+host)
	}
	if len(parts) == 0 {
		return "origin unknown"
	}
	return strings.Join(parts, ", ")
}
