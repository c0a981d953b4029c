package largeqm

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

var (
	rowNames      = flag.String("rows", "", "run the benchmark's rows whose whole name matches this `regexp`")
	releaseFolder = flag.String("release", "", "also run the release whose source and programs are in this `folder`")
	logFolder     = flag.String("commands", "", "write each run's command log to this `folder`")
)

// timing is the moment at which the readers of a row die.
type timing int

const (
	inTurn        timing = iota // three readers, at random moments outside a long command
	inLongCommand               // three readers: at its start, its middle and its end
	allAtOnce                   // the readers of a server with serverQueues queues
)

const serverQueues, deathsInTurn = 32, 3

// row is a workload of the benchmark.
type row struct {
	name                             string
	shape                            Shape
	scrape, alerts, console, putRule bool
	deaths                           timing
	mingled                          int // so many protected queues have names among those of the shape; their rescue ends with the lowering

	// These are targets.
	rescue, queueFull time.Duration // a queueFull of 0 requires only that the alert opens
	asRelease         bool          // it has the series and the samples of the release
}

func sized(queues, clients int) Shape {
	return Shape{Queues: queues, Clients: clients, ReplyTime: ReplyTime}
}

var rows = []row{
	{name: "small", shape: sized(20, 10), scrape: true, alerts: true, rescue: 4 * time.Second, asRelease: true},
	{name: "clients2000", shape: sized(0, 2000), scrape: true, rescue: 6 * time.Second},
	{name: "clients2000-long", shape: sized(0, 2000), scrape: true, deaths: inLongCommand, rescue: 15 * time.Second},
	{name: "channels2000", shape: Shape{Channels: 2000, ReplyTime: ReplyTime}, scrape: true, rescue: 6 * time.Second},
	{name: "clients7000", shape: sized(0, 7000), scrape: true, rescue: 6 * time.Second},
	{name: "clients7000-long", shape: sized(0, 7000), scrape: true, deaths: inLongCommand, rescue: 35 * time.Second},
	{name: "queues1000", shape: sized(1000, 0), alerts: true, rescue: 6 * time.Second},
	{name: "queues2500", shape: sized(2500, 0), alerts: true, rescue: 6 * time.Second, queueFull: 3 * time.Minute},
	{name: "put1000", shape: sized(1000, 0), putRule: true, rescue: 15 * time.Second},
	{name: "distant", shape: Shape{Distance: 20 * time.Millisecond}, deaths: allAtOnce, rescue: 40 * time.Second},
	{name: "among5", shape: sized(3000, 0), mingled: 5, rescue: 4 * time.Second},
	{name: "among40", shape: sized(3000, 0), mingled: 40, rescue: 10 * time.Second},
	{name: "among300", shape: sized(3000, 0), mingled: 300, rescue: 40 * time.Second},
	{name: "tenth", shape: sized(1000, 700), scrape: true, alerts: true, console: true, rescue: 6 * time.Second},
	{name: "largest", shape: sized(10_000, 7000), scrape: true, alerts: true, console: true, rescue: 6 * time.Second},
}

// delay is the time until an event, or the time for which it did not come.
type delay struct {
	took   time.Duration
	gaveUp bool
}

func (d delay) String() string {
	if d.gaveUp {
		return fmt.Sprintf(">%.0f", d.took.Seconds())
	}
	return fmt.Sprintf("%.1f", d.took.Seconds())
}

type delays []delay

func (l delays) longest() (d delay) {
	for _, other := range l {
		if other.took > d.took {
			d = other
		}
	}
	return d
}

func (l delays) String() string {
	if len(l) == 0 {
		return "-"
	}
	least := slices.MinFunc(l, func(a, b delay) int { return int(a.took - b.took) })
	if least.gaveUp {
		return least.String()
	}
	return fmt.Sprintf("%v to %v", least, l.longest())
}

// figures are the result of one row with one build.
type figures struct {
	rescues, queueFull delays
	peakMiB            int
	busyShare          float64
	blindAlerts        int
	protected          int            // queues, as the status shows them before the deaths
	series             map[string]int // by metric
	samples            int            // in countingTime
}

