package killtest

import (
	"encoding/binary"
	"encoding/json"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/e2e/proctest"
)

// Kinds of points at which a daemon is killed.
const (
	pointState   = "state"   // before a transaction's pages are synced, and before its commit is synced
	pointJournal = "journal" // before a line is written, and before it is synced
	pointCommand = "command" // before an ALTER is sent, and before it is read back
	pointMove    = "move"    // before a unit of work that moves messages is sent
	pointProgram = "program" // before a program or one of its children is executed
	pointPost    = "post"    // before a webhook or an alert is posted
)

// point is a moment at which a daemon can be killed: just before one of its side effects.
type point struct{ kind, what string }

// pointOf returns the point that a system call represents, if any. Samples, HTTP responses, log lines and writes
// of the Go runtime are not points.
func pointOf(c *proctest.Call, metaLast *bool) (p point, ok bool) {
	base := filepath.Base(c.File)
	switch {
	case c.Number == unix.SYS_EXECVE:
		// Ignore the execve by which the test binary becomes the daemon.
		return point{pointProgram, base}, !c.Own
	case !c.Own:
	case base == "state.db" && c.Number == unix.SYS_PWRITE64:
		*metaLast = c.At <= 4096 // one of the two meta pages, which name the last transaction
	case base == "state.db":
		if *metaLast {
			return point{pointState, "committed"}, true
		}
		return point{pointState, "pages written"}, true
	case base == "actions.jsonl" && c.Number == unix.SYS_WRITE:
		var line struct{ Action, Result string }
		err := json.Unmarshal(c.Data, &line)
		verb, _, _ := strings.Cut(line.Action, " ")
		return point{pointJournal, verb + " " + line.Result}, err == nil
	case base == "actions.jsonl":
		return point{pointJournal, "written"}, true
	case strings.HasPrefix(c.File, "socket:") && strings.HasPrefix(string(c.Data), "POST "):
		_, path, _ := strings.Cut(string(c.Data), " ")
		path, _, _ = strings.Cut(path, " ")
		return point{pointPost, path}, true
	case strings.HasPrefix(c.File, "socket:"):
		return requestOf(c.Data)
	}
	return point{}, false
}

// requestOf searches the written frames for a request that changes the queue manager or reads a change back.
// A frame consists of four bytes of length, the kind, a tag and the request.
func requestOf(data []byte) (p point, ok bool) {
	const kindCommand, kindMove = 9, 10
	for len(data) > 5 {
		length := int(binary.BigEndian.Uint32(data))
		frame := data[4:min(4+length, len(data))]
		data = data[4+len(frame):]
		switch {
		case len(frame) == 0:
			return p, false
		case frame[0] == kindMove:
			return point{pointMove, "unit of work"}, true
		case frame[0] == kindCommand && strings.Contains(string(frame), "ALTER Q"):
			return point{pointCommand, "ALTER"}, true
		case frame[0] == kindCommand && strings.Contains(string(frame), "DISPLAY QLOCAL("):
			return point{pointCommand, "DISPLAY"}, true
		}
	}
	return p, false
}

// killer kills a daemon at the nth point after arm was called. If only is set, no other points count.
type killer struct {
	mu       sync.Mutex
	armed    bool
	n        int // 0 means never
	only     *point
	seen     []point
	at       point
	died     chan struct{} // closed when the daemon is killed
	metaLast bool
}

func newKiller(n int) *killer { return &killer{n: n, died: make(chan struct{})} }

func (k *killer) arm() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.armed = true
}

func (k *killer) shouldKill(c proctest.Call) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	p, ok := pointOf(&c, &k.metaLast)
	if !ok || !k.armed {
		return false
	}
	if k.only != nil && p != *k.only {
		return false
	}
	k.seen = append(k.seen, p)
	if len(k.seen) != k.n {
		return false
	}
	k.at = p
	close(k.died)
	return true
}

// hasKilled reports whether the daemon was killed.
func (k *killer) hasKilled() bool {
	select {
	case <-k.died:
		return true
	default:
		return false
	}
}

// spawn starts the command that k may kill.
func (k *killer) spawn(t *testing.T, cmd *exec.Cmd) *proctest.Process {
	t.Helper()
	// Turn off preemption by signals, which could interrupt an intercepted system call.
	cmd.Env = append(cmd.Env, "GODEBUG=asyncpreemptoff=1")
	return proctest.SpawnIntercepted(t, cmd, k.shouldKill)
}
