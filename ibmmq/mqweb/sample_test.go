package mqweb

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/situationd/situationd/ibmmq"
)

// A sample takes one request per kind of object, regardless of the number of queues.
func TestSample_TakesFewRequests(t *testing.T) {
	t.Parallel()
	_, engine := startEngine(t, "DEFINE QLOCAL(APP.A)\nDEFINE QLOCAL(APP.B)\nDEFINE QLOCAL(APP.C)")
	var requests atomic.Int32
	counting := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		engine.Config.Handler.ServeHTTP(w, r)
	}))
	t.Cleanup(counting.Close)
	conn, err := ibmmq.Open(t.Context(), newRunner(t, Options{URL: counting.URL}), ibmmq.Options{QMgr: "QM.1"})
	if err != nil {
		t.Fatal(err)
	}
	requests.Store(0)
	need := ibmmq.Need{Queues: []string{"APP.*"}, Status: true, Handles: true, Cluster: true}
	sample, err := conn.Sample(t.Context(), need)
	if err != nil || len(sample.Queues) != 3 || len(sample.Problems) != 0 {
		t.Fatalf("%+v %v", sample, err)
	}
	// the queue manager, queues, aliases, status, handles, cluster queues, cluster members
	if n := requests.Load(); n != 7 {
		t.Errorf("%d requests", n)
	}
}

func TestListClusterQueues_FiltersByABlankValue(t *testing.T) {
	t.Parallel()
	_, engine := startEngine(t, "DEFINE QLOCAL(A) CLUSTER(C1)\nDEFINE QLOCAL(B)\nDEFINE NAMELIST(N) NAMES(C1)\nDEFINE QALIAS(C) TARGET(B) CLUSNL(N)")
	conn, err := ibmmq.Open(t.Context(), newRunner(t, Options{URL: engine.URL}), ibmmq.Options{QMgr: "QM.1"})
	if err != nil {
		t.Fatal(err)
	}
	if list, err := conn.ListClusterQueues(t.Context(), []string{"*"}); err != nil || list.Restricted || !slices.Equal(list.Names, []string{"A", "C"}) {
		t.Errorf("%+v, %v", list, err)
	}
}
