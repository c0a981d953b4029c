package local

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/transport"
)

// fakeServer is a SocketPort together with the server end of its link, which the test drives.
type fakeServer struct {
	t      *testing.T
	port   *SocketPort
	server transport.Link
}

func (s *fakeServer) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func newFakeServer(t *testing.T) *fakeServer {
	t.Helper()
	s, network := &fakeServer{t: t}, transport.NewMemory(LinkOptions())
	listener, err := network.Listen("qm:1")
	s.check(err)
	defer listener.Close()
	greeted := make(chan error)
	go func() {
		client, err := network.Dial(t.Context(), "qm:1")
		if err == nil {
			s.port, err = Greet(client, "QM1", api.Appl{})
		}
		greeted <- err
	}()
	s.server, err = listener.Accept()
	s.check(err)
	_, err = s.server.Receive()
	s.check(err)
	welcome := Welcome{Version: ProtocolVersion, QMgr: "QM1"}
	s.check(s.server.Send(welcome.Encode()))
	s.check(<-greeted)
	t.Cleanup(func() { s.check(errors.Join(s.server.Close(), s.port.Close())) })
	return s
}

// call starts a call, and returns once the caller is blocked.
func (s *fakeServer) call(ctx context.Context) (tag uint64, result <-chan error) {
	done := make(chan error, 1)
	go func() { done <- s.port.End(ctx, EndMode{}) }()
	tag = s.request()
	synctest.Wait()
	return tag, done
}

func (s *fakeServer) request() (tag uint64) {
	data, err := s.server.Receive()
	s.check(err)
	frame, err := DecodeFrame(data)
	s.check(err)
	return frame.Tag
}

func (s *fakeServer) answer(tag uint64, length int) {
	data, err := AppendReply(nil, &Reply{Tag: tag, Detail: strings.Repeat("x", length)})
	s.check(errors.Join(err, s.server.Send(data)))
}

// An unread answer fails the test with a deadlock.
func TestAnswers_EveryReplyIsRead(t *testing.T) {
	t.Parallel()
	for name, play := range map[string]func(context.Context, *fakeServer){
		"the second call is answered first": func(ctx context.Context, s *fakeServer) {
			first, firstDone := s.call(ctx)
			second, secondDone := s.call(ctx)
			s.answer(second, 0)
			s.check(<-secondDone)
			s.answer(first, 0)
			s.check(<-firstDone)
		},
		"the caller that reads gives up": func(ctx context.Context, s *fakeServer) {
			ctx, cancel := context.WithCancel(ctx)
			tag, done := s.call(ctx)
			cancel()
			if err := <-done; !errors.Is(err, context.Canceled) {
				s.t.Errorf("the call ends with %v", err)
			}
			other, done := s.call(s.t.Context())
			s.answer(other, 0)
			s.check(<-done)
			synctest.Wait()
			s.answer(tag, 0)
		},
		"a lone caller needs no reader": func(_ context.Context, s *fakeServer) {
			s.port.cancel()
			s.port.reader.Wait()
		},
		"a long answer": func(ctx context.Context, s *fakeServer) {
			tag, done := s.call(ctx)
			s.answer(tag, 40_000)
			s.check(<-done)
		},
		"an answer to no call": func(ctx context.Context, s *fakeServer) {
			s.answer(99, 0)
			tag, done := s.call(ctx)
			s.answer(tag, 0)
			s.check(<-done)
		},
		"concurrent callers": func(ctx context.Context, s *fakeServer) {
			const callers, calls = 3, 1000
			var wg sync.WaitGroup
			for range callers {
				wg.Go(func() {
					for range calls {
						if err := s.port.End(ctx, EndMode{}); err != nil {
							s.t.Error(err)
						}
					}
				})
			}
			for range callers * calls {
				s.answer(s.request(), 0)
			}
			wg.Wait()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := newFakeServer(t)
				play(t.Context(), s)
				synctest.Wait()
				if n := len(s.port.calls.slots); n > 0 {
					t.Errorf("%d slots are still taken", n)
				}
				tag, done := s.call(t.Context())
				s.answer(tag, 0)
				s.check(<-done)
			})
		})
	}
}

func TestAnswers_LinkLostBetweenCalls_TheNextCallFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newFakeServer(t)
		s.check(s.server.Close())
		for range 2 {
			if err := s.port.End(t.Context(), EndMode{}); mqi.ReasonOf(err) != mqi.MQRC_CONNECTION_BROKEN {
				t.Errorf("the call ends with %v", err)
			}
		}
	})
}

func TestAnswers_Close_UnblocksReadingCaller(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newFakeServer(t)
		_, done := s.call(t.Context())
		s.check(s.port.Close())
		if err := <-done; mqi.ReasonOf(err) != mqi.MQRC_HCONN_ERROR {
			t.Errorf("the call ends with %v", err)
		}
	})
}
