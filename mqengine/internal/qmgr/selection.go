package qmgr

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"strings"
	"unicode"
	"unicode/utf8"

	sel "github.com/situationd/situationd/mqengine/internal/selector"
	"github.com/situationd/situationd/mqengine/mqi"
)

// mqmdPrefix marks a descriptor field in a selection string.
const mqmdPrefix = "Root.MQMD."

// usrPrefix is the default folder of application properties.
const usrPrefix = "usr."

// selectionOf compiles the selection string of an MQOPEN.
func selectionOf(text string) (*selection, mqi.Reason) {
	s, err := sel.Compile(text)
	switch {
	case len(text) > sel.MaxLength:
		return nil, mqi.MQRC_SELECTION_STRING_ERROR
	case err != nil:
		return nil, mqi.MQRC_SELECTOR_SYNTAX_ERROR
	}
	compiled := &selection{Selector: s}
	if id, ok := s.RequiredText(correlationProperty); ok {
		compiled.correlation = new(correlationKey(id))
	}
	return compiled, mqi.MQRC_NONE
}

// selectorFault explains why MQOPEN has refused a selection string.
func selectorFault(text string) string {
	if len(text) > sel.MaxLength {
		return fmt.Sprintf("the selector has %d bytes, and the limit is %d; shorten it", len(text), sel.MaxLength)
	}
	if _, err := sel.Compile(text); err != nil {
		return err.Error() + "; correct the selector"
	}
	return "a selector needs a queue that is opened for input or browsing"
}

// Property implements selector.Source.
func (msg *message) Property(name string) sel.Value {
	if field, ok := strings.CutPrefix(name, mqmdPrefix); ok {
		return msg.field(field)
	}
	plain := strings.TrimPrefix(name, usrPrefix)
	for i := range msg.props() {
		if strings.TrimPrefix(msg.props()[i].Name, usrPrefix) == plain {
			return propertyValue(&msg.props()[i])
		}
	}
	return msg.jmsField(name)
}

// propertyValue decodes a property. The length of a number's value determines its width.
func propertyValue(p *mqi.Property) sel.Value {
	v := p.Value
	switch p.Type {
	case 's':
		return sel.Value{Kind: sel.String, Str: string(v)}
	case 'x':
		return sel.Value{Kind: sel.Bytes, Str: string(v)}
	case 'b':
		if len(v) == 1 {
			return sel.Value{Kind: sel.Bool, Bool: v[0] != 0}
		}
	case 'i':
		switch len(v) {
		case 1:
			return wholeValue(int64(int8(v[0])))
		case 2:
			return wholeValue(int64(int16(binary.BigEndian.Uint16(v))))
		case 4:
			return wholeValue(int64(int32(binary.BigEndian.Uint32(v))))
		case 8:
			return wholeValue(int64(binary.BigEndian.Uint64(v)))
		}
	case 'f':
		switch len(v) {
		case 4:
			return sel.Value{Kind: sel.Float, Float: float64(math.Float32frombits(binary.BigEndian.Uint32(v)))}
		case 8:
			return sel.Value{Kind: sel.Float, Float: math.Float64frombits(binary.BigEndian.Uint64(v))}
		}
	}
	return sel.Value{}
}

func wholeValue(n int64) sel.Value  { return sel.Value{Kind: sel.Int, Int: n} }
func textValue(s string) sel.Value  { return sel.Value{Kind: sel.String, Str: s} }
func bytesValue(b []byte) sel.Value { return sel.Value{Kind: sel.Bytes, Str: string(b)} }

// field returns the descriptor field with that IBM name.
func (msg *message) field(name string) sel.Value {
	md := msg.md.unpack()
	switch name {
	case "Report":
		return wholeValue(int64(md.Report))
	case "MsgType":
		return wholeValue(int64(md.MsgType))
	case "Feedback":
		return wholeValue(int64(md.Feedback))
	case "Encoding":
		return wholeValue(int64(md.Encoding))
	case "CodedCharSetId":
		return wholeValue(int64(md.CodedCharSetId))
	case "Priority":
		return wholeValue(int64(md.Priority))
	case "Persistence":
		return wholeValue(int64(md.Persistence))
	case "BackoutCount":
		return wholeValue(int64(md.BackoutCount))
	case "PutApplType":
		return wholeValue(int64(md.PutApplType))
	case "MsgSeqNumber":
		return wholeValue(int64(md.MsgSeqNumber))
	case "Offset":
		return wholeValue(int64(md.Offset))
	case "MsgFlags":
		return wholeValue(int64(md.MsgFlags))
	case "OriginalLength":
		return wholeValue(int64(md.OriginalLength))
	case "MsgId":
		return bytesValue(md.MsgId[:])
	case "CorrelId":
		return bytesValue(md.CorrelId[:])
	case "GroupId":
		return bytesValue(md.GroupId[:])
	case "AccountingToken":
		return bytesValue(md.AccountingToken[:])
	}
	return textFieldOf(&md, name)
}

// textFieldOf returns one of the descriptor's character fields.
func textFieldOf(md *mqi.MD, name string) sel.Value {
	switch name {
	case "Format":
		return textValue(md.Format)
	case "ReplyToQ":
		return textValue(md.ReplyToQ)
	case "ReplyToQMgr":
		return textValue(md.ReplyToQMgr)
	case "UserIdentifier":
		return textValue(md.UserIdentifier)
	case "ApplIdentityData":
		return textValue(md.ApplIdentityData)
	case "PutApplName":
		return textValue(md.PutApplName)
	case "PutDate":
		return textValue(md.PutDate())
	case "PutTime":
		return textValue(md.PutTime())
	case "ApplOriginData":
		return textValue(md.ApplOriginData)
	}
	return sel.Value{}
}

// jmsField maps the header fields of JMS to the descriptor, as MQ does.
func (msg *message) jmsField(name string) sel.Value {
	md := msg.md.unpack()
	switch name {
	case "JMSPriority":
		return wholeValue(int64(md.Priority))
	case "JMSTimestamp", "JMSDeliveryTime": // there is no delayed delivery
		return wholeValue(md.PutDateTime)
	case "JMSDeliveryMode":
		if msg.persistent() {
			return textValue("PERSISTENT")
		}
		return textValue("NON_PERSISTENT")
	case "JMSMessageID":
		return textValue("ID:" + hex.EncodeToString(md.MsgId[:]))
	case correlationProperty:
		return correlationValue(md.CorrelId)
	case "JMSExpiration":
		return wholeValue(msg.expiresAt)
	case "JMSXDeliveryCount":
		return wholeValue(int64(md.BackoutCount) + 1)
	case "JMSRedelivered":
		return sel.Value{Kind: sel.Bool, Bool: md.BackoutCount > 0}
	case "JMSXUserID":
		if md.UserIdentifier != "" {
			return textValue(md.UserIdentifier)
		}
	}
	return sel.Value{}
}

// correlationValue returns a CorrelId in hexadecimal, and also as the text that an AMQP reader sees, if it is one.
func correlationValue(id mqi.MsgId) sel.Value {
	if id.IsZero() {
		return sel.Value{}
	}
	v := textValue("ID:" + hex.EncodeToString(id[:]))
	text := bytes.TrimRight(id[:], "\x00")
	if utf8.Valid(text) && !bytes.ContainsFunc(text, unicode.IsControl) {
		v.Alias = string(text)
	}
	return v
}
