package doctor

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/cmdline"
)

func TestAddRecords_OffersTheReleaseOfASharedHold(t *testing.T) {
	t.Parallel()
	const text = "on hold by admin"
	local, onSite := cmdline.Release("QM2", "Q", ""), "run "+cmdline.ReleaseOnSite("Q", "")+cmdline.OnFirstHost
	for ofRecord, want := range map[string]string{onSite: onSite, cmdline.Release("QM3", "Q", ""): local} {
		problem := Finding{Check: "status", Text: "Q: late", Fix: "Or run " + local + cmdline.OnHostOf("QM2") + "."}
		r := Report{QMgr: "QM2", Findings: []Finding{{Check: "protection", Text: "Q: " + text, Fix: local}, problem}}
		r.AddRecords([]*apitype.QueueRecord{{Queue: "Q", Protection: apitype.NotProtected, Hold: &apitype.Gap{Text: text, Fix: ofRecord}}})
		if got := r.Findings[:2]; got[0].Fix != want || !strings.Contains(got[1].Fix, want) {
			t.Errorf("the record offers %q: got %v, want %q", ofRecord, got, want)
		}
	}
}