// TestBenchmark measures how much monitoring delays a rescue. docs/contributing/gameday.md has the method.
func TestBenchmark(t *testing.T) {
	if *rowNames == "" {
		t.Skip("needs -rows")
	}
	chosen, seed := chooseRows(t), testseed.Seed(t)
	builds := []build{{name: "this", daemon: program.Path(t), helper: standIn.Helper(t), source: "../../.."}}
	if dir := *releaseFolder; dir != "" {
		builds = append(builds, build{name: "release", daemon: dir + "/situationd", helper: dir + "/situationd-mqi", source: dir, released: true})
	}
	results := make([][]figures, len(chosen))
	// The runs mostly wait, so -parallel does not limit them.
	measure := func(mingled bool, builds []build) {
		var runs sync.WaitGroup
		defer runs.Wait()
		for i, r := range chosen {
			if mingled != (r.mingled > 0) {
				continue
			}
			results[i] = make([]figures, len(builds))
			for k, b := range builds {
				runs.Go(func() {
					t.Run(r.name+"/"+b.name, func(t *testing.T) { results[i][k] = newSite(t, r, b, seed).measure() })
				})
			}
		}
	}
	measure(false, builds)
	// These rows send hundreds of short commands. Beside the other runs, each would take several times its 4 ms.
	measure(true, builds[:1])

	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "row\tbuild\trescue, s\ttarget\tQueueFull, s\tBlind\tpeak memory\tcommand server")
	for i, r := range chosen {
		for k, f := range results[i] {
			fmt.Fprintf(table, "%s\t%s\t%v\t%.0f\t%v\t%d\t%d MiB\t%.0f %%\n",
				r.name, builds[k].name, f.rescues, r.rescue.Seconds(), f.queueFull, f.blindAlerts, f.peakMiB, 100*f.busyShare)
		}
		r.checkTargets(t, results[i][0])
		if r.asRelease && len(builds) > 1 {
			r.checkAsRelease(t, results[i][0], results[i][1])
		}
	}
	must(t, table.Flush())
	load, err := os.ReadFile("/proc/loadavg")
	must(t, err)
	t.Logf("\n%s\nThe targets assume an idle machine. Its load averages are %v.", &text, strings.Fields(string(load))[:3])
}

func chooseRows(t *testing.T) (chosen []row) {
	t.Helper()
	pattern, err := regexp.Compile("^(" + *rowNames + ")$")
	must(t, err)
	var names []string
	for _, r := range rows {
		names = append(names, r.name)
		if pattern.MatchString(r.name) {
			chosen = append(chosen, r)
		}
	}
	if len(chosen) == 0 {
		t.Fatalf("-rows %q matches none of %s", *rowNames, strings.Join(names, ", "))
	}
	return chosen
}

func (r row) checkTargets(t *testing.T, f figures) {
	t.Helper()
	if d := f.rescues.longest(); d.took > r.rescue {
		t.Errorf("%s: a rescue took %v s; the target is %v", r.name, d, r.rescue)
	}
	if r.mingled > 0 && (f.protected != r.mingled || f.blindAlerts > 0) {
		t.Errorf("%s: %d queues are protected, and Blind has fired %d times", r.name, f.protected, f.blindAlerts)
	}
	switch d := f.queueFull.longest(); {
	case d.gaveUp:
		t.Errorf("%s: QueueFull did not open within %v", r.name, d.took)
	case r.queueFull > 0 && d.took > r.queueFull:
		t.Errorf("%s: QueueFull opened after %v s; the target is %v", r.name, d, r.queueFull)
	}
}

// checkAsRelease allows further series, and one sample more or less at the edge of the counted time.
func (r row) checkAsRelease(t *testing.T, own, released figures) {
	t.Helper()
	for metric, n := range released.series {
		if own.series[metric] < n {
			t.Errorf("%s: %s has %d series, and %d in the release", r.name, metric, own.series[metric], n)
		}
	}
	if difference := own.samples - released.samples; difference < -1 || difference > 1 {
		t.Errorf("%s: %d samples in %v, and %d in the release", r.name, own.samples, countingTime, released.samples)
	}
}
