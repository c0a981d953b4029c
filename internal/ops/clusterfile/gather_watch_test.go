package clusterfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/config"
)

func TestWatch_WrongFile_MattersOnlyWhereAMemberHasStarted(t *testing.T) {
	t.Parallel()
	dir, data := t.TempDir(), t.TempDir()
	cfg := &config.Config{Path: filepath.Join(dir, "situationd.yaml"), QueueManager: config.QueueManager{Name: "QM1", Connect: config.Local}}
	err := os.WriteFile(filepath.Join(dir, Name), []byte("version: 3\nsituations: []\n"), 0o600)
	if err = errors.Join(err, Watch(cfg, data, time.Now()).Err); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(filepath.Join(data, "clusters"), 0o700); err != nil {
		t.Fatal(err)
	}
	if Watch(cfg, data, time.Now()).Err == nil {
		t.Error("the wrong file is not reported")
	}
}
