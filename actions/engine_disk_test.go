//go:build unix

package actions

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// onDisk runs an engine with real files and programs. It is also the engine's fake queue manager.
type onDisk struct {
	t    *testing.T
	dir  string
	exec *program.Runner
	mu   sync.Mutex
	put  string
}

func (d *onDisk) Set(_ context.Context, _, _ string, values []decide.Value) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.put = values[0].Value
	return nil
}

func (*onDisk) Started(context.Context, string, string) error { return nil }

func (d *onDisk) ReadBack(context.Context, string, string, []string) ([]decide.Value, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return []decide.Value{{Attr: attrPut, Value: d.put}}, nil
}

func (d *onDisk) observation() *sample.Observation {
	d.mu.Lock()
	defer d.mu.Unlock()
	return &sample.Observation{
		QMgr: localQueue.QMgr, QMID: "QM2_B", At: time.Now(), Complete: true, Repository: true,
		Rows: []sample.Row{{
			Queue: queueName, Base: queueName, Type: "QLOCAL", Clusters: []string{"C1"}, InstancesKnown: true,
			Env:       sample.Attributes{QUEUE: queueName, PUT: d.put, CLWLUSEQ: "QMGR"},
			Instances: []sample.Instance{{QMgr: "QM3", Put: true, Reachable: true}},
		}},
	}
}

// runUntil opens the files, starts an engine, and commits and dispatches the intents. It then passes samples to
// the engine until done returns true.
func (d *onDisk) runUntil(intents []rule.Intent, done func(*Engine) bool) {
	d.t.Helper()
	db := openTestDB(d.t, filepath.Join(d.dir, "state.db"))
	defer db.Close()
	lines, err := journal.Open(filepath.Join(d.dir, "actions.jsonl"))
	must(d.t, err)
	defer lines.Close()
	e, err := New(Options{QMgr: localQueue.QMgr, Manager: d, Programs: d.exec, Journal: lines, Store: db, Drain: time.Millisecond})
	must(d.t, err)
	ctx, cancel := context.WithCancel(d.t.Context())
	ended := make(chan error, 1)
	go func() { ended <- e.Run(ctx) }()
	must(d.t, db.Commit(ctx, nil, intents))
	e.Dispatch(ctx, intents)
	waitFor(d.t, "the engine is done", func() bool {
		e.Observe(d.observation())
		return done(e)
	})
	cancel()
	must(d.t, <-ended)
}

// TestOnDisk lowers a queue, and stops the engine while a program runs. After a restart the program runs again.
// After a second restart the queue is restored.
func TestOnDisk(t *testing.T) {
	t.Parallel()
	x, path := scriptRunner(t, `echo "$1" >> runs; [ -e go ] || exec sleep 60; echo moved`)
	dir := filepath.Dir(path)
	d := &onDisk{t: t, dir: dir, exec: x, put: enabled}
	runs := func() int {
		data, _ := os.ReadFile(filepath.Join(dir, "runs"))
		return strings.Count(string(data), queueName+"\n")
	}
	in := storedIntentNamed("one", time.Now())
	in.Interval = time.Minute
	in.Actions = []rule.Action{claimed(put(disabled)), {Verb: sample.VerbExec, Args: []string{path, "${QUEUE}"}}}
	d.runUntil([]rule.Intent{in}, func(*Engine) bool { return runs() == 1 })
	must(t, os.WriteFile(filepath.Join(dir, "go"), nil, 0o644))
	d.runUntil(nil, func(e *Engine) bool {
		return runs() == 2 && e.Stats().Waiting == 1 && e.Stats().Running == 0 && e.Snapshot().Items[in.Key].Intent == ""
	})
	if d.put != disabled {
		t.Errorf("PUT(%s) after the restart", d.put)
	}
	back := storedIntentNamed("two", time.Now())
	back.Edge, back.Actions = closed, []rule.Action{revert}
	back.Actions[0].ClaimName = in.Actions[0].ClaimName
	d.runUntil([]rule.Intent{back}, func(e *Engine) bool { return e.Stats().Waiting == 0 })
	if d.put != enabled {
		t.Errorf("PUT(%s) after the situation cleared", d.put)
	}
	page, err := journal.Read(filepath.Join(dir, "actions.jsonl"), "", 100)
	must(t, err)
	var got []string
	for _, line := range page.Lines {
		var e journal.Entry
		must(t, json.Unmarshal(line, &e))
		got = append(got, fmt.Sprintf("%s %s %d", strings.Fields(e.Action)[0], e.Result, e.Attempt))
	}
	want := []string{
		"put started 1", "put done 1", "exec started 1", "exec in_doubt 1", "exec started 2", "exec done 2",
		"revert started 1", "revert done 1",
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("journal:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// scriptRunner writes a script to a temporary folder. It returns a Runner that may run it, and its path.
func scriptRunner(t *testing.T, script string) (x *program.Runner, path string) {
	t.Helper()
	dir := t.TempDir()
	must(t, os.Chmod(dir, 0o755))
	path = filepath.Join(dir, "fix.sh")
	// No other test may fork while the file is open for writing. The child would keep the file open until its exec,
	// and running the script would fail with ETXTBSY.
	syscall.ForkLock.RLock()
	err := os.WriteFile(path, []byte("#!/bin/sh\n"+script), 0o755)
	syscall.ForkLock.RUnlock()
	must(t, err)
	return program.New(program.Options{
		Allow: []string{dir}, BinDir: "/the/bin", Dir: dir, Data: "/the/data", Home: "/the/home", Lang: "C", Owner: "token",
	}), path
}

// waitFor polls until cond returns true.
func waitFor(t *testing.T, what string, cond func() bool) {
	t.Helper()
	deadline := time.After(30 * time.Second)
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for !cond() {
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}
