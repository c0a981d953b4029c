package situations

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"
)

// The record has a queue whose disconnected reader has stayed away, so the cost of its lowering is pending.
func TestReleased_PendingCostOfMaxJob(t *testing.T) {
	t.Parallel()
	const file = "mq20/var/lib/situationd/daemon/QM20/state.db"
	dir := t.TempDir()
	if out, err := exec.Command("tar", "-xzf", "../testdata/compat/9e351816/data.tgz", "-C", dir, file).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	db, err := bolt.Open(filepath.Join(dir, file), 0o600, &bolt.Options{ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var state State
	err = db.View(func(tx *bolt.Tx) (err error) {
		state, err = decodeState(tx.Bucket([]byte("items")).Get([]byte(strings.Join([]string{"Pool.idle", "QM20", "POOL"}, "\x00"))))
		return err
	})
	got := state.outage.Facts.ToIdle
	if err != nil || got.MaxJobPendingCost != 1 || got.ReadersBeforeDisconnect != 2 || got.MaxJobEnded != 1799158982145872059 {
		t.Errorf("the state of POOL is %+v: %v", got, err)
	}
}
