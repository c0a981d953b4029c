package siteinit

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

type owner struct{ uid, gid int }

// giveTo changes the owner of a file, or of a folder with its files.
func (s clientsSite) giveTo(name string, to owner) {
	s.Helper()
	err := filepath.WalkDir(s.path(name), func(path string, _ fs.DirEntry, err error) error {
		return errors.Join(err, os.Lchown(path, to.uid, to.gid))
	})
	if err != nil {
		s.Skipf("only root can give files away: %v", err)
	}
}

func (s clientsSite) belongsTo(name string, want owner) {
	s.Helper()
	var info syscall.Stat_t
	if err := syscall.Lstat(s.path(name), &info); err != nil {
		s.Fatal(name, err)
	}
	if got := (owner{int(info.Uid), int(info.Gid)}); got != want {
		s.Errorf("%s belongs to %v, want %v", name, got, want)
	}
}

func TestClients_RootLeavesFilesToTheirReaders(t *testing.T) {
	t.Parallel()
	root, container, other := owner{0, os.Getegid()}, owner{1001, 0}, owner{1002, 1003}
	s := newClientsSite(t, twoClients)
	s.init(Request{})
	s.giveTo("site/members/QM1", container)
	s.giveTo("site/members/QM2/member.pem", other)
	s.giveTo("site/operator", other)

	// This run replaces, merges and adds files, and keeps a copy of the edited password.
	s.edit("site/members/QM1/situationd.yaml", "observe: false", "observe: true")
	s.write("site/members/QM1/mq.password", "edited")
	s.edit("clients.yaml", "conname: mq1", "conname: mq1, key_repository: key")
	s.init(Request{Renew: true, Passwords: Users()})

	s.has("site/members/QM1/key.kdb", "keys")
	s.has("site/members/QM1/mq.password.bak", "edited")
	files, err := os.ReadDir(s.path("site/members/QM1"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		s.belongsTo("site/members/QM1/"+file.Name(), container)
	}
	s.belongsTo("site/members/QM2/member.pem", other)
	s.belongsTo("site/members/QM2/peer.password", root)
	s.belongsTo("site/operator/prometheus.password", other)
	s.belongsTo("site/"+stateFile, root)
}

func TestClients_ARenewalReplacesALinkAndNotItsTarget(t *testing.T) {
	t.Parallel()
	const certificate = "site/members/QM1/member.pem"
	container := owner{1001, 0}
	s := newClientsSite(t, twoClients)
	s.init(Request{})
	s.giveTo("site/members/QM1", container)
	before := s.read(certificate)
	if err := errors.Join(os.Rename(s.path(certificate), s.path("target")), os.Symlink(s.path("target"), s.path(certificate))); err != nil {
		t.Fatal(err)
	}
	s.init(Request{Renew: true})
	s.has("target", before)
	s.belongsTo(certificate, container)
}

func TestClients_TheBackupOfALinksTargetStaysWithRoot(t *testing.T) {
	t.Parallel()
	const password = "site/members/QM1/mq.password"
	s := newClientsSite(t, twoClients)
	s.init(Request{})
	s.giveTo("site/members/QM1", owner{1001, 0})
	s.write("target", "only for root")
	if err := errors.Join(os.Remove(s.path(password)), os.Symlink(s.path("target"), s.path(password))); err != nil {
		t.Fatal(err)
	}
	s.init(Request{})
	s.has(password+".bak", "only for root")
	s.belongsTo(password+".bak", owner{0, os.Getegid()})
}
