package siteinit

import (
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// releasedDays has a fixed day for each record, because the recorded certificates expire.
var releasedDays = map[string]time.Time{
	"179eb48c": time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC),
	"ca580154": time.Date(2027, 1, 2, 0, 0, 0, 0, time.UTC),
}

func eachRelease(t *testing.T, test func(t *testing.T, release string, now time.Time)) {
	t.Helper()
	for release, day := range releasedDays {
		t.Run(release, func(t *testing.T) { test(t, release, day) })
	}
}

// releasedHosts returns the two hosts that a release set up, with the facts that it found.
func releasedHosts(t *testing.T, release string) (first, second testHost) {
	t.Helper()
	dir := t.TempDir()
	if out, err := exec.Command("tar", "-xzf", "../../../testdata/compat/"+release+"/data.tgz", "-C", dir, "mq6", "mq7").CombinedOutput(); err != nil {
		t.Fatalf("tar: %v: %s", err, out)
	}
	facts := func(h *Host) {
		d := &h.QMgrs[0].Daemon
		d.Data = "../../var/lib/situationd"
		d.Library = "../../opt/mqm/lib64/libmqm_r.so"
		d.Helper = "../../usr/libexec/situationd/situationd-mqi"
	}
	return testHost{t, filepath.Join(dir, "mq6"), "QM6", facts}, testHost{t, filepath.Join(dir, "mq7"), "QM7", facts}
}

func TestReleased_SiteCanBeJoinedAndRenewed(t *testing.T) {
	t.Parallel()
	eachRelease(t, joinAndRenewReleasedSite)
}

func joinAndRenewReleasedSite(t *testing.T, release string, now time.Time) {
	first, second := releasedHosts(t, release)
	first.isUpToDate(Request{Now: now, Members: []Member{{QMgr: "QM6", Hosts: []string{"127.0.0.1"}}}})
	second.isUpToDate(Request{Now: now, From: first.bundle()})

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

func TestReleased_BackupWorksOnAnotherMember(t *testing.T) {
	t.Parallel()
	eachRelease(t, restoreReleasedBackup)
}

func restoreReleasedBackup(t *testing.T, release string, now time.Time) {
	for _, copied := range []bool{false, true} {
		first, second := releasedHosts(t, release)
		second.edit("members.yaml", "labels: {", "labels: {site: zurich, ")
		second.edit("situationd.yaml", "observe: false", "observe: true")
		request := Request{Now: now, Renew: true, Members: []Member{{QMgr: "QM8", Hosts: []string{"mq8"}}}}
		if copied {
			second.write(stateFile, first.read(stateFile))
		} else {
			request.Restore = first.backup()
		}
		second.init(request)
		alertLabels := map[string]string{"ca580154": `, "team": "mq"`}[release]
		second.has("members.yaml", `{site: zurich, __qmgr: "QM6"`+alertLabels+"}", "mq8:9420")
		second.has("situationd.yaml", `"QM7"`, "127.0.0.1:11427", "observe: true")
		second.has("admin.password", first.read("admin.password"))
		second.has("ca.pem", first.read("ca.pem"))
		second.isUpToDate(Request{Now: now})
	}
}
