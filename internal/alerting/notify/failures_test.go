package notify

import (
	"errors"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/prometheus/common/config"
)

// replies answers each request with its next status, without a network. 0 is a lost connection, and a negative
// status has a truncated body.
type replies []int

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
		{replies{500}, "abcd", "the server's text", 0, 0},
		{replies{-500}, "abcd", "unexpected EOF", 0, 0},
		{replies{302}, "abcd", "from https to http", 0, 0},
		{replies{-200}, "", "", 4, 0},
		{replies{413, 0}, "abcd", "closed pipe", 0, 0},
		{replies{413, 200, 0}, "cd", "closed pipe", 2, 0},
		{replies{400, 200, 400, 0}, "cd", "closed pipe", 1, 1},
	} {
		s, next := senderTo(t, "https://127.0.0.1", config.DefaultHTTPClientConfig), c.replies
		s.client.Transport = &next
		left := ""
		for _, a := range s.send(t.Context(), batchOf("a", "b", "c", "d")) {
			left += a.id
		}
		st := s.snapshot()
		if left != c.left || st.Sent != c.sent || st.Rejected != c.rejected || (st.Errors == 1) != (left != "") || !strings.Contains(st.Err, c.err) {
			t.Errorf("%v: %q is left, %+v", c.replies, left, st)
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
