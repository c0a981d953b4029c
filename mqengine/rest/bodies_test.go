package rest

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	bodiesPath = "v3/messaging/qmgr/QM1/queue/APP.IN/message"
	largeBody  = 2 * smallBody
)

// rawPut is a put whose body the test writes itself.
type rawPut struct {
	net.Conn
	t testing.TB
}

// beginPut sends the headers of a put. A negative length makes the body chunked.
func (c *client) beginPut(queue string, length int) rawPut {
	c.t.Helper()
	conn, err := new(net.Dialer).DialContext(c.t.Context(), "tcp", c.server.Listener.Addr().String())
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(20 * time.Second))
	framing := fmt.Sprint("Content-Length: ", length)
	if length < 0 {
		framing = "Transfer-Encoding: chunked"
	}
	return rawPut{conn, c.t}.send(fmt.Sprintf("POST /ibmmq/rest/v3/messaging/qmgr/QM1/queue/%s/message HTTP/1.1\r\n"+
		"Host: 127.0.0.1\r\n%s: x\r\nContent-Type: text/plain\r\n%s\r\n\r\n", queue, headerCSRF, framing))
}

func (p rawPut) send(text string) rawPut {
	p.t.Helper()
	if _, err := io.WriteString(p, text); err != nil {
		p.t.Fatal(err)
	}
	return p
}

func (p rawPut) answer() answer {
	p.t.Helper()
	resp, err := http.ReadResponse(bufio.NewReader(p), nil)
	if err != nil {
		p.t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		p.t.Fatal(err)
	}
	return answer{resp, string(body)}
}

func (c *client) putChunked(body string) answer {
	c.t.Helper()
	return c.beginPut("APP.IN", -1).send(fmt.Sprintf("%x\r\n%s\r\n0\r\n\r\n", len(body), body)).answer()
}

func (c *client) putBytes(length int) answer {
	c.t.Helper()
	return c.do("POST", bodiesPath, strings.Repeat("x", length), "Content-Type", "text/plain")
}

func (c *client) wantStatus(a answer, status int) {
	c.t.Helper()
	if a.StatusCode != status {
		c.t.Errorf("%d %.300s, want %d", a.StatusCode, a.body, status)
	}
}

// newTightClient returns a client of a server whose budgets have room for one large body.
func newTightClient(t *testing.T, wait, stall time.Duration) (*client, *bodyLimits) {
	limits := newBodyLimits(largeBody)
	limits.wait, limits.stall = wait, stall
	return newClient(t, nil, func(s *Server) { s.bodies = limits }), &limits
}

// holdPutBudget begins a large put, and returns when that has taken the budget.
func (c *client) holdPutBudget(limits *bodyLimits) rawPut {
	put := c.beginPut("APP.IN", largeBody)
	eventually(c.t, "the put takes the budget", func() bool {
		if !limits.puts.TryAcquire(1) {
			return true
		}
		limits.puts.Release(1)
		return false
	})
	return put
}

func TestPut_TooLongIsRefusedBeforeItsBody(t *testing.T) {
	c := newClient(t, nil)
	c.mqsc("ALTER QLOCAL(APP.IN) MAXMSGL(1000)")
	// The queue manager itself refuses a small body.
	want := strings.ReplaceAll(c.putBytes(2000).body, "2000 bytes", fmt.Sprint(largeBody, " bytes"))
	if got := c.beginPut("APP.IN", largeBody).answer(); got.body != want || !strings.Contains(want, "(2030)") {
		t.Errorf("got %s, want %s", got.body, want)
	}
	if got := c.putChunked(strings.Repeat("x", largeBody)); got.body != want {
		t.Errorf("chunked: got %s, want %s", got.body, want)
	}
	if got := c.beginPut("APP.ALIAS", largeBody).answer(); !strings.Contains(got.body, "APP.IN has MAXMSGL(1000)") {
		t.Errorf("through an alias: %s", got.body)
	}
	// A client that sends everything before it reads gets the answer too.
	const huge = 16 << 20
	if got := c.beginPut("APP.IN", huge).send(strings.Repeat("x", huge)).answer(); !strings.Contains(got.body, "(2031)") {
		t.Errorf("beyond the queue manager's limit: %s", got.body)
	}
	c.wantError(c.beginPut("MISSING", maxMessage+1).answer(), http.StatusBadRequest, "MQWB0301E")
}

