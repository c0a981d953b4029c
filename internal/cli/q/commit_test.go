package q

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
)

// fakeOutput is a pipe, or with isFile a regular file. It has room for a number of messages.
type fakeOutput struct {
	isFile          bool
	room            int
	syncErr         error
	onWrite, onSync func()
	written, syncs  int
}

func (o *fakeOutput) Write(b []byte) (int, error) {
	if o.written == o.room {
		return 0, syscall.ENOSPC
	}
	o.written++
	if o.onWrite != nil {
		o.onWrite()
	}
	return len(b), nil
}

func (o *fakeOutput) Stat() (fs.FileInfo, error) {
	if o.isFile {
		return os.Stat("commit.go")
	}
	return os.Stat(os.DevNull)
}

func (o *fakeOutput) Sync() error {
	o.syncs++
	if o.onSync != nil {
		o.onSync()
	}
	return o.syncErr
}

// runOnQueue runs q while Q has five messages, and returns the depth of Q afterwards.
func runOnQueue(ctx context.Context, t *testing.T, line string, out io.Writer, commands ...string) (depth int, runErr error) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	qm, err := mqengine.NewMemory(t.Context(), "QM1", append(commands, "DEFINE QLOCAL(Q)")...)
	check(err)
	defer func() { check(qm.Close()) }()
	for range 5 {
		check(qm.Put(t.Context(), "Q", []byte("order")))
	}
	options, err := Parse(strings.Fields(line))
	check(err)
	conn, err := qm.Connect(t.Context(), api.Appl{})
	check(err)
	r := &qRun{qOptions: options, env: &cmdutil.Env{Stdout: out, Stderr: io.Discard}, conn: conn, to: conn, qmgr: "QM1"}
	runErr = r.run(ctx)
	r.from = "Q"
	r.conn, err = qm.Connect(t.Context(), api.Appl{})
	check(err)
	depth, err = r.depth(t.Context())
	check(errors.Join(err, r.conn.Disconnect(t.Context())))
	return depth, runErr
}

func TestGet_FailedWrite_LeavesTheMessage(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		line  string
		out   fakeOutput
		depth int
	}{
		"a pipe":         {"-IQ", fakeOutput{room: 2}, 3},
		"a search":       {"-IQ -horder", fakeOutput{room: 2}, 3},
		"a file":         {"-IQ", fakeOutput{isFile: true, room: 2}, 5},
		"a sync":         {"-IQ", fakeOutput{isFile: true, room: 5, syncErr: syscall.ENOSPC}, 5},
		"a sync with -p": {"-IQ -p2", fakeOutput{isFile: true, room: 5, syncErr: syscall.ENOSPC}, 5},
		"a reply":        {"-oQ -r+Q -npassc -gpcID -Mrequest", fakeOutput{}, 6}, // the request is its own reply
	} {
		depth, err := runOnQueue(t.Context(), t, tt.line, &tt.out)
		if !errors.Is(err, syscall.ENOSPC) || depth != tt.depth {
			t.Errorf("%s: %d messages are left, want %d: %v", name, depth, tt.depth, err)
		}
	}
}

func TestGet_ToAFile_CommitsInBatches(t *testing.T) {
	t.Parallel()
	for command, syncs := range map[string]int{"ALTER QMGR MAXUMSGS(1000)": 1, "ALTER QMGR MAXUMSGS(2)": 3} {
		out := &fakeOutput{isFile: true, room: 5}
		if depth, err := runOnQueue(t.Context(), t, "-IQ", out, command); err != nil || depth != 0 || out.syncs != syncs {
			t.Errorf("%s: %d messages are left after %d syncs: %v", command, depth, out.syncs, err)
		}
	}
}

func TestGet_ToAFile_CommitsBeforeAWait(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if depth, err := runOnQueue(ctx, t, "-IQ -w-1", &fakeOutput{isFile: true, room: 5, onSync: cancel}); depth != 0 {
		t.Errorf("%d messages are left: %v", depth, err)
	}
}

func TestGet_Signal_CommitsTheWrittenMessage(t *testing.T) {
	t.Parallel()
	for _, isFile := range []bool{false, true} {
		ctx, cancel := context.WithCancel(t.Context())
		depth, err := runOnQueue(ctx, t, "-IQ", &fakeOutput{isFile: isFile, room: 5, onWrite: cancel})
		if !errors.Is(err, context.Canceled) || depth != 4 {
			t.Errorf("file %t: %d messages are left: %v", isFile, depth, err)
		}
	}
}
