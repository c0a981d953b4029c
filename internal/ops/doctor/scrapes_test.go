package doctor

import (
	"testing"

	"github.com/situationd/situationd/internal/apitype"
)

func TestAddScrapes_WarnsAndMissesNothing(t *testing.T) {
	t.Parallel()
	for scrapes, want := range map[apitype.Scrapes]State{
		{PauseS: 10}: Note, {PauseS: 200}: Warning, {Seen: true, PauseS: 120}: OK, {Seen: true, PauseS: 200}: Warning,
	} {
		var r Report
		r.AddScrapes(nil)
		r.AddScrapes(&scrapes)
		if len(r.Findings) != 1 || r.Findings[0].State != want {
			t.Errorf("%+v: got %v, want %s", scrapes, r.Findings, want)
		}
	}
}
