package cmdutil

import (
	"os"
	"path/filepath"
	"testing"
)

func TestPrefersSystem_UnlessTheOwnFolderIsInUse(t *testing.T) {
	t.Parallel()
	system := t.TempDir()
	folderWith := func(path string) string {
		own := t.TempDir()
		if err := os.MkdirAll(filepath.Join(own, path), 0o700); err != nil {
			t.Fatal(err)
		}
		return own
	}
	for name, c := range map[string]struct {
		own, system string
		want        bool
	}{
		"no own folder":           {filepath.Join(t.TempDir(), "none"), system, true},
		"no home":                 {"", system, true},
		"only a report of accept": {folderWith("daemon/QM1/accept"), system, true},
		"an own daemon":           {folderWith("daemon/QM1/state.db"), system, false},
		"an own queue manager":    {folderWith("qmgrs/QM1"), system, false},
		"no package":              {t.TempDir(), filepath.Join(system, "none"), false},
	} {
		if got := prefersSystem(c.own, c.system); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
