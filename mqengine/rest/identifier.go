package rest

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	idPrefix = "ID:"

	// wholeIDProperty has a correlation identifier that may not fit into the descriptor. AMQP clients use it too.
	wholeIDProperty = "JMSCorrelationID"
	// maxWholeID keeps the selection string for an identifier within its limit. IBM MQ allows 256 characters.
	maxWholeID = 4096
)

// parseID parses an identifier of 48 hexadecimal digits, which version 3 prefixes with "ID:". In version 3 a
// correlation identifier may also be arbitrary text, of which the descriptor gets the first 24 bytes.
func (c *call) parseID(v string, correlation bool) (id mqi.MsgId, ok bool) {
	digits, marked := strings.CutPrefix(v, idPrefix)
	if marked != (c.version == 3) {
		if marked || !correlation {
			return id, false
		}
		copy(id[:], v)
		return id, len(v) <= maxWholeID
	}
	b, err := hex.DecodeString(digits)
	return mqi.MsgId(append(b, make([]byte, len(id))...)[:len(id)]), err == nil && len(b) == len(id)
}

// idText formats an identifier for the request's API version.
func (c *call) idText(id mqi.MsgId) string {
	if c.version == 3 {
		return fmt.Sprintf("%s%x", idPrefix, id[:])
	}
	return fmt.Sprintf("%x", id[:])
}

// isLongID reports whether a correlation identifier is text that fills the descriptor's field. Another identifier
// may then have the same 24 bytes.
func (c *call) isLongID(v string) bool {
	return c.version == 3 && !strings.HasPrefix(v, idPrefix) && len(v) >= len(mqi.MsgId{})
}

// isWholeID reports whether p is the long form of id, and fits into a header that a replier can send back.
func (c *call) isWholeID(p *mqi.Property, id mqi.MsgId) bool {
	if p.Name != wholeIDProperty || !bytes.HasPrefix(p.Value, id[:]) {
		return false
	}
	text := string(p.Value)
	fitsHeader := len(text) <= maxWholeID && text == strings.TrimSpace(headerSafe(text))
	return fitsHeader && c.isLongID(text)
}

// queueToRead returns the request's queue. For a long correlation identifier, it leaves out the messages that carry
// another one. A message without the property has its descriptor's identifier there, and still matches.
func (c *call) queueToRead(correlID mqi.MsgId) mqi.OD {
	od := mqi.OD{ObjectName: c.path[4]}
	if whole := c.r.URL.Query().Get("correlationId"); c.isLongID(whole) {
		literal := strings.ReplaceAll(whole, "'", "''")
		od.SelectionString = fmt.Sprintf("%s IN ('%s', '%s')", wholeIDProperty, literal, c.idText(correlID))
	}
	return od
}
