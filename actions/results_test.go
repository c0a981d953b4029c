package actions

import (
	"slices"
	"testing"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func TestSnapshot_HasFinishedAndSkippedActions(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		in := w.customIntent(open, rule.Action{Verb: sample.VerbEvent, Value: "see ${QUEUE}"}, put("ENABLED"))
		w.tick(in)
		want := []Finished{{Action: "event see " + in.Key.Queue}, {Action: "put ENABLED", Skipped: "PUT(ENABLED) already"}}
		if got := w.engine.Snapshot().Finished[in.Key]; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
