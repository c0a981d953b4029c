package datadir

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"syscall"
)

// Place identifies a folder on this host until the host restarts. A copy of the folder or of the whole disk has
// another place, because nothing of it is stored. Place leaves out the facts that the system does not offer.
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
