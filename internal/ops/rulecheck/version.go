package rulecheck

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/lastgood"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
)

const (
	// copyName is the last good version of all rule files. They share one copy, because they are valid only as a set.
	copyName     = "rule-files.json"
	copyFormat   = 1
	maxCopyBytes = 64 << 20
)

// Version is one reading of a daemon's rule files and stored rules.
type Version struct {
	Rules    *rule.Set          // nil if there are Refusals
	Problems []yamlfile.Problem // as check reports them
	// Refusals are the errors that keep a daemon from loading the version. They lack the flaws that it tolerates.
	Refusals []yamlfile.Problem
	files    []yamlfile.File
}

// filesCopy is the content of copyName. It lacks the stored rules, which have their own copy.
type filesCopy struct {
	Format   int          `json:"format"`
	Patterns []string     `json:"patterns"` // the key rules of the configuration file
	Files    []copiedFile `json:"files"`
}

type copiedFile struct {
	Path string `json:"path"`
	Data []byte `json:"data"`
}

// Current reads the rule files of a daemon, and the stored rules in its folder. It returns an error only if a
// file cannot be read.
func Current(cfg *config.Config, dir string) (Version, error) {
	names, err := Files(cfg, dir)
	if err != nil {
		return Version{}, err
	}
	files, err := ReadFiles(names)
	if err != nil {
		return Version{}, err
	}
	return NewVersion(cfg, dir, files), nil
}

// NewVersion checks files that have already been read, also against their last good version in the daemon's folder dir.
func NewVersion(cfg *config.Config, dir string, files []yamlfile.File) Version {
	if cut := checkCutOff(dir, files); len(cut) > 0 {
		return Version{Problems: cut, Refusals: cut, files: files}
	}
	rules, problems := loadFiles(cfg, files)
	if rules == nil {
		return Version{Problems: problems, Refusals: refusals(problems), files: files}
	}
	if flaws := newFlaws(dir, rules, files); len(flaws) > 0 {
		return Version{Problems: problems, Refusals: flaws, files: files}
	}
	return Version{Rules: rules, Problems: problems, files: files}
}

// FileCount returns the number of files that were read.
func (v Version) FileCount() int { return len(v.files) }

// Findings returns the findings of check as the text of a reload. Those that do not prevent the load are warnings,
// unless they are flaws and showsFlaws is set.
func (v Version) Findings(cfg *config.Config, showsFlaws bool) string {
	refused := map[string]bool{}
	for _, p := range v.Refusals {
		refused[p.String()] = true
	}
	found := slices.Concat(Daemon(cfg, v.Rules), v.Problems, v.MayBeCutOff())
	for i, p := range found {
		if !refused[p.String()] && (!p.IsFlaw || !showsFlaws) {
			found[i].Severity = yamlfile.SeverityWarning
		}
	}
	return string(yamlfile.FormatText(found))
}

// Save makes v the last good version. If that fails, it removes the outdated copy, whose rules must not come back.
func (v Version) Save(cfg *config.Config, dir string) error {
	content := filesCopy{Format: copyFormat, Patterns: cfg.RulePatterns}
	for _, f := range v.files {
		if filepath.Base(f.Name) != StoredFile {
			content.Files = append(content.Files, copiedFile{Path: absolutePath(f), Data: f.Data})
		}
	}
	data, err := json.Marshal(content)
	if err != nil {
		return err
	}
	good := lastgood.In(dir, copyName)
	if err := good.Save(data); err != nil {
		return errors.Join(err, good.Remove())
	}
	return nil
}

// readCopy returns nil if the daemon's folder has no usable copy.
func readCopy(dir string) *filesCopy {
	data, err := readUpTo(string(lastgood.In(dir, copyName)), maxCopyBytes)
	if err != nil {
		return nil
	}
	var content filesCopy
	if err := json.Unmarshal(data, &content); err != nil || content.Format != copyFormat {
		return nil
	}
	return &content
}

// ruleFiles returns the files under their own names and folders, so that the revision and relative programs stay the same.
func (c *filesCopy) ruleFiles() (files []yamlfile.File) {
	for _, f := range c.Files {
		files = append(files, yamlfile.File{Name: DisplayName(f.Path), Data: f.Data, Dir: filepath.Dir(f.Path)})
	}
	return files
}

// lastGood returns the last good version of the files that cfg still names, with the present stored rules. It returns
// nil if there is none, or if cfg no longer permits its actions.
func lastGood(cfg *config.Config, dir string) *rule.Set {
	content := readCopy(dir)
	if content == nil {
		return nil
	}
	before := len(content.Files)
	content.Files = slices.DeleteFunc(content.Files, func(f copiedFile) bool { return !cfg.NamesRuleFile(f.Path) })
	namesNewFiles := slices.ContainsFunc(cfg.RulePatterns, func(p string) bool { return !slices.Contains(content.Patterns, p) })
	if namesNewFiles && len(content.Files) < before {
		return nil // the rules may have moved to another file, and nobody would be told that they are missing
	}
	files := content.ruleFiles()
	if path, _ := findStored(dir); path != "" {
		stored, err := ReadFiles([]string{path})
		if err != nil {
			return nil
		}
		files = append(files, stored...)
	}
	rules, _ := loadFiles(cfg, files) // nil is the answer for an invalid copy
	return rules
}

// Predecessor returns the rules of the last good files, if v has edited or dropped one of them, or else nil. It checks no
// permissions, so the rules serve only for comparison.
func (v Version) Predecessor(cfg *config.Config, dir string) *rule.Set {
	content := readCopy(dir)
	isGone := func(old copiedFile) bool {
		return !slices.ContainsFunc(v.files, func(f yamlfile.File) bool { return slices.Equal(f.Data, old.Data) })
	}
	if content == nil || !slices.ContainsFunc(content.Files, isGone) {
		return nil
	}
	rules, _ := rulefile.Load(content.ruleFiles()...) // nil is the answer for an invalid copy
	return rules
}
