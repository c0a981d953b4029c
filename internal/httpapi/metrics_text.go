package httpapi

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/common/expfmt"
)

// Kind is a metric's type.
type Kind byte

// The kinds of metrics. Untyped is for IBM's counters, whose names lack the suffix _total.
const (
	Gauge Kind = iota
	Counter
	Untyped
)

// Family is one metric with all its known points.
type Family struct {
	Name   string
	Help   string
	Kind   Kind
	Labels []string
	Points []Point
}

// Point is one value. Its Labels are in the same order as those of the Family.
type Point struct {
	Labels []string
	Value  float64
}

// Add appends a value. The labels must be in the same order as those of the Family.
func (f *Family) Add(value float64, labels ...string) {
	f.Points = append(f.Points, Point{Labels: labels, Value: value})
}

// maxScrapes limits concurrent scrapes.
const maxScrapes = 4

// metrics serves /metrics: first the result of families, then the metrics of the process and the Go
// runtime. It writes the points itself. Prometheus's registry copies, sorts and checks every point,
// which is too slow for a scrape with 100,000 queues.
type metrics struct {
	families func() []Family
	process  *prometheus.Registry
	running  chan struct{}
}

// NewMetrics returns the handler of /metrics.
func NewMetrics(families func() []Family) http.Handler {
	m := &metrics{families: families, process: prometheus.NewRegistry(), running: make(chan struct{}, maxScrapes)}
	m.process.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

func (m *metrics) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case m.running <- struct{}{}:
		defer func() { <-m.running }()
	default:
		http.Error(w, fmt.Sprintf("the daemon is busy with %d other scrapes; try again", maxScrapes), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", string(expfmt.NewFormat(expfmt.TypeTextPlain)))
	if !acceptsGzip(r) {
		_ = m.write(w) // an error means that the client is gone
		return
	}
	w.Header().Set("Content-Encoding", "gzip")
	packed, err := gzip.NewWriterLevel(w, gzip.BestSpeed)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_ = errors.Join(m.write(packed), packed.Close())
}

func (m *metrics) write(w io.Writer) error {
	page := bufio.NewWriterSize(w, 64<<10)
	for _, f := range m.families() {
		if err := f.write(page); err != nil {
			return err
		}
	}
	process, err := m.process.Gather()
	if err != nil {
		fmt.Fprintf(page, "# %s\n", strings.ReplaceAll(err.Error(), "\n", " "))
	}
	for _, f := range process {
		if _, err := expfmt.MetricFamilyToText(page, f); err != nil {
			return err
		}
	}
	return page.Flush()
}

func acceptsGzip(r *http.Request) bool {
	for part := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
		name, quality, _ := strings.Cut(strings.TrimSpace(part), ";")
		if name == "gzip" && strings.ReplaceAll(quality, " ", "") != "q=0" {
			return true
		}
	}
	return false
}

var (
	escapeHelp  = strings.NewReplacer(`\`, `\\`, "\n", `\n`)
	escapeLabel = strings.NewReplacer(`\`, `\\`, "\n", `\n`, `"`, `\"`)
)

// write writes a family in the text format, unless it has no points. Labels are sorted by name, as
// Prometheus's client does.
func (f *Family) write(w io.Writer) error {
	if len(f.Points) == 0 {
		return nil
	}
	kind := map[Kind]string{Gauge: "gauge", Counter: "counter", Untyped: "untyped"}[f.Kind]
	line := fmt.Appendf(nil, "# HELP %s %s\n# TYPE %s %s\n", f.Name, escapeHelp.Replace(f.Help), f.Name, kind)
	order := make([]int, len(f.Labels))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return strings.Compare(f.Labels[a], f.Labels[b]) })
	for i := range f.Points {
		p := &f.Points[i]
		line = append(line, f.Name...)
		separator := byte('{')
		for _, j := range order {
			line = append(line, separator)
			line = append(line, f.Labels[j]...)
			line = append(line, `="`...)
			line = append(line, label(p.Labels[j])...)
			line = append(line, '"')
			separator = ','
		}
		if separator == ',' {
			line = append(line, '}')
		}
		line = append(line, ' ')
		line = strconv.AppendFloat(line, p.Value, 'g', -1, 64)
		line = append(line, '\n')
		if _, err := w.Write(line); err != nil {
			return err
		}
		line = line[:0]
	}
	return nil
}

// label escapes a label value. Most values need no change, so it checks first.
func label(value string) string {
	if !utf8.ValidString(value) {
		value = strings.ToValidUTF8(value, "\uFFFD")
	}
	if strings.ContainsAny(value, "\\\n\"") {
		value = escapeLabel.Replace(value)
	}
	return value
}
