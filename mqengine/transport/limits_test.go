package transport_test

import (
	"encoding/binary"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine/transport"
)

// writePartial writes a length prefix followed by the given number of bytes, which may be fewer than length.
func writePartial(t *testing.T, nc net.Conn, length uint32, bytes int) {
	t.Helper()
	if _, err := nc.Write(append(binary.BigEndian.AppendUint32(nil, length), make([]byte, bytes)...)); err != nil {
		t.Fatal(err)
	}
}

// rawClient opens a plain TCP connection and sends the preface. It returns that connection and the accepted
// link.
func rawClient(t *testing.T, opt transport.Options) (net.Conn, transport.Link) {
	t.Helper()
	l := listen(t, transport.TCP(opt), "127.0.0.1:0")
	nc, err := net.Dial("tcp", l.Addr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = nc.Close() })
	if _, err := nc.Write([]byte(preface)); err != nil {
		t.Fatal(err)
	}
	link, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = link.Close() })
	return nc, link
}

func TestReceive_FirstFrameTooLong_Refused(t *testing.T) {
	t.Parallel()
	opt := options
	opt.FirstFrame = 100
	nc, link := rawClient(t, opt)
	writePartial(t, nc, 101, 0)
	if _, err := link.Receive(); !errors.Is(err, transport.ErrTooLong) {
		t.Errorf("receive: %v, want ErrTooLong", err)
	}
	nc, link = rawClient(t, opt)
	writePartial(t, nc, 100, 100)
	writePartial(t, nc, 5000, 5000)
	for _, want := range []int{100, 5000} {
		if frame, err := link.Receive(); err != nil || len(frame) != want {
			t.Errorf("receive: %d bytes, %v, want %d", len(frame), err, want)
		}
	}
}

func TestReceive_FrameNotFinished_Ended(t *testing.T) {
	t.Parallel()
	length := binary.BigEndian.AppendUint32(nil, 500_000)
	if _, err := sendAndStall(t, preface+string(length)+"the beginning"); !errors.Is(err, transport.ErrStalled) {
		t.Errorf("receive: %v, want ErrStalled", err)
	}
}

// Links share one budget for long frames. A second frame waits until the first releases its share, or until
// its own link is closed.
func TestReceive_LongFrames_ShareTheBudget(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testSharedBudget)
}

func testSharedBudget(t *testing.T) {
	const long = 1 << 20
	opt := options
	opt.Budget = transport.NewBudget(long)
	net := transport.NewMemory(opt)
	l := listen(t, net, "QM1")
	var far []transport.Link
	for range 3 {
		near, link := connect(t, net, l)
		far = append(far, link)
		go func() { _ = near.Send(make([]byte, long)) }()
	}
	if _, err := far[0].Receive(); err != nil {
		t.Fatal(err)
	}
	second := make(chan error, 1)
	go func() {
		_, err := far[1].Receive()
		second <- err
	}()
	third := make(chan error, 1)
	go func() {
		_, err := far[2].Receive()
		third <- err
	}()
	select {
	case err := <-second:
		t.Fatalf("the second frame arrived while the first held the budget: %v", err)
	case err := <-third:
		t.Fatalf("the third frame arrived while the first held the budget: %v", err)
	case <-time.After(time.Second):
	}
	if err := far[1].Close(); err != nil {
		t.Error(err)
	}
	if err := <-second; !errors.Is(err, transport.ErrClosed) {
		t.Errorf("receive on the closed link: %v, want ErrClosed", err)
	}
	if err := far[0].Close(); err != nil { // releases the share, as another Receive would
		t.Error(err)
	}
	if err := <-third; err != nil {
		t.Errorf("the third frame did not come: %v", err)
	}
}

// AcceptQueue limits the send queue of an accepted link.
func TestAccept_UsesAcceptQueue(t *testing.T) {
	t.Parallel()
	opt := options
	opt.AcceptQueue = 10_000
	net := transport.TCP(opt)
	l := listen(t, net, "127.0.0.1:0")
	_, far := connect(t, net, l)
	sent := 0
	var err error
	for ; err == nil; sent += 5000 {
		err = far.Offer(make([]byte, 5000))
	}
	// The kernel's socket buffers take several megabytes.
	if !errors.Is(err, transport.ErrFull) || sent > 64<<20 {
		t.Errorf("after %d bytes: %v", sent, err)
	}
}
