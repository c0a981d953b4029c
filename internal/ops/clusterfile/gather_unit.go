package clusterfile

import (
	"io/fs"
	"path/filepath"

	"github.com/situationd/situationd/internal/util/cmdline"
)

// Unit returns the packaged unit that runs a member.
func Unit(qmgr string) string { return "situationd-cluster@" + qmgr }

// StaysDown reports whether systemd runs the host, and would start no packaged unit for the member at the next boot.
// root is the host's root folder. The links are read directly, because a daemon may not run systemctl.
func StaysDown(root fs.FS, qmgr string) bool {
	if _, err := fs.Stat(root, "run/systemd/system"); err != nil {
		return false
	}
	for _, unit := range []string{Unit(qmgr), "situationd-qmgr@" + qmgr} {
		if links, _ := fs.Glob(root, "etc/systemd/system/*/"+unit+".service"); len(links) > 0 { // MQ names have no pattern characters
			return false
		}
	}
	return true
}

// BootRisk returns the warning for a member of the system's cluster file whose unit is not enabled, or nil.
func (w *Watched) BootRisk(root fs.FS) *Risk {
	if w.file == nil || w.file.path != filepath.Join(systemDir, Name) || !StaysDown(root, w.member.Name) {
		return nil
	}
	unit := Unit(w.member.Name)
	return &Risk{unit + " is not enabled, so the queue manager stays down after a reboot or a backup", cmdline.Shell("systemctl", "enable", unit)}
}
