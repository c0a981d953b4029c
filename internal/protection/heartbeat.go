package protection

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/situationd/situationd/internal/protection/setup"
)

// formulaMaxWait stands for max_wait where only formulas protect a queue.
const formulaMaxWait = time.Minute

// receivers returns the cluster receivers of the queue that only their heartbeat guards against a silent host.
func (c *checker) receivers() (list []setup.Receiver) {
	for _, row := range c.Receivers {
		heartbeat, err := strconv.Atoi(row["HBINT"])
		if err != nil || !slices.Contains(c.row.Clusters, row["CLUSTER"]) {
			continue
		}
		keepAlive, _ := strconv.Atoi(row["KAINT"]) // AUTO is no number
		avoidsSilence := keepAlive > 0 && !c.Config.QueueManager.Connect.IBM()
		if r := (setup.Receiver{Channel: row["CHANNEL"], Heartbeat: heartbeat}); !avoidsSilence && !slices.Contains(list, r) {
			list = append(list, r)
		}
	}
	return list
}

// checkHeartbeat gives advice if senders would notice the loss of this host only after max_wait.
func (c *checker) checkHeartbeat(rules []rule) {
	maxWait := formulaMaxWait
	if i := slices.IndexFunc(rules, func(r rule) bool { return r.isAvailabilityRule() }); i >= 0 {
		maxWait = cmp.Or(rules[i].MaxWait, maxWait)
	}
	for _, r := range c.receivers() {
		if !r.IsSlow(maxWait) {
			continue
		}
		fix := r.Alter("KAINT(2)")
		if c.Config.QueueManager.Connect.IBM() {
			fix = r.AlterHeartbeat(maxWait)
		}
		c.addGap(SlowHeartbeat, Advice, fix, "%s", r.Effect(c.Sample.QMgr))
	}
}
