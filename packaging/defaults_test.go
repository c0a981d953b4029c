package packaging

import (
	"os"
	"strings"
	"testing"
)

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestDefaults_AreKnownToInitAndToThePackage(t *testing.T) {
	t.Parallel()
	files, err := Files.ReadDir("etc")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		name := file.Name()
		text := read(t, "etc/"+name)
		if !IsDefault(name, []byte(text)) {
			t.Errorf("etc/%s has changed: add %q to its line in defaults.go", name, fingerprint([]byte(text)))
		}
		if IsDefault(name, []byte(text+"# edited\n")) {
			t.Errorf("an edited %s counts as a default", name)
		}
		if !strings.Contains(read(t, "scripts/postremove.sh"), " "+name) {
			t.Errorf("a purge leaves %s", name)
		}
	}
}

// dpkg stops an upgrade with a question if both the host and the package have changed a configuration file.
func TestPackages_HaveNoConfigurationFile(t *testing.T) {
	t.Parallel()
	if strings.Contains(read(t, "nfpm.yaml"), "type: config") {
		t.Error("nfpm.yaml has a configuration file; put its default into the folder etc instead")
	}
}

// The recipes of the manual need version 3.
func TestDefaults_RulesHaveVersion3(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"etc/rules.yaml", "etc/survey.yaml"} {
		if !strings.Contains(read(t, name), "\nversion: 3\n") {
			t.Errorf("%s lacks version: 3", name)
		}
	}
}
