package notify

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/prometheus/common/config"
)

// replies answers each request with its next status, without a network. 0 is a lost connection, and a negative
// status has a truncated body.
type replies []int

// invalidAlert stands for the 400 of an Alertmanager, which is JSON.
const invalidAlert = 1400

func (r *replies) RoundTrip(req *http.Request) (*http.Response, error) {
	status, body := (*r)[0], io.Reader(strings.NewReader("the server's text"))
	*r = (*r)[1:]
	if status == 0 {
		return nil, io.ErrClosedPipe
	}
	if status < 0 {
		status, body = -status, iotest.ErrReader(io.ErrUnexpectedEOF)
	}
	header := http.Header{"Location": {"http://127.0.0.1/elsewhere"}}
	if status == invalidAlert {
		status = http.StatusBadRequest
		header.Set("Content-Type", "application/json; charset=utf-8")
	}
	return &http.Response{StatusCode: status, Status: http.StatusText(status), Header: header, Body: io.NopCloser(body), Request: req}, nil
}

// Each alert of a batch is sent, rejected or left for the next attempt.
func TestSend_PostFails_NoAlertIsLost(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		replies        replies
		left, err      string
		sent, rejected uint64
	}{
		{replies{0}, "abcd", "closed pipe", 0, 0},
		{replies{401}, "abcd", "the server's text", 0, 0},
		{replies{-429}, "abcd", "unexpected EOF", 0, 0},
		{replies{400, 400, 400, 400, 400}, "abcd", "the server's text", 0, 0},
		{replies{403, 200, 403, 200, 200}, "b", "the server's text", 3, 0},
		{replies{500, 500, 200, 0}, "cda", "closed pipe", 1, 0},
		{replies{422, 200, 422, 200, 200}, "", "the server's text", 3, 1},
		{replies{413, 413, 413, 200, 200}, "", "the server's text", 3, 1},
		{replies{413, 400, 400, 200, 200}, "a", "the server's text", 3, 0},
		{replies{302}, "abcd", "from https to http", 0, 0},
		{replies{-200}, "", "", 4, 0},
		{replies{413, 0}, "abcd", "closed pipe", 0, 0},
		{replies{413, 200, 0}, "cd", "closed pipe", 2, 0},
		{replies{invalidAlert, 200, invalidAlert, 0}, "cd", "closed pipe", 1, 1},
	} {
		s, next := senderTo(t, "https://127.0.0.1", config.DefaultHTTPClientConfig), c.replies
		s.client.Transport = &next
		left := ""
		for _, a := range s.send(t.Context(), batchOf("a", "b", "c", "d")) {
			left += a.id
		}
		st := s.snapshot()
		if left != c.left || st.Sent != c.sent || st.Rejected != c.rejected || (st.Errors > 0) != (left != "") || !strings.Contains(st.Err, c.err) {
			t.Errorf("%v: %q is left, %+v", c.replies, left, st)
		}
	}
}

// firewall answers with an error to each post that contains an alert named Bad, and passes the others on.
type firewall struct {
	next      http.RoundTripper
	mediaType string
	posts     atomic.Int64
}

func (f *firewall) RoundTrip(req *http.Request) (*http.Response, error) {
	f.posts.Add(1)
	body, err := io.ReadAll(req.Body)
	if err == nil && bytes.Contains(body, []byte(`"Bad`)) {
		header := http.Header{"Content-Type": {f.mediaType}}
		return &http.Response{StatusCode: http.StatusBadRequest, Status: "400", Header: header, Body: http.NoBody}, nil
	}
	req.Body = io.NopCloser(bytes.NewReader(body))
	return f.next.RoundTrip(req)
}

func TestFailingAlerts_BlockNoOthers_AndShowInTheStats(t *testing.T) {
	t.Parallel()
	for _, mediaType := range []string{"text/html", "application/json"} {
		synctest.Test(t, func(t *testing.T) {
			manager, source := &fakeAlertmanager{}, &fakeSource{}
			wall := &firewall{next: manager, mediaType: mediaType}
			var open []Alert
			for i := range maxBatchSize + 50 {
				open = append(open, alertNamed(fmt.Sprint("Bad", i), time.Now()))
			}
			source.set(open...)
			n, stop := startNotifier(t, Options{Source: source, Managers: []Alertmanager{{URL: "http://am", Client: &http.Client{Transport: wall}}}})
			defer stop()
			time.Sleep(30*time.Minute + 5*time.Second)
			if mediaType == "text/html" && wall.posts.Load() > 30*4*(maxFailedPosts+1) {
				t.Errorf("%d posts in half an hour", wall.posts.Load())
			}
			source.set(append(open, alertNamed("Good", time.Now()))...)
			n.Kick()
			time.Sleep(minRetryWait)
			synctest.Wait()
			if st := n.Stats()[0]; manager.last("Good") == nil || time.Since(st.FailingSince) < 30*time.Minute || st.Refused != "Bad0" {
				t.Errorf("%s: the good alert is %v, and the stats are %+v", mediaType, manager.last("Good"), st)
			}
			source.set()
			n.Kick()
			time.Sleep(time.Hour)
			if st := n.Stats()[0]; !st.FailingSince.IsZero() {
				t.Errorf("%s: after all alerts have ended, the stats are %+v", mediaType, st)
			}
		})
	}
}

