package httpapi

import (
	"testing"
	"time"
)

// hangLimit only ends a request that hangs.
const hangLimit = 2 * time.Minute

// TestMain lifts the server's limits, so that a stalled machine disconnects no client. The connections of a flood then
// stay until the limiter evicts them.
func TestMain(m *testing.M) {
	headerTimeout, readTimeout, writeTimeout, shutdownTimeout = 2*hangLimit, 2*hangLimit, 2*hangLimit, hangLimit
	m.Run()
}
