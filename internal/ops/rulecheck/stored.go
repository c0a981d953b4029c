package rulecheck

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/lastgood"
	"github.com/situationd/situationd/situations/rule"
)

// StoredFile is the rule file that situationd protect keeps in a daemon's folder.
const StoredFile = config.StoredRules

// Files returns the rule files of a daemon: those of its configuration file, and the stored rules in its folder dir.
// dir is "" if it is unknown. A folder that the user may not enter counts as empty.
func Files(cfg *config.Config, dir string) ([]string, error) {
	files, err := cfg.RuleFiles()
	if err != nil || dir == "" {
		return files, err
	}
	if stored, _ := findStored(dir); stored != "" {
		files = append(files, stored)
	}
	return files, nil
}

// findStored returns the path of the stored rules, or "". If the file is damaged or gone, it returns that of the last
// good copy, and the fault. Only unprotect removes a rule, because that raises the instances that it has lowered.
func findStored(dir string) (path string, fault error) {
	path = filepath.Join(dir, StoredFile)
	copyPath := string(lastgood.In(dir, StoredFile))
	good, err := ReadFile(copyPath)
	if err != nil {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
			return "", nil
		}
		return path, nil
	}
	text, err := ReadFile(path)
	if err == nil && !bytes.Equal(text, good) {
		err = checkReplacement(path, text)
	}
	if err != nil {
		return copyPath, fmt.Errorf("%w; the last good rules stay in force; to write the file again, %s", err, cmdline.RunSync())
	}
	return path, nil
}

// checkReplacement checks a file that differs from its last good copy. Another member or release may have written it.
func checkReplacement(path string, text []byte) error {
	rules, err := parseStored(path, text)
	if err == nil && setup.LostChecksums(text, rules) {
		return fmt.Errorf("%s was edited: line 1 and the checksums are missing", path)
	}
	return err
}

// Stored has the rules of situationd protect in a daemon's folder.
type Stored struct {
	Rules []setup.Rule
	// Fault is set if the rules come from the last good copy.
	Fault error
}

// ReadStored reads the stored rules in a daemon's folder.
func ReadStored(dir string) (s Stored, err error) {
	path, fault := findStored(dir)
	if path == "" {
		return s, nil
	}
	text, err := ReadFile(path)
	if err != nil {
		return s, err
	}
	rules, err := checkStored(path, text)
	return Stored{Rules: rules, Fault: fault}, err
}

// WriteStored replaces the stored rules and their last good copy. A crash leaves the old rules or the new ones.
func WriteStored(dir string, rules []setup.Rule) error {
	path, good := filepath.Join(dir, StoredFile), lastgood.In(dir, StoredFile)
	if len(rules) == 0 {
		if err := good.Remove(); err != nil {
			return err
		}
		return os.RemoveAll(path)
	}
	text, err := EncodeStored(rules)
	if err != nil {
		return err
	}
	if present, _ := ReadFile(path); !bytes.Equal(present, text) { // an unreadable file is replaced too
		if err := atomicfile.Write(path, text, 0o640); err != nil {
			return err
		}
	}
	return good.Save(text)
}

// EncodeStored returns the file of stored rules, unless it would be too large to read again.
func EncodeStored(rules []setup.Rule) ([]byte, error) {
	text := setup.Encode(rules)
	if len(text) > maxRuleFile {
		return nil, fmt.Errorf("the stored rules would exceed %d MiB; write one rule with a pattern by hand", maxRuleFile>>20)
	}
	return text, nil
}

// FilesUnder is like Files, for the daemon's usual folder below a data folder.
func FilesUnder(cfg *config.Config, data string) ([]string, error) {
	if data == "" {
		return cfg.RuleFiles()
	}
	dir, err := datadir.DaemonDir(data, cfg.QueueManager.Name)
	if err != nil {
		return nil, err
	}
	return Files(cfg, dir)
}

func parseStored(name string, text []byte) ([]setup.Rule, error) {
	rules, err := setup.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s may contain only rules written by situationd protect: %w", name, err)
	}
	return rules, nil
}

// checkStored is parseStored for a file that has no good copy.
func checkStored(name string, text []byte) ([]setup.Rule, error) {
	rules, err := parseStored(name, text)
	if err != nil {
		return nil, fmt.Errorf("%w; replace it with the file of another member", err)
	}
	return rules, nil
}

// assumePrepared marks the observing rules of protect. It prepares their instances only when they begin to act, and
// the journal should show what they would do then.
func assumePrepared(rules *rule.Set) {
	for _, s := range rules.Situations {
		if !s.Observe || !config.IsStoredRules(s.File) {
			continue
		}
		for i := range s.Actions {
			s.Actions[i].AsPrepared = true
		}
	}
}
