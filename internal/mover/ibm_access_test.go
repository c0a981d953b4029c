package mover

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/ibmmq/transfer"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// accessSite is a queue manager, and each connection to it.
type accessSite struct {
	local.Conn
	t      *testing.T
	access *Access
	mover  Mover
	facts  protection.Facts
	pauses ibmmq.Login

	loginFault, openFault mqi.Reason
	hangs                 bool
	unit                  api.TransferResult

	logins, inputs, handles int
	opened                  map[string]bool
}

func onAccessSite(t *testing.T, queues int, test func(*accessSite)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		const text = "version: 3\nsituations:\n  - availability: {name: all, queue: 'Q*', by: priority, redistribute: true}\n"
		rules, _ := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(text)})
		s := &accessSite{t: t, opened: map[string]bool{}, facts: protection.Facts{Config: &config.Config{}, Rules: rules, Sample: &sample.Observation{}}}
		for i := range queues {
			s.addQueue(fmt.Sprint("Q", i))
		}
		s.pauses.PasswordFile = filepath.Join(t.TempDir(), "password")
		s.access = NewAccess(s.dial, s.pauses.PasswordFile)
		s.mover.ibm = newIBMRuns(nil, Options{Access: s.access})
		test(s)
	})
}

func (s *accessSite) addQueue(name string) {
	s.facts.Sample.Rows = append(s.facts.Sample.Rows, sample.Row{Queue: name, Type: "QLOCAL", Clusters: []string{"C1"}, Env: sample.Attributes{}})
}

func (s *accessSite) dial(ctx context.Context) (ibmmq.HelperConn, error) {
	s.logins++
	if s.hangs {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	if s.loginFault != 0 {
		return nil, mqi.Errorf("MQCONN", "QM2", s.loginFault, "no")
	}
	return s, nil
}

func (s *accessSite) Open(_ context.Context, od mqi.OD, options int32) (local.Handle, api.OpenResult, error) {
	s.opened[od.ObjectName] = true
	if s.openFault != 0 {
		return 0, api.OpenResult{}, s.openFault
	}
	s.handles++
	if options&mqi.MQOO_INPUT != 0 {
		s.inputs++
	}
	return 1, api.OpenResult{}, nil
}

func (s *accessSite) Close(context.Context, local.Handle, int32) error { s.handles--; return nil }
func (s *accessSite) Kill() error                                      { return nil }
func (s *accessSite) Disconnect(context.Context) error                 { return nil }

func (s *accessSite) Transfer(context.Context, api.TransferReq) (*api.TransferResult, error) {
	return &s.unit, nil
}

type accessLibrary struct {
	ibmmq.Library
	site *accessSite
}

func (l accessLibrary) Carrier(ctx context.Context) (ibmmq.Carrier, error) {
	return l.site, l.site.pauses.Try(func() error { _, err := l.site.dial(ctx); return err })
}

func (s *accessSite) move() {
	s.mover.ibm.join()
	defer s.mover.ibm.leave()
	_, _ = s.mover.ibm.transfer(s.t.Context(), accessLibrary{site: s}, runTrail{}, api.TransferReq{From: "Q0", To: "Q0"})
	time.Sleep(FirstRetry)
}

func (s *accessSite) try(u Urgency) {
	_ = s.access.Try(s.t.Context(), &s.facts, u)
	time.Sleep(FirstRetry)
}

func (s *accessSite) run(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		s.try(IfDue)
	}
}

// expect checks the number of refusals, and that of the logins since the last call unless it is -1.
func (s *accessSite) expect(logins, refusals int) {
	s.t.Helper()
	r := s.access.Refusals("")
	if logins >= 0 && s.logins != logins || len(r.Gaps()) != refusals || s.handles != 0 {
		s.t.Errorf("%d logins, %d refusals, %d open handles; want %d, %d, 0", s.logins, len(r.Gaps()), s.handles, logins, refusals)
	}
	s.logins = 0
}

