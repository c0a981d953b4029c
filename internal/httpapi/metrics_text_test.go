package httpapi

import (
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/e2e/testseed"
)

// Prometheus's parser reads back every label, help text and value exactly as it was written.
func TestFamily_ReadBackByPrometheus(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		text := rapid.OneOf(rapid.String(), rapid.StringOf(rapid.SampledFrom([]rune{'\\', '"', '\n', 'a', '{', ',', 'é'})))
		f := Family{Name: "situationd_test", Help: "(" + text.Draw(t, "help") + ")", Kind: rapid.SampledFrom([]Kind{Gauge, Counter, Untyped}).Draw(t, "kind"), Labels: []string{"zone", "area"}}
		for i := range rapid.IntRange(1, 5).Draw(t, "points") {
			f.Add(rapid.Float64().Draw(t, "value"), text.Draw(t, "label"), fmt.Sprint(i))
		}
		page := fetchMetrics(t, NewMetrics(func() []Family { return []Family{f, {Name: "situationd_none"}} }), "")
		parser := expfmt.NewTextParser(model.LegacyValidation)
		families, err := parser.TextToMetricFamilies(strings.NewReader(page))
		if err != nil {
			t.Fatalf("%v\n%s", err, page[:min(len(page), 500)])
		}
		got := families["situationd_test"]
		if got == nil || got.GetHelp() != strings.ToValidUTF8(f.Help, "\uFFFD") || len(got.Metric) != len(f.Points) || families["situationd_none"] != nil {
			t.Fatalf("read back: %v", got)
		}
		for i, m := range got.Metric {
			value := m.GetGauge().GetValue() + m.GetCounter().GetValue() + m.GetUntyped().GetValue()
			want := strings.ToValidUTF8(f.Points[i].Labels[0], "\uFFFD")
			if value != f.Points[i].Value || m.Label[0].GetValue() != fmt.Sprint(i) || m.Label[1].GetValue() != want {
				t.Fatalf("%+v was read back as %v", f.Points[i], m)
			}
		}
	})
}

func fetchMetrics(t interface{ Fatal(...any) }, handler http.Handler, encoding string) string {
	answer := httptest.NewRecorder()
	req := httptest.NewRequest(http.MethodGet, "/metrics", http.NoBody)
	req.Header.Set("Accept-Encoding", encoding)
	handler.ServeHTTP(answer, req)
	var body io.Reader = answer.Body
	if answer.Header().Get("Content-Encoding") == "gzip" {
		packed, err := gzip.NewReader(body)
		if err != nil {
			t.Fatal(err)
		}
		body = packed
	}
	page, err := io.ReadAll(body)
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

// The page is complete, with the process's own metrics, whichever encoding the scraper accepts.
func TestMetrics_Compressed(t *testing.T) {
	t.Parallel()
	handler := NewMetrics(func() []Family { return nil })
	for _, encoding := range []string{"", "gzip", "deflate, gzip;q=0.5", "gzip;q=0"} {
		if page := fetchMetrics(t, handler, encoding); !strings.Contains(page, "\ngo_goroutines ") || !strings.HasSuffix(page, "\n") {
			t.Errorf("%q: %.200s", encoding, page)
		}
	}
}

// BenchmarkMetrics_Queues is a scrape with 100,000 queues, each with one situation.
func BenchmarkMetrics_Queues(b *testing.B) {
	const queues = 100_000
	m := &QMgrMetrics{Name: "QM1", Connected: true}
	s := apitype.Status{QMgr: "QM1"}
	for i := range queues {
		name := fmt.Sprintf("APP.QUEUE.%06d", i)
		m.Queues = append(m.Queues, QueueMetrics{Queue: name, Description: "orders", MaxDepth: 5000, HasOldest: true})
		s.Items = append(s.Items, apitype.Item{Situation: "Deep", QMgr: "QM1", Queue: name, State: "inactive", Verdict: "false"})
	}
	handler := NewMetrics(func() []Family { return append(m.Families(), OwnFamilies(s, Counts{})...) })
	for b.Loop() {
		fetchMetrics(b, handler, "")
	}
}
