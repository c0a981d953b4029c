package siteinit

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/ops/clusterfile"
)

// releasedDays has a fixed day for each record, because the recorded certificates expire.
var releasedDays = map[string]time.Time{
	"179eb48c": time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC),
	"ca580154": time.Date(2027, 1, 2, 0, 0, 0, 0, time.UTC),
	"6bc51de5": time.Date(2027, 1, 2, 0, 0, 0, 0, time.UTC),
	"3cdfa9cd": time.Date(2027, 1, 3, 0, 0, 0, 0, time.UTC),
	"47b85afb": time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC),
	"6647a747": time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC),
	"864bed4c": time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC),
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
	slowtest.Mark(t)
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
		alertLabels := `, "team": "mq"`
		if release == "179eb48c" { // its record has none
			alertLabels = ""
		}
		second.has("members.yaml", `{site: zurich, __qmgr: "QM6"`+alertLabels+"}", "mq8:9420")
		second.has("situationd.yaml", `"QM7"`, "127.0.0.1:11427", "observe: true")
		second.has("admin.password", first.read("admin.password"))
		second.has("ca.pem", first.read("ca.pem"))
		second.isUpToDate(Request{Now: now})
	}
}

// The members of a cluster file with TLS accept the certificates that init made, also after a renewal from init.json.
func TestReleased_MembersKeepTheirCertificates(t *testing.T) {
	t.Parallel()
	eachRelease(t, func(t *testing.T, release string, now time.Time) {
		if slices.Contains([]string{"179eb48c", "ca580154", "6bc51de5", "3cdfa9cd", "47b85afb"}, release) { // they had no key tls
			return
		}
		h := releasedMembers(t, release)
		acceptsMembers(h, now)
		h.isUpToDate(Request{Now: now})

		ca, certificate := h.read("ca.pem"), h.read("member-QM19.pem")
		h.init(Request{Now: now, Renew: true})
		if h.read("member-QM19.pem") == certificate {
			t.Error("the certificate was not renewed")
		}
		h.has("ca.pem", ca)
		acceptsMembers(h, now)
	})
}

// releasedMembers returns the host of two embedded members that a release set up from their cluster file.
func releasedMembers(t *testing.T, release string) testHost {
	t.Helper()
	dir := t.TempDir()
	if out, err := exec.Command("tar", "-xpzf", "../../../testdata/compat/"+release+"/data.tgz", "-C", dir, "mq18/etc", "mq18/site.tar").CombinedOutput(); err != nil {
		t.Fatalf("tar: %v: %s", err, out)
	}
	facts := func(h *Host) {
		h.Data = filepath.Join(h.Root, systemData)
		h.QMgrs = nil
		for _, name := range []string{"QM18", "QM19"} {
			h.QMgrs = append(h.QMgrs, QMgr{Name: name, Daemon: h.newDaemon(name, "local")})
		}
		if err := h.readClusterFile(); err != nil {
			t.Fatal(err)
		}
	}
	return testHost{T: t, root: filepath.Join(dir, "mq18"), facts: facts}
}

func acceptsMembers(h testHost, now time.Time) {
	h.Helper()
	file, err := clusterfile.Read(h.path(clusterfile.Name))
	if err != nil {
		h.Fatal(err)
	}
	if problems := file.Check(now); !file.HasTLS() || len(problems) > 0 {
		h.Errorf("the cluster file has TLS: %t, and the problems %v", file.HasTLS(), problems)
	}
}

// The sites that init --clients wrote from the clients files of a record need no change, and can be renewed and restored.
func TestReleased_ClientsSitesContinue(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	eachRelease(t, func(t *testing.T, release string, now time.Time) {
		if release == "179eb48c" || release == "ca580154" { // they had no init --clients
			return
		}
		for _, name := range []string{"hosts", "kubernetes"} {
			t.Run(name, func(t *testing.T) { continueReleasedClients(t, release, name, now) })
		}
	})
}

// releasedClients returns a recorded clients file with its site.
func releasedClients(t *testing.T, release, name string) clientsSite {
	t.Helper()
	s := newClientsSite(t, "")
	archive := "../../../testdata/compat/" + release + "/data.tgz"
	if out, err := exec.Command("tar", "-xpzf", archive, "-C", s.path(""), "--strip-components=1", "--exclude=clients/site", "clients").CombinedOutput(); err != nil {
		t.Fatalf("tar: %v: %s", err, out)
	}
	if err := os.Rename(s.path(name), s.path("site")); err != nil {
		t.Fatal(err)
	}
	s.write("clients.yaml", s.read(name+".yaml"))
	return s
}

func continueReleasedClients(t *testing.T, release, name string, now time.Time) {
	const member = "site/members/QM2/"
	s := releasedClients(t, release, name)
	ca, certificate, password := s.read(member+"ca.pem"), s.read(member+"member.pem"), s.read("site/operator/admin.password")
	p := s.init(Request{Now: now})
	if release == "6bc51de5" && len(p.Writes) == 1 && strings.Contains(string(p.Writes[0].data), "grant_to:") { // see the changelog
		p = s.init(Request{Now: now})
	}
	if !p.Empty() {
		t.Errorf("init writes %d files of the unchanged site: %v", len(p.Writes), p.Changes)
	}

	restored := releasedClients(t, release, name)
	if err := os.RemoveAll(restored.path("site")); err != nil {
		t.Fatal(err)
	}
	restored.init(Request{Now: now, Restore: p.host.State})
	restored.has(member+"member.pem", certificate)
	restored.has(member+"situationd.yaml", "alerts.example.com:9093")

	// Without Force, init replaces only the files that it knows as its own, and keeps the operator's edit.
	s.edit("clients.yaml", "{qmgr: QM2, ", "{qmgr: QM2, certificate_label: renewed, ")
	s.init(Request{Now: now, Renew: true})
	if s.read(member+"member.pem") == certificate {
		t.Error("the certificate was not renewed")
	}
	s.has(member+"situationd.yaml", "observe: true", `certificate_label: "renewed"`)
	s.has(member+"ca.pem", ca)
	s.has("site/operator/admin.password", password)
	if name == "kubernetes" {
		s.edit("clients.yaml", "situationd-client:1", "situationd-client:2")
		s.init(Request{Now: now})
		s.has("site/kubernetes/situationd-qm2.deployment.yaml", "situationd-client:2")
	}
}
