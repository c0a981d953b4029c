package rulecheck

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/datadir"
	"github.com/situationd/situationd/internal/protect/setup"
)

// StoredFile is the rule file that situationd protect keeps in a daemon's folder.
const StoredFile = "protect.stored.yaml"

// Files returns the rule files of a daemon: those of its daemon file, and the stored rules in its folder dir.
// dir is "" if it is unknown. A folder that the user may not enter counts as empty.
func Files(cfg *config.Config, dir string) ([]string, error) {
	files, err := cfg.RuleFiles()
	if err != nil || dir == "" {
		return files, err
	}
	stored := filepath.Join(dir, StoredFile)
	if _, err := os.Stat(stored); errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return files, nil
	}
	return append(files, stored), nil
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

// checkStored returns stored rules as protect writes them, so that no other key can take effect.
func checkStored(name string, text []byte) ([]byte, error) {
	rules, err := setup.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s may have only rules that situationd protect writes; correct or delete it: %w", name, err)
	}
	return setup.Render(rules), nil
}
