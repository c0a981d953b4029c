package config

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestExecAllow_EntryHangs_IsOnlyAWarning(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	hung, file := filepath.Join(dir, "hung"), filepath.Join(dir, "situationd.yaml")
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	_, _ = allowedPaths.Read(ended, hung, 0, func() error { <-t.Context().Done(); return nil }) // it occupies the key, as a hang would
	if err := os.WriteFile(file, []byte("queue_manager: {name: QM1}\nrules: ['*.rules']\nexec: {allow: [hung]}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg, problems, err := Load(file)
	if cfg == nil || !strings.Contains(fmt.Sprint(problems), "does not answer") {
		t.Errorf("%v: %v", problems, err)
	}
}
