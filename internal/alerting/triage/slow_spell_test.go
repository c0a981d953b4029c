package triage

import (
	"maps"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/notify"
)

func TestSlowSpell_IsOnePageUntilSamplesStayQuick(t *testing.T) {
	t.Parallel()
	s := newHealthy(t)
	tooSlow(s)
	first := s.alerts()[0]
	wantAfter := func(d time.Duration, want bool, event string) {
		t.Helper()
		s.At = s.At.Add(d)
		s.SlowSpell = s.SlowSpell.After(&s.Facts)
		alerts := s.alerts()
		isOpen := len(alerts) == 1 && maps.Equal(alerts[0].Labels, first.Labels) && alerts[0].StartsAt.Equal(first.StartsAt)
		if isOpen != want {
			t.Fatalf("after %s, the alerts are %v", event, alerts)
		}
	}
	for range 3 {
		tooSlow(s)
		wantAfter(0, true, "slow samples")
		s.Blind, s.SlowSamples = nil, nil
		wantAfter(4*time.Minute, true, "a pause")
	}
	s.Runner.TooSlowAt = s.At
	wantAfter(4*time.Minute, true, "a single slow sample")
	s.SlowSpell = ResumeSlowSpell([]notify.SentAlert{{Labels: first.Labels, StartsAt: first.StartsAt}}, s.At)
	wantAfter(4*time.Minute, true, "a restart")
	wantAfter(time.Minute, false, "five quick minutes")
	s.Runner.TooSlowAt = s.At
	if alerts := s.alerts(); len(alerts) > 0 {
		t.Errorf("a single slow sample raises %v", alerts)
	}
}
