package protect

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection"
)

func TestVerdict_NamesTheMemberThatNeedsTheFix(t *testing.T) {
	t.Parallel()
	for code, fix := range map[protection.Code]string{
		protection.Held: "situationd release Q --qmgr QM2", protection.NoMonQ: "ALTER QMGR MONQ(LOW)", protection.CannotWrite: "make room",
	} {
		found := gapsByQueue{}
		found.add("QM2", []apitype.Protection{{Queue: "Q", Gaps: []apitype.Gap{{Reason: string(code), Level: string(protection.Missing), Fix: fix}}}})
		v := found.verdict("Q")
		if text := v.Text + v.Fix; !strings.Contains(text, "on QM2") && !strings.Contains(text, "host of QM2") {
			t.Errorf("%s: got %q", code, text)
		}
	}
}
