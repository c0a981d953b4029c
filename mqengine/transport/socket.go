package transport

import (
	"errors"
	"io"
	"os"
	"syscall"
)

// readMax limits the size of one read, because the runtime cannot preempt a raw system call.
const readMax = 128 << 10

// socketReader reads a socket with readSocket. Deadlines and Close work as for the net.Conn.
type socketReader struct {
	raw  syscall.RawConn
	try  func(fd uintptr) bool // created once, so that a read does not allocate
	into []byte
	n    int
	err  error
}

func newSocketReader(raw syscall.RawConn) *socketReader {
	r := &socketReader{raw: raw}
	r.try = func(fd uintptr) bool {
		for {
			r.n, r.err = readSocket(fd, r.into)
			if !errors.Is(r.err, syscall.EINTR) {
				return !errors.Is(r.err, syscall.EAGAIN)
			}
		}
	}
	return r
}

func (r *socketReader) Read(b []byte) (int, error) {
	r.into = b[:min(len(b), readMax)]
	err := r.raw.Read(r.try)
	r.into = nil
	switch {
	case err != nil:
		return 0, err
	case r.err != nil:
		return 0, os.NewSyscallError("read", r.err)
	case r.n == 0 && len(b) > 0:
		return 0, io.EOF
	}
	return r.n, nil
}
