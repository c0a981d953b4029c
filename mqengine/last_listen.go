package mqengine

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/situationd/situationd/internal/util/atomicfile"
)

// formerFile holds the address that the queue manager's own listener had last.
const formerFile = "listen"

// FormerListen is the address of the listener that a queue manager had when it ran last,
// as Options.Listen takes it; blank if it never ran, or an earlier release ran it.
func FormerListen(folder string) string {
	text, err := os.ReadFile(filepath.Join(folder, formerFile))
	if err != nil {
		return "" // it only saves typing: the default does as well
	}
	addr := strings.TrimSpace(string(text))
	if CheckListen(addr) != nil {
		return ""
	}
	return addr
}

// rememberListen notes where the listener is, for the next start.
func rememberListen(folder, addr string) error {
	if addr == "" {
		addr = NoListener
	}
	if FormerListen(folder) == addr {
		return nil
	}
	if err := atomicfile.Write(filepath.Join(folder, formerFile), []byte(addr+"\n"), 0o640); err != nil {
		return fmt.Errorf("note the listener's address: %w", err)
	}
	return nil
}
