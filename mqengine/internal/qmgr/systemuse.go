package qmgr

import "github.com/situationd/situationd/mqengine/mqi"

// usedByQMgr reports whether the queue manager itself is using a queue. In MQ its processes have such a
// queue open, so no command can delete it, clear it or change its USAGE. The repository manager and the
// channel initiator always have their queues open, and a sender has its transmission queue open while
// it runs. Here these components have no handles, so this function checks for them.
func (ds *definitions) usedByQMgr(q *queue) bool {
	switch q.name {
	case sharedTransmitQ, commandQueue, "SYSTEM.CLUSTER.REPOSITORY.QUEUE", channelInitQ, "SYSTEM.CHANNEL.SYNCQ":
		return true
	}
	for _, s := range ds.channels.senders {
		if s.queue != q {
			continue
		}
		switch s.machine.Status() {
		case mqi.MQCHS_INACTIVE, mqi.MQCHS_STOPPED, mqi.MQCHS_RETRYING:
		default:
			return true
		}
	}
	return false
}
