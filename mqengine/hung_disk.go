package mqengine

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// hungWriteTime is the length of a write from which the disk counts as hung.
const hungWriteTime = 10 * time.Second

// refuseIfHung returns the failed reply to a daemon's inquiry while the disk hangs. Replies wait for all earlier writes, so
// the daemon would otherwise learn only that its time ran out. Applications, which have no owner, wait for the disk.
func (q *QueueManager) refuseIfHung(owner string, tag uint64, req api.Request) (rep local.Reply, isRefused bool) {
	if owner == "" || !isInquiry(req) || q.committer.WriteTime() < hungWriteTime {
		return local.Reply{}, false
	}
	detail := fmt.Sprintf("%s%s: a write has not ended after %s", q.name, wording.DiskHangs, hungWriteTime)
	return local.Reply{Tag: tag, CompCode: mqi.MQCC_FAILED, Reason: mqi.MQRC_RESOURCE_PROBLEM, Detail: detail}, true
}

func isInquiry(req api.Request) bool {
	switch req := req.(type) {
	case api.CommandReq:
		return req.Command.Verb == "DISPLAY"
	case api.InstancesReq, api.ExplainReq:
		return true
	}
	return false
}
