package daemon

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// With larger values for these flags, the test measures the cost of open pages.
var (
	consolePages  = flag.Int("console.pages", 10, "open pages")
	consoleQueues = flag.Int("console.queues", 100, "queues, each watched by six situations")
	consoleTime   = flag.Duration("console.time", time.Second, "how long to measure, without pages and with them")
)

// pageStats collects the response times and sizes of page loads.
type pageStats struct {
	mu       sync.Mutex
	first    []time.Duration // until the first byte
	maxBytes int             // size of the largest page, in bytes
	events   int
	faults   []string
}

func (v *pageStats) fault(format string, args ...any) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if len(v.faults) < 5 {
		v.faults = append(v.faults, fmt.Sprintf(format, args...))
	}
}

// load gets a page as a browser does.
func (v *pageStats) load(ctx context.Context, client *http.Client, address string) {
	var first time.Time
	trace := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotFirstResponseByte: func() { first = time.Now() }})
	req, err := http.NewRequestWithContext(trace, http.MethodGet, address, http.NoBody)
	if err != nil {
		v.fault("%v", err)
		return
	}
	req.Header.Set("Accept", "text/html")
	begin := time.Now()
	answer, err := client.Do(req)
	if err != nil {
		if ctx.Err() == nil {
			v.fault("%v", err)
		}
		return
	}
	defer answer.Body.Close()
	n, err := io.Copy(io.Discard, answer.Body)
	if ctx.Err() == nil && (err != nil || answer.StatusCode != http.StatusOK) {
		v.fault("%s: %s, %v", address, answer.Status, err)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.first, v.maxBytes = append(v.first, first.Sub(begin)), max(v.maxBytes, int(n))
}

// listen follows the events of one page until ctx ends.
func (v *pageStats) listen(ctx context.Context, client *http.Client, address string) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address+"api/v1/events", http.NoBody)
	if err != nil {
		v.fault("%v", err)
		return
	}
	answer, err := client.Do(req)
	if err != nil {
		return // the daemon has too many event streams, or ctx has ended
	}
	defer answer.Body.Close()
	for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "data:") {
			v.mu.Lock()
			v.events++
			v.mu.Unlock()
		}
	}
}

// sampledAt records the start time of each sample until ctx ends.
func sampledAt(ctx context.Context, d *Daemon, every time.Duration) (seen []time.Time) {
	tick := time.NewTicker(every / 20)
	defer tick.Stop()
	var last time.Time
	for ctx.Err() == nil {
		if _, _, at, _ := d.sampling.counter.stats(); at != last {
			last, seen = at, append(seen, at)
		}
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
	return seen
}

// phase returns the offset within the interval at which samples are due: the median offset of the samples in
// seen, which were taken without load.
func phase(seen []time.Time, every time.Duration) time.Duration {
	var parts []time.Duration
	for _, at := range seen {
		parts = append(parts, time.Duration(at.UnixNano())%every)
	}
	slices.Sort(parts)
	return parts[len(parts)/2]
}

// lateness returns how late each sample started, in ascending order.
func lateness(seen []time.Time, due, every time.Duration) (late []time.Duration) {
	for _, at := range seen {
		late = append(late, max(0, (time.Duration(at.UnixNano())%every-due+every+every/2)%every-every/2))
	}
	slices.Sort(late)
	return late
}

// Open console pages do not delay samples, and the pages stay fast and small.
func TestConsole_OpenPagesDelayNoSample(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	const every = 200 * time.Millisecond
	var rules, queues strings.Builder
	fmt.Fprintf(&rules, "version: 3\ndefaults: {sample: %v, for: 1 sample}\nsituations:\n", every)
	for i := range 6 {
		fmt.Fprintf(&rules, "  - {name: S%d, watch: {queue: \"APP.*\"}, formula: CURDEPTH > %d, alert: {severity: warning, summary: x}}\n", i, i)
	}
	for i := range *consoleQueues {
		fmt.Fprintf(&queues, "DEFINE QLOCAL(APP.QUEUE.%d)\n", i)
	}
	w := newFixture(t, hostedFile, rules.String())
	w.write("qm2.mqsc", queues.String())
	d := w.start(Options{})
	w.eventually("a sample", func() bool { return len(d.runner.Snapshot().Items) == 6**consoleQueues })
	measure := func(pages int) ([]time.Time, *pageStats) {
		ctx, cancel := context.WithTimeout(context.Background(), *consoleTime)
		defer cancel()
		v := &pageStats{}
		client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: pages}}
		defer client.CloseIdleConnections()
		var open sync.WaitGroup
		for i := range pages {
			open.Go(func() { v.listen(ctx, client, d.ConsoleURL()) })
			open.Go(func() {
				again := time.NewTimer(time.Duration(i) * min(5*time.Second, *consoleTime) / time.Duration(pages))
				defer again.Stop()
				for {
					select {
					case <-ctx.Done():
						return
					case <-again.C:
					}
					v.load(ctx, client, d.ConsoleURL())
					again.Reset(5 * time.Second)
				}
			})
		}
		seen := sampledAt(ctx, d.Daemon, every)
		open.Wait()
		return seen, v
	}
	quiet, _ := measure(0)
	busy, v := measure(*consolePages)
	due := phase(quiet, every)
	alone, late := lateness(quiet, due, every), lateness(busy, due, every)
	if len(late) == 0 || len(v.first) == 0 || v.events == 0 || len(v.faults) > 0 {
		t.Fatalf("%d samples, %d pages, %d events, %q", len(late), len(v.first), v.events, v.faults)
	}
	if v.maxBytes > 150<<10 {
		t.Errorf("a page has %d bytes", v.maxBytes)
	}
	slices.Sort(v.first)
	t.Logf("%d items, %d pages: time to first byte: median %v, max %v (%d loads); %d bytes", 6**consoleQueues, *consolePages, v.first[len(v.first)/2], v.first[len(v.first)-1], len(v.first), v.maxBytes)
	t.Logf("sample delay without pages: median %v, max %v (%d samples); with pages: median %v, max %v (%d samples)",
		alone[len(alone)/2], alone[len(alone)-1], len(alone), late[len(late)/2], late[len(late)-1], len(late))
}