func TestPut_FullBudgetRefusesOnlyLargePuts(t *testing.T) {
	c, limits := newTightClient(t, 0, time.Minute)
	c.mqsc(fmt.Sprintf("ALTER QLOCAL(APP.IN) MAXMSGL(%d)", largeBody))
	slow, large := c.holdPutBudget(limits), strings.Repeat("y", largeBody)
	c.wantError(c.putBytes(largeBody), http.StatusServiceUnavailable, "MQWB0009E")
	c.wantError(c.putChunked(large), http.StatusServiceUnavailable, "MQWB0009E")
	c.wantStatus(c.putBytes(smallBody), http.StatusCreated)
	c.wantStatus(c.putChunked("small"), http.StatusCreated)
	c.wantStatus(slow.send(large).answer(), http.StatusCreated)
	c.wantStatus(c.putChunked(large), http.StatusCreated)
	for _, want := range []string{strings.Repeat("x", smallBody), "small", large, large, ""} {
		if got := c.do("DELETE", bodiesPath, ""); got.body != want {
			t.Errorf("got %d bytes, want %d", len(got.body), len(want))
		}
	}
}

func TestPut_WaitsForRoom(t *testing.T) {
	c, limits := newTightClient(t, time.Minute, time.Minute)
	slow, large := c.holdPutBudget(limits), strings.Repeat("y", largeBody)
	next := c.beginPut("APP.IN", smallBody+1)
	eventually(t, "the second put waits", func() bool { return !limits.puts.TryAcquire(0) })
	c.wantStatus(slow.send(large).answer(), http.StatusCreated)
	c.wantStatus(next.send(large[:smallBody+1]).answer(), http.StatusCreated)
}

func TestPut_StalledClientLosesItsShare(t *testing.T) {
	c, limits := newTightClient(t, 0, time.Millisecond)
	c.wantError(c.beginPut("APP.IN", largeBody).answer(), http.StatusBadRequest, "MQWB0301E")
	eventually(t, "the budget is free", func() bool { return limits.puts.TryAcquire(largeBody) })
}

func TestGet_FullBudgetLeavesALargeMessageOnItsQueue(t *testing.T) {
	c, limits := newTightClient(t, 0, time.Minute)
	c.putBytes(smallBody)
	c.putBytes(largeBody)
	limits.gets.TryAcquire(largeBody)
	for _, method := range []string{"GET", "DELETE"} {
		c.wantStatus(c.do(method, bodiesPath, ""), http.StatusOK)
	}
	for _, method := range []string{"GET", "DELETE"} {
		c.wantError(c.do(method, bodiesPath, ""), http.StatusServiceUnavailable, "MQWB0009E")
	}
	limits.gets.Release(largeBody)
	for _, method := range []string{"GET", "DELETE"} {
		if got := c.do(method, bodiesPath, ""); len(got.body) != largeBody {
			t.Errorf("%s: %s with %d bytes", method, got.Status, len(got.body))
		}
	}
}

func TestPut_OverHTTP2DoesNotWaitForRoom(t *testing.T) {
	c, limits := newTightClient(t, time.Hour, time.Minute)
	c.server = httptest.NewUnstartedServer(c.server.Config.Handler)
	c.server.EnableHTTP2 = true
	c.server.StartTLS()
	defer c.server.Close()
	c.wantStatus(c.putBytes(largeBody), http.StatusCreated)
	eventually(t, "the budget is free", func() bool { return limits.puts.TryAcquire(largeBody) })
	c.wantError(c.putBytes(largeBody), http.StatusServiceUnavailable, "MQWB0009E")
}

func TestPut_WithoutAuthorityIsNotRefusedForItsLength(t *testing.T) {
	c := newClient(t, nil, func(s *Server) { s.opt.Principal = "app" })
	c.mqsc("SET AUTHREC OBJTYPE(QMGR) PRINCIPAL('app') AUTHADD(CONNECT)")
	c.mqsc("ALTER QLOCAL(APP.IN) MAXMSGL(1000)")
	c.wantError(c.putBytes(largeBody), http.StatusForbidden, "MQWB0103E")
}

// A body is converted only if its descriptor names ISO 8859-1.
func TestGet_GuessesNoCharacterSet(t *testing.T) {
	t.Parallel()
	c := newClient(t, nil)
	conn, err := c.qm.Connect(t.Context(), api.Appl{Tag: "test"})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Disconnect(t.Context())
	for ccsid, want := range map[int32]string{819: "text/plain; charset=utf-8 £ó", 912: "text/plain \xa3\xf3"} {
		msg := &local.Message{MD: mqi.NewMD(), Body: []byte("\xa3\xf3")}
		msg.MD.Format, msg.MD.CodedCharSetId = formatString, ccsid
		if _, err := conn.Put1(t.Context(), mqi.OD{ObjectName: "APP.IN"}, msg, mqi.PMO{}); err != nil {
			t.Fatal(err)
		}
		a := c.do("DELETE", "v1/messaging/qmgr/QM1/queue/APP.IN/message", "")
		if got := a.Header.Get("Content-Type") + " " + a.body; got != want {
			t.Errorf("CCSID %d: %q, want %q", ccsid, got, want)
		}
	}
}
