package console

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

// No URL may cause a server error.
func FuzzAddress(f *testing.F) {
	for _, seed := range [][2]string{
		{"/", "sort=-depth&page=2"}, {"/queue/A%2FB", ""}, {"/item/QM2/CHANNEL(X", "range=7d"}, {"/situation/%00", "q=%ff"}, {"/actions", "from=2026-13-01&format=csv"},
		{"/routing", "queue=%F0%9F%90%98&from=QM9"}, {"/api/v1/actions", "before=9999-12-31T23:59:59Z&limit=10000"}, {"/change/hold", "queue=*"}, {"/assets/../doc.go", ""},
	} {
		f.Add(seed[0], seed[1])
	}
	w := newFakeDaemon(f, testRules)
	w.queue("DCQ1", func(a *sample.Attributes) { a.IPPROCS = 0 }, "QM3")
	w.judge()
	f.Fuzz(func(t *testing.T, path, query string) {
		address, err := url.Parse("http://daemon/" + strings.TrimPrefix(path, "/"))
		if err != nil || address.Path == "/api/v1/events" {
			return
		}
		address.RawQuery = query
		for _, accept := range []string{"text/html", "application/json"} {
			r := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
			r.URL, r.RequestURI = address, address.RequestURI()
			r.Header.Set("Accept", accept)
			if code, text := w.do(t, r, "alice"); code >= http.StatusInternalServerError {
				t.Errorf("%s: %d %s", address, code, text)
			}
		}
	})
}
