package mqadmin

import (
	"os"
	"path/filepath"
	"testing"
)

// In qm.ini, the AutoCluster stanza names the automatic cluster.
func TestAutoCluster(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"AutoCluster:\n  Type=Uniform\n  ClusterName = UNI\nLog:\n  ClusterName=OTHER\n": "UNI",
		"\ufeffautocluster:\r\nclustername=UNI\r\n":                                      "UNI",
		"\xff\xfeA\x00u\x00t\x00o\x00C\x00l\x00u\x00s\x00t\x00e\x00r\x00:\x00\n\x00":     "",
		"Log:\n": "",
	} {
		name := filepath.Join(t.TempDir(), "qm.ini")
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := autoCluster(name); err != nil || got != want {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}
