package mqengine

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/situationd/situationd/internal/util/atomicfile"
)

// lastListenFile holds the most recent address of the queue manager's own listener.
const lastListenFile = "listen"

// FormerListen returns the listener address of a queue manager's last run, in the format of Options.Listen.
// It returns "" if the queue manager never ran, or last ran under a release that did not record the address.
func FormerListen(folder string) string {
	text, err := os.ReadFile(filepath.Join(folder, lastListenFile))
	if err != nil {
		return "" // the file is only a convenience, so open no listener
	}
	addr := strings.TrimSpace(string(text))
	if CheckListen(addr) != nil {
		return ""
	}
	return addr
}

// rememberListen records the listener address for the next start.
func rememberListen(folder, addr string) error {
	if addr == "" {
		addr = NoListener
	}
	if FormerListen(folder) == addr {
		return nil
	}
	if err := atomicfile.Write(filepath.Join(folder, lastListenFile), []byte(addr+"\n"), 0o640); err != nil {
		return fmt.Errorf("note the listener's address: %w", err)
	}
	return nil
}
