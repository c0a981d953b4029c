package console

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"mime"
	"net/http"
	"net/url"
	"path"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

//go:embed assets
var assetFiles embed.FS

// Console serves the views, and passes all other requests on.
type Console struct {
	// ExternalURL is the address of the console for browsers, or nil. It must be set before the first request.
	ExternalURL *url.URL

	snapshots    snapshotCache
	answers      answerCache
	results      answerCache // of the forms
	rounds       *estate.Rounds
	source       Source
	operations   Operations
	logger       hclog.Logger
	broadcaster  broadcaster
	renderSlots  chan struct{}
	reportSlots  chan struct{}
	lastReport   atomic.Pointer[siteReport]
	file         string // the history's file; "" if it is not stored
	historyPtr   atomic.Pointer[History]
	extraSamples chan *sample.Observation // the samples that Run has not recorded yet
}

// New returns a Console that stores its history in file. If file is "", the history is not stored.
func New(source Source, operations Operations, file string, logger hclog.Logger) *Console {
	c := &Console{source: source, operations: operations, snapshots: snapshotCache{source: source}, file: file, logger: logger, renderSlots: make(chan struct{}, maxRenders)}
	c.rounds = estate.NewRounds(source.Members, memberOptions)
	c.results.ttl = resultTTL
	c.reportSlots = make(chan struct{}, maxReports)
	c.extraSamples = make(chan *sample.Observation, maxExtraSamples)
	c.historyPtr.Store(newHistory())
	return c
}

func (c *Console) history() *History { return c.historyPtr.Load() }

// site is the console on one listener.
type site struct {
	*Console
	caller httpapi.Caller
	next   *http.ServeMux
	views  *http.ServeMux
}

// Layer wraps the routes of the API with the views.
func (c *Console) Layer(next *http.ServeMux, caller httpapi.Caller) http.Handler {
	mux := http.NewServeMux()
	s := &site{Console: c, caller: caller, next: next, views: mux}
	mux.HandleFunc("GET /{$}", s.serveRoot)
	mux.HandleFunc("GET /api/v1/overview", s.asJSON(overviewView))
	mux.HandleFunc("GET /api/v1/attention", s.siteAttention)
	mux.HandleFunc("GET /api/v1/instances", s.instances)
	mux.HandleFunc("GET /api/v1/symptoms", s.symptoms)
	mux.HandleFunc("GET /queues", s.page(queuesView))
	mux.HandleFunc("GET /api/v1/queues", s.asJSON(queuesView))
	mux.HandleFunc("GET /situations", s.page(situationsView))
	mux.HandleFunc("GET /queue/{queue}", s.page(queueView))
	mux.HandleFunc("GET /api/v1/queues/{queue}", s.asJSON(queueView))
	mux.HandleFunc("GET /routing", s.page(routingView))
	mux.HandleFunc("GET /api/v1/routing", s.asJSON(routingView))
	mux.HandleFunc("GET /cluster", s.page(clusterView))
	mux.HandleFunc("GET /api/v1/cluster", s.asJSON(clusterView))
	mux.HandleFunc("GET /item/{qmgr}/{item}", s.page(itemView))
	mux.HandleFunc("GET /api/v1/items/{qmgr}/{item}", s.asJSON(itemView))
	mux.HandleFunc("GET /situation/{name}", s.page(situationView))
	mux.HandleFunc("GET /api/v1/situations/{name}", s.asJSON(situationView))
	mux.HandleFunc("GET /api/v1/events", s.events)
	mux.HandleFunc("GET /api/v1/openapi.json", s.openapiDocument)
	mux.HandleFunc("GET /change/{change}", s.changePage)
	mux.HandleFunc("POST /change/{change}", s.changePage)
	mux.HandleFunc("GET /actions", s.actionsPage)
	mux.HandleFunc("GET /api/v1/actions", s.actionsAPI)
	mux.HandleFunc("GET /report", s.reportPage)
	mux.HandleFunc("GET /api/v1/report", s.reportAPI)
	mux.HandleFunc("GET /assets/{file}", s.asset)
	mux.HandleFunc("/", s.serveOther)
	return mux
}

// view describes one view: its template, its parameters, and the function that builds its data.
type view struct {
	name     string // the template's name
	nav      string
	params   map[string]param
	defaults query
	// pageDefaults are default parameters for the HTML page only, not for the JSON route.
	pageDefaults map[string]string
	queriesLive  bool // the view queries the queue manager or peers, which may be slow
	document     func(s *site, r *http.Request, snap *snapshot, q *query) (doc hasHead, title string, err error)
}

