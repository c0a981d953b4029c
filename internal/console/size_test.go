package console

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/situations/sample"
)

// maxPageBytes limits the size of a page, so that it loads quickly on a mobile connection.
const maxPageBytes = 150 << 10

// largeDaemon returns a daemon with 1,000 queues and 6,000 items. open is the number of queues without a reader.
func largeDaemon(t testing.TB, open int) *fakeDaemon {
	t.Helper()
	var rules strings.Builder
	rules.WriteString("version: 3\ndefaults: {sample: 30s, for: 1 sample}\nsituations:\n")
	for i := range 6 {
		fmt.Fprintf(&rules, "  - name: Situation%d\n    watch: {queue: \"*\"}\n    formula: IPPROCS == 0\n    alert: {severity: warning, summary: x}\n", i)
	}
	w := newFakeDaemon(t, rules.String())
	for i := range 1000 {
		w.queue(fmt.Sprintf("DEPARTMENT.APPLICATION.QUEUE.NUMBER.%04d", i), func(a *sample.Attributes) {
			a.CURDEPTH = i
			if i < open {
				a.IPPROCS = 0
			}
		}, "QM3")
	}
	w.judge()
	return w
}

// Pages stay small, however many items there are and however many need an operator.
func TestPages_StaySmall(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	most := 0
	for _, open := range []int{0, 5, 1000} {
		w := largeDaemon(t, open)
		if open == 1000 { // each item has its own guard, so no rows are merged
			for i := range w.facts.Runner.Items {
				it := &w.facts.Runner.Items[i]
				w.blockAction(it.Key.Situation, it.Key.Queue, "put DISABLED", decide.Code(fmt.Sprint("guard ", i)), "no other instance of this queue could be chosen")
			}
		}
		for _, path := range []string{"/", "/?state=normal", "/?state=need-you", "/queues", "/queues?page=4", "/?q=number", "/queues?q=number", "/situations", "/situation/Situation0", "/situation/Situation0?page=2"} {
			code, text := w.get(t, path)
			most = max(most, len(text))
			if code != http.StatusOK || len(text) > maxPageBytes {
				t.Errorf("%s with %d open queues: %d, %d bytes, want at most %d", path, open, code, len(text), maxPageBytes)
			}
		}
	}
	t.Logf("the longest page has %d bytes", most)
}

// BenchmarkOverview_6000Items measures the first request after a sample, which has to judge all facts again.
func BenchmarkOverview_6000Items(b *testing.B) {
	w := largeDaemon(b, 40)
	for b.Loop() {
		if code, _ := w.get(b, "/"); code != http.StatusOK {
			b.Fatal(code)
		}
	}
}

// At most maxRenders pages are rendered at a time.
func TestPages_ConcurrentRendersAreLimited(t *testing.T) {
	t.Parallel()
	w := largeDaemon(t, 1)
	synctest.Test(t, func(t *testing.T) {
		c := New(w, w, "", hclog.NewNullLogger())
		handler := c.Layer(http.NewServeMux(), func(*http.Request) (string, bool) { return "", false })
		for range maxRenders - 1 {
			c.acquireRenderSlot()
		}
		releaseLast := c.acquireRenderSlot()
		var code atomic.Int64
		var page sync.WaitGroup
		page.Go(func() {
			r := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
			r.Header.Set("Accept", "text/html")
			rec := httptest.NewRecorder()
			handler.ServeHTTP(rec, r)
			code.Store(int64(rec.Code))
		})
		synctest.Wait()
		if code.Load() != 0 {
			t.Error("a page was rendered although all slots are taken")
		}
		releaseLast()
		page.Wait()
		if code.Load() != http.StatusOK || len(c.renderSlots) != maxRenders-1 {
			t.Errorf("status %d, and %d slots are taken", code.Load(), len(c.renderSlots))
		}
	})
}
