package killtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

const backlogRules = `version: 3
situations:
  - availability: {queue: DCQ1, by: priority, max_wait: 2s, sample: 200ms, redistribute: {backlog: true, retry: 200ms, rate: 2000}}
`

// A slow reader and the mover get from the same queue, while the helper and the daemon are killed in turn.
func TestKill_MovesBesideAReader_NothingLostOrReadTwice(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	w, r := newBacklogCluster(t), testseed.Rand(t)
	conn, err := w.qm[1].Dial(t.Context(), "sender")
	if err != nil {
		t.Fatal(err)
	}
	show := func(conn local.Conn, keyword string) int {
		text, err := proctest.Show(t.Context(), conn, "DISPLAY QLOCAL(DCQ1) "+keyword, keyword)
		n, parseErr := strconv.Atoi(text)
		if err != nil || parseErr != nil {
			t.Fatalf("%s(%s): %v", keyword, text, err)
		}
		return n
	}
	target, err := w.qm[2].Dial(t.Context(), "watcher")
	if err != nil {
		t.Fatal(err)
	}
	reading, stopReading := context.WithCancel(t.Context())
	defer stopReading()
	read := w.readSlowly(reading, t)
	var sent []string
	kills := roundsOr(2)
	w.startDaemon(t)
	for round := range kills {
		arrived := show(target, "CURDEPTH")
		proctest.Catch(t, "a move in progress, after an earlier one has arrived", func() (bool, error) {
			if show(conn, "CURDEPTH") < 500 {
				sent = append(sent, putOnInstance(t, conn, messageIDs(len(sent), 500, "m"))...)
			}
			return show(target, "CURDEPTH") != arrived && show(conn, "IPPROCS") == 2, nil
		})
		pause(between(r, 0, 20*time.Millisecond))
		if round%2 == 0 {
			w.killHelpers(t)
		} else {
			w.restart(t)
		}
	}
	proctest.WaitFor(t, "a move after the last kill", func() (bool, error) { return show(conn, "CURDEPTH") < 100, nil })
	w.daemon.Stop(t)
	stopReading()
	here := <-read
	w.waitTransmitted(t)
	moved, left := loggedIDs(t, w.qm[2], w.queue), loggedIDs(t, w.qm[1], w.queue)
	t.Logf("%d kills, %d messages: %d read beside the mover, %d moved, %d left", kills, len(sent), len(here), len(moved), len(left))
	if checkReadOnce(t, sent, append(append(here, moved...), left...)); len(here) == 0 || len(moved) == 0 {
		t.Error("the reader and the mover have not worked side by side")
	}
}

// newBacklogCluster starts a cluster and writes the files of a daemon that connects to QM2 through the library.
// Its fake peer sends a fixed status without a fresh look at its queue. The daemon therefore runs one unit of work
// right after another, and most kills hit one.
func newBacklogCluster(t *testing.T) *watchedCluster {
	t.Helper()
	library, helper, dir := standIn.Library(t), standIn.Helper(t), t.TempDir()
	w := &watchedCluster{cluster: newCluster(t, protectedQueue), queue: "DCQ1", config: filepath.Join(dir, "d2.yaml")}
	conn, err := w.qm[2].Dial(t.Context(), "peer")
	if err != nil {
		t.Fatal(err)
	}
	_, qmid := conn.QMgr()
	peer := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(rw).Encode(apitype.PeerStatus{Protocol: apitype.CurrentProtocol, QMgr: "QM3", QMID: qmid, Role: apitype.PeerActs, Queues: []apitype.PeerQueue{ // the daemon may be dead
			{Queue: w.queue, IPProcs: 1, MaxDepth: 999_999, Put: "ENABLED", ClwlPrty: 5, Service: "served", State: "keeps_up"},
		}})
	}))
	t.Cleanup(peer.Close)
	config := fmt.Sprintf("queue_manager: {name: QM2, connect: mqi, mqi: {library: %q, helper: %q}}\nobserve: false\nrules: [rules.yaml]\n"+
		"startup_grace: 200ms\npeers: [{url: %q}]\n", library, helper, peer.URL)
	if err := errors.Join(os.WriteFile(w.config, []byte(config), 0o600), os.WriteFile(filepath.Join(dir, "rules.yaml"), []byte(backlogRules), 0o600)); err != nil {
		t.Fatal(err)
	}
	return w
}

// putOnInstance puts messages on the instance of the connection's queue manager, even while it is lowered, and returns
// their ids.
func putOnInstance(t *testing.T, conn local.Conn, ids []string) []string {
	t.Helper()
	qmgr, _ := conn.QMgr()
	h, _, err := conn.Open(t.Context(), mqi.OD{ObjectName: "DCQ1", ObjectQMgrName: qmgr}, mqi.MQOO_OUTPUT)
	for i := 0; err == nil && i < len(ids); i++ {
		err = put(conn, h, ids[i], mqi.MQPMO_SYNCPOINT, bareID)
	}
	if err := errors.Join(err, conn.Commit(t.Context()), conn.Close(t.Context(), h, 0)); err != nil {
		t.Fatal(err)
	}
	return ids
}

// readSlowly gets messages from QM2's instance under syncpoint until ctx ends, and then sends their ids on the
// returned channel.
func (w *watchedCluster) readSlowly(ctx context.Context, t *testing.T) <-chan []string {
	t.Helper()
	calls := context.WithoutCancel(ctx)
	conn, err := w.qm[1].Dial(calls, "reader")
	if err != nil {
		t.Fatal(err)
	}
	h, _, err := conn.Open(calls, mqi.OD{ObjectName: w.queue}, mqi.MQOO_INPUT_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	out, done := make(chan []string, 1), make(chan struct{})
	t.Cleanup(func() { <-done })
	go func() {
		defer close(done)
		var ids []string
		for ctx.Err() == nil {
			msg, err := conn.Get(calls, h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_SYNCPOINT | mqi.MQGMO_WAIT, WaitInterval: 100, MaxLength: -1})
			if err == nil {
				pause(100 * time.Millisecond)
				ids, err = append(ids, string(msg.Body)), conn.Commit(calls)
			}
			if err != nil && !errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) {
				t.Errorf("the reader: %v", err)
				break
			}
		}
		out <- ids
	}()
	return out
}
