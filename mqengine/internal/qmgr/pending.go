package qmgr

import "github.com/situationd/situationd/mqengine/mqi"

// defaultMaxPending limits the bytes of uncommitted puts of all applications together, because
// those messages stay in memory until the commit.
const defaultMaxPending = 1 << 30

// pending counts the bytes of messages that were put under syncpoint and are not yet committed.
type pending struct {
	all  int64
	disk int64 // the part of all that the commit writes to disk
}

func (p *pending) add(q pending)  { p.all, p.disk = p.all+q.all, p.disk+q.disk }
func (p *pending) take(q pending) { p.all, p.disk = p.all-q.all, p.disk-q.disk }

// pendingBytes returns the bytes that an uncommitted put of msg adds. A body that is already stored adds none.
func (msg *message) pendingBytes() pending {
	if msg.payload() != nil || msg.bodyStored {
		return pending{}
	}
	p := pending{all: int64(msg.body.Len)}
	if msg.persistent() {
		p.disk = p.all
	}
	return p
}

// checkPending checks that p and all other uncommitted bytes fit in memory, and that their commit fits on disk.
// A put can still be refused, whereas a commit that fails on a full disk would end the queue manager.
// The store writes data to its log and then to its tables, so it needs twice the size.
func (qs *queues) checkPending(p pending) mqi.Reason {
	p.add(qs.pending)
	switch {
	case p.all > qs.catalog.cfg.MaxPending:
		return mqi.MQRC_RESOURCE_PROBLEM
	case qs.spaceRoom > 0 && p.disk > qs.spaceRoom/2:
		return mqi.MQRC_Q_SPACE_NOT_AVAILABLE
	}
	return mqi.MQRC_NONE
}
