package doctor

import (
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/cmdline"
)

func TestAddRecords_OffersTheReleaseOfASharedHold(t *testing.T) {
	t.Parallel()
	const text = "held by admin"
	local, onSite := cmdline.Release("QM2", "Q", ""), "run "+cmdline.ReleaseOnSite("Q", "")+cmdline.OnFirstHost
	for ofRecord, want := range map[string]string{onSite: onSite, cmdline.Release("QM3", "Q", ""): local} {
		r := Report{Findings: []Finding{{Check: "protection", Text: "Q: " + text, Fix: local}}}
		r.AddRecords([]*apitype.QueueRecord{{Queue: "Q", Protection: apitype.NotProtected, Hold: &apitype.Gap{Text: text, Fix: ofRecord}}})
		if got := r.Findings[0].Fix; got != want {
			t.Errorf("the record offers %q: got %q, want %q", ofRecord, got, want)
		}
	}
}
