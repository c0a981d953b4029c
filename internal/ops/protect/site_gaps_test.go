package protect

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection/rating"
)

func TestVerdict_NamesTheMemberThatNeedsTheFix(t *testing.T) {
	t.Parallel()
	for code, fix := range map[rating.Code]string{
		rating.Held: "situationd release Q --qmgr QM2", rating.NoMonQ: "ALTER QMGR MONQ(LOW)", rating.CannotWrite: "make room",
	} {
		found := gapsByQueue{}
		found.add("QM2", &apitype.Inspection{Protection: []apitype.Protection{{Queue: "Q", Gaps: []apitype.Gap{{Reason: code, Level: rating.Missing, Fix: fix}}}}})
		v := found.verdict("Q")
		if text := v.Text + v.Fix; !strings.Contains(text, "on QM2") && !strings.Contains(text, "host of QM2") {
			t.Errorf("%s: got %q", code, text)
		}
	}
}