func TestAccess_RefusedPassword_IsSentOnce(t *testing.T) {
	t.Parallel()
	for name, resume := range map[string]func(*accessSite){
		"file":         func(s *accessSite) { _ = os.WriteFile(s.pauses.PasswordFile, []byte("new"), 0o600); s.try(IfDue) },
		"doctor":       func(s *accessSite) { s.try(Always) },
		"move":         (*accessSite).move,
		"reconnection": func(s *accessSite) { s.facts.Sample.Connected = time.Now(); s.try(IfDue) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			onAccessSite(t, 1, func(s *accessSite) {
				s.loginFault = mqi.MQRC_NOT_AUTHORIZED
				s.run(time.Hour)
				s.facts.Rules.Revision = "new"
				s.try(AtOnce)
				s.expect(1, 1)
				s.loginFault = 0
				resume(s)
				s.expect(1, 0)
			})
		})
	}
}

func TestAccess_MovesPause_UntilALoginSucceeds(t *testing.T) {
	t.Parallel()
	onAccessSite(t, 1, func(s *accessSite) {
		s.try(IfDue)
		s.loginFault = mqi.MQRC_NOT_AUTHORIZED
		s.move()
		s.move()
		s.try(IfDue)
		s.expect(2, 1)
		s.loginFault = 0
		s.try(Always)
		s.move()
		s.expect(2, 0)
		s.loginFault = mqi.MQRC_NOT_AUTHORIZED
		s.move()
		s.move()
		s.expect(1, 1)
	})
}

func TestAccess_OnlyAnAnswerChangesTheVerdict(t *testing.T) {
	t.Parallel()
	onAccessSite(t, 1, func(s *accessSite) {
		for refusals, fault := range []mqi.Reason{0, mqi.MQRC_SSL_INITIALIZATION_ERROR} {
			s.loginFault, s.openFault = fault, mqi.MQRC_CLUSTER_RESOLUTION_ERROR
			s.try(AtOnce)
			s.loginFault = mqi.MQRC_HOST_NOT_AVAILABLE
			s.try(AtOnce)
			s.hangs = true
			s.run(time.Hour)
			s.hangs = false
			s.expect(-1, refusals)
		}
		s.loginFault = 0
		s.run(lastRetry)
		s.expect(1, 0)
	})
}

func TestAccess_RefusalInAMove_LastsUntilThatOpenSucceeds(t *testing.T) {
	t.Parallel()
	for inputs, stopped := range []string{"2035", transfer.SourceRefused} {
		onAccessSite(t, 2, func(s *accessSite) {
			s.try(IfDue)
			s.openFault, s.unit = mqi.MQRC_NOT_AUTHORIZED, api.TransferResult{Stopped: stopped, Reason: mqi.MQRC_NOT_AUTHORIZED}
			s.move()
			s.run(time.Minute)
			s.expect(-1, 1)
			s.openFault = 0
			repaired := time.Now()
			s.run(lastRetry)
			s.expect(1, 0)
			s.run(time.Hour)
			if s.inputs != inputs || s.mover.OpenedSince("Q0", repaired) != (inputs > 0) {
				s.t.Errorf("%s: %d opens for input", stopped, s.inputs)
			}
		})
	}
}

func TestAccess_ManyQueues_TakeTurns(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	onAccessSite(t, 1000, func(s *accessSite) {
		s.run(tryInterval)
		if len(s.opened) != maxTryOpens {
			s.t.Errorf("%d opens", len(s.opened))
		}
		s.addQueue("QNEW")
		s.try(IfDue)
		if !s.opened["QNEW"] {
			s.t.Error("a new queue waits for its turn")
		}
		s.facts.Rules.Revision = "new"
		s.try(IfDue)
		s.expect(3, 0)
		s.openFault = mqi.MQRC_NOT_AUTHORIZED
		for range 40 {
			time.Sleep(tryInterval)
			s.try(IfDue)
		}
		s.expect(40, 1001)
		s.openFault = 0
		s.run(3 * time.Minute)
		s.expect(21, 0)
	})
}
