package sampler

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func TestSource_RowsHaveTheTimeOfTheLastMove(t *testing.T) {
	t.Parallel()
	source := &Source{lastMoveTimes: func() map[string]time.Time { return map[string]time.Time{"BASE": time.UnixMilli(7)} }}
	rows := source.withMoveTimes([]sample.Row{{Queue: "OTHER", Base: "OTHER"}, {Queue: "PAY", Base: "BASE"}})
	if rows[0].Moved != 0 || rows[1].Moved != 7 {
		t.Errorf("moved at %d and %d", rows[0].Moved, rows[1].Moved)
	}
}

func isTheirs(t *ibmmq.Turn) bool { return t.Owner == "theirs" }

func TestSource_WaitingDaemon_SeesNoGetsOnLoweredQueues(t *testing.T) {
	t.Parallel()
	source := &Source{isForeign: isTheirs, records: &backend.Records{}}
	source.table.rebuild([]local.QueueStatus{{Name: "A"}, {Name: "B"}}, time.Now(), source.queueRow)
	source.records.Lowered = []decide.Out{{Target: decide.Target{Queue: "B"}}}
	for acting, want := range map[string]bool{"ours": false, "theirs": true} {
		source.records.Turn.Owner = acting
		if rows := source.withMoveTimes(source.table.rows); rows[0].Moved != 0 || (rows[1].Moved != 0) != want {
			t.Errorf("acting daemon %s: last move times %d and %d", acting, rows[0].Moved, rows[1].Moved)
		}
	}
}

// This daemon waits while another one acts. IPPROCS counts the other daemon's mover, but the mover has closed
// the queue by the time the handles are listed. It must not count as a reader.
func TestSource_WaitingDaemon_IgnoresAHandleThatHasClosed(t *testing.T) {
	t.Parallel()
	f, link := backendtest.NewFakeIBM(t)
	f.Objects["DISPLAY QLOCAL(SEEN)"] = "QUEUE(SEEN) TYPE(QLOCAL) CURDEPTH(0) IPPROCS(1)"
	needs := rule.Needs{Queues: []string{"BASE", "SEEN"}, Observed: rule.ObservedNeeds{Queues: []string{"SEEN"}}}
	source := NewSource(link, SourceOptions{
		QMgr: "QM2", IsForeign: isTheirs, Wants: Wants{Needs: func() rule.Needs { return needs }}, OnRecords: func(*sample.Observation, *backend.Records) {},
	})
	for _, step := range []struct {
		what, acting, handle string
		readers              int
	}{
		{"this daemon acts", "ours", "", 1},
		{"a sample without handles finds another daemon", "theirs", "", 1},
		{"the handle has closed", "theirs", "", 0},
		{"an application reads", "theirs", "APPLTAG(billing) INPUT(SHARED)", 1},
	} {
		f.Objects["DISPLAY NAMELIST(SITD.*)"] = "NAMELIST(SITD.DAEMON) NAMES(" + step.acting + ",BEAT.1)"
		f.Objects["DISPLAY QSTATUS(BASE) TYPE(HANDLE)"] = strings.TrimSpace("QUEUE(BASE) " + step.handle)
		obs := takeSample(t, source)
		base, _ := row(t, obs, "BASE")
		observed, _ := row(t, obs, "SEEN")
		if len(base.Readers) != step.readers || len(observed.Readers) != 1 {
			t.Errorf("%s: %d readers, want %d; the observed queue has %d", step.what, len(base.Readers), step.readers, len(observed.Readers))
		}
	}
}

func TestSource_MoverHandle_IsNotAReader(t *testing.T) {
	t.Parallel()
	unknown, app, ours := api.Reader{}, api.Reader{Tag: "app"}, api.Reader{Tag: "situationd", Owner: "owner"}
	for _, c := range [][2][]api.Reader{
		{{unknown}, {}},
		{{unknown, unknown}, {unknown}},
		{{app}, {app}},
		{{ours, unknown}, {ours, unknown}},
	} {
		if diff := cmp.Diff(c[1], withoutMoverHandle(c[0])); diff != "" {
			t.Error(diff)
		}
	}
}

// A move opens the base queue for input. That handle does not count as a reader of the alias either.
func TestSource_Alias_MoverHandleIsNotAReader(t *testing.T) {
	t.Parallel()
	for reading, readers := range map[string]int{"BASE": 0, "PAY": 1} {
		_, link := backendtest.NewFakeIBM(t)
		s := NewSource(link, SourceOptions{
			QMgr:        "QM2",
			Wants:       Wants{Needs: func() rule.Needs { return rule.Needs{Queues: []string{"PAY"}} }},
			OpenedSince: func(queue string, _ time.Time) bool { return queue == reading },
		})
		obs, err := s.Sample(t.Context())
		if err != nil || len(obs.Rows) != 2 {
			t.Fatalf("%+v, %v", obs, err)
		}
		if row := obs.Rows[1]; row.Queue != "PAY" || row.Base != "BASE" || row.Type != "QALIAS" || len(row.Readers) != readers {
			t.Errorf("while a move reads %s: %+v", reading, row)
		}
	}
}
