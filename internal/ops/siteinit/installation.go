package siteinit

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// mqData is the folder of IBM MQ's data. The packaged drop-in makes it writable for the daemon.
const mqData = "/var/mqm"

var dspmqField = regexp.MustCompile(`\b([A-Z]+)\(([^)]*)\)`)

// readInstances takes the queue manager's hosts from the output of dspmq -n -o all -x. A line with MODE is an instance
// of a multi-instance queue manager. Those of Native HA have names that need not be hosts.
func (q *QMgr) readInstances(output string) {
	current := ""
	for line := range strings.Lines(output) {
		fields := map[string]string{}
		for _, match := range dspmqField.FindAllStringSubmatch(line, -1) {
			fields[match[1]] = strings.TrimSpace(match[2])
		}
		if name, found := fields["QMNAME"]; found {
			current = name
		}
		if current != q.Name {
			continue
		}
		host := strings.ToLower(fields["INSTANCE"])
		if fields["MODE"] != "" && checkHost(host) == nil && !slices.Contains(q.Instances, host) {
			q.Instances = append(q.Instances, host)
		}
		if strings.EqualFold(fields["STANDBY"], "PERMITTED") || strings.Contains(fields["QUORUM"], "/") {
			q.MayFailOver = true
		}
	}
}

// stanzas returns the attributes of each stanza with this title in one of IBM's ini files.
func stanzas(text, title string) (found []map[string]string) {
	var current map[string]string
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		key, value, isAttribute := strings.Cut(line, "=")
		switch {
		case strings.HasPrefix(line, "#") || strings.HasPrefix(line, ";"):
		case isAttribute && current != nil:
			current[strings.TrimSpace(key)] = strings.TrimSpace(value)
		case line == title+":":
			current = map[string]string{}
			found = append(found, current)
		case strings.HasSuffix(line, ":"):
			current = nil
		}
	}
	return found
}

// dataFolders returns the folders in which a queue manager's applications write, from the text of mqs.ini.
func dataFolders(ini, qmgr string) (folders []string) {
	for _, s := range stanzas(ini, "QueueManager") {
		if s["Name"] != qmgr {
			continue
		}
		folders = append(folders, s["DataPath"], s["Prefix"], s["EphemeralPrefix"])
		if s["DataPath"] == "" && s["Prefix"] != "" { // it may be a link to a shared disk
			folders = append(folders, filepath.Join(s["Prefix"], "qmgrs", s["Directory"]))
		}
	}
	return slices.DeleteFunc(folders, func(folder string) bool { return !filepath.IsAbs(folder) })
}

// outermost returns the folders that lie neither in another one of them nor in one of the covered folders.
func outermost(folders []string, covered ...string) (kept []string) {
	for _, folder := range slices.Sorted(slices.Values(folders)) {
		folder = filepath.Clean(folder)
		contains := func(outer string) bool { return strings.HasPrefix(folder+"/", outer+"/") }
		if folder != "/" && !slices.ContainsFunc(covered, contains) && !slices.ContainsFunc(kept, contains) {
			kept = append(kept, folder)
		}
	}
	return kept
}
