package actions_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

const exampleRules = `
version: 3
situations:
  - name: NoReader
    watch: {queue: ORDERS}
    formula: IPPROCS == 0
    sample: 1s
    for: 1 sample
    actions:
      - put: DISABLED
`

// A runner finds a queue without a reader. The engine checks that another instance can take the messages,
// disables the queue, and writes the result to the journal.
func Example() {
	dir, err := os.MkdirTemp("", "example")
	check(err)
	defer os.RemoveAll(dir)
	db, err := statedb.Open(filepath.Join(dir, "state.db"))
	check(err)
	defer db.Close()

	ctx, stop := context.WithCancel(context.Background())
	qm2 := &oneQueue{put: sample.Enabled}
	engine, err := actions.New(actions.Options{QMgr: "QM2", Manager: qm2, Store: db, Journal: printer{done: stop}})
	check(err)

	rules, _ := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(exampleRules)})
	runner, err := situations.New(situations.Options{QMgr: "QM2", Rules: rules, Source: qm2, Store: db, Sink: engine})
	check(err)

	var running sync.WaitGroup
	running.Go(func() { check(engine.Run(ctx)) })
	running.Go(func() { check(runner.Run(ctx)) })
	running.Wait()
	// Output:
	// ALTER QLOCAL(ORDERS) PUT(DISABLED)
	// journal: NoReader changed ORDERS from ENABLED to DISABLED
}

// oneQueue is a queue manager whose queue ORDERS has no reader. It implements actions.QueueManager and
// situations.Source.
type oneQueue struct {
	mu  sync.Mutex
	put string
}

func (q *oneQueue) Set(_ context.Context, queue, typ string, values []decide.Value) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.put = values[0].Value
	fmt.Printf("ALTER %s(%s) %s(%s)\n", typ, queue, values[0].Attr, q.put)
	return nil
}

func (*oneQueue) Started(context.Context, string, string) error { return nil }

func (q *oneQueue) ReadBack(context.Context, string, string, []string) ([]decide.Value, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return []decide.Value{{Attr: sample.AttrPut, Value: q.put}}, nil
}

func (q *oneQueue) Sample(context.Context) (*sample.Observation, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	orders := sample.Row{
		Queue: "ORDERS", Type: "QLOCAL", Clusters: []string{"C1"}, Env: sample.Attributes{IPPROCS: 0, PUT: q.put},
		InstancesKnown: true, Instances: []sample.Instance{{QMgr: "QM3", Cluster: "C1", Put: true, Reachable: true}},
	}
	return &sample.Observation{QMgr: "QM2", At: time.Now(), Complete: true, Repository: true, Rows: []sample.Row{orders}}, nil
}

// printer is a Recorder that prints the first finished action. journal.Open returns one that writes a file.
type printer struct {
	actions.WriteOnly
	done func()
}

func (printer) Ready() bool { return true }

func (p printer) Append(e journal.Entry, _ bool) error {
	if e.Result == journal.Done {
		fmt.Printf("journal: %s changed %s from %s to %s\n", e.Situation, e.Queue, *e.Before, *e.After)
		p.done()
	}
	return nil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
