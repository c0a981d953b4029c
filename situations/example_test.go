package situations_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

const exampleRules = `
version: 3
situations:
  - name: NoReader
    watch: {queue: "APP.*"}
    formula: IPPROCS == 0 and CURDEPTH > 0
    sample: 1s
    for: 1 sample
    actions:
      - put: DISABLED
`

// A runner samples two queues, and asks to disable the one whose messages have no reader.
func Example() {
	rules, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(exampleRules)})
	if yamlfile.HasErrors(problems) {
		log.Fatal(problems)
	}
	ctx, stop := context.WithCancel(context.Background())
	runner, err := situations.New(situations.Options{
		QMgr: "QM2", Rules: rules, Source: twoQueues{}, Store: noStore{}, Sink: printer{done: stop},
	})
	if err != nil {
		log.Fatal(err)
	}
	if err := runner.Run(ctx); err != nil {
		log.Fatal(err)
	}
	// Output:
	// open NoReader for APP.ORDERS on QM2: put DISABLED
}

// twoQueues is a Source. A real one asks the queue manager.
type twoQueues struct{}

func (twoQueues) Sample(context.Context) (*sample.Observation, error) {
	return &sample.Observation{QMgr: "QM2", At: time.Now(), Complete: true, Rows: []sample.Row{
		{Queue: "APP.INVOICES", Type: "QLOCAL", Env: sample.Attributes{IPPROCS: 1, CURDEPTH: 3}},
		{Queue: "APP.ORDERS", Type: "QLOCAL", Env: sample.Attributes{IPPROCS: 0, CURDEPTH: 50}},
	}}, nil
}

// printer is a Sink that prints the first intents. actions.Engine would carry them out.
type printer struct{ done func() }

func (p printer) Dispatch(_ context.Context, intents []rule.Intent) {
	for _, in := range intents {
		fmt.Printf("%s %s for %s on %s: %s\n", in.Edge, in.Key.Situation, in.Key.Queue, in.Key.QMgr, &in.Actions[0])
		p.done()
	}
}

func (printer) Rename(_, _ rule.Key)        {}
func (printer) UseRules(*rule.Set)          {}
func (printer) Suppress([]rule.Intent)      {}
func (printer) Observe(*sample.Observation) {}

// noStore is a StateStore that stores nothing. statedb.Open returns one that survives a restart.
type noStore struct{}

func (noStore) Load() ([]situations.ItemRecord, error) { return nil, nil }

func (noStore) Commit(context.Context, []situations.ItemChange, []rule.Intent) error {
	return nil
}
