package console

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/situations/sample"
)

// tickingDaemon is a fakeDaemon that reports a change on every call of Pulse.
type tickingDaemon struct {
	*fakeDaemon
	samples atomic.Int64
}

func (s *tickingDaemon) Progress() Progress { return Progress{Lines: uint64(s.samples.Add(1))} }

// serve runs a console on a port until the test ends.
func serve(t *testing.T, source Source, w *fakeDaemon) (string, *Console) {
	t.Helper()
	c := New(source, w, "", hclog.NewNullLogger())
	server := httptest.NewServer(c.Layer(http.NewServeMux(), func(*http.Request) (string, bool) { return "", false }))
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { c.Run(ctx) })
	t.Cleanup(func() {
		stop()
		running.Wait() // Run closes the event streams, which server.Close would wait for
		server.Close()
	})
	return server.URL, c
}

// An open page receives an event for every change. A page beyond maxStreams gets status 204, and has to poll.
func TestEvents_NotifyOpenPages(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	w.queue("DCQ1", func(a *sample.Attributes) { a.IPPROCS = 0 })
	w.judge()
	address, c := serve(t, &tickingDaemon{fakeDaemon: w}, w)
	answer, err := http.Get(address + "/api/v1/events")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	lines := bufio.NewScanner(answer.Body)
	const wanted = 3 // the event that begins the stream, and two changes
	for received := 0; received < wanted && lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "data: {") && strings.Contains(lines.Text(), `"revision":"`+c.snapshots.current().revision+`"`) {
			received++
		}
	}
	if lines.Err() != nil {
		t.Fatal(lines.Err())
	}
	for range maxStreams - 1 {
		if _, ok := c.broadcaster.subscribe(); !ok {
			t.Fatal("subscribe failed below maxStreams")
		}
	}
	late, err := http.Get(address + "/api/v1/events")
	if err != nil {
		t.Fatal(err)
	}
	late.Body.Close()
	if late.StatusCode != http.StatusNoContent {
		t.Errorf("a request beyond maxStreams got status %d, want 204", late.StatusCode)
	}
}

// A page that was rendered just before a change receives a new revision, not the cached one that it shows.
func TestEvents_DoNotRepeatACachedRevision(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newFakeDaemon(t, testRules)
		w.queue("DCQ1", func(a *sample.Attributes) { a.IPPROCS = 0 })
		c := New(&tickingDaemon{fakeDaemon: w}, w, "", hclog.NewNullLogger())
		w.facts.At = time.Now().Add(progressInterval) // the snapshot is still fresh at the first event
		shown := c.snapshots.current().revision
		page, _ := c.broadcaster.subscribe()
		w.judge()

		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { c.Run(ctx) })
		e := <-page
		stop()
		running.Wait()
		if e.Revision == shown {
			t.Errorf("the event has the revision %s from before the change", shown)
		}
	})
}

// A stream begins with the current revision, because the page may have missed a change while it connected.
func TestEvents_BeginWithTheCurrentRevision(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	c := New(w, w, "", hclog.NewNullLogger()) // it does not run, so no change is announced
	server := httptest.NewServer(c.Layer(http.NewServeMux(), func(*http.Request) (string, bool) { return "", false }))
	defer server.Close()
	answer, err := http.Get(server.URL + "/api/v1/events")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	first, err := bufio.NewReader(answer.Body).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	if want := `"revision":"` + c.snapshots.current().revision + `"`; !strings.Contains(first, want) {
		t.Errorf("the stream begins with %q, want an event with %s", first, want)
	}
}

// A page that does not read has only one event buffered, the newest.
func TestHub_SlowPageSeesTheNewest(t *testing.T) {
	t.Parallel()
	var h broadcaster
	slow, _ := h.subscribe()
	now := time.Now()
	for i := range 1000 {
		h.send(event{Now: now.Add(time.Duration(i))})
	}
	if e := <-slow; !e.Now.Equal(now.Add(999)) || len(slow) != 0 {
		t.Errorf("the page received %v and %d more", e.Now, len(slow))
	}
	h.closeAll()
	if _, open := <-slow; open {
		t.Error("the stream is still open after closeAll")
	}
	if _, ok := h.subscribe(); ok {
		t.Error("subscribe succeeded after closeAll")
	}
}

// stuckWriter simulates a browser that has stopped reading: every flush fails.
type stuckWriter struct {
	http.ResponseWriter
	deadlines atomic.Int64
}

func (s *stuckWriter) SetWriteDeadline(time.Time) error { s.deadlines.Add(1); return nil }
func (s *stuckWriter) SetReadDeadline(time.Time) error  { return nil }
func (s *stuckWriter) FlushError() error                { return io.ErrShortWrite }

func TestEvents_StuckPageIsDropped(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	c := New(w, w, "", hclog.NewNullLogger())
	s := &site{Console: c, caller: func(*http.Request) (string, bool) { return "", false }}
	page := &stuckWriter{ResponseWriter: httptest.NewRecorder()}
	s.events(page, httptest.NewRequest(http.MethodGet, "/api/v1/events", http.NoBody))
	if page.deadlines.Load() == 0 || c.broadcaster.listeners() != 0 {
		t.Errorf("%d deadlines, %d pages left", page.deadlines.Load(), c.broadcaster.listeners())
	}
}
