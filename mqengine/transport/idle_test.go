package transport

import (
	"encoding/binary"
	"testing"
	"testing/synctest"
	"time"
)

// SendTimeout does not apply between frames, so a link may be idle for any time.
func TestReceive_BetweenFrames_NoTimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		link, far, err := dialSlowPeer(t, Options{Protocol: ProtocolLocal, SendTimeout: time.Second}.withDefaults(), 0, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer link.Close()
		const long = 2 * readBuffer // only a frame that is not buffered whole sets a deadline
		time.AfterFunc(0, func() { _, _ = far.Write(append(binary.BigEndian.AppendUint32(nil, long), make([]byte, long)...)) })
		if _, err := link.Receive(); err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(time.Hour, func() { _, _ = far.Write([]byte{0, 0, 0, 1, 'x'}) })
		if frame, err := link.Receive(); err != nil || string(frame) != "x" {
			t.Errorf("receive: %q, %v", frame, err)
		}
	})
}
