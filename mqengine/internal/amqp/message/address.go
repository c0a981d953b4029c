package message

import (
	"strings"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// ParseAddress parses QUEUE or QUEUE@QMGR.
func ParseAddress(address string) (mqi.OD, *codec.Error) {
	queue, qmgr, hasQMgr := strings.Cut(address, "@")
	isBadQMgr := hasQMgr && object.CheckQueueName(qmgr) != nil
	if isBadQMgr || object.CheckQueueName(queue) != nil {
		return mqi.OD{}, codec.Errorf(codec.NotFound, "address %.100q: %v: write QUEUE or QUEUE@QMGR, each with at most 48 letters, digits and ._/%%",
			address, mqi.MQRC_UNKNOWN_OBJECT_NAME.Error())
	}
	return mqi.OD{ObjectName: queue, ObjectQMgrName: qmgr}, nil
}

// Address is the reverse of ParseAddress.
func Address(queue, qmgr string) string {
	if qmgr == "" {
		return queue
	}
	return queue + "@" + qmgr
}
