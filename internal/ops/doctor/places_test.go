package doctor

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/situationd/situationd/internal/config"
)

func TestPlaces_HandOverChangesOnlyTheDaemonsFiles(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give a file away")
	}
	const user, group = 54321, 54322
	t.Chdir(t.TempDir())
	given := []string{"data/daemon/QM1/samples/1", "data/qmgrs/QM1/store/1.sst", "log/a.jsonl", "log/a.jsonl.1", "log/a-messages.jsonl"}
	kept := []string{"data/notes", "data/daemon/QM2/lock", "data/qmgrs/QM1/lost+found/1", "log/all.log", "etc/key", "etc/linked"}
	for _, name := range append(given, kept...) {
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o750), os.WriteFile(name, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	here, err := os.Getwd()
	if err = errors.Join(err, os.Chown("data", user, group), os.Chown("log", user, group),
		os.Symlink(here+"/etc", "data/daemon/QM1/folder"), os.Symlink(here+"/etc/key", "data/daemon/QM1/file"),
		os.Symlink("../../notes", "data/daemon/QM1/inside"), os.Link("etc/linked", "data/daemon/QM1/hard")); err != nil {
		t.Fatal(err)
	}
	cfg := &config.Config{QueueManager: config.QueueManager{Name: "QM1", Connect: config.Hosted}}
	cfg.Journal.Path = here + "/log/a.jsonl"
	if err := PlacesOf(cfg, "data").HandOver(); err != nil {
		t.Fatal(err)
	}
	wantOwner := func(uid, gid uint32, names ...string) {
		for _, name := range names {
			var stat syscall.Stat_t
			if err := syscall.Lstat(name, &stat); err != nil || stat.Uid != uid || stat.Gid != gid {
				t.Errorf("%s belongs to %d:%d, %v", name, stat.Uid, stat.Gid, err)
			}
		}
	}
	wantOwner(user, group, append(given, "data/daemon", "data/qmgrs", "data/daemon/QM1/samples")...)
	wantOwner(0, uint32(os.Getegid()), append(kept, "etc")...)
}
