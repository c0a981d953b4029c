package rest

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const definitions = `DEFINE QLOCAL(APP.IN) MAXDEPTH(7) DESCR('orders') MONQ(MEDIUM)
DEFINE QLOCAL(APP.OUT) PUT(DISABLED)
DEFINE QLOCAL('lower/case%') DESCR('odd name')
DEFINE QALIAS(APP.ALIAS) TARGET(APP.IN)
DEFINE QREMOTE(APP.FAR) RNAME(X) RQMNAME(QM9) XMITQ(APP.IN)
DEFINE NAMELIST(CLUSTERS) NAMES(C1,C2)
DEFINE CHANNEL(TO.QM1) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(1)') CLUSTER(C1)
DEFINE CHANNEL(APP.SVRCONN) CHLTYPE(SVRCONN)
ALTER QMGR REPOS(C1)
`

// startManager starts QM1 in a temporary folder.
func startManager(t testing.TB) *mqengine.QueueManager {
	t.Helper()
	data := t.TempDir()
	file := filepath.Join(data, "a.mqsc")
	if err := os.WriteFile(file, []byte(definitions), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := mqengine.Create(t.Context(), mqengine.CreateOptions{Data: data, Name: "QM1", MQSC: []string{file}}); err != nil {
		t.Fatal(err)
	}
	folder, err := mqengine.Folder(data, "QM1")
	if err != nil {
		t.Fatal(err)
	}
	q, err := mqengine.Start(t.Context(), mqengine.Options{Name: "QM1", Folder: folder, Listen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = q.Stop(context.Background()) })
	return q
}

// client sends requests to a test server.
type client struct {
	t      testing.TB
	server *httptest.Server
	qm     *mqengine.QueueManager
	header http.Header
}

func newClient(t testing.TB, web *Web, adjust ...func(*Server)) *client {
	t.Helper()
	qm := startManager(t)
	s := New(Options{QueueManager: qm, Web: web, UserID: "root"})
	for _, f := range adjust {
		f(s)
	}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	return &client{t: t, server: server, qm: qm, header: http.Header{headerCSRF: {""}}}
}

// users returns a web configuration with the user "admin" and the password "secret".
func users(t testing.TB) *Web {
	t.Helper()
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "web.yaml")
	if err := os.WriteFile(file, []byte("basic_auth_users:\n  admin: "+string(hash)+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	web, err := ReadWeb(file)
	if err != nil {
		t.Fatal(err)
	}
	return web
}

// answer is a response with its body.
type answer struct {
	*http.Response
	body string
}

func (c *client) do(method, path, body string, headers ...string) answer {
	c.t.Helper()
	r, err := http.NewRequestWithContext(c.t.Context(), method, c.server.URL+"/ibmmq/rest/"+path, bytes.NewBufferString(body))
	if err != nil {
		c.t.Fatal(err)
	}
	for k, v := range c.header {
		r.Header[http.CanonicalHeaderKey(k)] = v
	}
	for i := 0; i < len(headers); i += 2 {
		if headers[i+1] == "-" {
			r.Header.Del(headers[i])
			continue
		}
		r.Header.Set(headers[i], headers[i+1])
	}
	resp, err := c.server.Client().Do(r)
	if err != nil {
		c.t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		c.t.Fatal(err)
	}
	return answer{resp, string(b)}
}

// item is one entry of commandResponse, as a client decodes it.
type item struct {
	CompletionCode, ReasonCode int
	Parameters                 map[string]any
	Message, Text              []string
}

type reply struct {
	CommandResponse                          []item
	OverallCompletionCode, OverallReasonCode int
}

// command runs a command on QM1 and reads the reply.
func (c *client) command(body string, headers ...string) reply {
	c.t.Helper()
	return c.read(c.do("POST", "v3/admin/action/qmgr/QM1/mqsc", body, append([]string{"Content-Type", "application/json"}, headers...)...))
}

func (c *client) read(a answer) (r reply) {
	c.t.Helper()
	if a.StatusCode != http.StatusOK {
		c.t.Fatalf("%s: %s", a.Status, a.body)
	}
	if err := json.Unmarshal([]byte(a.body), &r); err != nil {
		c.t.Fatalf("%v: %s", err, a.body)
	}
	return r
}

// wantError checks that the response has the status and exactly one error object with the id.
func (c *client) wantError(a answer, status int, id string) {
	c.t.Helper()
	var e struct {
		Error []struct {
			MsgID, Type, Message string
			ReasonCode           int
		}
	}
	err := json.Unmarshal([]byte(a.body), &e)
	if err != nil || a.StatusCode != status || len(e.Error) != 1 || e.Error[0].MsgID != id || !strings.HasPrefix(e.Error[0].Message, id+": ") {
		c.t.Errorf("%d %s, want %d and %s", a.StatusCode, a.body, status, id)
	}
}

// mqsc runs a command directly, bypassing the API.
func (c *client) mqsc(text string) mqsc.Result {
	c.t.Helper()
	conn, err := c.qm.Connect(c.t.Context(), api.Appl{Tag: "test"})
	if err != nil {
		c.t.Fatal(err)
	}
	defer func() { _ = conn.Disconnect(context.Background()) }()
	cmd, bad := mqsc.Parse(text)
	if bad != nil {
		c.t.Fatal(bad)
	}
	res, err := conn.Command(c.t.Context(), cmd)
	if err != nil {
		c.t.Fatal(err)
	}
	return res
}

func eventually(t testing.TB, what string, is func() bool) {
	t.Helper()
	end, poll := time.After(20*time.Second), time.NewTicker(5*time.Millisecond)
	defer poll.Stop()
	for !is() {
		select {
		case <-end:
			t.Fatalf("%s: not within 20 seconds", what)
		case <-poll.C:
		}
	}
}
