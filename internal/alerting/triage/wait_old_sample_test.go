package triage

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/incident"
)

func TestOldSample_DoesNotShowThatNoneIsLate(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		age    time.Duration
		change func(*Facts)
		want   string
		never  string
	}{
		"fresh":                 {time.Second, func(*Facts) {}, "None is late yet", "unknown"},
		"beyond max_wait":       {70 * time.Second, func(*Facts) {}, "It is unknown whether messages are late", "None is late"},
		"overdue":               {20 * time.Second, func(f *Facts) { f.Next = f.At.Add(-10 * time.Second) }, incident.ReaderUnmeasured.Step("QM2"), "None is late"},
		"behind a write":        {20 * time.Second, func(f *Facts) { f.Next = f.At.Add(-10 * time.Second); f.WaitsForWrite = true }, "Check the disk", incident.ReaderUnmeasured.Step("QM2")},
		"on a hung disk":        {20 * time.Second, func(f *Facts) { f.Next = f.At.Add(-10 * time.Second); f.DiskHangs = true }, "disk hangs", incident.ReaderUnmeasured.Step("QM2")},
		"failed on a hung disk": {0, func(f *Facts) { f.Runner.SampleErr = "timeout"; f.DiskHangs = true }, "storage of QM2's host first", adviceOf(incident.Remark{Code: incident.Down})},
	} {
		s := newStage(t)
		s.fail("QM2", 0, 0, 5)
		s.advance(10 * time.Second)
		f := s.facts["QM2"]
		f.At = f.At.Add(c.age)
		c.change(f)
		if screen := s.screenOf("QM2"); !strings.Contains(screen, c.want) || strings.Contains(screen, c.never) {
			t.Errorf("%s: %s", name, screen)
		}
	}
}

func TestHeadline_BlamesTheDiskForWhichASampleWaits(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	f := s.facts["QM2"]
	f.Next = f.At.Add(-10 * time.Second)
	f.WaitsForWrite = true
	if got := Judge(f, nil).Attention().Headline; got != "The daemon of QM2 waits for its disk" {
		t.Errorf("the headline is %q", got)
	}
}
