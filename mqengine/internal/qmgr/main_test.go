package qmgr

import (
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // the heap is small, so by default GC takes a quarter of the test time
	m.Run()
}
