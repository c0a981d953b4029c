package channelcheck

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/internal/util/filework"
	"github.com/situationd/situationd/internal/util/walltime"
	"github.com/situationd/situationd/situations/sample"
)

// Dialer reaches the queue manager without the connection of the samples.
type Dialer interface {
	Dial(ctx context.Context) (backend.Conn, error)
	// PingHangs reports whether a ping outside the command server got no answer until ctx ended.
	PingHangs(ctx context.Context, channel string) bool
}

// lastPing is the result of a channel's last ping.
type lastPing struct {
	At    time.Time `json:"at"`
	Fault string    `json:"fault,omitempty"`
}

// Tester tests the ways of one queue manager. It is safe for concurrent use.
type Tester struct {
	dialer Dialer
	file   string
	logger hclog.Logger
	turn   chan struct{} // allows one test at a time
	saving filework.Task

	mu    sync.Mutex
	pings map[string]lastPing // by channel
}

// New returns a Tester that stores its results in a file, unless that is "".
func New(dialer Dialer, file string, logger hclog.Logger) *Tester {
	t := &Tester{dialer: dialer, file: file, logger: logger, turn: make(chan struct{}, 1), pings: map[string]lastPing{}}
	var stored map[string]lastPing
	data, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(data, &stored)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		logger.Warn("cannot read the results of the channel tests; to repeat the tests, run situationd doctor", "file", file, "error", err)
	}
	for channel, ping := range stored {
		ping.At = walltime.Anchor(ping.At, time.Now())
		t.pings[channel] = ping
	}
	return t
}

// Closed returns protection.Facts.ClosedWays.
func (t *Tester) Closed() map[string]string {
	closed := map[string]string{}
	for channel, p := range t.snapshot() {
		if p.Fault != "" {
			closed[channel] = p.Fault
		}
	}
	return closed
}

// Observe forgets the fault of each channel that runs in a sample.
func (t *Tester) Observe(obs *sample.Observation) {
	if len(t.Closed()) == 0 {
		return
	}
	t.update(func(pings map[string]lastPing) {
		for i := range obs.Rows {
			for j := range obs.Rows[i].Instances {
				if in := &obs.Rows[i].Instances[j]; in.Running && obs.At.After(pings[in.Channel].At) {
					delete(pings, in.Channel)
				}
			}
		}
	})
}

// Test returns a result for each way. A closed way that cannot be tested now stays closed.
func (t *Tester) Test(ctx context.Context, ways []protection.Way) []apitype.WayTest {
	ctx, cancel := context.WithTimeout(ctx, apitype.WayTestTimeout)
	defer cancel()
	r := &round{dialer: t.dialer}
	select {
	case t.turn <- struct{}{}:
		defer func() { <-t.turn }()
	case <-time.After(startWithin):
		r.failure = errors.New("another test is under way")
	}
	defer r.close(ctx)

	// The oldest results come first, so that repeated tests reach every channel.
	before := t.snapshot()
	ways = slices.SortedStableFunc(slices.Values(ways), func(a, b protection.Way) int { return before[a.Channel].At.Compare(before[b.Channel].At) })
	outcomes := map[string]outcome{}
	for _, w := range ways {
		outcomes[w.Channel] = r.test(ctx, w)
	}
	t.record(r, outcomes)

	faults, results := t.Closed(), []apitype.WayTest{}
	for _, w := range ways {
		o := outcomes[w.Channel]
		if fault := faults[w.Channel]; fault != "" {
			o = closed(fault)
		}
		results = append(results, apitype.WayTest{Channel: w.Channel, QMgr: w.QMgr, Result: o.result, Reason: o.reason})
	}
	return results
}

func (t *Tester) record(r *round, outcomes map[string]outcome) {
	t.update(func(pings map[string]lastPing) {
		for channel, o := range outcomes {
			switch {
			case o.result != apitype.WayNotTested:
				pings[channel] = lastPing{At: time.Now(), Fault: o.reason}
			case o == notAuthorized: // no later ping could clear an earlier fault
				pings[channel] = lastPing{At: time.Now()}
			}
		}
		maps.DeleteFunc(pings, func(channel string, _ lastPing) bool { return r.hasLeftCluster(channel) })
	})
}

func (t *Tester) snapshot() map[string]lastPing {
	t.mu.Lock()
	defer t.mu.Unlock()
	return maps.Clone(t.pings)
}

// update changes the results, and stores them if they differ.
func (t *Tester) update(change func(map[string]lastPing)) {
	t.mu.Lock()
	before := maps.Clone(t.pings)
	change(t.pings)
	hasChanged := !maps.Equal(before, t.pings)
	t.mu.Unlock()
	if hasChanged && t.file != "" {
		t.saving.Run(t.save)
	}
}

func (t *Tester) save() {
	data, err := json.Marshal(t.snapshot())
	if err == nil {
		err = atomicfile.Write(t.file, data, 0o640)
	}
	if err != nil {
		t.logger.Warn("cannot store the results of the channel tests; run situationd doctor after the next restart", "error", err)
	}
}
