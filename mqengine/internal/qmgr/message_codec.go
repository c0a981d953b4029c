package qmgr

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine/internal/wire"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/store"
)

// headerVersion is the first byte of a message header, and determines the format of the rest.
// A new field needs a new version, and the decoder must still read this one.
const headerVersion = 1

// Header flags. The first three are boolean fields; the others mark the optional parts that follow.
const (
	headerPersistent = 1 << iota
	headerAddressed
	headerFromCluster
	headerBody
	headerGroup    // group, segment and report fields of MQMD
	headerIdentity // accounting token, identity and origin data
	headerReply    // reply-to queue, feedback
	headerProps
	headerTransmission
	headerPayload
	headerDead
	headerExpiry
	headerHops
	headerHead
	headerMoved
	headerAll = 1<<iota - 1
)

// Limits on the contents of a header. Puts are checked against them, so that every accepted message
// can be decoded again.
const (
	maxProperties    = 1000
	maxPropertyBytes = 1 << 20
	maxBodyLen       = 1<<31 - 1
)

var errNoHeader = errors.New("message header: empty")

func (msg *message) headerFlags(md *mqi.MD) uint64 {
	var f uint64
	set := func(bit uint64, on bool) {
		if on {
			f |= bit
		}
	}
	set(headerPersistent, msg.persistent())
	set(headerAddressed, msg.addressed)
	set(headerFromCluster, msg.fromCluster)
	set(headerBody, msg.body.ID != 0)
	set(headerGroup, md.Report != 0 || !md.GroupId.IsZero() || md.MsgSeqNumber != 1 || md.Offset != 0 || md.MsgFlags != 0 || md.OriginalLength != -1)
	set(headerIdentity, md.AccountingToken != [32]byte{} || md.ApplIdentityData != "" || md.ApplOriginData != "")
	set(headerReply, md.ReplyToQ != "" || md.ReplyToQMgr != "" || md.Feedback != 0)
	set(headerProps, len(msg.props()) > 0)
	set(headerTransmission, msg.targetQ() != "" || msg.targetQMgr() != "" || msg.channel() != "")
	set(headerPayload, msg.payload() != nil)
	set(headerDead, msg.dead() != nil)
	set(headerExpiry, msg.expiresAt != 0)
	set(headerHops, msg.hops != 0)
	set(headerHead, len(msg.head()) > 0)
	set(headerMoved, msg.moved != nil)
	return f
}

// appendHeader appends the message's stored form. The body reference comes first.
func appendHeader(b []byte, msg *message) []byte {
	var md mqi.MD
	msg.md.unpackTo(&md)
	f := msg.headerFlags(&md)
	b = append(b, headerVersion)
	b = wire.AppendUint(b, f)
	if f&headerBody != 0 {
		b = wire.AppendUint(b, uint64(msg.body.ID))
		b = wire.AppendUint(b, uint64(msg.body.Len))
	}
	b = append(b, byte(msg.bind), msg.lane)
	b = append(b, md.MsgId[:]...)
	b = append(b, md.CorrelId[:]...)
	for _, v := range [...]int32{
		md.MsgType, md.Encoding, md.CodedCharSetId, md.Priority, md.BackoutCount, md.PutApplType,
	} {
		b = wire.AppendInt(b, int64(v))
	}
	b = wire.AppendInt(b, md.PutDateTime)
	b = wire.AppendInt(b, msg.arrived)
	if f&headerExpiry != 0 {
		b = wire.AppendInt(b, msg.expiresAt)
	}
	for _, s := range [...]string{md.Format, md.UserIdentifier, md.PutApplName, msg.md.origin()} {
		b = wire.AppendString(b, s)
	}
	return appendHeaderParts(b, msg, &md, f)
}

