package config

import "path/filepath"

// StoredRules is the rule file that situationd protect keeps in a daemon's folder.
const StoredRules = "protect.stored.yaml"

// IsStoredRules reports whether a rule file is that of protect, which no person may edit.
func IsStoredRules(path string) bool { return filepath.Base(path) == StoredRules }
