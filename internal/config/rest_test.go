package config

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestREST_SharedFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	for name, text := range map[string]string{"web.yaml": "", "rest.yaml": "", "list.yaml": "[1]", "daemon.yaml": "http: {web_config: ./web.yaml}"} {
		if err := os.WriteFile(in(name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(os.Symlink("web.yaml", in("link.yaml")), os.Link(in("web.yaml"), in("hard.yaml"))); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"web.yaml": true, "link.yaml": true, "hard.yaml": true, "rest.yaml": false, "absent.yaml": false} {
		for _, daemon := range []*Config{nil, {HTTP: &HTTP{WebConfig: in("web.yaml")}}} {
			if got := (REST{UsersFile: in(name)}).SharedFile(daemon); (got != nil) != want {
				t.Errorf("%s, with the daemon's configuration %v: %v", name, daemon != nil, got)
			}
		}
	}
}
