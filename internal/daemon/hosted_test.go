package daemon

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The stored checksums of earlier releases cover the same bytes. An endless device must not fill the memory.
func TestHashFile(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "qm.mqsc")
	if err := os.WriteFile(file, []byte("END"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{file: "3\nEND", "/dev/zero": "0\n"} {
		var got strings.Builder
		if err := hashFile(&got, name); err != nil || got.String() != want {
			t.Errorf("%s: %q, %v", name, got.String(), err)
		}
	}
}
