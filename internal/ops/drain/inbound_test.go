package drain

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/apitype"
)

func TestDecide_InboundChannels(t *testing.T) {
	t.Parallel()
	secondWay := func(s *scene) { s.peer("QM4").View.InboundFrom = []string{"OUT"} }
	for name, c := range map[string]struct {
		change     func(*scene)
		want, text string
	}{
		"the only way":              {func(*scene) {}, "risk:inbound", "--except OUT.GW"},
		"quiet":                     {func(s *scene) { s.Inbound[0].QuietFor = time.Hour }, "safe note:inbound", "60 min ago"},
		"the channel is excepted":   {func(s *scene) { s.request.Except = []string{"OUT.*"} }, "safe note:inbound", "OUT.GW"},
		"the queue is excepted":     {func(s *scene) { s.request.Except = []string{"ORDERS"} }, "safe note:inbound", "OUT.GW"},
		"a second way":              {secondWay, "safe note:inbound", "channel to QM4"},
		"the second way is drained": {func(s *scene) { secondWay(s); s.peer("QM4").IsDraining = true }, "risk:inbound", "ORDERS"},
		"no authority":              {func(s *scene) { s.Inbound, s.InboundGap = nil, "2035" }, "safe note:unreadable", "2035"},
	} {
		s := newScene()
		s.Inbound, s.Onward = []Inbound{{Channel: "OUT.GW", From: "OUT"}}, []string{"ORDERS"}
		c.change(s)
		state, _ := Decide(&s.Facts, &s.request)
		if got := summary(&state); got != c.want || !strings.Contains(fmt.Sprint(state, state.Obstacle(false)), c.text) {
			t.Errorf("%s: %q, want %q and the text %q in %+v", name, got, c.want, c.text, state)
		}
	}
}

func TestOnwardQueues(t *testing.T) {
	t.Parallel()
	guarded := map[string][]apitype.GuardedInstance{"QM3": {{Queue: "ORDERS"}, {Queue: "WATCHED", Gap: &apitype.Gap{Reason: "observe"}}}}
	for _, c := range []struct{ queue, kind, qmgr, want string }{
		{"ORDERS", "QLOCAL", "QM3", "ORDERS PAY"},
		{"WATCHED", "QLOCAL", "QM3", "PAY"},
		{"ALIAS", "QALIAS", "QM3", "ORDERS PAY"},
		{"SILENT", "QLOCAL", "QM4", "PAY SILENT"},
		{"NO.DAEMON", "QLOCAL", "QM9", "PAY"},
	} {
		known := map[string][]map[string]string{c.queue: {{"CLUSQT": c.kind, "CLUSQMGR": c.qmgr}}}
		if got := strings.Join(onwardQueues(&newScene().Facts, known, guarded), " "); got != c.want {
			t.Errorf("%s is known: %s, want %s", c.queue, got, c.want)
		}
	}
}
