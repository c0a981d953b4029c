package pcf

import (
	"encoding/binary"

	"github.com/situationd/situationd/mqengine/mqi"
)

// Format is the MQMD format of command and response messages.
const Format = "MQADMIN"

// Types of messages (MQCFT_*).
const (
	TypeCommand   int32 = 1  // MQCFT_COMMAND
	TypeResponse  int32 = 2  // MQCFT_RESPONSE
	TypeEvent     int32 = 7  // MQCFT_EVENT
	TypeCommandXR int32 = 16 // MQCFT_COMMAND_XR: z/OS answers it with the next three, others with TypeResponse
	TypeXRMsg     int32 = 17 // MQCFT_XR_MSG
	TypeXRItem    int32 = 18 // MQCFT_XR_ITEM
	TypeXRSummary int32 = 19 // MQCFT_XR_SUMMARY
)

// Types of parameters (MQCFT_*).
const (
	TypeInteger         int32 = 3  // MQCFT_INTEGER
	TypeString          int32 = 4  // MQCFT_STRING
	TypeIntegerList     int32 = 5  // MQCFT_INTEGER_LIST
	TypeStringList      int32 = 6  // MQCFT_STRING_LIST
	TypeByteString      int32 = 9  // MQCFT_BYTE_STRING
	TypeIntegerFilter   int32 = 13 // MQCFT_INTEGER_FILTER
	TypeStringFilter    int32 = 14 // MQCFT_STRING_FILTER
	TypeByteFilter      int32 = 15 // MQCFT_BYTE_STRING_FILTER
	TypeGroup           int32 = 20 // MQCFT_GROUP
	TypeInteger64       int32 = 23 // MQCFT_INTEGER64
	TypeInteger64List   int32 = 25 // MQCFT_INTEGER64_LIST
	maxGroupDepth             = 4
	headerLength              = 36  // MQCFH_STRUC_LENGTH
	defaultCCSID        int32 = 0   // MQCCSI_DEFAULT: use the CCSID of the MQMD
	integerMask         int32 = 0xf // MQENC_INTEGER_MASK: of MQMD.Encoding
	integerBigEndian    int32 = 1   // MQENC_INTEGER_NORMAL
	EncodingNative      int32 = 546 // MQENC_NATIVE: little-endian, as Append writes
	structureAlignment        = 4
	parameterHeadLength       = 8 // type and length
)

// Message is one PCF message: an MQCFH with its parameters.
type Message struct {
	Type     int32
	Command  int32 // MQCMD_*
	Sequence int32 // from 1 within one answer
	Last     bool
	CompCode mqi.CompCode
	Reason   mqi.Reason
	Params   []Param
}

// Param is one parameter. Type determines which of the other fields are valid.
type Param struct {
	Type     int32
	ID       int32 // MQIA_*, MQCA_*, MQIACF_* ...
	Int      int64
	Text     string // without padding
	Width    int    // Append pads Text, or each of Texts, with blanks to this length
	Ints     []int64
	Texts    []string
	Bytes    []byte
	Operator int32 // of a filter, MQCFOP_*
	Group    []Param
}

// Find returns the first parameter with this number, or nil.
func (m *Message) Find(id int32) *Param {
	for i := range m.Params {
		if m.Params[i].ID == id {
			return &m.Params[i]
		}
	}
	return nil
}

// version returns the lowest MQCFH version that allows the message's type and parameters.
func (m *Message) version() int32 {
	if m.Type >= TypeCommandXR && m.Type <= TypeXRSummary {
		return 3
	}
	version := int32(1)
	for i := range m.Params {
		switch m.Params[i].Type {
		case TypeByteString:
			version = 2
		case TypeIntegerFilter, TypeStringFilter, TypeByteFilter, TypeGroup, TypeInteger64, TypeInteger64List:
			return 3
		}
	}
	return version
}

// Append appends the message in EncodingNative. Its texts are UTF-8 and carry no CCSID, so the MQMD's CCSID
// must be 1208.
func (m *Message) Append(b []byte) []byte {
	version, control := m.version(), int32(0)
	if m.Last {
		control = 1
	}
	b = longs(b, m.Type, headerLength, version, m.Command, m.Sequence, control, int32(m.CompCode), int32(m.Reason), int32(len(m.Params)))
	for i := range m.Params {
		b = m.Params[i].append(b)
	}
	return b
}

func longs(b []byte, values ...int32) []byte {
	for _, v := range values {
		b = binary.LittleEndian.AppendUint32(b, uint32(v))
	}
	return b
}

func (p *Param) append(b []byte) []byte {
	start := len(b)
	b = longs(b, p.Type, 0, p.ID) // the length is filled in at the end
	switch p.Type {
	case TypeInteger:
		b = longs(b, clamp(p.Int))
	case TypeInteger64:
		b = binary.LittleEndian.AppendUint64(longs(b, 0), uint64(p.Int))
	case TypeIntegerList:
		b = longs(b, int32(len(p.Ints)))
		for _, v := range p.Ints {
			b = longs(b, clamp(v))
		}
	case TypeInteger64List:
		b = longs(b, int32(len(p.Ints)))
		for _, v := range p.Ints {
			b = binary.LittleEndian.AppendUint64(b, uint64(v))
		}
	case TypeString:
		b = longs(b, defaultCCSID, int32(max(len(p.Text), p.Width)))
		b = pad(b, p.Text, p.Width)
	case TypeStringList:
		width := p.Width
		for _, s := range p.Texts {
			width = max(width, len(s))
		}
		b = longs(b, defaultCCSID, int32(len(p.Texts)), int32(width))
		for _, s := range p.Texts {
			b = pad(b, s, width)
		}
	case TypeByteString:
		b = append(longs(b, int32(len(p.Bytes))), p.Bytes...)
	case TypeIntegerFilter:
		b = longs(b, p.Operator, clamp(p.Int))
	case TypeStringFilter:
		b = append(longs(b, p.Operator, defaultCCSID, int32(len(p.Text))), p.Text...)
	case TypeByteFilter:
		b = append(longs(b, p.Operator, int32(len(p.Bytes))), p.Bytes...)
	case TypeGroup:
		b = longs(b, int32(len(p.Group)))
	}
	filler := byte(' ') // the value is ignored; IBM's classes pad texts with blanks
	if p.Type == TypeByteString || p.Type == TypeByteFilter {
		filler = 0
	}
	for (len(b)-start)%structureAlignment != 0 {
		b = append(b, filler)
	}
	binary.LittleEndian.PutUint32(b[start+4:], uint32(len(b)-start))
	for i := range p.Group {
		b = p.Group[i].append(b) // members follow the group's structure and are not part of it
	}
	return b
}

// clamp limits v to the range of an MQLONG, so that a large counter stays at the maximum.
func clamp(v int64) int32 { return int32(min(max(v, -1<<31), 1<<31-1)) }

func pad(b []byte, text string, width int) []byte {
	b = append(b, text...)
	for range width - len(text) {
		b = append(b, ' ')
	}
	return b
}
