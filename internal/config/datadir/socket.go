package datadir

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"

	"golang.org/x/sys/unix"
)

// SocketPath returns the socket in a daemon's folder.
func SocketPath(dir string) string { return filepath.Join(dir, "daemon.sock") }

// maxSocketPath is the longest path that fits into the address of a Unix socket.
const maxSocketPath = 107

// shortPath returns a path to the same socket that fits into a socket address.
// The path is valid until release is called.
func shortPath(path string) (short string, release func(), err error) {
	if len(path) <= maxSocketPath {
		return path, func() {}, nil
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return "", nil, err
	}
	short = filepath.Join("/proc/self/fd", strconv.Itoa(int(dir.Fd())), filepath.Base(path))
	return short, func() { dir.Close() }, nil
}

// ListenSocket binds the daemon's socket. The caller holds the folder's lock, so an
// existing socket was left by a dead daemon and is removed.
func ListenSocket(path string) (net.Listener, error) {
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	short, release, err := shortPath(path)
	if err != nil {
		return nil, err
	}
	defer release()
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: short, Net: "unix"})
	if err != nil {
		return nil, fmt.Errorf("listen on %s: %w", path, err)
	}
	l.SetUnlinkOnClose(false) // after release, the short path may name another file
	if err := os.Chmod(path, 0o660); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return &socket{Listener: l, path: path}, nil
}

// socket is a listener that removes its file when it is closed.
type socket struct {
	net.Listener
	path string
}

func (s *socket) Close() error {
	err := s.Listener.Close()
	if rm := os.Remove(s.path); rm != nil && !errors.Is(rm, os.ErrNotExist) {
		err = errors.Join(err, rm)
	}
	return err
}

// DialSocket connects to a daemon's socket.
func DialSocket(ctx context.Context, path string) (net.Conn, error) {
	short, release, err := shortPath(path)
	if err != nil {
		return nil, err
	}
	defer release()
	var d net.Dialer
	return d.DialContext(ctx, "unix", short)
}

// CheckListening returns ErrInUse if the process that locked a daemon's folder does not
// listen on the socket. An offline command, for example, holds the lock and has no socket.
func CheckListening(ctx context.Context, data, qmgr string) error {
	dir, err := DaemonDir(data, qmgr)
	if err != nil {
		return err
	}
	conn, err := DialSocket(ctx, SocketPath(dir))
	switch {
	case err == nil:
		return conn.Close()
	case errors.Is(err, os.ErrNotExist), errors.Is(err, unix.ECONNREFUSED):
		return fmt.Errorf("%w, which does not answer: that process is a daemon that is starting or ending, or another situationd command; try again", inUse(dir, qmgr))
	default:
		return nil // the request that follows fails with a better error
	}
}
