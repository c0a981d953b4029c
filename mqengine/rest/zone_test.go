package rest

import (
	"testing"

	"github.com/situationd/situationd/internal/e2e/testzone"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// MQSC shows the host's time, and the API shows UTC.
func TestTimestamp_LocalTime_BecomesUTC(t *testing.T) {
	t.Parallel()
	if !testzone.Entered(t) {
		return
	}
	fields := []mqsc.Field{{Key: "ALTDATE", Values: []string{"2026-03-15"}}, {Key: "ALTTIME", Values: []string{"01.30.00"}}}
	if got := timestamp(fields, "ALTDATE", "ALTTIME"); got != "2026-03-14T20:00:00.000Z" {
		t.Errorf("01:30 in %s is %v", testzone.Name, got)
	}
}
