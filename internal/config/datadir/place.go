package datadir

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"syscall"
)

// Place returns an id for a folder on this host, valid until the host restarts. The id is computed from the
// host name, boot id, device and inode and is not stored, so a copy of the folder or of the whole disk gets a
// different id. Inputs that the system does not provide are left out.
func Place(dir string) string {
	host, _ := os.Hostname()
	boot, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	facts := host + "\n" + string(boot)
	if info, err := os.Stat(dir); err == nil {
		if stat, ok := info.Sys().(*syscall.Stat_t); ok {
			facts += fmt.Sprint(stat.Dev, stat.Ino)
		}
	}
	sum := sha256.Sum256([]byte(facts))
	return hex.EncodeToString(sum[:6])
}
