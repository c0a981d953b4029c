package datadir

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// newFolder makes a daemon's folder whose socket path is too long for a socket address.
func newFolder(t *testing.T, qmgr string) (data, dir string) {
	t.Helper()
	data = filepath.Join(t.TempDir(), strings.Repeat("d", maxSocketPath))
	dir, err := DaemonDir(data, qmgr)
	if err == nil {
		err = os.MkdirAll(dir, 0o750)
	}
	if err != nil {
		t.Fatal(err)
	}
	return data, dir
}

func TestLock_MarksADaemonAsRunningUntilItIsClosed(t *testing.T) {
	const qmgr = "QM/1%"
	data, dir := newFolder(t, qmgr)
	lock, err := Lock(dir, qmgr)
	if err != nil {
		t.Fatal(err)
	}
	if running, err := FindDaemons(data); err != nil || !slices.Equal(running, []string{qmgr}) {
		t.Errorf("running: %v, %v", running, err)
	}
	if _, err := Lock(dir, qmgr); !errors.Is(err, ErrInUse) {
		t.Errorf("a second lock: %v", err)
	}
	if err := lock.Close(); err != nil {
		t.Fatal(err)
	}
	if running, err := FindDaemons(data); err != nil || len(running) != 0 {
		t.Errorf("running after Close: %v, %v", running, err)
	}
}

func TestCheckListening_NeedsTheSocket(t *testing.T) {
	data, dir := newFolder(t, "QM1")
	if err := CheckListening(t.Context(), data, "QM1"); !errors.Is(err, ErrInUse) {
		t.Errorf("without a socket: %v", err)
	}
	l, err := ListenSocket(SocketPath(dir))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if err := CheckListening(t.Context(), data, "QM1"); err != nil {
		t.Errorf("with a socket: %v", err)
	}
}

func TestOwnerToken_SurvivesARestart(t *testing.T) {
	_, dir := newFolder(t, "QM1")
	first, err := OwnerToken(dir)
	if err != nil || len(first) != 32 {
		t.Fatalf("%q, %v", first, err)
	}
	if second, err := OwnerToken(dir); err != nil || second != first {
		t.Errorf("%q after %q, %v", second, first, err)
	}
}
