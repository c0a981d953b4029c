package rule

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/sample"
)

// Digests maps the name of each situation and probe to a digest of its settings. A probe is called PROBE(NAME).
// Comments, layout and the place in a file do not count.
type Digests map[string]string

// Digests returns the digests of all situations and probes.
func (rs *Set) Digests() Digests {
	out := Digests{}
	for name, lines := range rs.Settings() {
		sum := sha256.Sum256([]byte(derivedTimes.Replace(strings.Join(lines, "\n"))))
		out[name] = hex.EncodeToString(sum[:8])
	}
	return out
}

// derivedTimes uncomments the times of a quick rule, so that it keeps the digest that release 0.4.0 has stored.
var derivedTimes = strings.NewReplacer("\n# sample: ", "\nsample: ", "\n# for: ", "\nfor: ", "\n# clear_for: ", "\nclear_for: ")

// Settings returns the printed lines of each situation and probe, under the names that Digests uses.
func (rs *Set) Settings() map[string][]string {
	out := make(map[string][]string, len(rs.Situations)+len(rs.Probes))
	var b bytes.Buffer
	take := func() (lines []string) {
		for line := range strings.Lines(b.String()) {
			lines = append(lines, strings.TrimSpace(line))
		}
		b.Reset()
		return lines[1:] // the first line has the place in the file, or the key probes
	}
	for _, s := range rs.Situations {
		p := printer{b: &b, s: s}
		p.printSituation()
		if !s.IsAvailability() { // as in stored digests
			p.printLine("version: 3")
		}
		if zone := cmp.Or(s.Served.fileZone(), s.During.fileZone(), s.Maintenance.fileZone()); zone != "" {
			p.printLine("timezone: %s", zone)
		}
		out[s.Name] = take()
	}
	for i := range rs.Probes {
		printProbes(&b, rs.Probes[i:i+1])
		out[sample.Item{Group: sample.GroupProbe, Name: rs.Probes[i].Name}.String()] = take()
	}
	return out
}

// Changes lists the situations and probes in which two rule sets differ. Each list is sorted.
type Changes struct {
	Added, Changed, Removed, Kept []string
}

// ChangesTo compares the digests with those of newer rules.
func (d Digests) ChangesTo(newer Digests) Changes {
	var c Changes
	for _, name := range slices.Sorted(maps.Keys(newer)) {
		switch old, existed := d[name]; {
		case !existed:
			c.Added = append(c.Added, name)
		case old != newer[name]:
			c.Changed = append(c.Changed, name)
		default:
			c.Kept = append(c.Kept, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(d)) {
		if _, exists := newer[name]; !exists {
			c.Removed = append(c.Removed, name)
		}
	}
	return c
}
