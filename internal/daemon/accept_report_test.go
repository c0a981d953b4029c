package daemon

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/situationd/situationd/internal/ops/accept"
)

// The test is not parallel, because it changes the user of the whole process.
func TestStoreReport_AsRoot_BelongsToTheFoldersOwner(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	const service = 1001
	data := t.TempDir()
	if err := errors.Join(os.Chmod(filepath.Dir(data), 0o711), os.Chown(data, service, service)); err != nil {
		t.Skip(err) // a container may have no other user
	}
	path, err := storeReport(&accept.Report{}, filepath.Join(data, "daemon", "QM1", "accept"))
	if err != nil || os.Geteuid() != 0 {
		t.Fatalf("the user is %d afterwards: %v", os.Geteuid(), err)
	}
	for ; path != data; path = filepath.Dir(path) {
		var stat syscall.Stat_t
		if err := syscall.Stat(path, &stat); err != nil || stat.Uid != service {
			t.Errorf("%s belongs to user %d: %v", path, stat.Uid, err)
		}
	}
}
