package message

import (
	"bytes"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/mqi"
)

// A dead letter has this format, and a header of this length in front of its body.
const (
	formatDead     = "MQDEAD"
	deadHeaderSize = 172
)

// Encoded is a message in three pieces, so that its body need not be copied.
type Encoded [3][]byte

// Len returns the number of bytes that remain.
func (e *Encoded) Len() int { return len(e[0]) + len(e[1]) + len(e[2]) }

// Take moves up to n bytes from the start of the message to the end of b.
func (e *Encoded) Take(b []byte, n int) []byte {
	for i, piece := range e {
		taken := min(n, len(piece))
		b = append(b, piece[:taken]...)
		e[i] = piece[taken:]
		n -= taken
	}
	return b
}

// Encode converts a message for a reader on the queue manager qmgr.
func (m *Message) Encode(qmgr string) Encoded {
	body := m.Body
	s, form, isKept := m.keptSections()
	if !isKept {
		s, form = m.derivedSections()
	} else if m.MD.Format == formatDead && len(body) >= deadHeaderSize {
		body = body[deadHeaderSize:]
	}
	s.fields[fieldUserID] = nil // whatever the sender has claimed
	if m.MD.UserIdentifier != "" {
		s.fields[fieldUserID] = codec.Binary([]byte(m.MD.UserIdentifier))
	}
	isReplyElsewhere := m.MD.ReplyToQMgr != "" && m.MD.ReplyToQMgr != qmgr
	if m.MD.ReplyToQ != "" && (isReplyElsewhere || !isKept) {
		s.fields[fieldReplyTo] = codec.String(Address(m.MD.ReplyToQ, m.MD.ReplyToQMgr))
	}
	if s.properties != nil || s.fields[fieldUserID] != nil || !isKept {
		s.properties = codec.Composite(codec.TypeProperties, s.fields[:]...)
	}
	head := slices.Concat(m.header(), s.annotations, s.properties, s.application)
	return Encoded{appendBodyHead(head, form, body), body, s.footer}
}

func (m *Message) header() codec.Value {
	var life codec.Value
	if ms := int64(m.MD.Expiry) * expiryUnit; ms > 0 && ms <= math.MaxUint32 {
		life = codec.Uint(uint32(ms))
	}
	isDurable := m.MD.Persistence == mqi.MQPER_PERSISTENT
	priority := uint8(min(m.MD.Priority, highestPriority))
	return codec.Composite(codec.TypeHeader, codec.Bool(isDurable), codec.Ubyte(priority), life, nil, codec.Uint(uint32(m.MD.BackoutCount)))
}

// appendBodyHead appends the start of the body's section. Other programs can store anything under any format, so
// a body that does not fit its form goes out as bytes.
func appendBodyHead(head []byte, form bodyForm, body []byte) []byte {
	switch {
	case form == formText && utf8.Valid(body):
		return codec.AppendBodyHead(head, codec.TypeValue, codec.KindString, len(body))
	case form == formBinary:
		return codec.AppendBodyHead(head, codec.TypeValue, codec.KindBinary, len(body))
	case form == formSections && hasOnlyBodySections(body):
		return head
	}
	return codec.AppendBodyHead(head, codec.TypeData, codec.KindBinary, len(body))
}

func hasOnlyBodySections(b []byte) bool {
	var s sections
	return s.read(b) == nil && len(s.body) == len(b)
}

// keptSections returns the sections of a message that entered by AMQP. They do not apply to a new message whose
// sender has only copied the properties.
func (m *Message) keptSections() (s sections, form bodyForm, ok bool) {
	i := slices.IndexFunc(m.Props, func(p mqi.Property) bool { return p.Name == call.SectionsProperty })
	if m.MD.PutApplType != call.ApplType || i < 0 || len(m.Props[i].Value) == 0 {
		return s, 0, false
	}
	kept := m.Props[i].Value
	ok = s.read(kept[1:]) == nil
	return s, bodyForm(kept[0]), ok
}

// derivedSections describes the message of another kind of program.
func (m *Message) derivedSections() (s sections, form bodyForm) {
	s.fields[fieldMessageID] = hexID(m.MD.MsgId)
	s.fields[fieldCorrelationID] = fromCorrelID(m.MD.CorrelId)
	if m.MD.PutDateTime != 0 {
		s.fields[fieldCreationTime] = codec.Timestamp(m.MD.PutDateTime)
	}
	var pairs []codec.Value
	for i := range m.Props {
		switch p := &m.Props[i]; p.Name {
		case call.SectionsProperty, nameMessageID:
		case nameCorrelationID:
			s.fields[fieldCorrelationID] = codec.String(string(p.Value))
		case nameSubject:
			s.fields[fieldSubject] = codec.String(string(p.Value))
		case nameGroupID:
			s.fields[fieldGroupID] = codec.String(string(p.Value))
		default:
			pairs = addPair(pairs, codec.String(strings.TrimPrefix(p.Name, "usr.")), fromProperty(p))
		}
	}
	if pairs != nil {
		s.application = codec.Describe(codec.TypeApplicationProperties, codec.Map(pairs...))
	}
	switch strings.TrimRight(m.MD.Format, " ") {
	case formatText:
		return s, formText
	case formatSections:
		return s, formSections
	}
	return s, formData
}

// addPair adds a pair unless its key is there. MQ allows a name twice, and AMQP does not.
func addPair(pairs []codec.Value, key, value codec.Value) []codec.Value {
	for pair := range slices.Chunk(pairs, 2) {
		if bytes.Equal(pair[0], key) {
			return pairs
		}
	}
	return append(pairs, key, value)
}
