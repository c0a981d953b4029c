package siteinit

import (
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// init continues the site that release 179eb48c set up. The day is fixed, because the recorded certificates expire.
func TestReleased_SiteCanBeJoinedAndRenewed(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if out, err := exec.Command("tar", "-xzf", "../../../testdata/compat/179eb48c/data.tgz", "-C", dir, "mq6", "mq7").CombinedOutput(); err != nil {
		t.Fatalf("tar: %v: %s", err, out)
	}
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	first := testHost{t, filepath.Join(dir, "mq6"), "QM6"}
	second := testHost{t, filepath.Join(dir, "mq7"), "QM7"}

	rebuilt := newTestHost(t, "QM7")
	rebuilt.init(Request{From: first.bundle(), Now: now})
	for _, name := range []string{"ca.pem", "member.pem", "peer.password"} {
		if rebuilt.read(name) != second.read(name) {
			t.Errorf("the recorded bundle gives a rebuilt host another %s", name)
		}
	}

	// Without Force, init replaces only the files that init.json shows as its own.
	password := first.read("admin.password")
	first.init(Request{Renew: true, Now: now})
	second.init(Request{From: first.bundle(), Now: now})
	if second.read("member.pem") == rebuilt.read("member.pem") {
		t.Error("the certificate was not renewed")
	}
	if second.read("ca.pem") != rebuilt.read("ca.pem") || first.read("admin.password") != password {
		t.Error("the renewal changed the certificate authority or the password")
	}
}