func appendHeaderParts(b []byte, msg *message, md *mqi.MD, f uint64) []byte {
	if f&headerGroup != 0 {
		b = append(b, md.GroupId[:]...)
		for _, v := range [...]int32{md.Report, md.MsgSeqNumber, md.Offset, md.MsgFlags, md.OriginalLength} {
			b = wire.AppendInt(b, int64(v))
		}
	}
	if f&headerIdentity != 0 {
		b = append(b, md.AccountingToken[:]...)
		b = wire.AppendString(b, md.ApplIdentityData)
		b = wire.AppendString(b, md.ApplOriginData)
	}
	if f&headerReply != 0 {
		b = wire.AppendString(b, md.ReplyToQ)
		b = wire.AppendString(b, md.ReplyToQMgr)
		b = wire.AppendInt(b, int64(md.Feedback))
	}
	if f&headerProps != 0 {
		b = appendProperties(b, msg.props())
	}
	if f&headerTransmission != 0 {
		b = wire.AppendString(b, msg.targetQ())
		b = wire.AppendString(b, msg.targetQMgr())
		b = wire.AppendString(b, msg.channel())
	}
	if f&headerHops != 0 {
		b = append(b, msg.hops)
	}
	if f&headerPayload != 0 {
		b = wire.AppendBytes(b, msg.payload())
	}
	if f&headerDead != 0 {
		b = wire.AppendInt(b, int64(msg.dead().reason))
		b = wire.AppendString(b, msg.dead().destQ)
		b = wire.AppendString(b, msg.dead().destQMgr)
		b = wire.AppendInt(b, msg.dead().at)
		b = wire.AppendString(b, msg.dead().putBy)
	}
	if f&headerHead != 0 {
		b = wire.AppendBytes(b, msg.head())
	}
	if f&headerMoved != 0 {
		b = wire.AppendUint(b, msg.moved.run)
		b = wire.AppendString(b, msg.moved.qmgr)
		b = wire.AppendString(b, msg.moved.queue)
		b = wire.AppendInt(b, int64(msg.moved.back))
	}
	return b
}

func appendProperties(b []byte, props []mqi.Property) []byte {
	b = wire.AppendUint(b, uint64(len(props)))
	for i := range props {
		b = wire.AppendString(b, props[i].Name)
		b = append(b, props[i].Type)
		b = wire.AppendBytes(b, props[i].Value)
	}
	return b
}

// decodeHeader is the inverse of appendHeader. The message retains slices of header.
func decodeHeader(header []byte, words *interner) (*message, error) {
	if len(header) == 0 {
		return nil, errNoHeader
	}
	r := wire.NewReader(header)
	if v := r.Byte(); v != headerVersion {
		return nil, fmt.Errorf("message header: format version %d is not known here: a newer release wrote it", v)
	}
	f := r.Uint()
	if f&^uint64(headerAll) != 0 {
		return nil, fmt.Errorf("message header: unknown parts %#x", f)
	}
	msg := &message{addressed: f&headerAddressed != 0, fromCluster: f&headerFromCluster != 0}
	if f&headerBody != 0 {
		id, length := r.Uint(), r.Uint()
		if id == 0 || length > maxBodyLen {
			return nil, fmt.Errorf("message header: body %d of %d bytes", id, length)
		}
		msg.body = BodyRef{ID: store.BodyID(id), Len: int(length)}
	}
	md, origin := mqi.MD{MsgSeqNumber: 1, OriginalLength: -1}, ""
	if f&headerPersistent != 0 {
		md.Persistence = mqi.MQPER_PERSISTENT
	}
	msg.bind, msg.lane = bindType(r.Byte()), r.Byte()
	if msg.bind > bindOnGroup || msg.lane > maxPriority {
		return nil, fmt.Errorf("message header: bind %d or priority %d out of range", msg.bind, msg.lane)
	}
	r.Fixed(md.MsgId[:])
	r.Fixed(md.CorrelId[:])
	for _, p := range [...]*int32{
		&md.MsgType, &md.Encoding, &md.CodedCharSetId, &md.Priority, &md.BackoutCount, &md.PutApplType,
	} {
		*p = r.Int32()
	}
	md.PutDateTime, msg.arrived = r.Int(), r.Int()
	if f&headerExpiry != 0 {
		msg.expiresAt = r.Int()
	}
	for _, p := range [...]*string{&md.Format, &md.UserIdentifier, &md.PutApplName, &origin} {
		*p = words.intern(r.Bytes())
	}
	msg.decodeParts(r, &md, f, words)
	if err := r.Done(); err != nil {
		return nil, fmt.Errorf("message header: %w", err)
	}
	msg.md = packLike(words.common, &md, origin)
	words.common = msg.md.common
	return msg, nil
}

