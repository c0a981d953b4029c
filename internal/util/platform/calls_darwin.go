package platform

import (
	"net/netip"
	"syscall"

	"golang.org/x/sys/unix"
)

func socketPeer(fd int) (Peer, error) {
	cred, err := unix.GetsockoptXucred(fd, unix.SOL_LOCAL, unix.LOCAL_PEERCRED)
	if err != nil {
		return Peer{}, err
	}
	pid, err := unix.GetsockoptInt(fd, unix.SOL_LOCAL, unix.LOCAL_PEERPID)
	return Peer{PID: pid, UID: int(cred.Uid), GID: int(cred.Groups[0])}, err
}

// SocketPair returns two connected sockets, which no child process inherits by accident.
func SocketPair() ([2]int, error) {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	fds, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0)
	if err == nil {
		unix.CloseOnExec(fds[0])
		unix.CloseOnExec(fds[1])
	}
	return fds, err
}

// PresetSocketMode does nothing, because macOS refuses fchmod on a socket.
func PresetSocketMode(int, uint32) error { return nil }

// ClockIsSynchronized returns false, which stands for unknown.
func ClockIsSynchronized() bool { return false }

// NoNewPrivileges returns false, because only Linux has that restriction.
func NoNewPrivileges() bool { return false }

// TCPOwner returns false, because macOS does not show the users of other sockets.
func TCPOwner(_, _ netip.AddrPort) (uid int, ok bool) { return 0, false }
