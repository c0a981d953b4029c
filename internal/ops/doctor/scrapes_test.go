package doctor

import (
	"testing"

	"github.com/situationd/situationd/internal/apitype"
)

func TestAddScrapes_WarnsAndMissesNothing(t *testing.T) {
	t.Parallel()
	for scrapes, want := range map[apitype.Scrapes]apitype.CheckState{
		{PauseS: 10}: apitype.CheckNote, {PauseS: 200}: apitype.CheckWarning, {Seen: true, PauseS: 120}: apitype.CheckOK, {Seen: true, PauseS: 200}: apitype.CheckWarning,
	} {
		var r Report
		r.AddScrapes(nil)
		r.AddScrapes(&scrapes)
		if len(r.Findings) != 1 || r.Findings[0].State != want {
			t.Errorf("%+v: got %v, want %s", scrapes, r.Findings, want)
		}
	}
}
