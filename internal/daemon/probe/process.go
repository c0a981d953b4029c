package probe

import (
	"cmp"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/procfs"

	"github.com/situationd/situationd/situations/sample"
)

// helperName is the program through which the daemon reaches IBM MQ.
const helperName = "situationd-mqi"

// process is a process with its parent.
type process struct {
	sample.Process
	parent int
}

// processes lists the host's processes, at most once a second. It returns nil if the list would be incomplete.
func (h *host) processes(now time.Time) []sample.Process {
	if h.listed != nil && now.Sub(h.listedAt) < leastGap && !now.Before(h.listedAt) {
		return h.listed
	}
	proc, err := procfs.NewFS(h.procRoot)
	if err != nil {
		return nil
	}
	h.hidden = hidesProcesses(proc)
	if h.hidden {
		return nil // a hidden process must not count as dead
	}
	all, err := proc.AllProcs()
	if err != nil {
		return nil
	}
	byPID := make(map[int]*process, len(all))
	for _, p := range all {
		switch one, err := describe(p); {
		case one != nil:
			byPID[p.PID] = one
		case err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ESRCH) && !errors.Is(err, fs.ErrPermission):
			return nil // for example without a free file descriptor
		}
	}
	h.listed, h.listedAt = withoutDaemon(byPID, h.ownPID), now
	return h.listed
}

// hidesProcesses reports whether the mount option hidepid, which systemd's ProtectProc= sets,
// applies to this user. Process 1 always exists and belongs to root.
func hidesProcesses(proc procfs.FS) bool {
	first, err := proc.Proc(1)
	if err == nil {
		_, err = first.Stat()
	}
	return err != nil
}

// describe returns a process's details. It returns nil for a zombie or a kernel thread.
func describe(p procfs.Proc) (*process, error) {
	stat, err := p.Stat()
	if err != nil || stat.State == "Z" || stat.State == "X" {
		return nil, err
	}
	args, err := p.CmdLine()
	if err != nil || len(args) == 0 {
		return nil, err
	}
	started, err := stat.StartTime()
	if err != nil {
		return nil, err
	}
	out := &process{Process: processNames(stat.Comm, args), parent: stat.PPID}
	out.Memory, out.Started = int64(stat.ResidentMemory()), time.UnixMilli(int64(started*1000))
	return out, nil
}

// withoutDaemon sorts the processes, and leaves out the daemon, its helpers, and wrappers such as sudo
// that repeat its arguments. The programs of rules and probes count only by their names, because their
// arguments often name the watched program: restart.sh payd.
func withoutDaemon(byPID map[int]*process, own int) []sample.Process {
	var ownArgs string
	if self := byPID[own]; self != nil {
		_, ownArgs, _ = strings.Cut(self.Command, " ")
	}
	list := make([]sample.Process, 0, len(byPID))
	for pid, p := range byPID {
		switch {
		case pid == own, p.parent == own && p.Name == helperName:
		case ownArgs != "" && strings.Contains(p.Command, ownArgs) && descends(byPID, own, pid):
		case descends(byPID, pid, own):
			byName := p.Process
			byName.Command = ""
			list = append(list, byName)
		default:
			list = append(list, p.Process)
		}
	}
	slices.SortFunc(list, func(a, b sample.Process) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), strings.Compare(a.Command, b.Command), strings.Compare(a.Script, b.Script))
	})
	return list
}

// descends reports whether a process is a descendant of another.
func descends(byPID map[int]*process, pid, ancestor int) bool {
	for range len(byPID) { // ids that were reused during the listing can form a cycle
		p := byPID[pid]
		if p == nil {
			return false
		}
		pid = p.parent
		if pid == ancestor {
			return true
		}
	}
	return false
}
