package rulecheck

import (
	"os"
	"slices"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
)

// Fallback is what a daemon starts with while its rule files are wrong.
type Fallback struct {
	// Rules is nil if the daemon has never run. It has lowered nothing then, and does not start.
	Rules *rule.Set
	// LeftOut names the files of which no text loads. Their rules count as removed.
	LeftOut []string
}

// FallbackOf returns the last good version of the rules in the daemon's folder dir. If that does not load either, as
// after an upgrade, it returns the files that do.
func FallbackOf(cfg *config.Config, dir string) Fallback {
	if rules := lastGood(cfg, dir); rules != nil {
		return Fallback{Rules: rules}
	}
	good := readCopy(dir)
	if _, err := os.Stat(datadir.StatePath(dir)); err != nil && good == nil {
		return Fallback{}
	}
	return loadRemaining(cfg, dir, readCandidates(cfg, dir, good))
}

// candidate is a rule file with the texts that have not failed yet: the present one, and then its last good one.
type candidate struct {
	name  string
	texts []yamlfile.File
}

// readCandidates reads each rule file that it can. good may be nil. The stored rules come first, because a conflict
// between two files is an error of the later one.
func readCandidates(cfg *config.Config, dir string, good *filesCopy) (list []candidate) {
	var paths []string
	if stored, _ := findStored(dir); stored != "" {
		paths = append(paths, stored)
	}
	for _, pattern := range cfg.RulePatterns {
		paths = append(paths, pathsOf(pattern, good)...)
	}
	for i, path := range paths {
		if slices.Contains(paths[:i], path) {
			continue
		}
		texts, _ := ReadFiles([]string{path}) // an unreadable file has no present text
		if good != nil {
			isOther := func(f yamlfile.File) bool { return absolutePath(f) != path }
			texts = append(texts, slices.DeleteFunc(good.ruleFiles(), isOther)...)
		}
		list = append(list, candidate{name: DisplayName(path), texts: texts})
	}
	return list
}

// pathsOf returns the files of one entry of the key rules. If they cannot be listed, it returns those that the entry
// covers in the last good version, or else the entry itself.
func pathsOf(pattern string, good *filesCopy) []string {
	entry := config.Config{RulePatterns: []string{pattern}}
	paths, err := entry.RuleFiles()
	if err == nil {
		return paths
	}
	if good != nil {
		for _, f := range good.Files {
			if entry.NamesRuleFile(f.Path) {
				paths = append(paths, f.Path)
			}
		}
	}
	if len(paths) == 0 {
		return []string{pattern}
	}
	return paths
}

// loadRemaining drops one faulty text after another, until the rest loads. An empty rest always does.
func loadRemaining(cfg *config.Config, dir string, candidates []candidate) Fallback {
	for {
		var files []yamlfile.File
		var owners []*candidate
		var leftOut []string
		for i := range candidates {
			if c := &candidates[i]; len(c.texts) > 0 {
				files, owners = append(files, c.texts[0]), append(owners, c)
			} else {
				leftOut = append(leftOut, c.name)
			}
		}
		v := NewVersion(cfg, dir, files)
		if v.Rules != nil || len(files) == 0 {
			return Fallback{Rules: v.Rules, LeftOut: leftOut}
		}
		faulty := owners[mostFaulty(files, v.Refusals)]
		faulty.texts = faulty.texts[1:]
	}
}

// mostFaulty returns the index of the file to drop next. A file that refers to a faulty one has an unknown name, which
// the other's last good text may have. So every other error goes first.
func mostFaulty(files []yamlfile.File, problems []yamlfile.Problem) int {
	found := len(files) - 1
	for _, p := range slices.Backward(problems) {
		i := slices.IndexFunc(files, func(f yamlfile.File) bool { return f.Name == p.File })
		if i < 0 {
			continue
		}
		if p.Code != "name" {
			return i
		}
		found = i
	}
	return found
}
