package mqengine

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/transport"
)

// startListening starts a queue manager with a listener.
func startListening(t *testing.T) (q *QueueManager, folder string) {
	t.Helper()
	data := testdir.Short(t)
	if err := Create(testContext(t), CreateOptions{Data: data, Name: "QM1"}); err != nil {
		t.Fatal(err)
	}
	folder, err := Folder(data, "QM1")
	if err != nil {
		t.Fatal(err)
	}
	q, err = Start(testContext(t), Options{Name: "QM1", Folder: folder, Listen: "127.0.0.1:0", helloWait: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = q.Stop(context.Background()) })
	return q, folder
}

// Any number of idle connections cannot lock out a client that sends a hello, at the listener or at the socket.
// The number that stay open is bounded.
func TestPendingLinks_IdleConnections_DoNotBlockClients(t *testing.T) {
	t.Parallel()
	q, folder := startListening(t)
	for network, addr := range map[string]string{"tcp": q.Addr(), "unix": SocketPath(folder)} {
		for range pendingLinksMax + 100 {
			nc, err := net.Dial(network, addr)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = nc.Close() })
		}
	}
	hello := channel.AppendFrame(nil, &channel.Frame{Kind: channel.FrameHello, Version: channel.ProtocolVersion, Channel: "NO.SUCH", Type: "CLUSSDR", QMgr: "QM2", QMID: "QM2_1"}, nil)
	link, err := transport.TCP(channelLinks()).Dial(testContext(t), q.Addr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = link.Close() })
	if err := link.Send(hello); err != nil {
		t.Fatal(err)
	}
	answer, err := link.Receive()
	if err != nil {
		t.Fatal(err)
	}
	f, err := channel.DecodeFrame(answer, channel.DefaultLimits(), nil)
	if err != nil || f.Kind != channel.FrameRefuse || !strings.Contains(f.Reason, "NO.SUCH") {
		t.Errorf("the answer is %+v, %v", f, err)
	}
	run(t, dialTo(t, folder), "DEFINE QLOCAL(STILL.WORKS)")
	eventually(t, "the oldest idle connections are closed", func() bool {
		q.links.mu.Lock()
		defer q.links.mu.Unlock()
		q.locals.mu.Lock()
		defer q.locals.mu.Unlock()
		return len(q.links.open) <= pendingLinksMax && len(q.locals.open) <= pendingLinksMax+1
	})
}

// Pending links are evicted oldest first.
func TestPendingLinks_OldestIsEvicted(t *testing.T) {
	t.Parallel()
	var s pendingLinks
	net := transport.NewMemory(transport.Options{Protocol: transport.ProtocolChannel})
	l, err := net.Listen("QM1")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	var links []transport.Link
	for range pendingLinksMax + 2 {
		go func() { _, _ = net.Dial(t.Context(), "QM1") }()
		link, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer link.Close()
		links = append(links, link)
	}
	for i, link := range links[:pendingLinksMax] {
		if old := s.enter(link); old != nil {
			t.Fatalf("link %d caused an eviction below the limit", i)
		}
	}
	if !s.leave(links[0]) || s.leave(links[0]) {
		t.Error("leave must succeed exactly once for a link")
	}
	if old := s.enter(links[pendingLinksMax]); old != nil {
		t.Error("a link was evicted although there was room")
	}
	if old := s.enter(links[pendingLinksMax+1]); old != links[1] || s.leave(links[1]) || s.count() != pendingLinksMax {
		t.Errorf("evicted %v with %d links left, want the oldest", old, s.count())
	}
}

// The mailbox is also bounded in bytes.
func TestMailbox_Weight_PostersWait(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newMailbox()
		m.post(item{weight: mailboxBytes - 1})
		m.post(item{weight: 100 << 20}) // one item may exceed the limit, so that the largest message always fits
		posted := make(chan bool)
		go func() { posted <- m.post(item{weight: 1}) }()
		synctest.Wait()
		select {
		case <-posted:
			t.Fatal("post did not block on a full mailbox")
		default:
		}
		if n := len(m.take(nil)); n != 2 {
			t.Fatalf("%d items", n)
		}
		if !<-posted {
			t.Error("post failed")
		}
		m.take(nil)
		if m.weight != 0 {
			t.Errorf("an empty mailbox has weight %d", m.weight)
		}
	})
}

// A flood of one message ID is summarized and does not suppress other IDs.
func TestErrorLog_Flood_CountedNotWritten(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var console bytes.Buffer
		dir := t.TempDir()
		log := openErrorLog(dir, hclog.New(&hclog.LoggerOptions{Output: &console}))
		for i := range 1000 {
			log.writeEntry(qmgr.LogEntry{ID: "AMQ9207E", Text: fmt.Sprintf("stranger %d \x1b[31m\u009b\xff", i)})
		}
		log.writeEntry(qmgr.LogEntry{ID: mqi.SpaceLow, Text: "disk"})
		log.flushSummaries()
		time.Sleep(quotaEvery)
		log.flushSummaries()
		log.flushSummaries()
		for i := range quotaLines + 1 {
			log.writeEntry(qmgr.LogEntry{ID: "AMQ9207E", Text: fmt.Sprintf("later %d", i)})
		}
		log.close()
		b, err := os.ReadFile(errorLogName(dir, 1))
		if err != nil {
			t.Fatal(err)
		}
		for where, text := range map[string]string{"file": string(b), "console": console.String()} {
			if n := strings.Count(text, "\n"); n != 2*quotaLines+3 {
				t.Errorf("%s: %d lines", where, n)
			}
			for _, want := range []string{"stranger 0", "950 more of these messages were left out since", "the last: stranger 999", "disk", "1 more of these", "the last: later 50"} {
				if !strings.Contains(text, want) {
					t.Errorf("%s: %q is missing", where, want)
				}
			}
			if strings.ContainsAny(text, "\x1b\u009b\ufffd") {
				t.Errorf("%s: contains control characters or invalid UTF-8", where)
			}
		}
	})
}
