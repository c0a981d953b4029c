package mqengine

import (
	"os"
	"path/filepath"

	"github.com/situationd/situationd/internal/util/atomicfile"
)

// balanceMarkFile exists once a queue manager has run with Options.BalanceByQueue. It is no record of the store,
// because earlier releases refuse a store with an unknown record.
const balanceMarkFile = "balance-by-queue"

// settleBalance reports whether the queue manager balances by queue, and records that for its later starts.
func settleBalance(o Options) bool {
	if o.Folder == "" {
		return o.BalanceByQueue
	}
	mark := filepath.Join(o.Folder, balanceMarkFile)
	if _, err := os.Stat(mark); err == nil {
		return true
	}
	if !o.BalanceByQueue {
		return false
	}
	if err := atomicfile.Write(mark, nil, 0o640); err != nil {
		o.Logger.Warn("cannot record the balancing by queue; a start without the cluster file would balance by channel", "error", err)
	}
	return true
}
