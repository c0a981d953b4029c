package peers

import (
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestRowNamed_SkipsAQueueThatIsNoInstance(t *testing.T) {
	t.Parallel()
	rows := []sample.Row{{Queue: "ORDERS", Type: "QREMOTE", Indirect: true}, {Queue: "PAY", Type: "QLOCAL"}}
	if remote, local := RowNamed(rows, "ORDERS"), RowNamed(rows, "PAY"); remote != nil || local == nil {
		t.Errorf("found the remote queue %v, and the local queue %v", remote, local)
	}
}
