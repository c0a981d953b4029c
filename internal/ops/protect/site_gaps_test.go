package protect

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/protection/setup"
)

func TestVerdict_NamesTheMemberThatNeedsTheFix(t *testing.T) {
	t.Parallel()
	for code, fix := range map[rating.Code]string{
		rating.Held: "situationd release Q --qmgr QM2", rating.NoMonQ: "ALTER QMGR MONQ(LOW)", rating.CannotWrite: "make room",
	} {
		found := new(Site).newReports()
		found.add(&estate.Daemon{Status: &apitype.Status{QMgr: "QM2", Ready: true}}, &apitype.Inspection{
			Instances:  []setup.Instance{{Queue: "Q", Others: []string{"QM3"}}},
			Protection: []apitype.Protection{{Queue: "Q", State: rating.Unprotected, Gaps: []apitype.Gap{{Reason: code, Level: rating.Missing, Fix: fix}}}},
		})
		v := found.verdict("Q")
		if text := v.Text + v.Fix; !strings.Contains(text, "on QM2") && !strings.Contains(text, "host of QM2") {
			t.Errorf("%s: got %q", code, text)
		}
	}
}
