package daemon

import (
	"context"
	"os"
	"os/exec"
	"runtime"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/internal/backend/connect"
)

// duringRun is a fake program runner that calls do in place of the program.
type duringRun struct {
	actions.Programs
	do func()
}

func (r duringRun) Run(context.Context, program.Program, func(program.Process)) program.Ended {
	r.do()
	return program.Ended{}
}

func TestOwnPrograms_Started(t *testing.T) {
	t.Parallel()
	sleeping := func(environ ...string) int {
		cmd := exec.Command("sleep", "600")
		cmd.Env = append([]string{"PATH=" + os.Getenv("PATH")}, environ...)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			_ = cmd.Process.Kill()
			_ = cmd.Wait() // it was killed
		})
		return cmd.Process.Pid
	}
	ours, other := sleeping(connect.OwnerVariable+"0a1b2c3d"), sleeping(connect.OwnerVariable+"ffffffff")
	p := &ownPrograms{owner: "0a1b2c3d"}
	p.Programs = duringRun{do: func() {
		if !p.ownsProcess(ours) || p.ownsProcess(other) {
			t.Errorf("ours: %v, another daemon's: %v", p.ownsProcess(ours), p.ownsProcess(other))
		}
	}}
	if p.Run(t.Context(), program.Program{}, nil); p.ownsProcess(ours) {
		t.Error("the process still counts as ours although no program is running")
	}
}

// A program can end between the listing of its handles and the check of its process.
func TestOwnPrograms_JustEnded(t *testing.T) {
	t.Parallel()
	cmd := exec.Command("sleep", "600")
	cmd.Env = []string{connect.OwnerVariable + "0a1b2c3d"}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	pid, p := cmd.Process.Pid, &ownPrograms{owner: "0a1b2c3d"}
	p.Programs = duringRun{do: func() {
		for deadline := time.Now().Add(2 * time.Minute); !p.ownsProcess(pid) && time.Now().Before(deadline); { // until exec has set the environment
			runtime.Gosched()
		}
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // it was killed
	}}
	if p.Run(t.Context(), program.Program{}, nil); !p.ownsProcess(pid) {
		t.Fatal("a process that has just ended counts as an application")
	}
	if p.seen[pid] = time.Now().Add(-ownProcessMemory); p.ownsProcess(pid) {
		t.Error("a process that ended long ago still counts as ours")
	}
}
