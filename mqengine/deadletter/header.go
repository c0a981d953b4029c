package deadletter

import (
	"encoding/binary"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
)

// HeaderLen is the length of an MQDLH.
const HeaderLen = 172 // MQDLH_LENGTH_1

// Header is an MQDLH. It holds the message's intended destination, the reason why delivery failed, and the
// original format, encoding and character set of the data.
type Header struct {
	Reason         mqi.Reason
	DestQ          string
	DestQMgr       string
	Encoding       int32
	CodedCharSetId int32
	Format         string
	PutApplType    int32
	PutApplName    string // the queue manager or program that dead-lettered the message
	PutDate        string // YYYYMMDD
	PutTime        string // HHMMSSTH, GMT
}

// integerReversed is the value in MD.Encoding for little-endian integers.
const integerReversed = 0x2 // MQENC_INTEGER_REVERSED

// Parse decodes the header at the start of a dead letter's data. It returns false if there is none.
func Parse(md *mqi.MD, data []byte) (Header, bool) {
	if strings.TrimRight(md.Format, " ") != strings.TrimRight(mqi.MQFMT_DEAD_LETTER_HEADER, " ") || len(data) < HeaderLen || string(data[:4]) != "DLH " {
		return Header{}, false
	}
	at := 8 // skip StrucId and Version
	long := func() int32 {
		b := data[at : at+4]
		at += 4
		if md.Encoding&0xf == integerReversed {
			return int32(binary.LittleEndian.Uint32(b))
		}
		return int32(binary.BigEndian.Uint32(b))
	}
	field := func(n int) string {
		b := data[at : at+n]
		at += n
		return strings.TrimRight(string(b), " \x00")
	}
	return Header{
		Reason: mqi.Reason(long()), DestQ: field(48), DestQMgr: field(48),
		Encoding: long(), CodedCharSetId: long(), Format: field(8),
		PutApplType: long(), PutApplName: field(28), PutDate: field(8), PutTime: field(8),
	}, true
}

// Restore returns the descriptor for a dead letter whose header is removed. It also resets BackoutCount.
func (h *Header) Restore(md mqi.MD) mqi.MD {
	md.Format = h.Format
	md.Encoding = h.Encoding
	md.CodedCharSetId = h.CodedCharSetId
	md.BackoutCount = 0
	return md
}
