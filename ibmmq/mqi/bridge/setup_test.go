package bridge

import (
	"errors"
	"strings"
	"testing"
)

// Daemon and helper must have the same version. A build without a version, as from a plain go build, matches any.
func TestDecode_AnotherVersion_RefusedInOneLine(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		daemon, helper string
		refused        bool
	}{{"v1.2.0", "v1.2.0", false}, {"v1.2.0", "v1.3.0", true}, {"", "v1.3.0", false}, {"v1.2.0", "", false}} {
		frame, err := (&Setup{Build: tt.daemon, Library: "l"}).Encode()
		if err != nil {
			t.Fatal(err)
		}
		s, err := decode(frame, tt.helper)
		if errors.Is(err, ErrBuild) != tt.refused || s.Library != "l" {
			t.Errorf("daemon %q, helper %q: %+v, %v", tt.daemon, tt.helper, s, err)
		}
		if tt.refused && (strings.Contains(err.Error(), "\n") || !strings.Contains(err.Error(), "install both from the same release")) {
			t.Error(err)
		}
	}
	if _, err := decode([]byte("{"), ""); err == nil {
		t.Error("a truncated frame was accepted")
	}
}