// The overview and the tab Situations show parts of one document.
var (
	overviewView   = overviewPart("overview", "", nil)
	situationsView = overviewPart("situations", "Situations, ", map[string]string{"all": "situations"})
)

func overviewPart(name, titlePrefix string, pageDefaults map[string]string) *view {
	return &view{
		name: name, nav: name, params: overviewParams, defaults: query{sort: "-messages", page: 1}, pageDefaults: pageDefaults, queriesLive: true,
		document: func(s *site, _ *http.Request, snap *snapshot, q *query) (hasHead, string, error) {
			whole := s.judgeSite(snap, q.localOnly, sitePatience)
			defer s.acquireRenderSlot()()
			recent, err := s.latestActions(snap, "", recentActionRows)
			if err != nil {
				return nil, "", err
			}
			o := snap.overview(q, recent, whole)
			title := titlePrefix + "situationd " + snap.QMgr
			if n := o.Verdict().NeedYou; n > 0 {
				title = "(" + wording.Number(n) + ") " + title
			}
			return o, title, nil
		},
	}
}

// serveRoot serves the overview to a browser, and the list of routes to other clients.
func (s *site) serveRoot(w http.ResponseWriter, r *http.Request) {
	if !wantsPage(r) {
		s.next.ServeHTTP(w, r)
		return
	}
	s.page(overviewView)(w, r)
}

// wantsPage reports whether the client is a browser.
func wantsPage(r *http.Request) bool { return strings.Contains(r.Header.Get("Accept"), "text/html") }

func (s *site) asJSON(v *view) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		doc, _, _, err := s.build(v, r)
		if err != nil {
			s.failJSON(w, err)
			return
		}
		s.json(w, http.StatusOK, doc)
	}
}

func (s *site) build(v *view, r *http.Request) (doc hasHead, title string, q *query, err error) {
	checked := v.defaults
	q = &checked
	q.user.Name, q.user.Operator = s.caller(r)
	if err := readQuery(r.URL.Query(), v.params, q); err != nil {
		return nil, "", nil, err
	}
	if !v.queriesLive {
		defer s.acquireRenderSlot()()
	}
	doc, title, err = v.document(s, r, s.snapshots.current(), q)
	return doc, title, q, err
}

// maxRenders limits the pages that are built at the same time. Each takes a few milliseconds of CPU,
// so hundreds at once would delay a sample.
const maxRenders = 2

// acquireRenderSlot waits until a page may be built, and returns the function that releases the slot.
func (c *Console) acquireRenderSlot() func() {
	c.renderSlots <- struct{}{}
	return func() { <-c.renderSlots }
}

func (s *site) page(v *view) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		r = withDefaults(r, v.pageDefaults)
		doc, title, q, err := s.build(v, r)
		if err != nil {
			s.failPage(w, r, err)
			return
		}
		s.render(w, r, http.StatusOK, v.name, &page{
			Head: doc.header(), Doc: doc, View: v.nav, Title: title, Query: q, JSON: jsonPath(r),
		})
	}
}

// withDefaults returns a request that also has the given parameters, unless it sets them itself.
func withDefaults(r *http.Request, defaults map[string]string) *http.Request {
	values := r.URL.Query()
	for name, value := range defaults {
		if values.Get(name) == "" {
			values.Set(name, value)
			r = r.Clone(r.Context())
			r.URL.RawQuery = values.Encode()
		}
	}
	return r
}

// hasHead is implemented by the document of every view, through its embedded Head.
type hasHead interface{ header() Head }

func (h Head) header() Head { return h }

// jsonPath returns the address of a page's data as JSON.
func jsonPath(r *http.Request) string {
	to := "api/v1" + r.URL.EscapedPath()
	switch view, rest, _ := strings.Cut(r.URL.EscapedPath()[1:], "/"); view {
	case "", "situations":
		to = "api/v1/overview"
	case "report":
		return "report?format=json&" + r.URL.RawQuery
	case "item", "queue", "situation":
		to = "api/v1/" + view + "s/" + rest
	}
	if r.URL.RawQuery != "" {
		to += "?" + r.URL.RawQuery
	}
	return to
}

// rootPath returns the relative path from a page to the console's root. It also works behind a proxy
// with a path prefix.
func rootPath(r *http.Request) string {
	return strings.Repeat("../", strings.Count(strings.TrimPrefix(r.URL.EscapedPath(), "/"), "/"))
}

