package decide

import (
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

func TestHoldsOn_AnyNameOfTheQueue(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 14, 6, 0, 0, 0, time.UTC)
	holds := []PersonHold{
		{Queue: "PAY", Reason: "soft", AllowRestore: true},
		{Queue: "PAY.LOCAL", Reason: "base", Until: now.Add(time.Minute)},
		{Queue: "PAY.LOCAL", Reason: "expired", Until: now},
		{Queue: "OLD.*", Reason: "other alias", Until: now.Add(time.Hour)},
		{Queue: "PAY", Reason: "endless"},
		{Queue: "ORDERS", Reason: "other queue"},
	}
	alias := &sample.Row{Queue: "PAY", Base: "PAY.LOCAL", OtherNames: []sample.OtherName{{Name: "OLD.PAY"}}}
	for row, want := range map[*sample.Row][]string{alias: {"endless", "other alias", "base", "soft"}, nil: {"endless", "soft"}} {
		var got []string
		for _, h := range HoldsOn(holds, "PAY", row, now) {
			got = append(got, h.Reason)
		}
		if !slices.Equal(got, want) {
			t.Errorf("row %v: got %q, want %q", row, got, want)
		}
	}
}