func TestRedirect_ToAnotherHost_FailsAndNamesIt(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusFound, http.StatusTemporaryRedirect} {
		login := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("the other host has got the request") })
		proxy := serve(t, http.RedirectHandler(strings.Replace(login, "127.0.0.1", "localhost", 1), status).ServeHTTP)
		s := senderTo(t, proxy, config.DefaultHTTPClientConfig)
		if left := s.send(t.Context(), batchOf("a")); len(left) != 1 || !strings.Contains(s.snapshot().Err, "another host, localhost") {
			t.Errorf("%d: %d alerts are left, %+v", status, len(left), s.snapshot())
		}
	}
}

func TestWebhook_PostFails_IsAnError(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]string{
		0: "closed pipe", 500: "Internal Server Error: the server's text", -500: "Internal Server Error", 302: "Found to http://127.0.0.1/***",
	} {
		configured, err := NewWebhooksFor(nil)
		must(t, err)
		for _, w := range []*Webhooks{NewWebhooks(), configured} {
			w.client.Transport = &replies{status, 200}
			if err := w.Post(t.Context(), "http://127.0.0.1/hook", "id", nil); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("status %d: %v, want %q", status, err, want)
			}
		}
	}
	if err := NewWebhooks().Post(t.Context(), "://", "id", nil); err == nil {
		t.Error("a post without an address succeeds")
	}
}

// brokenStore can neither load nor save.
type brokenStore struct{}

var errDisk = errors.New("the disk has failed")

func (brokenStore) LoadAlerts() ([]SentAlert, error) { return nil, errDisk }
func (brokenStore) SaveAlerts([]SentAlert) error     { return errDisk }

func TestNew_FileUnreadable_IsAnError(t *testing.T) {
	t.Parallel()
	if _, err := New(Options{Store: brokenStore{}}); !errors.Is(err, errDisk) {
		t.Errorf("without the stored alerts: %v", err)
	}
	cfg := config.HTTPClientConfig{TLSConfig: config.TLSConfig{CAFile: filepath.Join(t.TempDir(), "none.pem")}}
	if _, err := New(Options{Managers: []Alertmanager{{URL: "https://127.0.0.1", HTTP: &cfg}}}); err == nil {
		t.Error("an Alertmanager without its certificate is accepted")
	}
	for _, server := range []WebhookServer{{URL: "https://127.0.0.1", HTTP: cfg}, {URL: "://"}} {
		if _, err := NewWebhooksFor([]WebhookServer{server}); err == nil {
			t.Errorf("the webhook server %s is accepted", server.URL)
		}
	}
}

// A full disk is a reason for alerts, so it must not stop them.
func TestNotifier_StoreFails_AlertIsSent(t *testing.T) {
	t.Parallel()
	source := &fakeSource{}
	source.set(alertNamed("a", time.Now()))
	n, err := New(Options{Source: source, Managers: []Alertmanager{{URL: "http://127.0.0.1"}}})
	must(t, err)
	n.opt.Store = brokenStore{}
	n.tick(time.Now())
	if queued := n.senders[0].takeBatch(); len(queued) != 1 {
		t.Errorf("queued: %+v", queued)
	}
}

type panickingSource struct{}

func (panickingSource) OpenAlerts(time.Time) ([]Alert, bool) { panic("a fault in the source") }

func TestNotifier_PanicEndsRun(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { // fails if Run blocks
		n, err := New(Options{Source: panickingSource{}, Managers: onlyManager(&fakeAlertmanager{})})
		must(t, err)
		defer func() {
			if recover() == nil {
				t.Error("Run has hidden the panic")
			}
		}()
		_ = n.Run(t.Context())
	})
}
