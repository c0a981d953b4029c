package replay

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

func newTestLog(dir string, size int64) *Log {
	return NewLog(Options{Dir: dir, QMgr: "QM1", Keep: time.Hour, Size: size, Logger: hclog.NewNullLogger()})
}

// record writes samples of a queue whose depth is the sample's number.
func record(t *testing.T, l *Log, from, to int) {
	t.Helper()
	ended := make(chan struct{})
	done := make(chan struct{})
	go func() { defer close(done); l.Run(ended) }()
	for i := from; i < to; i++ {
		obs := &sample.Observation{QMgr: "QM1", At: time.Unix(1_700_000_000+int64(i), 0), Rows: []sample.Row{queueRow("Q", i, 0)}}
		l.queue <- &situations.Sampled{Observation: obs, Now: obs.At, Anchor: obs.At} // blocks, unlike Add
	}
	close(ended)
	<-done
}

func depths(t *testing.T, dir string) ([]int, error) {
	t.Helper()
	var out []int
	err := Read(dir, "QM1", time.Time{}, time.Now(), func(r *Record) error {
		out = append(out, r.Observation.Rows[0].Env.(*sample.Attributes).CURDEPTH)
		return nil
	})
	return out, err
}

func TestLog_WritesAndReads(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "samples")
	if _, err := depths(t, dir); !errors.Is(err, ErrNone) {
		t.Errorf("no folder: %v", err)
	}
	record(t, newTestLog(dir, 1e6), 0, 10)
	record(t, newTestLog(dir, 1e6), 10, 20) // after a restart
	got, err := depths(t, dir)
	if err != nil || len(got) != 20 || got[0] != 0 || got[19] != 19 {
		t.Fatalf("%v, %v", got, err)
	}
}

// The files stay within the size limit in total, and the newest samples are kept.
func TestLog_Bounds(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	dir := t.TempDir()
	const size = 40_000
	l := newTestLog(dir, size)
	record(t, l, 0, 5000)
	total := int64(0)
	files, err := list(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		info, err := os.Stat(f)
		if err != nil {
			t.Fatal(err)
		}
		total += info.Size()
	}
	if total > size+100 || total < size/2 || len(files) < 4 { // the last file's trailer is written after the last size check
		t.Errorf("%d files have %d bytes, want nearly %d", len(files), total, size)
	}
	got, err := depths(t, dir)
	if err != nil || got[0] == 0 || got[len(got)-1] != 4999 || got[len(got)-1]-got[0] != len(got)-1 {
		t.Errorf("%d samples, %v", len(got), err)
	}
	l = newTestLog(dir, size)
	l.free = func(string) int64 { return size / 4 } // the disk is filling up
	record(t, l, 5000, 5100)
	if _, _, total := l.Stats(); total > size/8 {
		t.Errorf("%d bytes with %d free", total, size/4)
	}
	if files, err = list(dir); err != nil {
		t.Fatal(err)
	}
	old := time.Now().Add(-2 * time.Hour)
	for _, f := range files {
		if err := os.Chtimes(f, old, old); err != nil {
			t.Fatal(err)
		}
	}
	record(t, newTestLog(dir, size), 1, 2)
	if left, err := list(dir); err != nil || len(left) != 1 {
		t.Errorf("%d files after the retention period, %v", len(left), err)
	}
}

// If the writer is stuck, as on a hanging disk, Add drops samples and counts them instead of blocking.
func TestLog_DropsWithoutBlocking(t *testing.T) {
	t.Parallel()
	l := newTestLog(t.TempDir(), 1e6)
	for range queueSize + 5 {
		l.Add(&situations.Sampled{Observation: &sample.Observation{}})
	}
	if _, dropped, _ := l.Stats(); dropped != 5 {
		t.Errorf("%d dropped, want 5", dropped)
	}
	var none *Log
	none.Add(nil)
}

