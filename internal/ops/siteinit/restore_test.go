package siteinit

import (
	"os"
	"strings"
	"testing"
)

func (h testHost) backup() *State {
	backup, err := ReadBackup(h.path(stateFile))
	if err != nil {
		h.Fatal(err)
	}
	return backup
}

func TestPlan_RestoresTheAuthorityOnAnyMember(t *testing.T) {
	t.Parallel()
	first := newTestHost(t, "QM1")
	first.init(Request{})
	oldBackup, oldText := first.backup(), first.read(stateFile)
	if strings.Contains(oldText, "situationd.yaml") {
		t.Errorf("the backup has the host's history")
	}
	first.init(Request{Members: []Member{{QMgr: "QM4", Hosts: []string{"mq4"}}}, Passwords: []string{Admin}})
	member := func() testHost {
		h := newTestHost(t, "QM2")
		h.facts = func(host *Host) { host.Name = "mq2a" }
		h.init(Request{From: first.bundle()})
		h.edit("situationd.yaml", "observe: false", "observe: true")
		return h
	}

	second := member()
	key := second.read("member.pem")
	second.refuses(Request{Renew: true}, "add --restore")
	p := second.init(Request{Restore: first.backup()})
	if second.read("admin.password") != first.read("admin.password") || second.read("member.pem") != key || len(p.Steps) > 0 {
		t.Errorf("the restore changes a password or key, or has the steps %v", p.Steps)
	}
	second.isUpToDate(Request{Restore: first.backup()})

	// A backup from before the last change, named by the flag or copied into place.
	byFlag, copied := member(), member()
	copied.write(stateFile, oldText)
	for _, c := range []struct {
		testHost
		Request
	}{{byFlag, Request{Restore: oldBackup}}, {copied, Request{}}} {
		c.prints(c.init(c.Request), "New password for admin.")
		c.has("situationd.yaml", `"QM2"`, "observe: true")
		site := c.bundle()
		if site.Keys["QM4"] == "" || site.FirstHost != "mq2a" || site.Serial <= first.bundle().Serial || c.read("prometheus.password") != first.read("prometheus.password") {
			t.Errorf("an old backup has undone a change: %+v", site.Members)
		}
	}

	// The former first host returns, and joins the new one.
	first.prints(first.init(Request{From: second.bundle()}), "gives up its certificate authority")
	if first.read(adminLogin) != "" {
		t.Error("the former first host keeps the operator's login")
	}
}

func TestPlan_TreatsARestoredHostAsNew(t *testing.T) {
	t.Parallel()
	first := newTestHost(t, "QM1")
	first.init(Request{})
	first.edit("situationd.yaml", "observe: false", "observe: true")
	onlyState, wholeFolder := newTestHost(t, "QM1"), newTestHost(t, "QM1")
	onlyState.write(stateFile, first.read(stateFile))
	if err := os.CopyFS(wholeFolder.path(""), os.DirFS(first.path(""))); err != nil {
		t.Fatal(err)
	}
	for _, h := range []testHost{onlyState, wholeFolder} {
		h.prints(h.init(Request{}), "usermod -aG mqm situationd", "REFRESH SECURITY", "systemctl enable situationd")
		h.has("member.pem", first.read("member.pem"))
		h.isUpToDate(Request{})
	}
	wholeFolder.has("situationd.yaml", "observe: true")
}

func TestPlan_RefusesAWrongBackup(t *testing.T) {
	t.Parallel()
	other, h := newTestHost(t, "QM1"), newTestHost(t, "QM2")
	other.init(Request{})
	h.init(Request{From: someSite()})
	h.refuses(Request{Restore: other.backup()}, "the backup belongs to another site than this host")
	other.write("cut", other.read(stateFile)[:500])
	other.write("key", strings.Replace(other.read(stateFile), `"key": "-----BEGIN`, `"key": "`, 1))
	for path, want := range map[string]string{
		h.path(stateFile): "lacks the key of the site's certificate authority", other.path("../../site.tar"): "it is a bundle",
		other.path("cut"): "it is damaged", other.path("key"): "certificate authority is damaged",
	} {
		if _, err := ReadBackup(path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", path, err, want)
		}
	}

	h.write(stateFile, other.read(stateFile))
	h.refuses(Request{}, h.path(stateFile)+" belongs to another site")
	if err := os.Remove(h.path(stateFile)); err != nil {
		t.Fatal(err)
	}
	h.refuses(Request{}, "is missing; run init --restore")
	h.init(Request{From: someSite()})
}
