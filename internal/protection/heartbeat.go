package protection

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/wording"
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
func (c *checker) checkHeartbeat(rules []coveringRule) {
	maxWait := formulaMaxWait
	if i := slices.IndexFunc(rules, func(r coveringRule) bool { return r.isAvailabilityRule() }); i >= 0 {
		maxWait = cmp.Or(rules[i].MaxWait, maxWait)
	}
	for _, r := range c.receivers() {
		if !r.IsSlow(maxWait) {
			c.checkRunningHeartbeat(r.Channel, maxWait)
			continue
		}
		effect := r.Effect(c.Sample.QMgr)
		fix := r.Alter("KAINT(2)") // it applies at once
		if c.Config.QueueManager.Connect.IBM() {
			effect += "; change that, and then restart the channel on each sending queue manager"
			fix = r.AlterHeartbeat(maxWait)
		}
		c.addGap(rating.SlowHeartbeat, rating.Advice, fix, "%s", effect)
	}
}

// checkRunningHeartbeat finds the senders that still use an earlier heartbeat. The two ends agree on it only at the start.
func (c *checker) checkRunningHeartbeat(channel string, maxWait time.Duration) {
	var senders []string
	for _, row := range c.ChannelStatus {
		heartbeat, err := strconv.Atoi(row["HBINT"])
		isRunning := row["CHANNEL"] == channel && row["CHLTYPE"] == "CLUSRCVR" && row["STATUS"] == "RUNNING"
		if err == nil && isRunning && (setup.Receiver{Heartbeat: heartbeat}).IsSlow(maxWait) {
			senders = append(senders, row["RQMNAME"])
		}
	}
	if len(senders) == 0 {
		return
	}
	slices.Sort(senders)
	fix := fmt.Sprintf("on %s, run STOP CHANNEL(%s), wait until it has stopped, and run START CHANNEL(%[2]s)", wording.Series(senders), cmdline.MQSC(channel))
	c.addGap(rating.SlowHeartbeat, rating.Advice, fix, "%s still runs with a slow heartbeat, because a new HBINT applies only from a channel's next start", channel)
}
