package daemon

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/ops/doctor"
)

// doctorChecks runs the checks of `situationd doctor` while the daemon has no connection, and keeps their
// results for the status. It also runs them at the request of that command, whose user may have different
// authorities than the daemon's.
type doctorChecks struct {
	link    *backend.Link
	config  *config.Config
	wayTest doctor.WayTest // only for requests, never for the loop
	examine func(context.Context, doctor.WayTest) *doctor.Report
	watches bool // if false, the checks run only on request
	last    atomic.Pointer[[]apitype.Check]
}

// doctorInterval is the time between two runs of the checks.
const doctorInterval = 30 * time.Second

// current returns the last results, or nil while the daemon is connected or on standby.
func (c *doctorChecks) current() []apitype.Check {
	if list := c.last.Load(); list != nil {
		return *list
	}
	return nil
}

func toChecks(findings []doctor.Finding) []apitype.Check {
	list := make([]apitype.Check, len(findings))
	for i, f := range findings {
		list[i] = apitype.Check{State: f.State, Check: f.Check, Text: f.Text, Fix: f.Fix, Queues: f.Queues}
	}
	return list
}

// Examine implements httpapi.Examiner.
func (c *doctorChecks) Examine(ctx context.Context, digest string) (apitype.Examination, error) {
	if digest != "" && digest != c.config.Digest() {
		return apitype.Examination{}, errors.New("the daemon runs with another configuration file, or with an earlier version of it")
	}
	return apitype.Examination{User: doctor.ProcessUser(), Findings: c.check(ctx, c.wayTest)}, nil
}

func (c *doctorChecks) check(ctx context.Context, wayTest doctor.WayTest) []apitype.Check {
	if _, _, err := c.link.Conn(); errors.Is(err, ibmmq.ErrLoginPaused) { // the checks would send the refused password again
		return []apitype.Check{{State: apitype.CheckMissing, Check: "connection", Text: err.Error()}}
	}
	return toChecks(c.examine(ctx, wayTest).Findings)
}

func (c *doctorChecks) run(ctx context.Context) {
	if !c.watches {
		return
	}
	select {
	case <-c.link.Tried():
	case <-ctx.Done():
		return
	}
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	var lastRun time.Time
	for {
		switch _, _, err := c.link.Conn(); {
		case err == nil || c.link.Standby():
			c.last.Store(nil)
			lastRun = time.Time{}
		case errors.Is(err, ibmmq.ErrLoginPaused):
			list := c.check(ctx, nil)
			c.last.Store(&list)
		case time.Since(lastRun) >= doctorInterval:
			list := c.check(ctx, nil)
			c.last.Store(&list)
			lastRun = time.Now()
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}
