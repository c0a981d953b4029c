package mqweb

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/common/config"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const depthReply = `{"commandResponse":[{"completionCode":0,"reasonCode":0,"parameters":{"queue":"A","type":"QLOCAL","curdepth":10}}],"overallCompletionCode":0,"overallReasonCode":0}`

// fixedServer starts a server that sends the same response to every request.
func fixedServer(t *testing.T, status int, media, body string) *httptest.Server {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", media)
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}))
	t.Cleanup(s.Close)
	return s
}

func errorBody(id string, reason int, message string) string {
	return fmt.Sprintf(`{"error":[{"type":"rest","msgId":"%s","completionCode":2,"reasonCode":%d,"message":"%s: %s"}]}`, id, reason, id, message)
}

// Each kind of failure produces a one-line error that names the cause.
func TestRunner_Faults(t *testing.T) {
	t.Parallel()
	const js, page = "application/json; charset=utf-8", "text/html; charset=utf-8"
	for name, c := range map[string]struct {
		status      int
		media, body string
		reason      mqi.Reason
		want        string
	}{
		"no user":         {401, js, errorBody("MQWB0104E", 0, "The REST API request is not authenticated."), 2035, "set user and password_file"},
		"role":            {403, js, errorBody("MQWB0108E", 0, "The user is not in a role."), 2035, "MQWebAdminRO"},
		"CSRF":            {403, js, errorBody("MQWB0100E", 0, "The CSRF header was omitted."), 2035, "a proxy has removed it"},
		"CSRF, 10.0":      {400, js, errorBody("MQWB0100E", 0, "The CSRF header was omitted."), 2035, "a proxy has removed it"},
		"queue manager":   {404, js, errorBody("MQWB0009E", 2058, "Could not query the queue manager 'QM.1'."), 2058, "Could not query"},
		"path":            {404, page, "<html>Context Root Not Found</html>", 2538, "there is no REST API at "},
		"standby":         {500, js, errorBody("MQWB0004E", 2543, "An internal error occurred."), 2543, "2543"},
		"not running":     {503, js, errorBody("MQWB0004E", 0, "Not available."), 2059, "is not running"},
		"a proxy's page":  {200, page, "<html>Welcome</html>", 2538, "a web page (HTTP status 200 OK)"},
		"a proxy's 502":   {502, page, "<html>Bad gateway</html>", 2538, "a web page (HTTP status 502 Bad Gateway)"},
		"login":           {302, "text/plain", "", 2195, "HTTP status 302 Found"},
		"cut off":         {200, js, depthReply[:60], 2009, "truncated"},
		"no JSON":         {200, js, "curdepth: 10", 2009, "not JSON"},
		"another program": {200, js, `{"status":"ok"}`, 2195, "a program other than mqweb"},
		"nothing":         {200, js, "", 2009, "truncated"},
		"messageId":       {401, js, `{"error":[{"messageId":"MQWB0112E","message":"MQWB0112E: expired"}]}`, 2035, "MQWB0112E"},
	} {
		r := newRunner(t, Options{URL: fixedServer(t, c.status, c.media, c.body).URL})
		got, err := r.Run(t.Context(), []*mqsc.Command{command(t, "DISPLAY QLOCAL(A) CURDEPTH"), command(t, "DISPLAY QMGR ALL")})
		var e *mqi.Error
		if len(got) != 0 || !errors.As(err, &e) || e.Reason != c.reason || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: %v, want reason %d and %q", name, err, c.reason, c.want)
		}
	}
}

// A change by a read-only user returns a failed result, as if the queue manager had refused the command.
func TestRunner_RefusedChange_IsAResult(t *testing.T) {
	t.Parallel()
	server := fixedServer(t, 403, "application/json", errorBody("MQWB0113E", 0, "The role permits only read-only operations."))
	r := newRunner(t, Options{URL: server.URL})
	got, err := r.Run(t.Context(), []*mqsc.Command{command(t, "ALTER QLOCAL(A) PUT(DISABLED)")})
	if err != nil || len(got) != 1 || !got[0].Failed || got[0].Responses[0].ID != "AMQ8135E" || !strings.Contains(got[0].Responses[0].Text, "only read-only") {
		t.Errorf("%+v %v", got, err)
	}
}

func TestRunner_UnreachableAddresses(t *testing.T) {
	t.Parallel()
	secure := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(secure.Close)
	secure.Config.ErrorLog = nil
	plain := fixedServer(t, 200, "application/json", depthReply)
	closed, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_ = closed.Close()
	for url, want := range map[string]string{
		secure.URL: "name it in tls_config.ca_file",
		strings.Replace(plain.URL, "http:", "https:", 1): "does not speak TLS",
		"http://" + closed.Addr().String():               "cannot be reached",
		"http://" + closed.Addr().String() + "/x/y":      "cannot be reached",
	} {
		r := newRunner(t, Options{URL: url})
		if _, err := r.Run(t.Context(), []*mqsc.Command{command(t, "DISPLAY QMGR ALL")}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", url, err, want)
		}
	}
}

