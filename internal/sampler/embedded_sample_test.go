package sampler

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/sample"
)

// startQMgr starts an in-process queue manager and runs the given MQSC commands on it.
func startQMgr(t *testing.T, commands string) *mqengine.QueueManager {
	t.Helper()
	data := t.TempDir()
	file := filepath.Join(data, "q.mqsc")
	if err := os.WriteFile(file, []byte(commands), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx := context.Background()
	if err := mqengine.Create(ctx, mqengine.CreateOptions{Data: data, Name: "QM1", MQSC: []string{file}}); err != nil {
		t.Fatal(err)
	}
	folder, err := mqengine.Folder(data, "QM1")
	if err != nil {
		t.Fatal(err)
	}
	qm, err := mqengine.Start(ctx, mqengine.Options{Name: "QM1", Folder: folder, Listen: mqengine.NoListener, Reserve: -1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := qm.Stop(ctx); err != nil {
			t.Error(err)
		}
	})
	return qm
}

// connectedLink returns a Link that is connected to the queue manager.
func connectedLink(t *testing.T, qm *mqengine.QueueManager) *backend.Link {
	t.Helper()
	return backendtest.NewLink(t, func(ctx context.Context) (backend.Conn, error) {
		return qm.Connect(ctx, api.Appl{Tag: "situationd", Owner: backendtest.Token})
	})
}

func takeSample(t *testing.T, s *Source) *sample.Observation {
	t.Helper()
	obs, err := s.Sample(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	return obs
}

func row(t *testing.T, obs *sample.Observation, queue string) (sample.Row, sample.Attributes) {
	t.Helper()
	for _, r := range obs.Rows {
		if r.Queue == queue {
			return r, r.Env.(sample.Attributes)
		}
	}
	t.Fatalf("no row of %s in %d rows", queue, len(obs.Rows))
	return sample.Row{}, sample.Attributes{}
}

func TestSource_OwnHandles_AreNotSeenByFormulas(t *testing.T) {
	t.Parallel()
	qm := startQMgr(t, "DEFINE QLOCAL(A)\n")
	source := NewSource(connectedLink(t, qm), SourceOptions{QMgr: "QM1", Owner: backendtest.Token})
	theirs, ours := backendtest.ConnectApp(t, qm, ""), backendtest.ConnectApp(t, qm, backendtest.Token)
	backendtest.Open(t, theirs, "A", mqi.MQOO_INPUT_SHARED)
	backendtest.Open(t, ours, "A", mqi.MQOO_INPUT_SHARED|mqi.MQOO_OUTPUT)
	r, env := row(t, takeSample(t, source), "A")
	if env.IPPROCS != 1 || env.OPPROCS != 0 || len(r.Readers) != 1 || r.Readers[0].ApplTag != "reader" {
		t.Errorf("IPPROCS %d OPPROCS %d readers %v, want 1, 0 and the application", env.IPPROCS, env.OPPROCS, r.Readers)
	}
	for _, q := range source.Latest().Queues {
		if q.Name == "A" && len(q.Readers) != 2 {
			t.Errorf("the queue manager counts %d readers, want 2", len(q.Readers))
		}
	}
}

func TestSource_Unmonitored_AgesAreMissing(t *testing.T) {
	t.Parallel()
	qm := startQMgr(t, "DEFINE QLOCAL(OFF)\nDEFINE QLOCAL(ON) MONQ(LOW)\n")
	source := NewSource(connectedLink(t, qm), SourceOptions{QMgr: "QM1", Owner: backendtest.Token})
	off, _ := row(t, takeSample(t, source), "OFF")
	if len(off.Missing) != 4 {
		t.Errorf("missing without MONQ: %v", off.Missing)
	}
	conn := backendtest.ConnectApp(t, qm, "")
	_, err := conn.Put1(context.Background(), mqi.OD{ObjectName: "ON"}, &local.Message{MD: mqi.NewMD()}, mqi.PMO{})
	if err != nil {
		t.Fatal(err)
	}
	on, env := row(t, takeSample(t, source), "ON")
	if !slices.Equal(on.Missing, []string{"LGETAGE", "QTIME"}) || env.CURDEPTH != 1 {
		t.Errorf("missing with MONQ after a put: %v, CURDEPTH %d", on.Missing, env.CURDEPTH)
	}
}

// A new sample has the changes, and earlier observations are not modified.
func TestSource_Changes_LeaveOldObservationsAlone(t *testing.T) {
	t.Parallel()
	qm := startQMgr(t, "DEFINE QLOCAL(A)\nDEFINE QLOCAL(B)\n")
	link := connectedLink(t, qm)
	source, manager := NewSource(link, SourceOptions{QMgr: "QM1", Owner: backendtest.Token}), backend.NewManager(link)
	first := takeSample(t, source)
	if !first.Complete || first.Started.IsZero() || first.Connected.IsZero() || first.QMID != qm.QMID() {
		t.Errorf("first observation: %+v", first)
	}
	ctx := context.Background()
	if err := manager.Set(ctx, "A", "QLOCAL", []decide.Value{{Attr: "PUT", Value: "DISABLED"}, {Attr: "CLWLRANK", Value: "3"}}); err != nil {
		t.Fatal(err)
	}
	backendtest.MQSC(t, backendtest.ConnectApp(t, qm, ""), "DELETE QLOCAL(B)")
	second := takeSample(t, source)
	if _, env := row(t, second, "A"); env.PUT != "DISABLED" || env.CLWLRANK != 3 {
		t.Errorf("after ALTER: PUT %s CLWLRANK %d", env.PUT, env.CLWLRANK)
	}
	if _, env := row(t, first, "A"); env.PUT != "ENABLED" {
		t.Error("an earlier observation was modified")
	}
	for _, r := range second.Rows {
		if r.Queue == "B" {
			t.Error("a deleted queue still has a row")
		}
	}
	got, err := manager.ReadBack(ctx, "A", "QLOCAL", []string{"CLWLRANK", "PUT"})
	if err != nil || len(got) != 2 || got[0] != (decide.Value{Attr: "CLWLRANK", Value: "3"}) || got[1].Value != "DISABLED" {
		t.Errorf("read back %v, %v", got, err)
	}
	if err := manager.Set(ctx, "NONE", "QLOCAL", []decide.Value{{Attr: "PUT", Value: "DISABLED"}}); err == nil {
		t.Error("a queue that does not exist was altered")
	}
}

func TestLink_QueueManagerEnds_SampleFails(t *testing.T) {
	t.Parallel()
	qm := startQMgr(t, "DEFINE QLOCAL(A)\n")
	source := NewSource(connectedLink(t, qm), SourceOptions{QMgr: "QM1", Owner: backendtest.Token})
	takeSample(t, source)
	if err := qm.Stop(context.Background()); err != nil {
		t.Fatal(err)
	}
	backendtest.Eventually(t, "failed sample", func() bool { _, err := source.Sample(context.Background()); return err != nil })
	if latest := source.Latest(); latest == nil || !latest.Stale {
		t.Errorf("the latest sample is %+v, want it kept as stale", latest)
	}
}
