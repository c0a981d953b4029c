package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine"
)

// A message that the example leaves unanswered counts as backed out, and stays on its instance.
func TestAMQPExample_StopLeavesNoBackout(t *testing.T) {
	t.Parallel()
	program := filepath.Join(t.TempDir(), "amqp-client")
	build := exec.CommandContext(t.Context(), "go", "build", "-ldflags=-s -w", "-o", program, "../../examples/amqp")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	t.Run("in a job with a backlog", func(t *testing.T) {
		const backlog = 500
		longerThanThePipe := strings.Repeat("x", 2<<20)
		r := startExampleReader(t, program, append([]string{longerThanThePipe}, make([]string, backlog)...))
		if _, err := r.output.Peek(1); err != nil {
			t.Fatal(err)
		}
		done, left := r.stop(syscall.SIGTERM)
		if done == 0 || left == 0 || done+left != 1+backlog {
			t.Errorf("of %d messages, %d are done and %d are left", 1+backlog, done, left)
		}
	})

	t.Run("with a full disk", func(t *testing.T) {
		full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
		if err != nil {
			t.Skip(err)
		}
		defer full.Close()
		r := serveExample(t, []string{"order"}, mqengine.AMQPOptions{})
		cmd := exec.CommandContext(r.ctx, program, "get", r.url(), "IN")
		cmd.Stdout = full
		if cmd.Run() == nil {
			t.Error("the reader reported no error")
		}
		if _, err := r.qm.Get(r.ctx, "IN"); err != nil {
			t.Errorf("the unwritten message is gone: %v", err)
		}
	})

	t.Run("with a message on its way", func(t *testing.T) {
		r := startExampleReader(t, program, []string{delayedBody})
		select {
		case <-r.listener.isDelaying:
		case <-r.ctx.Done():
			t.Fatal("the reader asked for no message")
		}
		if done, left := r.stop(os.Interrupt); done != 1 || left != 0 {
			t.Errorf("of one message, %d are done and %d are left", done, left)
		}
	})
}

// proton sends no heartbeats by itself, so a long job would be repeated for ever.
func TestAMQPExample_PythonSendsHeartbeats(t *testing.T) {
	t.Parallel()
	python := findProton(t)
	if python == "" {
		t.Skip("python3 cannot import proton")
	}
	const client = "../../examples/amqp/client.py"
	options := mqengine.AMQPOptions{IdleTimeout: longIdleTimeout}
	awaitHeartbeat := func(r *exampleReader) {
		if _, err := r.output.Peek(1); err != nil {
			r.t.Fatal(err)
		}
		select {
		case <-r.listener.heartbeats:
		case <-r.ctx.Done():
			r.t.Fatal("the client sent no heartbeat")
		}
	}

	t.Run("in a job", func(t *testing.T) {
		t.Parallel()
		longerThanThePipe := strings.Repeat("x", 2<<20)
		r := serveExample(t, []string{longerThanThePipe}, options)
		r.start(nil, python, client, "get")
		awaitHeartbeat(r)
		if done, left := r.stop(syscall.SIGTERM); done != 1 || left != 0 {
			t.Errorf("of one message, %d are done and %d are left", done, left)
		}
	})

	t.Run("in a pause of the input", func(t *testing.T) {
		t.Parallel()
		input, lines := io.Pipe()
		defer lines.Close()
		r := serveExample(t, nil, options)
		r.start(io.MultiReader(strings.NewReader("first\n"), input), python, client, "put")
		awaitHeartbeat(r)
		_, err := io.WriteString(lines, "second\n")
		err = errors.Join(err, lines.Close())
		printed, readErr := io.ReadAll(r.output)
		if err := errors.Join(err, readErr, r.cmd.Wait()); err != nil || string(printed) != "sent: first\nsent: second\n" {
			t.Errorf("the producer printed %q: %v", printed, err)
		}
	})
}

// findProton returns a Python that can import proton, or "".
func findProton(t *testing.T) string {
	for _, name := range []string{"/usr/bin/python3", "python3"} {
		path, err := exec.CommandContext(t.Context(), name, "-c", "import proton, sys; print(sys.executable)").Output()
		if err == nil {
			return strings.TrimSpace(string(path))
		}
	}
	return ""
}

// exampleReader is a process of examples/amqp with its own queue manager.
type exampleReader struct {
	t        *testing.T
	ctx      context.Context
	qm       *mqengine.QueueManager
	listener *delayingListener
	cmd      *exec.Cmd
	output   *bufio.Reader
}