// silentServer never answers a request.
type silentServer struct{}

func (silentServer) RoundTrip(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, r.Context().Err()
}

func TestRun_SilentServer_TimesOutOrIsInterrupted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRunner(t, Options{URL: "http://127.0.0.1", Timeout: time.Minute})
		r.client.Transport = silentServer{}
		display := []*mqsc.Command{command(t, "DISPLAY QMGR ALL")}
		if _, err := r.Run(t.Context(), display); !errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) || !strings.Contains(err.Error(), "did not answer within 1m0s") {
			t.Error(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := r.Run(ctx, display); !errors.Is(err, mqi.MQRC_CALL_INTERRUPTED) {
			t.Error(err)
		}
	})
}

func TestNew_Addresses(t *testing.T) {
	t.Parallel()
	for url, base := range map[string]string{
		"https://h:9443": "https://h:9443/ibmmq/rest", "https://h:9443/": "https://h:9443/ibmmq/rest", "https://h:9443/ibmmq": "https://h:9443/ibmmq/rest",
		"https://h:9443/ibmmq/rest/": "https://h:9443/ibmmq/rest", "https://h:9443/ibmmq/rest/v2": "https://h:9443/ibmmq/rest", "https://h/mq1": "https://h/mq1/ibmmq/rest",
		"https://h/mq1/ibmmq/rest/v1/": "https://h/mq1/ibmmq/rest",
	} {
		if r := newRunner(t, Options{URL: url}); r.base != base {
			t.Errorf("%s: %s, want %s", url, r.base, base)
		}
	}
	for url, want := range map[string]string{
		"": "write https://HOST:9443", "h:9443": "write https://HOST:9443", "ftp://h": "write https://HOST:9443",
		"https://h:9443/ibmmq/console": "write https://h:9443", "https://h:9443/ibmmq/rest/v2/admin/qmgr/QM1": "must not include a resource path",
	} {
		if _, err := New(Options{URL: url, QMgr: "QM1"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", url, err)
		}
	}
}

// recorder is a server that records its requests.
type recorder struct {
	mu       sync.Mutex
	paths    []string
	requests []map[string]any
	headers  []http.Header
	answer   func(w http.ResponseWriter, path string, body map[string]any)
}

func (s *recorder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var body map[string]any
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		http.Error(w, err.Error(), http.StatusTeapot)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paths, s.requests, s.headers = append(s.paths, r.URL.EscapedPath()), append(s.requests, body), append(s.headers, r.Header)
	s.answer(w, r.URL.Path, body)
}

func record(t *testing.T, answer func(w http.ResponseWriter, path string, body map[string]any)) (*recorder, string) {
	t.Helper()
	s := &recorder{answer: answer}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	return s, server.URL
}

func TestRunner_Request(t *testing.T) {
	t.Parallel()
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, url := record(t, func(w http.ResponseWriter, _ string, _ map[string]any) { _, _ = io.WriteString(w, depthReply) })
	r := newRunner(t, Options{URL: url, Gateway: "GW", HTTP: config.HTTPClientConfig{BasicAuth: &config.BasicAuth{Username: "admin", PasswordFile: password}}})
	cmds := []*mqsc.Command{
		command(t, "DISPLAY QSTATUS('app*') TYPE(HANDLE) APPLTAG WHERE(APPLTAG NE 'x y')"), {Verb: "ALTER", Noun: "QLOCAL", Text: "ALTER QLOCAL(A) NEWATTR(1)"},
	}
	if _, err := r.Run(t.Context(), cmds); err != nil {
		t.Fatal(err)
	}
	want := []map[string]any{
		{"type": "runCommandJSON", "command": "display", "qualifier": "qstatus", "name": "app*", "parameters": map[string]any{"type": "HANDLE", "where": "appltag ne x y"}, "responseParameters": []any{"appltag"}},
		{"type": "runCommand", "parameters": map[string]any{"command": "ALTER QLOCAL(A) NEWATTR(1)"}},
	}
	if d := cmp.Diff(want, s.requests); d != "" {
		t.Error(d)
	}
	h := s.headers[0]
	if s.paths[0] != "/ibmmq/rest/v3/admin/action/qmgr/QM%2E1/mqsc" || h.Get("ibm-mq-rest-csrf-token") == "" || h.Get("ibm-mq-rest-gateway-qmgr") != "GW" ||
		h.Get("Authorization") != "Basic YWRtaW46c2VjcmV0" {
		t.Errorf("%s %v", s.paths[0], h)
	}
	if _, err := r.Run(t.Context(), []*mqsc.Command{{Verb: "ALTER", Noun: "QLOCAL", Text: "ALTER QLOCAL(A)\nDELETE QLOCAL(A)"}}); err == nil {
		t.Error("two commands were sent as one")
	}
}

// The Runner falls back for old servers, which have neither v3 nor JSON commands.
func TestRunner_OldServers(t *testing.T) {
	t.Parallel()
	s, url := record(t, func(w http.ResponseWriter, path string, body map[string]any) {
		switch {
		case !strings.Contains(path, "/v1/"):
			http.NotFound(w, nil)
		case body["type"] == "runCommandJSON":
			w.WriteHeader(http.StatusBadRequest)
			_, _ = io.WriteString(w, errorBody("MQWB0119E", 0, "type"))
		default:
			_, _ = io.WriteString(w, `{"commandResponse":[{"completionCode":0,"reasonCode":0,"text":["AMQ8409: Display Queue details.   QUEUE(A)   TYPE(QLOCAL)   CURDEPTH(10)"]}],"overallReasonCode":0,"overallCompletionCode":0}`)
		}
	})
	r := newRunner(t, Options{URL: url})
	for range 2 {
		res, err := r.Run(t.Context(), []*mqsc.Command{command(t, "DISPLAY QLOCAL(A) CURDEPTH")})
		if err != nil || len(res[0].Responses) != 1 || res[0].Responses[0].Fields[2].String() != "CURDEPTH(10)" {
			t.Fatalf("%+v, %v", res, err)
		}
	}
	if len(s.paths) != 5 { // JSON on v3, v2 and v1, then text; the second command uses text at once
		t.Errorf("requests: %v", s.paths)
	}
}

// The reader accepts the value formats of different server releases.
func TestReply_Shapes(t *testing.T) {
	t.Parallel()
	const body = `{"commandResponse":[
{"completionCode":0,"reasonCode":0,"parameters":{"queue":"APP.IN                  ","type":"QLOCAL","curdepth":5,"qtime":"12, 34","share":"yes","trigger":"NO","uncom":"NO","names":["A","B"],"novelty":true,"monq":null}},
{"completionCode":2,"reasonCode":2101,"message":["AMQ8149S: IBM MQ object damaged."]},
{"completionCode":0,"reasonCode":0,"parameters":{"queue":"B","qtime":[1,2],"noshare":"YES","objects":[{"appltag":"x"},{"appltag":"y"}]}},
{"completionCode":2,"reasonCode":3065}],
"overallCompletionCode":2,"overallReasonCode":3008}`
	read, err := newReplyReader(strings.NewReader(body), "QUEUE").read()
	if err != nil {
		t.Fatal(err)
	}
	res := read.result
	var got []string
	for _, one := range res.Responses {
		got = append(got, one.Line())
	}
	want := []string{
		"AMQ8409I: Display Queue details.   CURDEPTH(5)   MONQ( )   NAMES(A, B)   NOVELTY(YES)   QTIME(12, 34)   QUEUE(APP.IN)   SHARE   NOTRIGGER   TYPE(QLOCAL)   UNCOM(NO)",
		"AMQ8149S: IBM MQ object damaged.",
		"AMQ8409I: Display Queue details.   NOSHARE   QTIME(1, 2)   QUEUE(B)   APPLTAG(x)",
		"AMQ8409I: Display Queue details.   NOSHARE   QTIME(1, 2)   QUEUE(B)   APPLTAG(y)",
		"AMQ8420I: MQRC_3065 (3065)",
	}
	if !res.Failed || !slices.Equal(want, got) {
		t.Error(cmp.Diff(want, got))
	}
}

func TestRunner_TLS(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, depthReply) }))
	t.Cleanup(server.Close)
	file := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	r := newRunner(t, Options{URL: server.URL, HTTP: config.HTTPClientConfig{TLSConfig: config.TLSConfig{CAFile: file}}})
	if _, err := r.Run(t.Context(), []*mqsc.Command{command(t, "DISPLAY QLOCAL(A) CURDEPTH")}); err != nil {
		t.Error(err)
	}

	strict := httptest.NewUnstartedServer(server.Config.Handler)
	strict.TLS = &tls.Config{ClientAuth: tls.RequireAndVerifyClientCert}
	strict.Config.ErrorLog = log.New(io.Discard, "", 0)
	strict.StartTLS()
	t.Cleanup(strict.Close)
	r = newRunner(t, Options{URL: strict.URL, HTTP: config.HTTPClientConfig{TLSConfig: config.TLSConfig{CAFile: file}}})
	if _, err := r.Run(t.Context(), []*mqsc.Command{command(t, "DISPLAY QLOCAL(A) CURDEPTH")}); err == nil || !strings.Contains(err.Error(), "certificate required; check cert_file") {
		t.Error(err)
	}
}

func FuzzReply(f *testing.F) {
	f.Add(depthReply)
	f.Add(errorBody("MQWB0009E", 2058, "x"))
	f.Add(`{"commandResponse":[{"text":"AMQ8409I: x   A(1)","message":[1],"parameters":{"a":{"b":1},"objects":[1,{"c":[[2]]}]}}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		got, err := newReplyReader(strings.NewReader(text), "QUEUE").read()
		if err == nil && len(got.result.Responses) > len(text) {
			t.Error("more records than bytes")
		}
	})
}
