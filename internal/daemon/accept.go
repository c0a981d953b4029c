package daemon

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/internal/ops/accept"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Acceptance configures situationd accept, which tests the daemon on a user's own queue managers.
type Acceptance struct {
	Config  *config.Config
	Data    string // the data folder
	Reports string // the folder for the report
	Version Version
	// Other is the configuration file of another queue manager in the cluster. It may be nil.
	Other *config.Config
	// Restart is a shell command that restarts the queue manager, or "".
	Restart  string
	Sample   time.Duration // the sample interval of the daemon under test; 0 for the default
	Queues   int           // for the step that measures a large sample; 0 skips it
	Suspend  bool          // allows the steps that suspend the queue manager
	Progress func(accept.Step)
	// IgnoreSpeed is accept.Options.IgnoreSpeed.
	IgnoreSpeed bool
	// RestartOutput gets the output of Restart, which stays out of the report.
	RestartOutput io.Writer
}

// Accept runs the test, stores its report, and returns the report with its path. After an error there
// is no report.
func Accept(ctx context.Context, o *Acceptance) (*accept.Report, string, error) {
	q, features := &o.Config.QueueManager, o.Config.QueueManager.Features()
	localSite := newTestSite(o.Config, o.Data)
	defer localSite.close()
	attributes, err := localSite.command(ctx, "DISPLAY QMGR ALL")
	if err != nil {
		return nil, "", err
	}
	if len(attributes) != 1 {
		return nil, "", fmt.Errorf("cannot display the attributes of %s", q.Name)
	}
	if host := localSite.actingHost(ctx, o.Data); host != "" {
		return nil, "", fmt.Errorf("%w: the daemon on %s acts for %s, and only one daemon may act; stop that daemon, repeat this command, and start the daemon again", apitype.ErrRefused, host, q.Name)
	}
	stateDir, err := os.MkdirTemp("", "accept-")
	if err != nil {
		return nil, "", err
	}
	defer os.RemoveAll(stateDir)
	daemon := &testDaemon{config: o.Config, data: o.Data, version: o.Version, folder: filepath.Join(stateDir, "first")}
	second := &testDaemon{config: o.Config, data: o.Data, version: o.Version, folder: filepath.Join(stateDir, "second")}
	options := accept.Options{
		Site:        localSite.site(),
		Daemon:      daemon,
		Second:      second,
		Progress:    o.Progress,
		Sample:      o.Sample,
		Queues:      o.Queues,
		Moves:       features.Messages,
		Strict:      features.Careful,
		Records:     features.Lease,
		Helper:      features.Helper,
		Pulses:      features.Pulse,
		Suspend:     o.Suspend,
		IgnoreSpeed: o.IgnoreSpeed,
	}
	secrets := accept.Private(q)
	if o.Other != nil {
		secrets = accept.Private(q, &o.Other.QueueManager)
		otherSite := newTestSite(o.Other, cmp.Or(o.Other.Data, o.Data))
		defer otherSite.close()
		options.Other = otherSite.site()
	}
	if o.Restart != "" {
		options.Restart = func(ctx context.Context) error {
			out, err := exec.CommandContext(ctx, "sh", "-c", o.Restart).CombinedOutput()
			if err != nil && o.RestartOutput != nil {
				_, _ = o.RestartOutput.Write(out) // the step reports the failure in any case
			}
			return err
		}
	}
	report := &accept.Report{
		Release:  o.Version.Version,
		QMgr:     q.Name,
		Connect:  string(q.Connect),
		Details:  accept.Details(q),
		Time:     time.Now().UTC(),
		Platform: attributes[0]["PLATFORM"],
		Version:  attributes[0]["VERSION"],
	}
	report.Steps = accept.Run(ctx, options)
	if err := ctx.Err(); err != nil { // an interrupted test must not replace the last report
		return nil, "", err
	}
	report.Redact(secrets)
	path, err := storeReport(report, o.Reports)
	return report, path, err
}

// storeReport writes a report. Root writes it as the folder's owner, because the daemon could not read root's files.
func storeReport(report *accept.Report, folder string) (path string, err error) {
	err = datadir.KeepingUser(func() (err error) {
		if err := datadir.ActAsOwner(datadir.NearestExisting(folder)); err != nil {
			return err
		}
		path, err = report.Write(folder)
		return err
	})
	return path, err
}

// testSite is a queue manager under test. It keeps one connection for commands, and reconnects if that
// is lost.
type testSite struct {
	qmgr   *config.QueueManager
	dialer *connect.Dialer

	mu   sync.Mutex
	conn backend.Conn
}

func newTestSite(cfg *config.Config, data string) *testSite {
	q := &cfg.QueueManager
	return &testSite{qmgr: q, dialer: connect.NewDialer(q, connect.Options{Data: data, Tag: "situationd-accept"})}
}

func (s *testSite) site() *accept.Site {
	site := &accept.Site{Name: s.qmgr.Name, Command: s.command, ParsesRFH2: s.qmgr.Features().Helper}
	if s.qmgr.Features().Messages {
		site.Connect = s.dialer.DialApplication
	}
	if s.qmgr.Features().Helper {
		site.Kill = connect.KillHelper
	}
	return site
}

// actingHost returns the host of a daemon that holds the lease, or "". The daemon under test would fail to lower a
// queue, or take the lease and leave the real queues unprotected. After a failed inquiry, the steps report the fault.
func (s *testSite) actingHost(ctx context.Context, data string) string {
	if !s.qmgr.Features().Lease {
		return ""
	}
	rows, _ := s.command(ctx, "DISPLAY NAMELIST('SITD.DAEMON') ALL")
	entry := ibmmq.TurnIn(rows)
	// A killed daemon leaves its entry behind, so the entry alone proves nothing.
	if entry.Locked {
		rows, _ = s.command(ctx, "DISPLAY QLOCAL('SITD.DAEMON') IPPROCS")
		if len(rows) == 1 && rows[0]["IPPROCS"] != "0" {
			return entry.Host
		}
	} else if running, _ := datadir.FindDaemons(data); slices.Contains(running, s.qmgr.Name) {
		return entry.Host
	}
	return ""
}

// command runs one command. A missing object gives no rows and no error.
func (s *testSite) command(ctx context.Context, text string) ([]map[string]string, error) {
	cmd, syntaxErr := mqsc.Parse(text)
	if syntaxErr != nil {
		return nil, syntaxErr
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conn == nil {
		dialCtx, cancel := context.WithTimeout(ctx, s.dialer.Timeout())
		defer cancel()
		conn, err := s.dialer.Dial(dialCtx)
		if err != nil {
			return nil, err
		}
		s.conn = conn
	}
	result, err := s.conn.Command(ctx, cmd)
	if err != nil {
		_ = s.conn.Disconnect(context.WithoutCancel(ctx)) // the next command reconnects
		s.conn = nil
		return nil, err
	}
	if result.Failed && !ibmmq.Missing(result) {
		return nil, fmt.Errorf("%s: %s", text, ibmmq.Text(result))
	}
	return ibmmq.Rows(result), nil
}

func (s *testSite) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conn != nil {
		ctx, cancel := context.WithTimeout(context.Background(), s.dialer.Timeout())
		defer cancel()
		_ = s.conn.Disconnect(ctx) // an error no longer matters
	}
}
