package qmgr

import (
	"reflect"
	"testing"

	"github.com/situationd/situationd/mqengine/mqi"
)

func TestQueuedMessage_TakesAtMost200Bytes(t *testing.T) {
	t.Parallel()
	const sizeClass = 16 // the allocator rounds up
	size := (reflect.TypeFor[message]().Size()+sizeClass-1)/sizeClass*sizeClass + reflect.TypeFor[laneEntry]().Size()
	if size > 200 {
		t.Errorf("a queued message takes %d bytes; move the new field to rareParts or commonFields", size)
	}
}

func TestPackMD_MessagesOfOneApplicationShareCommonFields(t *testing.T) {
	t.Parallel()
	md := mqi.NewMD()
	md.PutApplName, md.ReplyToQ = "application", "REPLY"
	first := packMD(md, "QM1")
	md.MsgId[0], md.CorrelId[0], md.GroupId[0] = 1, 2, 3
	md.PutDateTime, md.Expiry, md.BackoutCount, md.MsgSeqNumber, md.Offset = 4, 5, 6, 7, 8
	check(t, "shared", packMD(md, "QM1").common == first.common, true)
	check(t, "a message outside of a group has no group fields", first.inGroup == nil, true)
}
