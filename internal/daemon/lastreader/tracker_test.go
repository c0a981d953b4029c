package lastreader

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

var (
	billing = sample.Reader{ApplTag: "billing", User: "pay", Host: "10.0.0.7"}
	start   = time.Date(2026, 12, 1, 8, 0, 0, 0, time.UTC)
)

func observedAt(second int, rows ...sample.Row) *sample.Observation {
	return &sample.Observation{At: start.Add(time.Duration(second) * time.Second), Complete: true, Rows: rows}
}

func readBy(readers ...sample.Reader) sample.Row {
	return sample.Row{Queue: "PAY", Readers: readers}
}

func TestTracker_FollowsSamples(t *testing.T) {
	t.Parallel()
	tracker, unnamed := New(), sample.Reader{}
	for second, step := range []struct {
		row    sample.Row
		reader sample.Reader
		seenAt int
		open   bool
	}{
		{readBy(billing), billing, 0, true},
		{readBy(unnamed), billing, 1, true}, // most samples of IBM MQ do not name the readers
		{sample.Row{Queue: "PAY", Missing: []string{"IPPROCS"}}, billing, 1, true},
		{readBy(), billing, 1, false},
		{readBy(), billing, 1, false},
		{readBy(unnamed), unnamed, 5, true}, // this may be another application
	} {
		tracker.Observe(observedAt(second, step.row))
		want := Seen{Reader: step.reader, Count: 1, At: observedAt(step.seenAt).At, Open: step.open}
		if got, _ := tracker.Last("PAY"); got != want {
			t.Errorf("sample %d: got %+v, want %+v", second, got, want)
		}
	}
	tracker.Observe(observedAt(9))
	if got, ok := tracker.Last("PAY"); ok {
		t.Errorf("a deleted queue has %+v", got)
	}
}

func TestTracker_SurvivesRestart(t *testing.T) {
	t.Parallel()
	written, tracker := filepath.Join(t.TempDir(), "readers.json"), New()
	tracker.Observe(observedAt(0, readBy(billing, billing)))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	tracker.Run(ctx, written, func(err error) { t.Error(err) })
	for _, path := range []string{written, "testdata/v1.json"} {
		next := New()
		if err := next.Load(path); err != nil {
			t.Fatal(err)
		}
		if got, _ := next.Last("PAY"); got != (Seen{Reader: billing, Count: 2, At: start}) {
			t.Errorf("%s: %+v", path, got)
		}
	}
}

func TestLoad_RejectsOtherFiles(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "readers.json")
	if err := New().Load(path); err != nil {
		t.Errorf("a missing file: %v", err)
	}
	for _, text := range []string{"", "{", "null", `{"version":2}`, `{"version":1,"queues":[]}`} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if New().Load(path) == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
