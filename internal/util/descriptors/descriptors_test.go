package descriptors

import (
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestCeiling_LeavesRoom(t *testing.T) {
	for limit, want := range map[int][3]int{256: {171, 139, 131}, 1024: {704, 576, 544}, 65536: {65216, 57024, 54976}} {
		if got := [3]int{Channel.ceiling(limit), Local.ceiling(limit), Client.ceiling(limit)}; got != want {
			t.Errorf("%d: %v", limit, got)
		}
	}
}

func TestGuard_ClosesClientsAndAdmitsChannels(t *testing.T) {
	var before syscall.Rlimit
	if err := errors.Join(syscall.Getrlimit(syscall.RLIMIT_NOFILE, &before), syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 256, Max: before.Max})); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &before) }()
	reports := make(chan error, 10)
	// greeting returns what a new connection reads.
	greeting := func(c Class) string {
		l := c.Guard(must(net.Listen("tcp", "127.0.0.1:0")), func(err error) { reports <- err })
		served := make(chan struct{})
		defer func() { l.Close(); <-served }()
		go func() {
			defer close(served)
			if conn, err := l.Accept(); err == nil {
				_, _ = conn.Write([]byte("hello"))
				conn.Close()
			}
		}()
		conn := must(net.Dial("tcp", l.Addr().String()))
		defer conn.Close()
		return string(must(io.ReadAll(conn)))
	}
	if got := greeting(Client); got != "hello" {
		t.Errorf("with room, a client reads %q", got)
	}
	for number := 0; number < Client.ceiling(256); {
		f := must(os.Open(os.DevNull))
		defer f.Close()
		number = int(f.Fd())
	}
	if client, local, channel := greeting(Client), greeting(Local), greeting(Channel); client != "" || local != "hello" || channel != "hello" {
		t.Fatalf("a client reads %q, a local application %q, and a channel %q", client, local, channel)
	}
	if err := <-reports; !strings.Contains(err.Error(), "only 256 files") {
		t.Error(err)
	}
}
