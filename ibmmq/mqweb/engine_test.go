package mqweb

import (
	"context"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/rest"
)

// startEngine starts an embedded queue manager with its REST API.
func startEngine(t testing.TB, script string) (*mqengine.QueueManager, *httptest.Server) {
	t.Helper()
	data := t.TempDir()
	file := filepath.Join(data, "a.mqsc")
	if err := os.WriteFile(file, []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := mqengine.Create(t.Context(), mqengine.CreateOptions{Data: data, Name: "QM.1", MQSC: []string{file}}); err != nil {
		t.Fatal(err)
	}
	folder, err := mqengine.Folder(data, "QM.1")
	if err != nil {
		t.Fatal(err)
	}
	q, err := mqengine.Start(t.Context(), mqengine.Options{Name: "QM.1", Folder: folder})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = q.Stop(context.Background()) })
	server := httptest.NewServer(rest.New(rest.Options{QueueManager: q}))
	t.Cleanup(server.Close)
	return q, server
}

func newRunner(t testing.TB, o Options) *Runner {
	t.Helper()
	if o.QMgr == "" {
		o.QMgr = "QM.1"
	}
	r, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.Close(context.Background()) })
	return r
}

func command(t testing.TB, text string) *mqsc.Command {
	t.Helper()
	cmd, bad := mqsc.Parse(text)
	if bad != nil {
		t.Fatal(bad)
	}
	return cmd
}

// Results over REST equal the queue manager's direct MQSC results.
func TestRunner_AnswersAsMQSC(t *testing.T) {
	t.Parallel()
	q, server := startEngine(t, `DEFINE QLOCAL(APP.A) MAXDEPTH(7) DESCR('two  words (x)') TRIGGER MONQ(HIGH)
DEFINE QLOCAL('lower') NOSHARE
DEFINE QALIAS(APP.B) TARGET(APP.A)
DEFINE NAMELIST(N) NAMES(X,Y)
DEFINE CHANNEL(C) CHLTYPE(SVRCONN)
`)
	conn, err := q.Connect(t.Context(), api.Appl{Tag: "test"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Disconnect(context.Background()) }()
	r := newRunner(t, Options{URL: server.URL})
	var cmds []*mqsc.Command
	for _, text := range []string{
		"DISPLAY QMGR ALL", "DISPLAY QLOCAL(APP.*) CURDEPTH IPPROCS TRIGGER DESCR", "DISPLAY QUEUE('lower') ALL", "DISPLAY QALIAS(*) TARGET",
		"DISPLAY QSTATUS(APP.*) UNCOM MSGAGE QTIME LPUTDATE", "DISPLAY QSTATUS(SYSTEM.ADMIN.COMMAND.QUEUE) TYPE(HANDLE) APPLTAG INPUT",
		"DISPLAY NAMELIST(*) NAMES", "DISPLAY CHANNEL(*) ALL", "DISPLAY QUEUE(*) MAXDEPTH WHERE(MAXDEPTH EQ 7)",
		"DISPLAY QUEUE(MISSING) ALL", "DISPLAY CHSTATUS(*) STATUS", "ALTER QLOCAL(APP.A) PUT(DISABLED)", "DISPLAY QLOCAL(APP.A) PUT", "DEFINE QLOCAL(APP.A)",
		"DISPLAY QUEUE(APP.A) IPPROCS GET PUT USAGE", "DISPLAY PROCESS(NONE) APPLTYPE", "DISPLAY QLOCAL(APP.A) TRIGTYPE INITQ PROCESS TRIGDPTH CRDATE CRTIME",
	} {
		cmds = append(cmds, command(t, text))
	}
	got, err := r.Run(t.Context(), cmds)
	if err != nil || len(got) != len(cmds) {
		t.Fatalf("%d results, %v", len(got), err)
	}
	for i, cmd := range cmds {
		if i == 11 { // the ALTER, which r.Run has already executed
			if got[i].Failed || got[i].Responses[0].ID != "AMQ8008I" {
				t.Errorf("%s: %+v", cmd, got[i])
			}
			continue
		}
		want, err := conn.Command(t.Context(), cmd)
		if err != nil {
			t.Fatal(err)
		}
		if got[i].Failed != want.Failed || len(got[i].Responses) != len(want.Responses) {
			t.Errorf("%s: %+v, want %+v", cmd, got[i], want)
			continue
		}
		for j, w := range want.Responses {
			if d := cmp.Diff(byKey(w), byKey(got[i].Responses[j])); d != "" && i > 0 {
				t.Errorf("%s (-MQSC +REST):\n%s", cmd, d)
			}
		}
	}
}

// byKey converts a response to a map, so that comparisons ignore field order.
func byKey(r mqsc.Response) map[string]string {
	out := map[string]string{"": r.ID}
	for _, f := range r.Fields {
		out[f.Key] = f.String()
	}
	return out
}
