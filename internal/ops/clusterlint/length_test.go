package clusterlint

import (
	"strings"
	"testing"
)

func TestFateOfLongMessage(t *testing.T) {
	for _, c := range []struct{ qmgrLimit, deadQ, deadLimit, useDLQ, want string }{
		{"200", "DLQ", "40", "YES", "stops the channel on QM1"},
		{"200", "", "900", "YES", "stops the channel on QM1"},
		{"200", "DLQ", "900", "NO", "stops the channel on QM1"},
		{"200", "DLQ", "900", "YES", "becomes a dead letter on QM1"},
		{"40", "DLQ", "40", "YES", "is refused"},
		{"200", "DLQ", "", "YES", "unless the dead-letter queue"},
	} {
		sender := &View{QMgr: "QM1", Self: Row{"MAXMSGL": c.qmgrLimit, "DEADQ": c.deadQ}, Queues: []Row{{"QUEUE": "DLQ", "MAXMSGL": c.deadLimit}}}
		if got := fateOfLongMessage(Row{"MAXMSGL": "40", "USEDLQ": c.useDLQ}, 200, []*View{sender}); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
