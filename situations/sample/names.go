package sample

import (
	"regexp"
	"strings"
	"sync"
)

var mqName = regexp.MustCompile(`^[A-Za-z0-9./_%]+$`)

// IsMQName reports whether s consists of the characters that MQ allows in names. It does not check the length.
func IsMQName(s string) bool { return mqName.MatchString(s) }

var nonMQName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile("^[^\\s:()\"'`\\\\]{1,200}$") })

// IsNonMQName reports whether s is a valid name for a process, a host or an item of a probe. It rejects blanks,
// colons and brackets, which separate names in the journal and in commands.
func IsNonMQName(s string) bool { return nonMQName().MatchString(s) }

// IsPattern reports whether s contains a wildcard.
func IsPattern(s string) bool { return strings.ContainsAny(s, "*?") }

// Glob matches a pattern of * and ? against a name, without backtracking
// beyond the last star, so its cost is bounded by the product of the lengths.
func Glob(pattern, name string) bool {
	p, n, star, resumeAt := 0, 0, -1, 0
	for n < len(name) {
		switch {
		case p < len(pattern) && pattern[p] == '*':
			star, resumeAt = p, n
			p++
		case p < len(pattern) && (pattern[p] == '?' || pattern[p] == name[n]):
			p++
			n++
		case star >= 0:
			resumeAt++
			p, n = star+1, resumeAt
		default:
			return false
		}
	}
	for p < len(pattern) && pattern[p] == '*' {
		p++
	}
	return p == len(pattern)
}
