package incident

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// story plays symptoms to a tracker, every two seconds.
type story struct {
	tracker Tracker
	view    View
	events  []Event
}

func (s *story) play(seconds int, list ...Symptom) {
	for range seconds / 2 {
		s.view.Symptoms = list
		s.events = append(s.events, s.tracker.Step(&s.view)...)
		s.view.At = s.view.At.Add(2 * time.Second)
	}
}

// pause plays a time without samples.
func (s *story) pause(seconds int) {
	s.view.IsCurrent = false
	s.play(seconds)
	s.view.IsCurrent = true
}

func (s *story) restart() {
	s.events = append(s.events, s.tracker.Flush(&s.view)...)
	s.tracker = Tracker{}
	for _, e := range s.events {
		s.tracker.Resume(e.Incident)
	}
}

func TestTracker(t *testing.T) {
	t.Parallel()
	a, b := deadReader("QM2", "A"), deadReader("QM2", "B")
	late, back, moved, unconfirmed := a, a, a, a
	late.Late, late.WaitS = true, new(75.0)
	back.Reader = ReaderBack
	moved.Moved = 5
	unconfirmed.Reader = ReaderUnconfirmed
	open := Symptom{Kind: KindRule, Rule: "R", QMgr: "QM2", Item: "A"}
	blind := open
	blind.Reader = ReaderUnmeasured
	const began = "12:00:00 QM2 No reader for A. New messages go to QM9."
	for name, c := range map[string]struct {
		play func(*story)
		want []string
	}{
		"news is collected": {func(s *story) { s.play(4, a); s.play(20, a, b) }, []string{
			"12:00:00 QM2 No readers for A and B. New messages go to QM9.", "12:00:24 QM2 Readers back after 24s. No message late.",
		}},
		"queues fail one after the other": {func(s *story) { s.play(8, a); s.play(8, a, b); s.play(20, a, b, deadReader("QM2", "C")) }, []string{
			"12:00:00 QM2 No readers for 3 queues. New messages go to QM9.", "12:00:36 QM2 Readers back after 36s. No message late.",
		}},
		"it spreads": {func(s *story) { s.play(20, a); s.play(20, a, b) }, []string{
			began, "12:00:20 QM2 Also: No reader for B. New messages go to QM9.", "12:00:40 QM2 Readers back after 40s. No message late.",
		}},
		"late for one sample": {func(s *story) { s.play(2, a); s.play(2, late) }, []string{
			began, "12:00:02 QM2 Messages late on A.", "12:00:04 QM2 Reader back. Longest wait 1m15s.",
		}},
		"the return ends it": {func(s *story) { s.play(4, moved); s.play(30, back) }, []string{
			began, "12:00:04 QM2 Reader back after 4s. Moved 5 messages; none late.",
		}},
		"a relapse": {func(s *story) { s.play(20, moved); s.play(4); s.play(2, a); s.play(4, moved) }, []string{
			began, "12:00:30 QM2 Reader back after 30s. Moved 10 messages; none late.",
		}},
		"an onset before the last end": {func(s *story) { s.play(4, a); s.play(20); s.play(4, a); s.view.IsCurrent = false }, []string{
			began, "12:00:04 QM2 Reader back after 4s. No message late.", "12:00:04 QM2 No reader for A. New messages go to QM9.",
		}},
		"a restart": {func(s *story) { s.play(4, late); s.restart(); s.play(20, late) }, []string{
			began, "12:00:00 QM2 Messages late on A.", "12:00:24 QM2 Reader back. Longest wait at least 1m15s.",
		}},
		"a restart after a move": {func(s *story) { s.play(4, moved); s.restart(); s.play(20, moved) }, []string{
			began, "12:00:24 QM2 Reader back after 24s. Moved at least 5 messages; some waits unknown.",
		}},
		"the queue manager stops": {func(s *story) {
			waiting := a
			waiting.WaitS = new(11.0)
			s.play(14, waiting)
			s.pause(30)
		}, []string{began, "12:00:44 QM2 Reader back after 44s. Messages may have been late while samples were missing; longest wait at least 11s."}},
		"it stops after the return": {func(s *story) { s.play(4, a); s.play(4, back); s.pause(30) }, []string{
			began, "12:00:04 QM2 Reader back after 4s. No message late.",
		}},
		"no sample": {func(s *story) { s.play(4, a); s.view.IsCurrent = false }, []string{began}},
		"the rule is removed": {func(s *story) { s.play(4, a); s.view.IsOver = func(Subject) bool { return false } }, []string{
			began, "12:00:04 QM2 A: closed after 4s, but no recovery was seen. No message late.",
		}},
		"a rule is blind, and then opens": {func(s *story) { s.play(20, blind); s.play(20, open) }, []string{
			"12:00:00 QM2 R cannot be evaluated for A.", "12:00:20 QM2 Also: R opened for A.", "12:00:40 QM2 R cleared after 40s.",
		}},
		"a rule is blind for a moment": {func(s *story) { s.play(4, blind) }, nil},
		"a reader polls":               {func(s *story) { s.play(20, unconfirmed) }, nil},
		"a peer restarts":              {func(s *story) { s.play(6, Symptom{Kind: KindDaemon, QMgr: "QM3"}) }, nil},
	} {
		s := story{view: View{At: noon, IsCurrent: true, IsOver: func(Subject) bool { return true }, RaisesAlert: func(Subject) bool { return false }}}
		c.play(&s)
		s.play(60)
		var got []string
		for _, e := range s.events {
			got = append(got, e.Line(noon))
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: -want +got\n%s", name, diff)
		}
	}
}

func TestTimeline_SortsByEventAndNamesASilentDaemonOnce(t *testing.T) {
	t.Parallel()
	line := func(key, clock, text string) json.RawMessage {
		return fmt.Appendf(nil, `{"reason":"%s","incident":{"key":%q,"event":"began","qmgr":"QM3","at":"2025-12-31T%sZ"}}`, text, key, clock)
	}
	var got []string
	for _, e := range Timeline([]json.RawMessage{
		line("daemon/QM3", "10:00:05", "silent"), line("daemon/QM3", "10:00:07", "again"), []byte(`{"result":"done"}`), line("readers/QM3", "10:00:00", `a\nb`),
	}) {
		got = append(got, e.Line(noon))
	}
	if diff := cmp.Diff([]string{"2025-12-31 10:00:00 QM3 a b", "2025-12-31 10:00:05 QM3 silent"}, got); diff != "" {
		t.Error(diff)
	}
}
