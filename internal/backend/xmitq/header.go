package xmitq

import (
	"bytes"
	"strings"
)

// HeaderLength is the length of the MQXQH, which precedes each message on a transmission queue.
const HeaderLength = 428

// The places of fields in the MQXQH. MsgId and the put time are in its copy of the application's descriptor.
const (
	versionAt = 4
	queueAt   = 8
	qmgrAt    = 56
	msgIDAt   = 152
	putTimeAt = 408

	queueLength   = 48
	msgIDLength   = 24
	putTimeLength = 16 // PutDate and PutTime
	channelLength = 20
)

// Header has the fields of an MQXQH that the daemon needs.
type Header struct {
	Queue string // RemoteQName
	QMgr  string // RemoteQMgrName
	ID    MessageID
}

// MessageID identifies an application's message by its MsgId and put time. Both survive a reallocation.
type MessageID [msgIDLength + putTimeLength]byte

// ParseHeader reads an MQXQH in either byte order. It returns false if data is no valid header.
func ParseHeader(data []byte) (Header, bool) {
	if len(data) < HeaderLength || string(data[:versionAt]) != "XQH " {
		return Header{}, false
	}
	if version := string(data[versionAt:queueAt]); version != "\x01\x00\x00\x00" && version != "\x00\x00\x00\x01" {
		return Header{}, false
	}
	h := Header{Queue: nameIn(data[queueAt : queueAt+queueLength]), QMgr: nameIn(data[qmgrAt : qmgrAt+queueLength])}
	copy(h.ID[:msgIDLength], data[msgIDAt:])
	copy(h.ID[msgIDLength:], data[putTimeAt:])
	return h, h.Queue != ""
}

// IsClusterOwn reports whether the message is one with which the members maintain their cluster.
func (h *Header) IsClusterOwn() bool {
	return strings.HasPrefix(h.Queue, "SYSTEM.CLUSTER.") || h.Queue == "SYSTEM.INTER.QMGR.CONTROL"
}

// CorrelID is the CorrelId of a message on a cluster transmission queue. It begins with the channel's name.
type CorrelID [24]byte

// Channel returns the channel's name, or "" if the id has none.
func (id CorrelID) Channel() string { return nameIn(id[:channelLength]) }

// For returns the id of another channel. IBM does not document the padding, so the result copies it from id.
func (id CorrelID) For(channel string) CorrelID {
	padding := byte(' ')
	if id[channelLength-1] == 0 {
		padding = 0
	}
	copy(id[:], bytes.Repeat([]byte{padding}, channelLength))
	copy(id[:channelLength], channel)
	return id
}

// nameIn returns the name in a padded field, or "" if it has a character that MQ does not allow in names.
func nameIn(field []byte) string {
	const allowed = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789./_%"
	field, _, _ = bytes.Cut(field, []byte{0})
	name := strings.TrimRight(string(field), " ")
	if strings.Trim(name, allowed) != "" {
		return ""
	}
	return name
}
