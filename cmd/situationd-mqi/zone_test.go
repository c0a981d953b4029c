//go:build !s390x

package main

import (
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/testzone"
	"github.com/situationd/situationd/mqengine/mqi"
)

// PutDate and PutTime of an MQMD are in UTC on every host.
func TestMD_AnyZone_PutTimeIsUTC(t *testing.T) {
	t.Parallel()
	if !testzone.Entered(t) {
		return
	}
	at := time.Date(2026, 3, 14, 23, 0, 1, 250e6, time.UTC).UnixMilli()
	var d mqmd
	d.fill(&mqi.MD{PutDateTime: at})
	if got := string(d.putDate[:]) + " " + string(d.putTime[:]); got != "20260314 23000125" || d.put() != at {
		t.Errorf("%d is written as %s and read as %d", at, got, d.put())
	}
}
