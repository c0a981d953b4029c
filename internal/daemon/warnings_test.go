package daemon

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/config"
)

func TestConfigFile_ErrorEndsWhenTheNamedFileArrives(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const text = "queue_manager: {name: QM1}\nrules: [rules.yaml]\n"
	write("rules.yaml", "situations:\n")
	write("d.yaml", text)
	cfg, problems := config.ParseForDaemon(filepath.Join(dir, "d.yaml"), []byte(text))
	if cfg == nil {
		t.Fatal(problems)
	}
	f := newConfigFile(cfg)

	write("d.yaml", text+"alertmanagers: [{url: 'http://127.0.0.1:9093', basic_auth: {username: a, password_file: am.password}}]\n")
	if got := f.describeChange(); !strings.Contains(got, "there is no file") {
		t.Errorf("without the password file: %q", got)
	}
	write("am.password", "example")
	if got := f.describeChange(); !strings.Contains(got, "restart the daemon") {
		t.Errorf("with the password file: %q", got)
	}
}
