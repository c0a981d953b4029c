package probe

import (
	"context"
	"syscall"
	"time"

	"github.com/prometheus/procfs"

	"github.com/situationd/situationd/internal/util/filework"
	"github.com/situationd/situationd/situations/sample"
)

// leastGap is the shortest interval over which CPU usage is meaningful.
const leastGap = time.Second

// host reads the kernel's figures. A figure that cannot be read is unknown.
type host struct {
	at        time.Time // when the counters were read
	busy, all float64   // CPU seconds of all processors since boot
	cpu       float64
	known     bool // cpu has a value
	listedAt  time.Time
	listed    []sample.Process
	procRoot  string // where the proc file system is mounted
	ownPID    int
	disk      filework.Group[*float64]
	hidden    bool // the last listing lacked the processes of other users
}

// use returns the usage of CPU, memory and disk, or nil while one of them is unknown. CPU usage is
// measured between two samples.
func (h *host) use(now time.Time, folder string) *sample.Host {
	fs, err := procfs.NewFS(h.procRoot)
	if err != nil {
		return nil
	}
	h.processors(&fs, now)
	memory, err := fs.Meminfo()
	if err != nil || memory.MemTotal == nil || memory.MemAvailable == nil || *memory.MemTotal == 0 || !h.known {
		return nil
	}
	disk, _ := h.disk.Read(context.Background(), folder, time.Second, func() *float64 { return diskUse(folder) })
	if disk == nil {
		return nil
	}
	return &sample.Host{CPU: h.cpu, Memory: 100 - 100*float64(*memory.MemAvailable)/float64(*memory.MemTotal), Disk: *disk}
}

// restart begins a new period for the CPU usage.
func (h *host) restart(now time.Time) {
	h.at, h.known = time.Time{}, false
	if fs, err := procfs.NewFS(h.procRoot); err == nil {
		h.processors(&fs, now)
	}
}

func (h *host) processors(fs *procfs.FS, now time.Time) {
	if h.known && now.Sub(h.at) < leastGap {
		return
	}
	stat, err := fs.Stat()
	if err != nil {
		h.known = false
		return
	}
	c := stat.CPUTotal // guest time is already included in User and Nice
	busy := c.User + c.Nice + c.System + c.IRQ + c.SoftIRQ + c.Steal
	all := busy + c.Idle + c.Iowait
	if !h.at.IsZero() && all > h.all {
		h.cpu, h.known = min(100, max(0, 100*(busy-h.busy)/(all-h.all))), true // the sums are rounded
	}
	h.at = now
	h.busy = busy
	h.all = all
}

// diskUse returns the percentage that df shows, which leaves out the space reserved for root, or nil.
func diskUse(folder string) *float64 {
	var s syscall.Statfs_t
	if err := syscall.Statfs(folder, &s); err != nil || s.Blocks == 0 {
		return nil
	}
	used := float64(s.Blocks - s.Bfree)
	return new(100 * used / (used + float64(s.Bavail)))
}
