package cli

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/apitype"
)

func TestWriteStatusTable_NamesBackedOutMessages(t *testing.T) {
	t.Parallel()
	var b strings.Builder
	s := apitype.Status{QMgr: "QM2", Jobs: []apitype.Job{{Queue: "PAY", Left: journal.Left{BackedOut: 1}}, {Queue: "ORDERS"}}}
	if err := writeStatusTable(&b, &s, 200); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(b.String(), "1 message stays on PAY") || !strings.HasSuffix(b.String(), "situationd redistribute PAY --qmgr QM2 --backed-out\n") {
		t.Error(b.String())
	}
}
