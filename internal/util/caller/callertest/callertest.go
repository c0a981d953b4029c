package callertest

import (
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
)

// OtherHost is the address from which the connections of FromOtherHost seem to come.
var OtherHost = netip.MustParseAddrPort("192.0.2.9:50000")

type otherHostConn struct{ net.Conn }

func (otherHostConn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(OtherHost) }

// FromOtherHost wraps an accepted connection.
func FromOtherHost(c net.Conn) net.Conn { return otherHostConn{c} }

type otherHostListener struct{ net.Listener }

func (l otherHostListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return FromOtherHost(c), nil
}

// ForOtherHosts wraps each connection of a listener with FromOtherHost.
func ForOtherHosts(l net.Listener) net.Listener { return otherHostListener{l} }

// Nobody is the id of the user nobody.
const Nobody = 65534

// DialerOf returns a dialer whose sockets belong to a user. It skips the test unless root runs it on Linux.
func DialerOf(t testing.TB, uid int) *net.Dialer {
	if runtime.GOOS != "linux" || os.Geteuid() != 0 {
		t.Skip("only root on Linux can give a socket to another user")
	}
	return &net.Dialer{Control: func(_, _ string, c syscall.RawConn) (err error) {
		if failed := c.Control(func(fd uintptr) { err = syscall.Fchown(int(fd), uid, uid) }); failed != nil {
			return failed
		}
		return err
	}}
}

// UncheckableDialer is DialerOf for a user whom the system fails to look up. It changes PATH for the test.
func UncheckableDialer(t testing.TB) *net.Dialer {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "id"), []byte("#!/bin/sh\nexit 127\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	return DialerOf(t, 54399)
}
