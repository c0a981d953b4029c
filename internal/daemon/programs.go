package daemon

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"sync/atomic"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/internal/backend/connect"
)

// ownPrograms runs the programs of rules, and recognizes their processes. On IBM MQ, this is how the
// daemon distinguishes their handles from those of applications.
type ownPrograms struct {
	actions.Programs
	owner string

	running atomic.Int32
}

// Run runs a program and counts it as running.
func (p *ownPrograms) Run(ctx context.Context, prog program.Program, onStart func(program.Process)) program.Ended {
	p.running.Add(1)
	defer p.running.Add(-1)
	return p.Programs.Run(ctx, prog, onStart)
}

// ownsProcess reports whether a process belongs to a running program. Every child of such a program
// inherits the daemon's token in its environment.
func (p *ownPrograms) ownsProcess(pid int) bool {
	if p.running.Load() == 0 {
		return false
	}
	environ, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid)) // fails for another user's process, which the daemon cannot have started
	return err == nil && bytes.Contains(environ, []byte(connect.OwnerVariable+p.owner))
}
