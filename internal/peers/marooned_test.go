package peers

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
)

func TestMarooned_WarnsOfMessagesOnUnreachablePeer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const address = "http://qm3"
		every := func() time.Duration { return time.Second }
		p, err := New(Options{Peers: []config.Endpoint{{URL: address}}, PollInterval: every, MaxSampleAge: every, Logger: hclog.NewNullLogger()})
		if err != nil {
			t.Fatal(err)
		}
		status := &apitype.PeerStatus{QMgr: "QM3", QMID: "QM3_1", Queues: []apitype.PeerQueue{{Queue: "PAY", CurDepth: 7}, {Queue: "ORDERS", CurDepth: 5}, {Queue: "EMPTY"}}}
		p.recordPoll(p.peers[0], status, nil, 0)
		gone := errors.New("connection refused")
		p.recordPoll(p.peers[0], &apitype.PeerStatus{}, gone, 0)
		if got := p.Marooned(time.Now()); len(got) > 0 {
			t.Errorf("warning right after the first failed poll: %q", got)
		}
		time.Sleep(minOutage)
		got := p.Marooned(time.Now())
		if len(got) != 1 || !strings.HasPrefix(got["QM3"], "12 messages of ORDERS, PAY were on QM3 when its daemon last answered, at 2000-01-01T00:00:00Z") {
			t.Errorf("%q", got)
		}
		p.recordPoll(p.peers[0], status, nil, 0)
		if got := p.Marooned(time.Now()); len(got) > 0 {
			t.Errorf("warning after the peer answered again: %q", got)
		}
		status.Stale = true
		time.Sleep(minOutage)
		p.recordPoll(p.peers[0], status, nil, 0)
		if got := p.Marooned(time.Now()); len(got) != 1 || !strings.Contains(got["QM3"], "QM3, which has not answered its daemon since 2000-01-01T00:00:10Z") {
			t.Errorf("only the queue manager is down: %q", got)
		}
	})
}
