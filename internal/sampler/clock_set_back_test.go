package sampler

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/qmgr"
	"github.com/situationd/situationd/situations"
)

// frozenQueue is an engine with one queue that does not change.
type frozenQueue struct {
	backendtest.StubConn
	queue mqengine.QueueStatus
}

func (*frozenQueue) QMgr() (name, qmid string) { return "QM2", "QM2_1" }

func (*frozenQueue) Instances(context.Context, qmgr.InstancesReq) (*qmgr.InstancesResult, error) {
	return &qmgr.InstancesResult{}, nil
}

func (f *frozenQueue) Sample(_ context.Context, since uint64) (*mqengine.Sample, error) {
	if since != 0 {
		return &mqengine.Sample{Revision: 1}, nil
	}
	return &mqengine.Sample{Revision: 1, Full: true, Queues: []mqengine.QueueStatus{f.queue}}, nil
}

func queueAnHourAhead() mqengine.QueueStatus {
	ahead := time.Now().Add(time.Hour).UnixMilli()
	q := mqengine.QueueStatus{Name: "Q", Type: "QLOCAL"}
	q.MonQ, q.CurDepth, q.LPut, q.LGet, q.Oldest = true, 2, ahead, ahead-10_000, ahead-30_000
	return q
}

func TestClockSetBack_AgesOfTheEngineGrow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		engine := &frozenQueue{queue: queueAnHourAhead()}
		link := backendtest.NewLink(t, func(context.Context) (backend.Conn, error) { return engine, nil })
		source := NewSource(link, SourceOptions{QMgr: "QM2", Wants: Wants{Needs: func() situations.Needs { return situations.Needs{} }}})
		for _, want := range [][2]int{{30, 10}, {48, 28}} {
			if _, env := row(t, sample(t, source), "Q"); [2]int{env.MSGAGE, env.LGETAGE} != want {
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
		read := func() situations.Attributes { return source.ibmQueueRow(q, time.Now()).Env.(situations.Attributes) }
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
