package descriptors

import (
	"fmt"
	"math"
	"net"
	"syscall"
	"time"
)

// Class is a kind of connection. Each class leaves room for those before it.
type Class int

// The classes.
const (
	Channel Class = iota
	Local         // of the daemon, or of an administrator's command
	Client        // of an application or a browser
)

// storeFiles covers the files that a store keeps open, its journals, and the other files of the process.
const storeFiles = 320

// limit returns the current limit of the process.
func limit() int {
	var l syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l) != nil {
		return math.MaxInt32
	}
	return int(min(l.Cur, math.MaxInt32))
}

// ceiling returns the lowest number that a connection of the class must not have.
func (c Class) ceiling(limit int) int {
	n := limit - min(storeFiles, limit/3)
	if c > Channel {
		n -= limit / 8
	}
	if c > Local {
		n -= limit / 32
	}
	return n
}

// Check returns an error if a socket takes a descriptor that its class must leave free.
func (c Class) Check(socket syscall.RawConn) error {
	var number int
	if err := socket.Control(func(fd uintptr) { number = int(fd) }); err != nil {
		return err
	}
	if limit := limit(); number >= c.ceiling(limit) {
		return fmt.Errorf("the server may open only %d files, and reserves the remaining ones for its store and channels; raise that limit, with LimitNOFILE or ulimit -n", limit)
	}
	return nil
}

// IdleLimit lowers a limit on connections that have not identified themselves, so that they leave room for others.
func IdleLimit(n int) int { return min(n, limit()/4) }

// reportInterval spaces the reports of one listener.
const reportInterval = time.Minute

type listener struct {
	net.Listener
	class      Class
	report     func(error)
	reportedAt time.Time
}

// Guard returns a listener that closes the connections for which Check fails, and reports some of them. Only one
// goroutine may accept.
func (c Class) Guard(l net.Listener, report func(error)) net.Listener {
	return &listener{Listener: l, class: c, report: report}
}

func (l *listener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		socket, isSocket := conn.(syscall.Conn)
		if err != nil || !isSocket {
			return conn, err
		}
		raw, err := socket.SyscallConn()
		if err == nil {
			err = l.class.Check(raw)
		}
		if err == nil {
			return conn, nil
		}
		_ = conn.Close() // nothing was written
		if time.Since(l.reportedAt) >= reportInterval {
			l.reportedAt = time.Now()
			l.report(fmt.Errorf("%s closes new connections: %w", l.Addr(), err))
		}
	}
}
