package accept

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
)

// Result is the outcome of a step.
type Result string

// The results of a Step.
const (
	Passed  Result = "passed"
	Failed  Result = "failed"
	Skipped Result = "skipped" // the connect mode or the command line does not allow the step
)

// Step is one check of the test.
type Step struct {
	Name    string  `json:"name"`
	Result  Result  `json:"result"`
	Text    string  `json:"text"` // the observation, or the reason for the failure
	Seconds float64 `json:"seconds"`
	// Measured has the figures of a step that measures, by name.
	Measured map[string]float64 `json:"measured,omitempty"`
}

// String returns the step on one line.
func (s Step) String() string {
	return strings.ReplaceAll(fmt.Sprintf("%s: %s: %s", s.Result, s.Name, s.Text), "\n", " ")
}

// Report has the results for one queue manager.
type Report struct {
	Release string `json:"release"` // of situationd
	QMgr    string `json:"qmgr"`
	Connect string `json:"connect"`
	// Details describes the connection without revealing names: binding, TLS, processor architecture.
	Details  []string  `json:"details,omitempty"`
	Platform string    `json:"platform"`
	Version  string    `json:"version"` // of the queue manager
	Time     time.Time `json:"time"`
	Steps    []Step    `json:"steps"`
}

// Count returns the number of steps with a given result.
func (r *Report) Count(result Result) int {
	n := 0
	for i := range r.Steps {
		if r.Steps[i].Result == result {
			n++
		}
	}
	return n
}

// Passed reports whether no step failed, and some passed.
func (r *Report) Passed() bool { return r.Count(Failed) == 0 && r.Count(Passed) > 0 }

// Moved reports whether messages were moved in the test.
func (r *Report) Moved() bool {
	return slices.ContainsFunc(r.Steps, func(s Step) bool { return s.Name == movingStep && s.Result == Passed })
}

// Details returns the properties of a connection that can affect the test's result.
func Details(q *config.QueueManager) []string {
	var list []string
	isMQIClient := q.Connect == config.MQI && q.MQI.Binding == "client"
	isRunMQSCClient := q.Connect == config.RunMQSC && slices.Contains(q.RunMQSC.Command, "-c")
	for _, d := range []struct {
		name    string
		applies bool
	}{
		{"local binding", q.Connect == config.MQI && q.MQI.Binding != "client"},
		{"client", isMQIClient || isRunMQSCClient},
		{"channel table", q.MQI.CCDT != "" && !strings.Contains(q.MQI.CCDT, "://")},
		{"channel table from a URL", strings.Contains(q.MQI.CCDT, "://")},
		{"TLS", q.MQI.KeyRepository != "" || strings.HasPrefix(q.MQWeb.URL, "https:")},
		{"gateway", q.MQWeb.Gateway != ""},
		{"repository", q.Repository != ""},
	} {
		if d.applies {
			list = append(list, d.name)
		}
	}
	return append(list, runtime.GOARCH)
}

// Summary returns the report in one line.
func (r *Report) Summary() string {
	return fmt.Sprintf("%s on %s: %d passed, %d failed, %d skipped, with situationd %s, %s %s, connect: %s",
		r.QMgr, r.Time.UTC().Format(time.DateOnly), r.Count(Passed), r.Count(Failed), r.Count(Skipped), r.Release, r.Platform, r.Version, strings.Join(append([]string{r.Connect}, r.Details...), ", "))
}

// Text returns the report for people.
func (r *Report) Text() string {
	var b strings.Builder
	for _, s := range r.Steps {
		fmt.Fprintln(&b, s)
	}
	fmt.Fprintln(&b, r.Summary())
	return b.String()
}

const stamp = "20060102T150405Z"

// Write stores the report in a folder, as text and as JSON, and returns the path of the JSON.
func (r *Report) Write(folder string) (string, error) {
	if err := os.MkdirAll(folder, 0o750); err != nil {
		return "", fmt.Errorf("write the report: %w", err)
	}
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return "", fmt.Errorf("write the report: %w", err)
	}
	name := filepath.Join(folder, r.Time.UTC().Format(stamp))
	for ext, text := range map[string]string{".json": string(data) + "\n", ".txt": r.Text()} {
		if err := os.WriteFile(name+ext, []byte(text), 0o640); err != nil {
			return "", fmt.Errorf("write the report: %w", err)
		}
	}
	return name + ".json", nil
}

// Last returns the newest report for the same queue manager and connect mode, and its path. It returns nil if
// there is none, or if a newer report cannot be read.
func Last(data string, q *config.QueueManager) (*Report, string) {
	folder, err := datadir.AcceptDir(data, q.Name)
	if err != nil {
		return nil, ""
	}
	entries, _ := os.ReadDir(folder)             // without the folder there is no report
	for _, e := range slices.Backward(entries) { // the file names are timestamps
		if filepath.Ext(e.Name()) != ".json" {
			continue
		}
		path := filepath.Join(folder, e.Name())
		var r Report
		if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &r) != nil {
			return nil, "" // do not fall back to an older report, which this one may contradict
		}
		if r.Connect == string(q.Connect) {
			return &r, path
		}
	}
	return nil, ""
}

// Unproven returns the platform's name if the test has not passed on it with this connect mode, so that the
// daemon must not change anything there. Otherwise it returns "".
func Unproven(data string, q *config.QueueManager, platform string) string {
	return UnprovenBy(func() *Report { report, _ := Last(data, q); return report }, platform)
}

// UnprovenBy is like Unproven, but gets the newest report from last.
func UnprovenBy(last func() *Report, platform string) string {
	name := ibmmq.Unproven(platform)
	if name == "" {
		return ""
	}
	if report := last(); report != nil && report.Passed() && report.Platform == platform {
		return ""
	}
	return name
}
