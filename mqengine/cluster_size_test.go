package mqengine_test

import (
	"context"
	"flag"
	"strconv"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine"
)

var members = flag.Int("cluster.members", 10, "queue managers of TestCluster_ManyMembers")

// This test covers the limits on links. The simulator's large cluster cannot, because it has no real links.
func TestCluster_ManyMembers(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	names := make([]string, *members)
	for i := range names {
		names[i] = "QM" + strconv.Itoa(i+1)
	}
	cluster, err := mqengine.NewCluster(ctx, "C1", names...)
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	if _, err := cluster.QMgr(names[len(names)-1]).Command(ctx, "DEFINE QLOCAL(APP.Q) CLUSTER(C1)"); err != nil {
		t.Fatal(err)
	}
	if err := cluster.Settle(ctx); err != nil {
		t.Fatalf("not every member learned of the queue: %v", err)
	}
}
