package qmgr

import (
	"encoding/binary"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/store"
)

// deadHeaderLen is the length of an MQDLH.
const deadHeaderLen = 172 // MQDLH_LENGTH_1

// nativeEncoding and nativeCCSID describe the numbers and text in data that the queue manager
// generates: little-endian and UTF-8.
const (
	nativeEncoding int32 = 546  // MQENC_NATIVE
	nativeCCSID    int32 = 1208 // UTF-8
)

// BodyCopy asks the caller of Step to create a new body from a part of an existing one. The caller must
// make the copies before it applies any other body effect in the same Effects.
type BodyCopy struct {
	From, To    store.BodyID
	Offset, Len int
}

// copyBody creates a new body from a part of another. It returns an empty body if Config.NewBody is nil.
func (qs *queues) copyBody(fx *Effects, from BodyRef, offset, length int) BodyRef {
	length = min(length, from.Len-offset)
	if from.ID == 0 || length <= 0 || qs.catalog.cfg.NewBody == nil {
		return BodyRef{}
	}
	to := BodyRef{ID: qs.catalog.cfg.NewBody(), Len: length}
	fx.Copies = append(fx.Copies, BodyCopy{From: from.ID, To: to.ID, Offset: offset, Len: length})
	return to
}

// length returns the total length of the message as an application receives it.
func (msg *message) length() int {
	n := len(msg.head()) + msg.body.Len
	if msg.dead() != nil {
		n += deadHeaderLen
	}
	return n
}

// front returns the data that the queue manager puts in front of the body: the dead-letter header,
// followed by the content of a message that it generated itself.
func (msg *message) front() []byte {
	if msg.dead() == nil {
		return msg.head()
	}
	return append(msg.dead().encode(new(msg.md.unpack())), msg.head()...)
}

// encode returns the MQDLH for a message with the descriptor md.
func (d *deadLetter) encode(md *mqi.MD) []byte {
	b := make([]byte, 0, deadHeaderLen)
	b = append(b, "DLH "...)
	b = appendLong(b, 1)
	b = appendLong(b, int32(d.reason))
	b = appendField(b, d.destQ, 48)
	b = appendField(b, d.destQMgr, 48)
	b = appendLong(b, md.Encoding)
	b = appendLong(b, md.CodedCharSetId)
	b = appendField(b, md.Format, 8)
	b = appendLong(b, applTypeQMgr)
	b = appendField(b, d.putBy, maxPutApplName)
	at := mqi.MD{PutDateTime: d.at}
	b = appendField(b, at.PutDate(), 8)
	return appendField(b, at.PutTime(), 8)
}

// descriptor sets md to the message's descriptor as an application receives it. For a dead letter,
// the format fields describe the dead-letter header.
func (msg *message) descriptor(md *mqi.MD) {
	msg.md.unpackTo(md)
	if msg.dead() != nil {
		md.Format = mqi.MQFMT_DEAD_LETTER_HEADER
		md.Encoding = nativeEncoding
		md.CodedCharSetId = nativeCCSID
	}
}

// appendLong appends an MQLONG.
func appendLong(b []byte, v int32) []byte { return binary.LittleEndian.AppendUint32(b, uint32(v)) }

// appendField appends a character field, truncated or padded with blanks to length.
func appendField(b []byte, s string, length int) []byte {
	if len(s) > length {
		s = s[:length]
	}
	b = append(b, s...)
	for range length - len(s) {
		b = append(b, ' ')
	}
	return b
}

// cut truncates a result to the length of the application's buffer. A negative length means no limit.
func cut(r *api.GetResult, length int) {
	if length < 0 {
		return
	}
	r.Head = r.Head[:min(len(r.Head), length)]
	length -= len(r.Head)
	r.Body.Len = min(r.Body.Len, length)
	length -= r.Body.Len
	for i := range r.More {
		r.More[i].Len = min(r.More[i].Len, length)
		length -= r.More[i].Len
	}
}
