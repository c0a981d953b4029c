package largeqm

import (
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/ibmmq"
	ibmmqi "github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/ibmmq/mqi/mqitest"
	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/enginetest"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/pcf"
	"github.com/situationd/situationd/mqengine/transport"
)

var (
	program proctest.Program
	standIn mqitest.Build
)

func TestMain(m *testing.M) {
	m.Run()
	program.Remove()
	standIn.Remove()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startQMgr(t *testing.T, network *transport.Memory, name string, shape Shape) *QMgr {
	t.Helper()
	data, err := enginetest.Create(name)
	must(t, err)
	engine, err := mqengine.Start(t.Context(), mqengine.Options{Name: name, Store: data.Reopen(), Network: network, Listen: name + ":1414"})
	must(t, err)
	t.Cleanup(func() { must(t, engine.Close()) })
	q, err := Start(t.Context(), engine, shape)
	must(t, err)
	return q
}

func startAlone(t *testing.T, shape Shape) *QMgr {
	t.Helper()
	return startQMgr(t, transport.NewMemory(transport.Options{}), "QM1", shape)
}

func serve(t *testing.T, q *QMgr, folder string) {
	t.Helper()
	must(t, os.MkdirAll(folder, 0o700))
	listener, err := net.Listen("unix", filepath.Join(folder, "qm.sock"))
	must(t, err)
	var server sync.WaitGroup
	server.Go(func() { q.Serve(t.Context(), listener) })
	t.Cleanup(server.Wait)
}

// inquire puts an inquiry on a new connection. collect waits for its answer.
func inquire(t *testing.T, q *QMgr, text string) (collect func() mqsc.Result) {
	t.Helper()
	ctx := t.Context()
	conn, err := q.engine.Connect(ctx, api.Appl{Tag: "test"})
	must(t, err)
	conn = q.Attach(conn)
	h, opened, err := conn.Open(ctx, mqi.OD{ObjectName: "SYSTEM.DEFAULT.LOCAL.QUEUE"}, mqi.MQOO_INPUT_SHARED)
	must(t, err)
	cmd, err := mqsc.ParseCommand(text)
	must(t, err)
	m, err := pcf.Inquiry(cmd)
	must(t, err)
	md := mqi.NewMD()
	md.Format, md.ReplyToQ = pcf.Format, opened.ResolvedQName
	_, err = conn.Put1(ctx, mqi.OD{ObjectName: "SYSTEM.ADMIN.COMMAND.QUEUE"}, &local.Message{MD: md, Body: m.Append(nil)}, mqi.PMO{})
	must(t, err)
	return func() mqsc.Result {
		var answer pcf.Answer
		for complete := false; !complete; {
			msg, err := conn.Get(ctx, h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: 30_000, MaxLength: -1})
			must(t, err)
			reply, err := pcf.Decode(msg.Body, msg.MD.Encoding)
			must(t, err)
			complete, err = answer.Add(reply)
			must(t, err)
		}
		return answer.Result()
	}
}

func TestShape_ShowsInInquiries(t *testing.T) {
	q := startAlone(t, Shape{Queues: 10, Channels: 20, Clients: 100})
	for text, want := range map[string]int{
		"DISPLAY QLOCAL(APP.*)":                         10,
		"DISPLAY CHANNEL(APP.C*)":                       20,
		"DISPLAY QSTATUS(APP.*) TYPE(HANDLE)":           100,
		"DISPLAY CONN(*) WHERE(APPLTAG EQ 'client')":    100,
		"DISPLAY CHSTATUS(*) ALL":                       100,
		"DISPLAY CHSTATUS(APP.SVRCONN) CURRENT":         100,
		"DISPLAY CHSTATUS(*) WHERE(CHLTYPE EQ SVRCONN)": 100,
		"DISPLAY CHSTATUS(*) WHERE(CHLTYPE NE SVRCONN)": 0,
		"DISPLAY CHSTATUS(*) WHERE(STATUS NE RUNNING)":  0,
		"DISPLAY CHSTATUS(*) XMITQ(OTHER)":              0,
		"DISPLAY CHSTATUS(TO.*)":                        0,
	} {
		if got := len(ibmmq.Rows(inquire(t, q, text)())); got != want {
			t.Errorf("%s has %d rows, want %d", text, got, want)
		}
	}
	status := ibmmq.Rows(inquire(t, q, "DISPLAY QMSTATUS CONNS")())
	if n, _ := strconv.Atoi(status[0]["CONNS"]); n < 100 {
		t.Errorf("CONNS is %d with 100 clients", n)
	}
}

func TestCommandServer_RunsOneCommandAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := startAlone(t, sized(0, 500))
		began := time.Now()
		inquire(t, q, "DISPLAY CHSTATUS(*)") // its replies are never got
		inquire(t, q, "DISPLAY QMSTATUS")()
		if took, share := time.Since(began), q.BusyShare(began); took != 501*ReplyTime || share != 1 {
			t.Errorf("the second command ended after %v, at a share of %v: %v", took, share, q.Log(began))
		}
	})
}

func TestDistance_DelaysEachCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := startAlone(t, Shape{Distance: time.Second})
		began := time.Now()
		inquire(t, q, "DISPLAY QMSTATUS")()
		if took := time.Since(began); took != 4*time.Second {
			t.Errorf("an open, a put and a fetch took %v, want four round trips", took)
		}
	})
}

func TestServe_ThroughTheStandIn(t *testing.T) {
	slowtest.Mark(t)
	const queues = 3000 // their names exceed the helper's first buffer
	filter, err := mqsc.ParseCommand("DISPLAY QLOCAL(APP.Q1) WHERE(CURDEPTH EQ 0)")
	must(t, err)
	for _, c := range []struct {
		refuses bool
		environ []string
	}{{}, {refuses: true}, {environ: []string{"MQSTANDIN_NO_FILTERS=1"}}} {
		data := testdir.Short(t)
		serve(t, startAlone(t, Shape{Queues: queues, RefusesFilters: c.refuses}), filepath.Join(data, "qmgrs", "QM1"))
		r, err := ibmmqi.Open(t.Context(), ibmmqi.Options{QMgr: "QM1", Library: standIn.Library(t), Helper: standIn.Helper(t), Environ: mqitest.Environ(data, c.environ...)})
		must(t, err)
		if names, err := r.QueueNames(t.Context(), "APP.*"); len(names) != queues {
			t.Errorf("%+v: %d names: %v", c, len(names), err)
		}
		results, err := r.Run(t.Context(), []*mqsc.Command{filter})
		must(t, err)
		if wantFailure := c.refuses || c.environ != nil; results[0].Failed != wantFailure {
			t.Errorf("%+v: the filter returned %+v", c, results[0])
		}
		must(t, r.Close(t.Context()))
	}
}
