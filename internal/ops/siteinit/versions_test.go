package siteinit

import (
	"os"
	"path/filepath"
	"testing"
)

func named(name string) func(*Host) { return func(h *Host) { h.Name = name } }

func (h testHost) remove(name string) {
	if err := os.Remove(h.path(name)); err != nil {
		h.Fatal(err)
	}
}

func labelled(value string) Request { return Request{AlertLabels: map[string]string{"team": value}} }

// outdatedBackup returns a first host, its backup, and a member that has two later changes.
func outdatedBackup(t *testing.T) (lost testHost, backup *State, member testHost) {
	t.Helper()
	lost, member = newTestHost(t, "QM1"), newTestHost(t, "QM2")
	member.facts = named("mq2a")
	lost.init(Request{})
	backup = lost.backup()
	lost.init(Request{Members: []Member{{QMgr: "QM4", Hosts: []string{"mq4"}}}})
	lost.init(Request{Passwords: []string{Admin}})
	member.init(Request{From: lost.bundle()})
	return lost, backup, member
}

func TestPlan_RefusesTheBundlesOfAnOutdatedRestore(t *testing.T) {
	t.Parallel()
	lost, backup, member := outdatedBackup(t)
	var rebuilt testHost
	for _, name := range []string{"mq1", "new"} {
		rebuilt = newTestHost(t, "QM1")
		rebuilt.facts = named(name)
		rebuilt.init(Request{Restore: backup})
		// The serial is first lower than the member's, then equal, then higher.
		for _, team := range []string{"a", "b", "c", "d"} {
			member.refuses(Request{From: rebuilt.bundle()}, "init --restore")
			rebuilt.init(labelled(team))
		}
		member.refuses(Request{Restore: rebuilt.backup()}, "conflicting changes")
	}

	// The advice works: the member takes over, and the other hosts follow.
	member.init(Request{Restore: backup})
	member.has("members.yaml", "QM4")
	lost.init(Request{From: member.bundle()})
	rebuilt.refuses(Request{From: member.bundle()}, "conflicting changes")
	rebuilt.prints(rebuilt.init(Request{From: member.bundle(), Force: true}), "New member: QM4", "gives up its certificate authority")
}

// Release 0.4.0 drops the keys that it does not know when it installs a bundle.
func TestReleased_HostAcceptsItsBundleAgainAfterTheUpgrade(t *testing.T) {
	t.Parallel()
	first, second := newTestHost(t, "QM1"), newTestHost(t, "QM2")
	first.init(Request{CertNames: []CertNames{{Names: []string{"console"}}}})
	first.init(Request{CAs: newTestCA(t).roots()})
	s := first.bundle()
	stored := &Site{Format: s.Format, ID: s.ID, Serial: s.Serial, FirstHost: s.FirstHost, CA: s.CA, Hashes: s.Hashes, PeerPassword: s.PeerPassword, Keys: s.Keys}
	for _, m := range s.Members {
		stored.Members = append(stored.Members, Member{QMgr: m.QMgr, Hosts: m.Hosts, Port: m.Port})
	}
	second.init(Request{From: stored})
	second.init(Request{From: s})
}

func TestPlan_KeepsALaterBundle(t *testing.T) {
	t.Parallel()
	lost, backup, _ := outdatedBackup(t)
	const bundle = "../../site.tar"
	rebuilt := newTestHost(t, "QM1")
	rebuilt.facts = named("new")
	rebuilt.write(bundle, lost.read(bundle))
	advice := "init --from " + filepath.Join(rebuilt.root, "site.tar")
	rebuilt.refuses(Request{Restore: backup}, advice)
	rebuilt.init(Request{Restore: backup, Force: true})
	if rebuilt.read(bundle+".bak") != lost.read(bundle) {
		t.Error("--force keeps no copy of the later bundle")
	}

	rebuilt.init(labelled("a")) // now both have the same serial
	rebuilt.write(bundle, lost.read(bundle))
	rebuilt.refuses(Request{}, advice)
	rebuilt.refuses(labelled("b"), advice)
}

func TestPlan_StartsOverWithTheSameSettings(t *testing.T) {
	t.Parallel()
	for _, hasOwnCA := range []bool{false, true} {
		ca, first, second := newTestCA(t), newTestHost(t, "QM1"), newTestHost(t, "QM2")
		request := labelled("mq")
		request.Alertmanagers = []string{"http://alerts:9093"}
		request.Members = []Member{{QMgr: "QM3", Hosts: []string{"stated"}}}
		request.CAs = ca.roots()
		request.CAOnly = !hasOwnCA
		install := Request{Certificate: ca.pair("mq1")}
		if !hasOwnCA {
			request.Certificate = install.Certificate
		}
		first.init(request)
		first.init(install)
		old := first.bundle()
		second.init(Request{From: old, Certificate: ca.pair("mq2a")})
		certificates := first.read("member.pem") + second.read("member.pem")

		first.remove(stateFile)
		first.init(Request{Force: true})
		site := first.bundle()
		second.prints(second.init(Request{From: site, Force: true}), "New password for peer.")
		if site.ID == old.ID || (site.ownCA() != "") != hasOwnCA || hasOwnCA && site.ownCA() == old.ownCA() {
			t.Errorf("own CA %v: the new site has the old identity, or the wrong CAs", hasOwnCA)
		}
		if first.read("member.pem")+second.read("member.pem") != certificates {
			t.Error("a certificate of the company was replaced")
		}
		second.has("situationd.yaml", "http://alerts:9093", "team")
		second.has("members.yaml", "stated:")

		// A site that does not trust the company's certificate.
		leave := Request{From: someSite(), Force: true}
		second.refuses(leave, "move "+second.path("member.pem")+" away")
		second.remove("member.pem")
		second.prints(second.init(leave), "Alerts go to no Alertmanager.", "Alerts get the labels {}.", "The company's CAs: none.")
	}
}

func TestPlan_NamesTheStateAndOverwritesNoCopy(t *testing.T) {
	t.Parallel()
	h, other := newTestHost(t, "QM1"), newTestHost(t, "QM1")
	h.init(Request{})
	other.init(Request{})
	for _, r := range []Request{{From: other.bundle()}, {Restore: other.backup()}} {
		h.refuses(r, h.path(stateFile))
		h.refuses(r, h.path(historyFile))
	}
	want := map[string]string{
		stateFile + ".bak": "an earlier authority", stateFile + ".bak.2": h.read(stateFile),
		"situationd.yaml.bak": "my copy", "situationd.yaml.bak.2": "[",
	}
	h.write(stateFile+".bak", want[stateFile+".bak"])
	h.write("situationd.yaml.bak", want["situationd.yaml.bak"])
	h.write("situationd.yaml", "[")
	h.prints(h.init(Request{From: other.bundle(), Force: true}), "a copy stays in "+h.path(stateFile)+".bak.2.")
	for name, text := range want {
		if h.read(name) != text {
			t.Errorf("%s has %.30q, want %.30q", name, h.read(name), text)
		}
	}
}
