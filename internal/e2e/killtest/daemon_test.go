package killtest

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/internal/util/filelock"
	"github.com/situationd/situationd/mqengine/mqi"
)

// watchedCluster is a cluster with a daemon. Unless it is part of a service, the daemon watches QM2.
type watchedCluster struct {
	*cluster
	queue  string
	config string
	daemon *proctest.Process
	hosted string // address of the queue manager's listener if the daemon hosts it
	// executable replaces the built program as the daemon, unless it is "".
	executable string
}

// moveRules avoids an availability rule, which would double its wait for the reader in each round.
const moveRules = `version: 3
defaults: {sample: 300ms, distribution: [QM2], for: 1 sample}
situations:
  - name: ByPut
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS == 0
    actions: [{put: DISABLED}, {redistribute: {only_if: READY_ELSEWHERE > 0}}]
    on_clear: revert
`

// execRules call two scripts of two commands each.
const execRules = `version: 3
defaults: {sample: 300ms, distribution: [QM2], for: 1 sample}
situations:
  - name: MQQueueDisable
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS == 0
    actions:
      - exec: ["DIR/queueDisable.sh", "${QUEUE}", "${QMGR}"]
        retry: 300ms
  - name: MQQueueEnable
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS > 0
    actions:
      - exec: ["DIR/queueEnable.sh", "${QUEUE}", "${QMGR}"]
        retry: 300ms
`

const disableScript = `#!/bin/sh
echo "ALTER QL($1) PUT(DISABLED)" | runmqsc "$2" || exit
exec q "-I$1" "-m$2" "-o$1" -p1
`

const enableScript = `#!/bin/sh
echo "ALTER QL($1) PUT(ENABLED)" | runmqsc "$2"
`

// newWatchedCluster starts the cluster and the daemon.
func newWatchedCluster(t *testing.T, rules string, hosted bool) *watchedCluster {
	t.Helper()
	w := &watchedCluster{cluster: newCluster(t, dcq1), queue: "DCQ1"}
	dir := t.TempDir()
	write := func(name, text string, mode os.FileMode) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), mode); err != nil {
			t.Fatal(err)
		}
	}
	write("rules.yaml", strings.ReplaceAll(rules, "DIR", dir), 0o600)
	write("queueDisable.sh", disableScript, 0o700)
	write("queueEnable.sh", enableScript, 0o700)
	connect := "connect: local"
	if hosted {
		w.qm[1].Stop(t)
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		w.hosted = l.Addr().String()
		l.Close()
		w.front[1].SetTarget(w.hosted)
		connect = fmt.Sprintf("connect: hosted, hosted: {listen: %q}", w.hosted)
	}
	write("d2.yaml", fmt.Sprintf("queue_manager: {name: QM2, %s}\nrules: [rules.yaml]\ndata: %q\nexec: {allow: [.]}\n",
		connect, w.qm[1].Data), 0o600)
	w.config = filepath.Join(dir, "d2.yaml")
	w.startDaemon(t)
	return w
}

func (w *watchedCluster) startDaemon(t *testing.T) {
	t.Helper()
	cmd := program.Command(t, w.qm[1].Data, "situationd", "run", "--config", w.config)
	if w.executable != "" {
		cmd.Path = w.executable
	}
	w.daemon = proctest.Spawn(t, cmd)
}

// waitPut waits until the PUT attribute of QM2's instance has the given value.
func (w *watchedCluster) waitPut(t *testing.T, put string) {
	t.Helper()
	proctest.WaitFor(t, "PUT("+put+") on QM2", func() (bool, error) {
		conn, err := w.qm[1].Dial(t.Context(), "watcher")
		if err != nil {
			return false, err
		}
		defer conn.Disconnect(t.Context())
		value, err := proctest.Show(t.Context(), conn, "DISPLAY QLOCAL("+w.queue+") PUT", "PUT")
		return value == put, err
	})
}

