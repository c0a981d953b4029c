package mqweb

import (
	"crypto/x509"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/common/config"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// roundTripper answers requests without a network.
type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(req *http.Request) (*http.Response, error) { return f(req) }

// ALTER and DISPLAY fail in the same way: after one request, with a reason code and no result.
func TestRunner_RequestFails_HasNoResult(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		err    error
		status int
		reason mqi.Reason
		want   string
	}{
		{io.EOF, 0, mqi.MQRC_CONNECTION_BROKEN, "closed the connection without an answer"},
		{io.ErrUnexpectedEOF, 0, mqi.MQRC_CONNECTION_BROKEN, "closed the connection without an answer"},
		{&net.DNSError{Name: "mq.invalid"}, 0, mqi.MQRC_HOST_NOT_AVAILABLE, "there is no host mq.invalid"},
		{x509.CertificateInvalidError{Reason: x509.Expired}, 0, mqi.MQRC_SSL_INITIALIZATION_ERROR, "is not valid"},
		{x509.HostnameError{Certificate: &x509.Certificate{}, Host: "mq.invalid"}, 0, mqi.MQRC_SSL_INITIALIZATION_ERROR, "is not valid"},
		{nil, http.StatusProxyAuthRequired, mqi.MQRC_NOT_AUTHORIZED, "the proxy requires a login"},
		{nil, http.StatusGatewayTimeout, mqi.MQRC_HOST_NOT_AVAILABLE, "is not running"},
		{nil, http.StatusFound, mqi.MQRC_UNEXPECTED_ERROR, "leads to /login"},
	} {
		for _, text := range []string{"DISPLAY QLOCAL(A) CURDEPTH", "ALTER QLOCAL(A) PUT(DISABLED)"} {
			r, requests := newRunner(t, Options{URL: "http://127.0.0.1"}), 0
			r.client.Transport = roundTripper(func(*http.Request) (*http.Response, error) {
				if requests++; c.err != nil {
					return nil, c.err
				}
				return &http.Response{StatusCode: c.status, Header: http.Header{"Location": {"/login"}}, Body: http.NoBody}, nil
			})
			got, err := r.Run(t.Context(), []*mqsc.Command{command(t, text)})
			if len(got) > 0 || requests != 1 || mqi.ReasonOf(err) != c.reason || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: %+v, %v after %d requests; want %v and %q", text, got, err, requests, c.reason, c.want)
			}
		}
	}
}

func TestNew_UnusableClient_IsAnError(t *testing.T) {
	t.Parallel()
	for name, cfg := range map[string]config.HTTPClientConfig{
		"no certificate": {TLSConfig: config.TLSConfig{CAFile: filepath.Join(t.TempDir(), "none.pem")}},
		"two passwords":  {BasicAuth: &config.BasicAuth{Username: "sitd", Password: "a", PasswordFile: "b"}},
	} {
		if _, err := New(Options{URL: "https://127.0.0.1", QMgr: "QM1", HTTP: cfg}); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

// The server on a standby host returns the reason code of its MQCONN.
func TestRun_Standby_IsRecognized(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
		_, _ = io.WriteString(w, errorBody("MQWB0009E", int(mqi.MQRC_STANDBY_Q_MGR), "Could not query the queue manager."))
	}))
	t.Cleanup(server.Close)
	if _, err := newRunner(t, Options{URL: server.URL}).Run(t.Context(), []*mqsc.Command{command(t, "DISPLAY QMGR")}); mqi.ReasonOf(err) != mqi.MQRC_STANDBY_Q_MGR {
		t.Error(err)
	}
}

// "Nothing found" is an empty result, also when a summary follows it or when it comes as a z/OS message.
func TestReply_NothingFound_IsNoRefusal(t *testing.T) {
	t.Parallel()
	for _, items := range []string{
		`{"completionCode":2,"reasonCode":3065},{"completionCode":2,"reasonCode":3008}`,
		`{"completionCode":0,"reasonCode":4,"message":["CSQM297I %MQ01 CSQMDRTC NO CHSTATUS FOUND MATCHING REQUEST CRITERIA"]}`,
	} {
		read, err := newReplyReader(strings.NewReader(`{"commandResponse":[`+items+`],"overallCompletionCode":2}`), "CHSTATUS").read()
		if err != nil || !ibmmq.Missing(read.result) {
			t.Errorf("%s: %+v, %v", items, read.result, err)
		}
	}
}