// contentSecurityPolicy is the Content-Security-Policy. It allows only the console's own files.
const contentSecurityPolicy = "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

func (s *site) render(w http.ResponseWriter, r *http.Request, code int, name string, p *page) {
	p.Root, p.snap = rootPath(r), s.snapshots.current()
	var b bytes.Buffer
	release := s.acquireRenderSlot()
	err := templates()[name].ExecuteTemplate(&b, "frame", p)
	release()
	if err != nil {
		s.logger.Error("cannot render a page of the console", "page", name, "error", err)
		http.Error(w, "This page cannot be shown; the daemon's log has the reason.", http.StatusInternalServerError)
		return
	}
	h := w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", contentSecurityPolicy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "same-origin")
	h.Set("Cache-Control", "no-store")
	w.WriteHeader(code)
	if _, err := w.Write(withLocalTimes(b.Bytes(), p.Now)); err != nil {
		s.logger.Debug("cannot write the HTTP response", "error", err)
	}
}

func (s *site) json(w http.ResponseWriter, code int, value any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(code)
	if err := httpapi.Encode(w, value); err != nil {
		s.logger.Debug("cannot write the HTTP response", "error", err)
	}
}

// httpStatusOf returns the HTTP status for an error.
func httpStatusOf(err error) int {
	var bad *badQuery
	switch {
	case errors.As(err, &bad), errors.Is(err, apitype.ErrBadRequest):
		return http.StatusBadRequest
	case errors.Is(err, apitype.ErrNotFound):
		return http.StatusNotFound
	case errors.Is(err, apitype.ErrRefused):
		return http.StatusForbidden
	case errors.Is(err, apitype.ErrBusy):
		return http.StatusConflict
	case errors.Is(err, apitype.ErrUnavailable):
		return http.StatusServiceUnavailable
	}
	return http.StatusInternalServerError
}

// fail writes an error as JSON for API routes, and as a page for all others.
func (s *site) fail(w http.ResponseWriter, r *http.Request, err error) {
	if strings.HasPrefix(r.URL.Path, "/api/") {
		s.failJSON(w, err)
		return
	}
	s.failPage(w, r, err)
}

func (s *site) failJSON(w http.ResponseWriter, err error) {
	s.json(w, httpStatusOf(err), map[string]string{"error": apitype.Text(err)})
}

func notFound(format string, args ...any) error {
	return fmt.Errorf("%w: %s", apitype.ErrNotFound, fmt.Sprintf(format, args...))
}

// errorPage is the document of the error page.
type errorPage struct {
	Head
	Text      string
	Elsewhere *elsewhereError // set if other members have the queue
}

func (s *site) failPage(w http.ResponseWriter, r *http.Request, err error) {
	q := &query{}
	q.user.Name, q.user.Operator = s.caller(r)
	doc := errorPage{Head: s.snapshots.current().head(q.user), Text: apitype.Text(err)}
	doc.Elsewhere, _ = errors.AsType[*elsewhereError](err)
	s.render(w, r, httpStatusOf(err), "trouble", &page{Head: doc.Head, Doc: doc, Title: "situationd " + doc.QMgr, Query: q, JSON: "api/v1/overview"})
}

// serveOther passes requests that match no view to the API. A browser that requests an unknown path gets an
// error page with navigation.
func (s *site) serveOther(w http.ResponseWriter, r *http.Request) {
	_, pattern := s.next.Handler(r)
	if _, view := s.views.Handler(&http.Request{Method: http.MethodGet, URL: r.URL}); pattern == "" && strings.HasPrefix(view, "GET /api/") {
		w.Header().Set("Allow", "GET, HEAD")
		http.Error(w, "", http.StatusMethodNotAllowed)
		return
	}
	if pattern == "" && wantsPage(r) && (r.Method == http.MethodGet || r.Method == http.MethodHead) {
		s.failPage(w, r, notFound("there is no page %s", r.URL.Path))
		return
	}
	s.next.ServeHTTP(w, r)
}

func (s *site) asset(w http.ResponseWriter, r *http.Request) {
	name := path.Join("assets", r.PathValue("file"))
	text, err := fs.ReadFile(assetFiles, name)
	if err != nil {
		s.failPage(w, r, notFound("there is no file %s", r.URL.Path))
		return
	}
	w.Header().Set("Content-Type", mime.TypeByExtension(path.Ext(name)))
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-cache")
	w.Header().Set("ETag", fmt.Sprintf(`"%x"`, sha256.Sum256(text)))
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(text))
}
