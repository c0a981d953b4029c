package repository

import (
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // the heap is small, so at the default setting GC takes much of the run time
	m.Run()
}
