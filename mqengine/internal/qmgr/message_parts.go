package qmgr

import (
	"cmp"
	"unique"

	"github.com/situationd/situationd/mqengine/mqi"
)

// A queue may hold millions of messages, so the message struct holds only the values that differ between
// messages. Repeated values are shared, and rare ones are behind a pointer. Neither kind is ever
// modified in place, so a copy of a message is independent of the original.

// shared is an interned value. The zero shared stands for the zero value of T.
type shared[T comparable] struct{ handle unique.Handle[T] }

func share[T comparable](v T) shared[T] {
	var zero T
	if v == zero {
		return shared[T]{}
	}
	return shared[T]{unique.Make(v)}
}

func (s shared[T]) zero() bool { return s == shared[T]{} }

func (s shared[T]) value() (v T) {
	if s.zero() {
		return v
	}
	return s.handle.Value()
}

// packedMD stores a message descriptor in a quarter of the memory. It has no Expiry: see message.expiresAt.
type packedMD struct {
	MsgId, CorrelId mqi.MsgId
	PutDateTime     int64
	BackoutCount    int32
	Persistence     int32

	inGroup *groupFields // nil means noGroup
	common  shared[commonFields]
}

// commonFields are usually equal in all messages of one application.
type commonFields struct {
	md     mqi.MD // without the fields of packedMD and groupFields
	origin string // QMID of the queue manager where the message was first put
}

// groupFields are the fields of MQMD for groups and segments.
type groupFields struct {
	GroupId                                        mqi.MsgId
	MsgSeqNumber, Offset, MsgFlags, OriginalLength int32
}

var noGroup = groupFields{MsgSeqNumber: 1, OriginalLength: -1}

func packMD(md mqi.MD, origin string) packedMD { return packLike(shared[commonFields]{}, &md, origin) }

// packLike is packMD with a guess for the common fields, because comparing is faster than interning.
func packLike(guess shared[commonFields], md *mqi.MD, origin string) packedMD {
	p := packedMD{MsgId: md.MsgId, CorrelId: md.CorrelId, PutDateTime: md.PutDateTime, BackoutCount: md.BackoutCount, Persistence: md.Persistence}
	p.setGroup(groupFields{md.GroupId, md.MsgSeqNumber, md.Offset, md.MsgFlags, md.OriginalLength})
	common := commonFields{*md, origin}
	new(packedMD).copyOwn(&common.md)
	p.common = guess
	if guess.zero() || guess.handle.Value() != common {
		p.common = share(common)
	}
	return p
}

// unpack returns the whole descriptor.
func (p *packedMD) unpack() (md mqi.MD) {
	p.unpackTo(&md)
	return md
}

// unpackTo is like unpack but avoids a copy, because every put and get calls it.
func (p *packedMD) unpackTo(md *mqi.MD) {
	*md = p.handle().Value().md
	p.copyOwn(md)
}

// copyOwn overwrites the fields of md that messages do not share.
func (p *packedMD) copyOwn(md *mqi.MD) {
	md.MsgId = p.MsgId
	md.CorrelId = p.CorrelId
	md.PutDateTime = p.PutDateTime
	md.BackoutCount = p.BackoutCount
	md.Persistence = p.Persistence
	md.Expiry = mqi.MQEI_UNLIMITED
	g := cmp.Or(p.inGroup, &noGroup)
	md.GroupId = g.GroupId
	md.MsgSeqNumber = g.MsgSeqNumber
	md.Offset = g.Offset
	md.MsgFlags = g.MsgFlags
	md.OriginalLength = g.OriginalLength
}

// These read through the handle, because shared.value would copy all fields.
func (p *packedMD) origin() string  { return p.handle().Value().origin }
func (p *packedMD) report() int32   { return p.handle().Value().md.Report }
func (p *packedMD) priority() int32 { return p.handle().Value().md.Priority }

var noCommonFields = unique.Make(commonFields{})

func (p *packedMD) handle() unique.Handle[commonFields] {
	if p.common.zero() {
		return noCommonFields
	}
	return p.common.handle
}

func (p *packedMD) group() groupFields {
	if p.inGroup == nil {
		return noGroup
	}
	return *p.inGroup
}

func (p *packedMD) setGroup(g groupFields) {
	p.inGroup = nil
	if g != noGroup {
		p.inGroup = new(g)
	}
}

// transmission is the transmission header (MQXQH).
type transmission struct {
	queue   string
	qmgr    string // blank: the receiver resolves again
	channel string // the cluster sender for the message; MQ stores it in the outer CorrelId
}

func addressedTo(queue, qmgr, channel string) shared[transmission] {
	return share(transmission{queue, qmgr, channel})
}

func (msg *message) targetQ() string    { return msg.to.value().queue }
func (msg *message) targetQMgr() string { return msg.to.value().qmgr }
func (msg *message) channel() string    { return msg.to.value().channel }

// clearTransit clears the fields that a message has only while it is in transit.
func (msg *message) clearTransit() { msg.to, msg.moved = shared[transmission]{}, nil }

// rareParts are the parts that most messages lack.
type rareParts struct {
	props []mqi.Property
	// head is data that the queue manager generated. It precedes the body.
	head []byte
	// payload is a repository command, carried in the header. Such a message has no body.
	payload []byte
	// dead is the dead-letter header (MQDLH); nil for every other message.
	dead *deadLetter
	// failedGet is set if a reader has failed on the message without a backout. It is not in the header.
	failedGet bool
	// outlived counts the backouts after which the reader went on. It is not stored.
	outlived int32
}

// pack returns nil if there are no parts.
func (r rareParts) pack() *rareParts {
	hasContent := len(r.props) > 0 || len(r.head) > 0 || r.payload != nil
	hasFailed := r.dead != nil || r.failedGet || r.outlived > 0
	if !hasContent && !hasFailed {
		return nil
	}
	return new(r)
}

func (r *rareParts) unpack() rareParts {
	if r == nil {
		return rareParts{}
	}
	return *r
}

func (msg *message) props() []mqi.Property { return msg.rare.unpack().props }
func (msg *message) head() []byte          { return msg.rare.unpack().head }
func (msg *message) payload() []byte       { return msg.rare.unpack().payload }
func (msg *message) dead() *deadLetter     { return msg.rare.unpack().dead }
