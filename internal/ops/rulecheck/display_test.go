package rulecheck

import "testing"

func TestDisplayName_InTheRootFolderKeepsTheSlash(t *testing.T) {
	for folder, want := range map[string]string{"/": "/etc/rules.yaml", "/etc": "rules.yaml"} {
		t.Chdir(folder)
		if got := DisplayName("/etc/rules.yaml"); got != want {
			t.Errorf("in %s: %s, want %s", folder, got, want)
		}
	}
}
