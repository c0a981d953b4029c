package sampler

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// frozenQueue is an engine with one queue that does not change.
type frozenQueue struct {
	backendtest.StubConn
	queue local.QueueStatus
}

func (*frozenQueue) QMgr() (name, qmid string) { return "QM2", "QM2_1" }

func (*frozenQueue) Instances(context.Context, api.InstancesReq) (*api.InstancesResult, error) {
	return &api.InstancesResult{}, nil
}

func (f *frozenQueue) Sample(_ context.Context, since uint64) (*local.Sample, error) {
	if since != 0 {
		return &local.Sample{Revision: 1}, nil
	}
	return &local.Sample{Revision: 1, Full: true, Queues: []local.QueueStatus{f.queue}}, nil
}

func queueAnHourAhead() local.QueueStatus {
	ahead := time.Now().Add(time.Hour).UnixMilli()
	q := local.QueueStatus{Name: "Q", Type: "QLOCAL"}
	q.MonQ, q.CurDepth, q.LPut, q.LGet, q.Oldest = true, 2, ahead, ahead-10_000, ahead-30_000
	return q
}

func TestClockSetBack_AgesOfTheEngineGrow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		engine := &frozenQueue{queue: queueAnHourAhead()}
		link := backendtest.NewLink(t, func(context.Context) (backend.Conn, error) { return engine, nil })
		source := NewSource(link, SourceOptions{QMgr: "QM2", Wants: Wants{Needs: func() rule.Needs { return rule.Needs{} }}})
		for _, want := range [][2]int{{30, 10}, {48, 28}} {
			if _, env := row(t, takeSample(t, source), "Q"); [2]int{env.MSGAGE, env.LGETAGE} != want {
				t.Errorf("MSGAGE %d and LGETAGE %d, want %v", env.MSGAGE, env.LGETAGE, want)
			}
			time.Sleep(20 * time.Second)
		}
	})
}

func TestClockSetBack_LastGetOnIBMAges(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		source, q := &Source{}, &ibmmq.Queue{QueueStatus: queueAnHourAhead()}
		read := func() sample.Attributes { return source.ibmQueueRow(q, time.Now()).Env.(sample.Attributes) }
		first := read()
		for _, want := range []int{3000, 6000} { // the second time, the clock has passed the stamp
			time.Sleep(3000 * time.Second)
			if env := read(); env.LGETAGE != want || env.LastGet != first.LastGet {
				t.Errorf("LGETAGE %d, want %d; the last get moved by %d ms", env.LGETAGE, want, env.LastGet-first.LastGet)
			}
		}
		q.LGet = time.Now().UnixMilli()
		if env := read(); env.LGETAGE != 0 {
			t.Errorf("LGETAGE %d after a get", env.LGETAGE)
		}
	})
}
