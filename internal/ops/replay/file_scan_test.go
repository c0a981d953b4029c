package replay

import (
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// A file that ends within a record is damaged, unless the daemon is still writing it. A file is not damaged if its
// daemon was killed between two records.
func TestScan_CutOff(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l := newTestLog(dir, 1e6)
	obs := &sample.Observation{At: time.Unix(1, 0), Rows: []sample.Row{queueRow("Q", 1, 1)}}
	if err := l.write(&situations.Sampled{Observation: obs}); err != nil {
		t.Fatal(err)
	}
	path := l.file.path
	killed, err := os.ReadFile(path)
	if l.finish(); err != nil {
		t.Fatal(err)
	}
	write := func(text []byte) {
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Error(err)
		}
	}
	for _, c := range []struct {
		name      string
		length    int
		continues bool
		want      error
	}{
		{"killed", len(killed), false, nil},
		{"empty", 0, false, errCutOff},
		{"cut", len(killed) - 50, false, errCutOff},
		{"being written", len(killed) - 50, true, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			if write(killed[:c.length]); c.continues {
				time.AfterFunc(time.Second, func() { write(killed) })
			}
			var got error
			scan := Scan{
				Dir: dir, QMgr: "QM1", Record: func(*Record) error { return nil }, Progress: func(_, _ int64) {},
				Damaged: func(_ string, reason error) { got = reason },
			}
			if err := scan.Run(); err != nil || !errors.Is(got, c.want) {
				t.Errorf("%s: %v, damage %v", c.name, err, got)
			}
		})
	}
}
