package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/situationd/situationd/internal/util/descriptors"
	"github.com/situationd/situationd/internal/util/platform"
)

// socketMode allows the owner and the group to connect.
const socketMode = 0o660

// sunPathMax is the longest path that fits a socket address, not counting the terminating NUL.
const sunPathMax = len(syscall.RawSockaddrUnix{}.Path) - 1

// unixNet is the network of socket files.
type unixNet struct{ opt Options }

// Unix returns the network of Unix sockets. Addresses are paths of any length.
func Unix(opt Options) Network { return &unixNet{opt.withDefaults()} }

func (u *unixNet) Dial(ctx context.Context, path string) (Link, error) {
	return dial(ctx, u.opt, path, func(ctx context.Context) (net.Conn, error) {
		short, done, err := shortPath(path)
		if err != nil {
			return nil, err
		}
		nc, err := (&net.Dialer{Timeout: u.opt.DialTimeout}).DialContext(ctx, "unix", short)
		return nc, errors.Join(err, done())
	})
}

// DialTLS always fails. The mode of the socket file controls access instead.
func (u *unixNet) DialTLS(_ context.Context, path string, _ *tls.Config) (Link, error) {
	return nil, fmt.Errorf("connect to %s: %w: there is no TLS on local sockets", path, ErrHandshake)
}

// Listen binds a socket file with mode 0660. It replaces a stale socket file, but fails if the socket is in
// use or the file is not a socket. The caller must hold the folder's lock, which makes that check and the
// bind atomic.
func (u *unixNet) Listen(path string) (Listener, error) {
	l, err := u.listen(path)
	if err != nil {
		return nil, fmt.Errorf("listen on %s: %w", path, cause(err))
	}
	return l, nil
}

func (u *unixNet) listen(path string) (_ *listener, err error) {
	short, done, err := shortPath(path)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, done()) }()
	if err := removeStale(path, short); err != nil {
		return nil, err
	}
	// Set the mode before bind, so that a permissive umask never exposes the socket. The chmod below then
	// undoes a restrictive umask.
	lc := net.ListenConfig{Control: func(_, _ string, c syscall.RawConn) error {
		var failed error
		if err := c.Control(func(fd uintptr) { failed = platform.PresetSocketMode(int(fd), socketMode) }); err != nil {
			return err
		}
		return failed
	}}
	nl, err := lc.Listen(context.Background(), "unix", short)
	if err != nil {
		return nil, err
	}
	ul := nl.(*net.UnixListener)
	ul.SetUnlinkOnClose(false) // the path under /proc/self/fd is no longer valid at Close
	if err := os.Chmod(path, socketMode); err != nil {
		return nil, errors.Join(err, ul.Close(), os.Remove(path))
	}
	bound, err := os.Lstat(path)
	if err != nil {
		return nil, errors.Join(err, ul.Close())
	}
	l := newListener(descriptors.Local.Guard(ul, u.opt.Refused), u.opt, path)
	l.after = func(err error) error { return errors.Join(err, removeOwn(path, bound)) }
	return l, nil
}

// removeOwn removes the socket file unless another process has replaced it.
func removeOwn(path string, own os.FileInfo) error {
	now, err := os.Lstat(path)
	if errors.Is(err, os.ErrNotExist) || (err == nil && !os.SameFile(now, own)) {
		return nil
	}
	if err != nil {
		return err
	}
	return os.Remove(path)
}

// removeStale removes a socket file that has no listener.
func removeStale(path, short string) error {
	info, err := os.Lstat(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if info.Mode()&os.ModeSocket == 0 {
		return errors.New("there is a file that is not a socket; move it away")
	}
	nc, err := net.Dial("unix", short)
	if err == nil {
		return errors.Join(syscall.EADDRINUSE, nc.Close())
	}
	if !errors.Is(err, syscall.ECONNREFUSED) {
		return err
	}
	return os.Remove(path)
}

// shortPath returns an alias of path that fits a socket address, and a function that releases it. For a long
// path it opens the folder and addresses it through /proc/self/fd.
func shortPath(path string) (short string, done func() error, err error) {
	if len(path) <= sunPathMax {
		return path, func() error { return nil }, nil
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return "", nil, err
	}
	short = filepath.Join("/proc/self/fd", strconv.Itoa(int(dir.Fd())), filepath.Base(path))
	if len(short) > sunPathMax {
		return "", nil, errors.Join(errors.New("the socket's file name is too long"), dir.Close())
	}
	return short, dir.Close, nil
}

// peerOf returns the credentials of the process at the other end of a Unix socket.
func peerOf(nc net.Conn) (Peer, bool) {
	peer, ok := platform.PeerOf(nc)
	return Peer(peer), ok
}
