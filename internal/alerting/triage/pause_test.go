package triage

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/availability"
)

func TestPause_IsNamedInsteadOfTheApplication(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fault      func(*stage)
		isThePause bool
	}{
		"a slow reader":    {scenes["slow-reader"], true},
		"a stalled reader": {func(s *stage) { s.fail("QM2", 0, 1, 5) }, true},
		"a reader that holds messages": {func(s *stage) {
			s.fail("QM2", 0, 1, 5).Service.Held = availability.HeldGets{Connections: 1, For: time.Minute, Host: "10.0.0.7", ShortJobs: true}
		}, true},
		"a dead reader": {scenes["reader-dead"], false},
	} {
		for _, ago := range []time.Duration{time.Second, catchUpTime} {
			s := newStage(t)
			test.fault(s)
			s.advance(70 * time.Second)
			s.facts["QM2"].PausedAt = s.now.Add(-ago)
			want := test.isThePause && ago < catchUpTime
			for view, text := range map[string]string{"status": s.screen(), "alerts": fmt.Sprint(alertsOf(Judge(s.facts["QM2"], nil)))} {
				namesPause := strings.Contains(text, "Check the disk and the host of QM2")
				blamesApplication := strings.Contains(text, "the application on") || strings.Contains(text, "The application hangs")
				if namesPause != want || (want && blamesApplication) {
					t.Errorf("%s, %s after the pause, %s:\n%s", name, ago, view, text)
				}
			}
		}
	}
}
