package killtest

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// smallDisk mounts a tmpfs of the given size. It skips the test if mounting is not allowed.
func smallDisk(t *testing.T, size string) string {
	t.Helper()
	dir := testdir.Short(t)
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size="+size); err != nil {
		t.Skipf("no small disk can be mounted: %v", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(dir, syscall.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// fillDisk fills the file system completely and returns the path of the filler file.
func fillDisk(t *testing.T, dir string) string {
	t.Helper()
	path := filepath.Join(dir, "filler")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for block := make([]byte, 1<<20); len(block) > 0; {
		n, err := f.Write(block)
		switch {
		case errors.Is(err, syscall.ENOSPC):
			block = block[:n/2] // fill the rest with smaller writes
		case err != nil:
			t.Fatal(err)
		}
	}
	return path
}

// putUntilRefused puts numbered messages outside syncpoint until a put fails.
func putUntilRefused(t *testing.T, conn local.Conn, h local.Handle, name string) (answered []string, refused error) {
	t.Helper()
	filler := make([]byte, 64<<10)
	_, _ = rand.Read(filler) // never fails; compressible bodies would need a gigabyte to fill the disk
	for i := range 20_000 {
		id := messageIDs(i, 1, name)[0]
		err := put(conn, h, id, mqi.MQPMO_NO_SYNCPOINT, func(id string) []byte { return []byte(id + " " + string(filler)) })
		if err != nil {
			return answered, err
		}
		answered = append(answered, id)
	}
	t.Fatal("the disk is never full")
	return nil, nil
}

// Puts are refused before the disk is full, while gets keep working. If another program takes the remaining
// space, the queue manager cannot start and reports why. All acknowledged messages are there once space is freed.
func TestDisk_FullAndFreedAgain_AnsweredMessagesSurvive(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	disk := smallDisk(t, "128m")
	qm := proctest.NewQMgr(t, &program, filepath.Join(disk, "d"), "DSK1", "DEFINE QLOCAL(Q) MAXDEPTH(999999)\n", nil)
	qm.Start(t)
	conn, err := qm.Dial(t.Context(), "putter")
	if err != nil {
		t.Fatal(err)
	}
	h, _, err := conn.Open(t.Context(), mqi.OD{ObjectName: "Q"}, mqi.MQOO_OUTPUT|mqi.MQOO_INPUT_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	answered, err := putUntilRefused(t, conn, h, "a")
	if !errors.Is(err, mqi.MQRC_Q_SPACE_NOT_AVAILABLE) || len(answered) < 50 {
		t.Fatalf("after %d puts: %v, want 2056", len(answered), err)
	}
	for i := range 10 {
		msg, err := conn.Get(t.Context(), h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_NO_SYNCPOINT, MaxLength: -1})
		if err != nil || !strings.HasPrefix(string(msg.Body), answered[i]+" ") {
			t.Fatalf("get %d with puts refused: %v", i, err)
		}
	}
	answered = answered[10:]
	filler := fillDisk(t, disk)
	qm.Kill()
	out := proctest.Do(t, program.Command(t, qm.Data, "situationd", "strmqm", "DSK1", "--listen", "none"), "")
	if out.Exit == 0 {
		t.Error("strmqm succeeded on a full disk")
	} else if out.Exit != 1 || !strings.Contains(out.Stderr, "no space left on device") || strings.Contains(out.Stderr, "goroutine") {
		t.Errorf("a start on a full disk exits %d: %s", out.Exit, out.Stderr)
	}
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	qm.Start(t)
	var left []string
	for _, body := range browseAll(t, qm, "Q") {
		id, _, _ := strings.Cut(string(body), " ")
		left = append(left, id)
	}
	checkReadOnce(t, answered, left)
	t.Logf("%d messages of 64 KiB answered before the disk was full, all there", len(answered))
}