// strand leaves messages on QM2's instance without a reader. It opens the queue for input, puts the messages,
// and disconnects without getting any.
func (w *watchedCluster) strand(t *testing.T, ids []string) {
	t.Helper()
	w.waitPut(t, "DISABLED")
	qm2 := w.qm[1]
	lazy, err := qm2.Dial(t.Context(), "lazy")
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := lazy.Open(t.Context(), mqi.OD{ObjectName: w.queue}, mqi.MQOO_INPUT_SHARED); err != nil {
		t.Fatal(err)
	}
	w.waitPut(t, "ENABLED")
	put := proctest.Do(t, program.Command(t, qm2.Data, "q", "-o"+w.queue, "-mQM2", "-p100"), strings.Join(ids, "\n")+"\n")
	if put.Exit != 0 {
		t.Fatalf("q -o%s exits %d: %s", w.queue, put.Exit, put.Stderr)
	}
	if n := len(browseAll(t, qm2, w.queue)); n != len(ids) {
		t.Fatalf("%d messages were put on QM2, %d are there", len(ids), n)
	}
	if err := lazy.Disconnect(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// killMidway kills QM2 when the daemon has reduced the queue to the given depth, and restarts it. It reports
// whether the kill interrupted the move: some messages had been moved and committed, and others had not.
func (w *watchedCluster) killMidway(t *testing.T, before, depth int) bool {
	t.Helper()
	qm2 := w.qm[1]
	conn, err := qm2.Dial(t.Context(), "watcher")
	if err != nil {
		t.Fatal(err)
	}
	proctest.Catch(t, "the redistribution begun", func() (bool, error) {
		for {
			s, err := conn.Sample(t.Context(), 0)
			if err != nil {
				return false, err
			}
			for i := range s.Queues {
				if q := &s.Queues[i]; q.Name == w.queue && q.CurDepth == before {
					return false, nil
				} else if q.Name == w.queue && q.CurDepth <= depth {
					return true, nil
				}
			}
		}
	})
	if w.hosted != "" {
		w.daemon.Kill()
		w.startDaemon(t)
		proctest.Catch(t, "QM2 up again", func() (bool, error) {
			conn, err := qm2.Dial(t.Context(), "watcher")
			if err != nil {
				return false, err
			}
			return true, conn.Disconnect(t.Context())
		})
		// The startup grace lasts for two samples, so nothing moves yet.
		left := len(browseAll(t, qm2, w.queue))
		return left > 0 && left < before
	}
	qm2.Kill()
	w.suspendDaemon(t) // the daemon must not resume before the remaining messages are counted
	qm2.Start(t)
	left := len(browseAll(t, qm2, w.queue))
	w.daemon.Signal(t, syscall.SIGCONT)
	return left > 0 && left < before
}

// suspendDaemon suspends the daemon while QM2 is down. The daemon briefly takes QM2's lock to see whether it runs.
// Suspended at that moment, it would prevent QM2's start, so the test holds the lock meanwhile.
func (w *watchedCluster) suspendDaemon(t *testing.T) {
	t.Helper()
	lock, err := os.Open(filepath.Join(w.qm[1].Folder(), "lock"))
	if err != nil {
		t.Fatal(err)
	}
	defer filelock.Release(lock)
	proctest.Catch(t, "QM2's lock", func() (bool, error) {
		err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		return err == nil, err
	})
	w.daemon.Suspend(t)
}

// waitEmpty waits until QM2's instance and its transmission queue are empty.
func (w *watchedCluster) waitEmpty(t *testing.T) {
	t.Helper()
	proctest.WaitFor(t, "QM2's instance empty", func() (bool, error) {
		conn, err := w.qm[1].Dial(t.Context(), "watcher")
		if err != nil {
			return false, err
		}
		defer conn.Disconnect(t.Context())
		depth, err := proctest.Show(t.Context(), conn, "DISPLAY QLOCAL("+w.queue+") CURDEPTH", "CURDEPTH")
		return depth == "0", err
	})
	w.waitTransmitted(t)
}

// QM2 is killed repeatedly while the daemon moves stranded messages. Every persistent message must be read
// exactly once.
func TestKill_DaemonsRedistributionMovesEachMessageOnce(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, v := range []struct {
		name   string
		rules  string
		hosted bool
		n      int // messages per round; enough for a kill to interrupt the move
	}{
		{name: "redistribute", rules: moveRules, n: 3000},
		{name: "exec", rules: execRules, n: 500},
		{name: "hosted", rules: moveRules, hosted: true, n: 3000},
	} {
		t.Run(v.name, func(t *testing.T) {
			t.Parallel()
			if *rounds == 0 && v.name != "redistribute" {
				t.Skip("needs -kill.rounds")
			}
			r := testseed.Rand(t)
			w := newWatchedCluster(t, v.rules, v.hosted)
			want := roundsOr(1)
			hits, kills := 0, 0
			var put []string
			for ; hits < want && kills < 4*want+10 && !t.Failed(); kills++ {
				ids := messageIDs(kills, v.n, "d")
				put = append(put, ids...)
				w.strand(t, ids)
				if w.killMidway(t, v.n, v.n/8+r.IntN(3*v.n/4)) {
					hits++
				}
				w.waitEmpty(t)
			}
			w.daemon.Stop(t)
			if v.hosted {
				w.qm[1].Start(t)
			}
			read := append(w.readAll(t, 1, w.queue), w.readAll(t, 2, w.queue)...)
			t.Logf("%d kills of QM2 during the daemon's redistribution, %d hit the middle; %d bodies put, %d read", kills, hits, len(put), len(read))
			checkReadOnce(t, put, read)
			if hits < want {
				t.Errorf("only %d of %d kills hit the middle", hits, kills)
			}
		})
	}
}
