package doctor

import (
	"testing"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/rating"
)

func TestAddDaemonGaps_TakesTheDaemonsFixForAReserve(t *testing.T) {
	t.Parallel()
	q := protection.Queue{Gaps: []protection.Gap{{Code: rating.ReserveTooLow, Text: "too low", Fix: "CLWLPRTY(2)"}}}
	addDaemonGaps(&q, []apitype.Gap{{Reason: rating.ReserveTooLow, Text: "too low", Fix: "CLWLPRTY(1)"}})
	if len(q.Gaps) != 1 || q.Gaps[0].Fix != "CLWLPRTY(1)" {
		t.Errorf("got %v, want only the daemon's fix", q.Gaps)
	}
}
