package situations

import (
	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Limits of one rule-test file. 0x9999 stands for 9,999 values, so a short file can describe a huge test.
const (
	maxTestItems    = 5000 // of one test
	maxTestValues   = 5_000_000
	maxExpectations = 50_000
	maxTestWork     = 300_000_000 // see ruleTest.work
	splitTestsHelp  = "use fewer items or columns, or split the file"
)

// testTotals tracks the tests of one file against the limits. Its methods abort a file that
// exceeds a limit.
type testTotals struct{ values, expectations, work int }

// checkValues reports whether more values fit beside those of the earlier tests.
func (t *testTotals) checkValues(d *yamlfile.Document, at *yaml.Node, more int) bool {
	if t.values+more > maxTestValues {
		d.Abort(d.At(at), splitTestsHelp, "the series have more than %d values together", maxTestValues)
	}
	return !d.GaveUp()
}

func (t *testTotals) addExpectation(d *yamlfile.Document, at *yaml.Node) bool {
	t.expectations++
	if t.expectations > maxExpectations {
		d.Abort(d.At(at), "split the file", "there are more than %d expectations", maxExpectations)
	}
	return !d.GaveUp()
}

func (t *testTotals) addWork(d *yamlfile.Document, at *yaml.Node, work int) {
	t.work += work
	if t.work > maxTestWork {
		d.Abort(yamlfile.StartOf(at), splitTestsHelp, "the tests have too many samples for their items and rules")
	}
}

// work estimates the time that a test takes, in units of about 0.1 µs.
func (t *ruleTest) work(situations int) int {
	samples := t.columns + len(t.cronTimes)
	for _, every := range t.intervals {
		if every < t.columnInterval {
			samples += t.columns * int(min(t.columnInterval/every, maxTestSamples))
		}
	}
	items, instances := len(t.items), map[string]int{}
	perSample := items*(50+situations+items/5) + len(t.expectations)/20
	for i := range t.items {
		instances[t.items[i].queue]++
		perSample += 10 * instances[t.items[i].queue] // each row lists the other instances of its queue
	}
	return min(samples, maxTestWork)*perSample + len(t.expectations)*items*(1+situations/10)
}

// checkLength rejects a test whose columns are so far apart that it would take too many samples.
func (l *testLoader) checkLength(t *ruleTest, n *yaml.Node) {
	if len(t.intervals) == 0 || t.columns == 0 {
		return
	}
	if every := t.intervals[0]; int64(t.columnInterval/every) > maxTestSamples/int64(t.columns) {
		l.Fail(yamlfile.StartOf(n), "too-long", "leave out sample: a column is then one sample of the rules",
			"the rules sample every %s, which makes more than %d samples in this test", yamlfile.FormatDuration(every), maxTestSamples)
	}
}
