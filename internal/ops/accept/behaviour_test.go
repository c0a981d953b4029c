package accept

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/local"
)

// This file has the quirks of testCluster that concern monitoring, handles and suspension.

// note records a command before it runs.
func (s *testCluster) note(text string) {
	switch verb, _, _ := strings.Cut(text, " "); {
	case verb == "SUSPEND", verb == "RESUME":
		s.membership = append(s.membership, verb)
	case strings.HasPrefix(text, "ALTER QLOCAL('"+statusQueue+"') MONQ("):
		s.alteredWhileOpen = s.must("QM2", "DISPLAY QLOCAL("+statusQueue+") IPPROCS")[0]["IPPROCS"] != "0"
	}
}

func (s *testCluster) distortMonitoring(status map[string]string) {
	switch {
	case s.quirk == "MSGAGE skips a message in hand" && status["CURDEPTH"] == "0":
		status["MSGAGE"] = "0"
	case s.quirk == "HSTATE is ACTIVE in a unit of work" && status["HSTATE"] != "":
		if s.must("QM2", "DISPLAY QSTATUS("+statusQueue+") UNCOM")[0]["UNCOM"] != "NO" {
			status["HSTATE"] = "ACTIVE"
		}
	case s.quirk == "QTIME is a long average":
		_, long, _ := strings.Cut(status["QTIME"], ",")
		status["QTIME"] = long + "," + long
	case s.quirk == "MSGAGE needs a new open" && s.alteredWhileOpen:
		status["MSGAGE"] = ""
	case s.quirk == "LGETTIME needs a new open" && s.alteredWhileOpen:
		status["LGETDATE"], status["LGETTIME"] = "", ""
	}
}

// forcedTarget returns the queue manager that gets all messages of a new handle, or "" if the cluster chooses.
func (s *testCluster) forcedTarget(conn local.Conn, queue string) string {
	from, _ := conn.QMgr()
	switch {
	case queue != routeQueue:
	case s.quirk == "senders ignore a suspension" && from == "QM3":
		return "QM2"
	case s.quirk == "a suspension steers local puts" && s.suspended() == "YES":
		return "QM3"
	case s.quirk == "a suspension pins local puts" && s.suspended() == "YES":
		return "QM2"
	}
	return ""
}

func (s *testCluster) suspended() string {
	return s.must("QM2", "DISPLAY CLUSQMGR(QM2) SUSPEND")[0]["SUSPEND"]
}

// wantSuspended checks the suspension of QM2 now, and again when all accepted commands have taken effect.
func (s *testCluster) wantSuspended(want string) {
	s.t.Helper()
	s.onCommand = nil
	for range 2 {
		if got := s.suspended(); got != want {
			s.t.Errorf("QM2 has SUSPEND(%s) after the commands %v", got, s.membership)
		}
		_ = pause(s.t.Context(), time.Minute) // on virtual time
	}
}

func (s *testCluster) Pulse(_ context.Context, generic string) (Pulse, error) {
	rows, err := s.command("QM2", fmt.Sprintf("DISPLAY QSTATUS('%s') WHERE(IPPROCS EQ 0)", generic))
	p := Pulse{Unread: len(rows), Took: time.Millisecond, Limit: 250 * time.Millisecond}
	if s.quirk == "slow pulse" {
		p.Took = 300 * time.Millisecond
	}
	return p, err
}

func (s *testCluster) Authorities(context.Context) Authorities {
	return Authorities{OnQMgr: strings.Fields(s.rights), IsAdministrator: s.rights == "ALL"}
}

func (c *quirkyConn) Kill() error {
	c.killed = true
	time.AfterFunc(c.s.linger, func() { _ = c.Conn.Disconnect(context.Background()) })
	return nil
}

func (c *quirkyConn) Disconnect(ctx context.Context) error {
	if c.killed {
		return nil
	}
	return c.Conn.Disconnect(ctx)
}
