package transport

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// dialSlowPeer dials a peer that reads our preface after the delay reads, and sends its own after the delay
// sends.
func dialSlowPeer(t *testing.T, opt Options, reads, sends time.Duration) (Link, net.Conn, error) {
	near, far := net.Pipe()
	time.AfterFunc(reads, func() { _, _ = io.ReadFull(far, make([]byte, prefaceLen)) })
	time.AfterFunc(sends, func() { _, _ = far.Write(appendPreface(nil, opt.Protocol)) })
	t.Cleanup(func() { _ = far.Close() })
	link, err := dial(t.Context(), opt, "there", func(context.Context) (net.Conn, error) { return near, nil })
	return link, far, err
}

// The exchange of prefaces may take DialTimeout in each direction, however short SendTimeout is. Afterwards
// the link can send.
func TestPreface_UsesDialTimeout(t *testing.T) {
	t.Parallel()
	opt := Options{Protocol: ProtocolLocal, DialTimeout: 10 * time.Second, SendTimeout: 10 * time.Millisecond}.withDefaults()
	for _, tc := range []struct{ reads, sends time.Duration }{
		{0, 0}, {time.Second, 2 * time.Second}, {2 * time.Second, time.Second}, {9 * time.Second, 9 * time.Second}, {11 * time.Second, 11 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			link, far, err := dialSlowPeer(t, opt, tc.reads, tc.sends)
			if fails := max(tc.reads, tc.sends) > opt.DialTimeout; fails {
				if err == nil {
					t.Errorf("%v: the dial succeeded after DialTimeout", tc)
				}
				return
			}
			if err != nil {
				t.Fatalf("%v: %v", tc, err)
			}
			time.Sleep(tc.reads) // make sure that the peer has read our preface
			got := make(chan error, 1)
			go func() {
				_, err := io.ReadFull(far, make([]byte, frameHeader+1))
				got <- err
			}()
			if err := link.Send([]byte("x")); err != nil {
				t.Errorf("%v: send: %v", tc, err)
			}
			if err := <-got; err != nil {
				t.Errorf("%v: the frame does not come: %v", tc, err)
			}
			if err := link.Close(); err != nil {
				t.Errorf("%v: close: %v", tc, err)
			}
		})
	}
}

// If the peer sends its preface but never reads, both Receive and Send fail with ErrSlow.
func TestPreface_NeverRead_ErrSlow(t *testing.T) {
	t.Parallel()
	opt := Options{Protocol: ProtocolLocal, DialTimeout: 10 * time.Second, SendTimeout: 10 * time.Millisecond}.withDefaults()
	for _, sends := range []time.Duration{0, 5 * time.Second, 10*time.Second - 1} {
		synctest.Test(t, func(t *testing.T) {
			link, _, err := dialSlowPeer(t, opt, time.Hour, sends)
			if err != nil {
				t.Fatalf("%s: %v", sends, err)
			}
			if _, err := link.Receive(); !errors.Is(err, ErrSlow) {
				t.Errorf("%s: receive: %v, want ErrSlow", sends, err)
			}
			if err := link.Send([]byte("x")); !errors.Is(err, ErrSlow) {
				t.Errorf("%s: send: %v, want ErrSlow", sends, err)
			}
			_ = link.Close()
		})
	}
}

// Setting a deadline on a closed pipe fails. That error must not hide the real cause.
func TestPreface_PeerClosed_ErrForeign(t *testing.T) {
	t.Parallel()
	near, far := net.Pipe()
	_ = far.Close()
	_, err := dial(t.Context(), Options{Protocol: ProtocolLocal}.withDefaults(), "there", func(context.Context) (net.Conn, error) { return near, nil })
	if !errors.Is(err, ErrForeign) {
		t.Errorf("dial: %v, want ErrForeign", err)
	}
}

// lateDeadlines is a connection on which setting a future read deadline takes a moment, as on a busy host.
type lateDeadlines struct{ net.Conn }

func (c lateDeadlines) SetReadDeadline(at time.Time) error {
	if at.After(time.Now()) {
		time.Sleep(time.Millisecond)
	}
	return c.Conn.SetReadDeadline(at)
}

// A dial that is cancelled just before it waits for the preface must not wait for DialTimeout.
func TestPreface_CancelledBeforeTheWait_EndsAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		defer far.Close()
		go func() { _, _ = io.Copy(io.Discard, far) }()
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		began := time.Now()
		_, err := Over(ctx, lateDeadlines{near}, "there", Options{Protocol: ProtocolLocal, DialTimeout: time.Minute})
		if took := time.Since(began); !errors.Is(err, context.Canceled) || took > time.Second {
			t.Errorf("after %v: %v, want context.Canceled at once", took, err)
		}
	})
}
