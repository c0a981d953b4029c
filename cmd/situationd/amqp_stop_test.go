package main

import (
	"bufio"
	"bytes"
	"context"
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

// exampleReader is a process of examples/amqp with its own queue manager.
type exampleReader struct {
	t        *testing.T
	ctx      context.Context
	qm       *mqengine.QueueManager
	listener *delayingListener
	cmd      *exec.Cmd
	output   *bufio.Reader
}

func startExampleReader(t *testing.T, program string, bodies []string) *exampleReader {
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
	listener := &delayingListener{Listener: socket, isDelaying: make(chan struct{})}
	var server sync.WaitGroup
	t.Cleanup(server.Wait)
	server.Go(func() { _ = qm.ServeAMQP(ctx, listener, mqengine.AMQPOptions{}) }) // the reader reports a failure

	cmd := exec.CommandContext(ctx, program, "get", "amqp://"+socket.Addr().String(), "IN")
	cmd.Stderr = t.Output()
	output, err := cmd.StdoutPipe()
	check(err)
	check(cmd.Start())
	return &exampleReader{t: t, ctx: ctx, qm: qm, listener: listener, cmd: cmd, output: bufio.NewReader(output)}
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

const delayedBody = "on its way"

// delayingListener serves one client. It delays the message delayedBody until the client's next frame, or its end.
type delayingListener struct {
	net.Listener
	isDelaying chan struct{}
}

func (l *delayingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &delayingConn{Conn: conn, isDelaying: l.isDelaying, hasRead: make(chan struct{})}, nil
}

type delayingConn struct {
	net.Conn
	isDelaying, hasRead chan struct{}
	once                sync.Once
}

func (c *delayingConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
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
	return c.Conn.Write(b)
}