func (msg *message) decodeParts(r *wire.Reader, md *mqi.MD, f uint64, words *interner) {
	var rare rareParts
	if f&headerGroup != 0 {
		r.Fixed(md.GroupId[:])
		for _, p := range [...]*int32{&md.Report, &md.MsgSeqNumber, &md.Offset, &md.MsgFlags, &md.OriginalLength} {
			*p = r.Int32()
		}
	}
	if f&headerIdentity != 0 {
		r.Fixed(md.AccountingToken[:])
		md.ApplIdentityData, md.ApplOriginData = r.String(), r.String()
	}
	if f&headerReply != 0 {
		md.ReplyToQ, md.ReplyToQMgr = words.intern(r.Bytes()), words.intern(r.Bytes())
		md.Feedback = r.Int32()
	}
	if f&headerProps != 0 {
		rare.props = decodeProperties(r, words)
	}
	if f&headerTransmission != 0 {
		msg.to = addressedTo(words.intern(r.Bytes()), words.intern(r.Bytes()), words.intern(r.Bytes()))
	}
	if f&headerHops != 0 {
		msg.hops = r.Byte()
	}
	if f&headerPayload != 0 {
		rare.payload = r.Bytes()
	}
	if f&headerDead != 0 {
		rare.dead = &deadLetter{reason: mqi.Reason(r.Int32())}
		rare.dead.destQ, rare.dead.destQMgr = words.intern(r.Bytes()), words.intern(r.Bytes())
		rare.dead.at = r.Int()
		rare.dead.putBy = words.intern(r.Bytes())
	}
	if f&headerHead != 0 {
		rare.head = r.Bytes()
	}
	msg.rare = rare.pack()
	if f&headerMoved != 0 {
		msg.moved = &movedFrom{run: r.Uint(), qmgr: words.intern(r.Bytes()), queue: words.intern(r.Bytes()), back: mqi.Reason(r.Int32())}
	}
}

func decodeProperties(r *wire.Reader, words *interner) []mqi.Property {
	n := r.Count(3)
	if n == 0 {
		return nil
	}
	props := make([]mqi.Property, n)
	for i := range props {
		props[i] = mqi.Property{Name: words.intern(r.Bytes()), Type: r.Byte(), Value: r.Bytes()}
	}
	return props
}

// transmissionHeader returns the message's header as a channel sends it. It omits the body reference,
// because the receiver assigns its own id. It holds the remaining expiry rather than a time, because
// clocks differ between hosts.
func transmissionHeader(now time.Time, msg *message) []byte {
	out := *msg
	out.body = BodyRef{}
	out.lane = 0
	out.arrived = 0
	out.to = addressedTo(msg.targetQ(), msg.targetQMgr(), "")
	if out.expiresAt != 0 {
		// An expired message gets one millisecond, because 0 means that it never expires.
		out.expiresAt = max(out.expiresAt-now.UnixMilli(), 1)
	}
	var room [usualHeader]byte
	return bytes.Clone(appendHeader(room[:0], &out))
}

// receivedMessage builds a message from a transmission header and a body. The message retains slices of header.
func (qs *queues) receivedMessage(now time.Time, header []byte, body BodyRef) (*message, error) {
	msg, err := decodeHeader(header, &qs.words)
	if err != nil {
		return nil, err
	}
	msg.body = body
	if msg.expiresAt != 0 {
		if msg.expiresAt < 0 || msg.expiresAt > maxExpiryMillis {
			return nil, fmt.Errorf("message header: %d ms left to live", msg.expiresAt)
		}
		msg.expiresAt += now.UnixMilli()
	}
	return msg, nil
}

// maxExpiryMillis is the longest expiry that an MQMD can specify.
const maxExpiryMillis = (1<<31 - 1) * 100

// interner deduplicates strings that many messages share. It clears its table when that is full;
// strings still in use stay alive through their messages.
type interner struct {
	words  map[string]string
	common shared[commonFields] // from the last header; the next one usually has the same
}

const maxInterned = 4096

func (w *interner) intern(b []byte) string {
	if len(b) == 0 {
		return ""
	}
	if s, ok := w.words[string(b)]; ok {
		return s
	}
	if len(b) > 64 {
		return string(b)
	}
	if w.words == nil || len(w.words) >= maxInterned {
		w.words = make(map[string]string)
	}
	s := string(b)
	w.words[s] = s
	return s
}