// serveExample starts a queue manager whose queue IN has the bodies.
func serveExample(t *testing.T, bodies []string, options mqengine.AMQPOptions) *exampleReader {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	t.Cleanup(cancel)
	qm, err := mqengine.NewMemory(ctx, "QM1", "DEFINE QLOCAL(IN)")
	check(err)
	t.Cleanup(func() { _ = qm.Close() })
	for _, body := range bodies {
		check(qm.Put(ctx, "IN", []byte(body)))
	}
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	listener := &delayingListener{Listener: socket, isDelaying: make(chan struct{}), heartbeats: make(chan struct{})}
	var server sync.WaitGroup
	t.Cleanup(server.Wait)
	server.Go(func() { _ = qm.ServeAMQP(ctx, listener, options) }) // the reader reports a failure
	return &exampleReader{t: t, ctx: ctx, qm: qm, listener: listener}
}

func (r *exampleReader) url() string { return "amqp://" + r.listener.Addr().String() }

func (r *exampleReader) start(stdin io.Reader, program string, args ...string) {
	r.t.Helper()
	r.cmd = exec.CommandContext(r.ctx, program, append(args, r.url(), "IN")...)
	r.cmd.Stdin, r.cmd.Stderr = stdin, r.t.Output()
	output, err := r.cmd.StdoutPipe()
	if err := errors.Join(err, r.cmd.Start()); err != nil {
		r.t.Fatal(err)
	}
	r.output = bufio.NewReader(output)
}

func startExampleReader(t *testing.T, program string, bodies []string) *exampleReader {
	t.Helper()
	r := serveExample(t, bodies, mqengine.AMQPOptions{})
	r.start(nil, program, "get")
	return r
}

// stop ends the reader. It counts the messages that the reader has printed, and those on the queue.
func (r *exampleReader) stop(signal os.Signal) (done, left int) {
	r.t.Helper()
	if err := r.cmd.Process.Signal(signal); err != nil {
		r.t.Fatal(err)
	}
	printed, err := io.ReadAll(r.output)
	if err := errors.Join(err, r.cmd.Wait()); err != nil {
		r.t.Fatalf("the reader did not end in order: %v", err)
	}
	if err := r.qm.Put(r.ctx, "IN", []byte("end")); err != nil {
		r.t.Fatal(err)
	}
	for {
		msg, err := r.qm.Get(r.ctx, "IN")
		if err != nil {
			r.t.Fatal(err)
		}
		if string(msg.Body) == "end" {
			return bytes.Count(printed, []byte("\n")), left
		}
		if msg.MD.BackoutCount > 0 {
			r.t.Errorf("message %d on the queue is backed out", left)
		}
		left++
	}
}

const (
	delayedBody = "on its way"
	emptyFrame  = "\x00\x00\x00\x08\x02\x00\x00\x00"
	// longIdleTimeout outlasts a stalled machine. delayingConn announces a short one instead, so heartbeats come soon.
	longIdleTimeout = time.Hour
)

// announcedTimeout returns the field of an open frame for an idle timeout: half of it, as an AMQP uint.
func announcedTimeout(d time.Duration) []byte {
	return binary.BigEndian.AppendUint32([]byte{0x70}, uint32(d.Milliseconds()/2))
}

// delayingListener serves one client. It delays the message delayedBody until the client's next frame, or its end.
type delayingListener struct {
	net.Listener
	isDelaying chan struct{}
	heartbeats chan struct{} // receives the client's empty frames, while a test waits for one
}

func (l *delayingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &delayingConn{Conn: conn, isDelaying: l.isDelaying, heartbeats: l.heartbeats, hasRead: make(chan struct{})}, nil
}

type delayingConn struct {
	net.Conn
	isDelaying, hasRead, heartbeats chan struct{}
	once                            sync.Once
}

func (c *delayingConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if string(b[:n]) == emptyFrame {
		select {
		case c.heartbeats <- struct{}{}:
		default:
		}
	}
	select {
	case <-c.isDelaying:
		c.once.Do(func() { close(c.hasRead) })
	default:
	}
	return n, err
}

func (c *delayingConn) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte(delayedBody)) {
		close(c.isDelaying)
		<-c.hasRead
	}
	return c.Conn.Write(bytes.Replace(b, announcedTimeout(longIdleTimeout), announcedTimeout(2*time.Second), 1))
}
