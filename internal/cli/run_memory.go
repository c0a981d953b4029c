package cli

import (
	"context"
	"runtime"
	"runtime/debug"
	"time"
)

const (
	trimEvery = 10 * time.Second
	// A trim costs a garbage collection, so it runs only if the heap has grown by a quarter and by at
	// least trimLeast bytes.
	trimLeast = 2 << 20
	// The daemon counts as idle if it has allocated less than 1/calmParts of its heap since the last check.
	calmParts = 8
)

// trimMemory returns unused memory to the system after a burst, such as the start or a
// reload. The runtime alone keeps about twice the heap of the burst for minutes.
func trimMemory(ctx context.Context) {
	tick := time.NewTicker(trimEvery)
	defer tick.Stop()
	var before, trimmed heapUse
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		now := readHeapUse()
		if now.worthTrimming(before, trimmed) {
			debug.FreeOSMemory()
			trimmed = readHeapUse()
		}
		before, trimmed.held = now, min(trimmed.held, now.held)
	}
}

// heapUse holds the bytes that the heap has taken from the system, and the total bytes allocated so far.
type heapUse struct{ held, allocated uint64 }

func readHeapUse() heapUse {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return heapUse{held: m.HeapSys - m.HeapReleased, allocated: m.TotalAlloc}
}

// worthTrimming reports whether the heap has grown since the last trim and the daemon is idle. A busy
// daemon would take the memory back at once.
func (u heapUse) worthTrimming(before, trimmed heapUse) bool {
	calm := u.allocated-before.allocated < u.held/calmParts
	return calm && u.held > trimmed.held+max(trimmed.held/4, trimLeast)
}
