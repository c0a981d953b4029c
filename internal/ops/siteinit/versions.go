package siteinit

import (
	"fmt"
	"strings"
)

// keptVersions limits Site.Earlier.
const keptVersions = 100

// digest identifies a version of the site. Every host computes the same one, so it leaves out the members' keys.
// Release 0.4.0 drops the fields that it does not know, including Earlier, so those form an optional second half.
func (s *Site) digest() string {
	released := fmt.Sprintln(s.FirstHost, s.CA, s.Hashes, s.Alertmanagers)
	added := fmt.Sprintln(s.AlertLabels)
	for _, m := range s.Members {
		released += fmt.Sprintln(m.QMgr, m.Targets())
		added += fmt.Sprintln(m.Names)
	}
	short := func(text string) string { return checksum([]byte(text))[:16] }
	if len(s.Earlier) == 0 {
		return short(released)
	}
	return short(released) + short(added)
}

// follows records the version from which the site is made.
func (s *Site) follows(before *Site) {
	if before.Serial == 0 || s.Earlier[before.Serial] != "" {
		return
	}
	if s.Earlier == nil {
		s.Earlier = map[int]string{}
	}
	s.Earlier[before.Serial] = before.digest()
	delete(s.Earlier, before.Serial-keptVersions)
}

// versionAt returns the digest that the site had with this serial, or "" if that is not known.
func (s *Site) versionAt(serial int) string {
	if serial == s.Serial {
		return s.digest()
	}
	return s.Earlier[serial]
}

// haveForked reports whether each of two versions of a site is known to have changes that the other one lacks. That
// happens when an outdated backup is restored on a host that does not know the later versions.
func haveForked(a, b *Site) bool {
	serial := min(a.Serial, b.Serial)
	one, other := a.versionAt(serial), b.versionAt(serial)
	return !strings.HasPrefix(one, other) && !strings.HasPrefix(other, one)
}
