package amqp

import (
	"bufio"
	"io"
	"net"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/internal/amqp/protocol"
)

const (
	readBuffer = 8 << 10
	// farewellTime is how long a client may take to read the last frames.
	farewellTime = time.Second
)

// socket reads and writes frames. One goroutine may read while another writes.
type socket struct {
	raw  net.Conn // closing it ends every read and write at once, also under TLS
	conn net.Conn
	in   *bufio.Reader
	// patience is the longest time without progress. It is 0 during the login, which has one limit as a whole.
	patience time.Duration
}

func newSocket(raw net.Conn) *socket {
	s := &socket{raw: raw, conn: raw}
	s.in = bufio.NewReaderSize(s, readBuffer)
	return s
}

func (s *socket) deadline() time.Time {
	if s.patience == 0 {
		return time.Time{}
	}
	return time.Now().Add(s.patience)
}

// Read fills the buffer.
func (s *socket) Read(b []byte) (int, error) {
	if err := s.conn.SetReadDeadline(s.deadline()); err != nil {
		return 0, err
	}
	return s.conn.Read(b)
}

func (s *socket) write(b []byte) error {
	if err := s.conn.SetWriteDeadline(s.deadline()); err != nil {
		return err
	}
	_, err := s.conn.Write(b)
	return err
}

func (s *socket) readHeader() (string, error) {
	header := make([]byte, codec.HeaderSize)
	_, err := io.ReadFull(s.in, header)
	return string(header), err
}

// readFrame returns the next frame, which may be a heartbeat. A fault of the client is a *codec.Error.
func (s *socket) readFrame(layer codec.Layer) (codec.Frame, error) {
	header, err := s.in.Peek(codec.HeaderSize)
	if err != nil {
		return codec.Frame{}, err
	}
	limit := protocol.MaxFrameSize
	if layer == codec.LayerSASL {
		limit = readBuffer
	}
	size, fault := codec.FrameSize(header, limit)
	if fault != nil {
		return codec.Frame{}, fault
	}
	b := make([]byte, size)
	if _, err := io.ReadFull(s.in, b); err != nil {
		return codec.Frame{}, err
	}
	f, fault := codec.ParseFrame(b, layer)
	if fault != nil {
		return f, fault
	}
	return f, nil
}

// hasFrame reports whether readFrame would return a frame without waiting.
func (s *socket) hasFrame() bool {
	if s.in.Buffered() < codec.HeaderSize {
		return false
	}
	header, _ := s.in.Peek(codec.HeaderSize) // the bytes are there
	size, fault := codec.FrameSize(header, protocol.MaxFrameSize)
	return fault == nil && size <= s.in.Buffered()
}

// endWriting shows the client that nothing more follows.
func (s *socket) endWriting() {
	if c, ok := s.conn.(interface{ CloseWrite() error }); ok {
		_ = c.CloseWrite() // the client may be gone
	}
}

// discardInput reads to the end. Closing a socket with unread input resets it, and the client would miss its error.
func (s *socket) discardInput() {
	_, _ = io.Copy(io.Discard, s.in) // any error is the end
}

// closeSoon closes the socket after farewellTime.
func (s *socket) closeSoon() *time.Timer {
	return time.AfterFunc(farewellTime, func() { s.raw.Close() })
}

// host returns the client's address without its port, as CONNAME has it.
func (s *socket) host() string {
	address := s.raw.RemoteAddr().String()
	if host, _, err := net.SplitHostPort(address); err == nil {
		return host
	}
	return address
}