// If the folder cannot be written, samples are dropped and the log keeps running.
func TestLog_CannotWrite(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	l := newTestLog(filepath.Join(file, "samples"), 1e6)
	record(t, l, 0, 3)
	if written, dropped, _ := l.Stats(); written != 0 || dropped != 3 {
		t.Errorf("%d written, %d dropped", written, dropped)
	}
}

// If a file is truncated at any point, the samples before that point are still read.
func TestRead_CutOff(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	record(t, newTestLog(dir, 1e6), 0, 20)
	files, err := list(dir)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	most := 0
	for n := 0; n < len(text); n += 3 {
		if err := os.WriteFile(files[0], text[:n], 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := depths(t, dir)
		if err != nil || len(got) < most || len(got) > 0 && got[len(got)-1] != len(got)-1 {
			t.Fatalf("%d of %d bytes: %v, %v", n, len(text), got, err)
		}
		most = len(got)
	}
	if most < 18 {
		t.Errorf("the longest prefix has only %d samples", most)
	}
}

func TestRead_RefusesOtherFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	record(t, newTestLog(dir, 1e6), 0, 50)
	files, err := list(dir)
	if err != nil {
		t.Fatal(err)
	}
	good, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	flipped := []byte(string(good))
	flipped[len(flipped)*2/3] ^= 0x55
	for _, tc := range []struct{ name, text, want string }{
		{"foreign", "hello\n" + string(good), "not a sample log"},
		{"binary", strings.Repeat("\x00\xff", 200_000), "not a sample log"},
		{"version", strings.Replace(string(good), magic+"1 ", magic+"2 ", 1), `"2"; this release reads version 1`},
		{"other queue manager", strings.Replace(string(good), `"qmgr":"QM1"`, `"qmgr":"QM9"`, 1), `samples of "QM9", not of QM1`},
		{"flipped", string(flipped), "damaged after "},
	} {
		if err := os.WriteFile(files[0], []byte(tc.text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := depths(t, dir)
		if !errors.Is(err, ErrFile) || !strings.Contains(fmt.Sprint(err), tc.want) || strings.Contains(err.Error(), "\n") || !strings.Contains(err.Error(), files[0]) {
			t.Errorf("%s: %v", tc.name, err)
		}
	}
}

// Reading any file ends with samples or with an error that reports damage.
func FuzzRead(f *testing.F) {
	dir := f.TempDir()
	l := newTestLog(dir, 1e6)
	for i := range 3 {
		obs := &sample.Observation{At: time.Unix(int64(i+1), 0), Rows: []sample.Row{queueRow("Q", i, 1)}}
		if err := l.write(&situations.Sampled{Observation: obs}); err != nil {
			f.Fatal(err)
		}
	}
	l.finish()
	text, err := os.ReadFile(l.closed[0].path)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(text)
	f.Add(text[:len(text)/2])
	f.Add([]byte(magic + "1 {}\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		_, err := readFrom(bytes.NewReader(text), "QM1", time.Now(), func(r *Record) error {
			if len(r.Fresh) != len(r.Observation.Rows) && r.Observation.Err == nil {
				t.Error("Fresh does not have one entry per row")
			}
			return nil
		})
		if bad := (*damage)(nil); err != nil && !errors.As(err, &bad) {
			t.Errorf("%v is not a damage error", err)
		}
	})
}

// Read also reads the file before the start time, because rules need earlier samples to reach their state.
func TestRead_StartsOneFileEarly(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for i := range 4 {
		record(t, newTestLog(dir, 1e6), i, i+1)
	}
	var got []int
	err := Read(dir, "QM1", time.Now(), time.Now(), func(r *Record) error {
		got = append(got, r.Observation.Rows[0].Env.(*sample.Attributes).CURDEPTH)
		return nil
	})
	if err != nil || fmt.Sprint(got) != "[2 3]" {
		t.Errorf("%v, %v", got, err)
	}
}
