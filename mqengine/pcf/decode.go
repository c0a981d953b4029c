package pcf

import (
	"bytes"
	"encoding/binary"
	"fmt"
	mathbits "math/bits"

	"github.com/situationd/situationd/mqengine/mqi"
)

// Reason codes of PCF (MQRCCF_*): the faults of a command message.
const (
	ReasonHeaderType     mqi.Reason = 3001 // MQRCCF_CFH_TYPE_ERROR
	ReasonHeaderLength   mqi.Reason = 3002 // MQRCCF_CFH_LENGTH_ERROR
	ReasonHeaderVersion  mqi.Reason = 3003 // MQRCCF_CFH_VERSION_ERROR
	ReasonControl        mqi.Reason = 3005 // MQRCCF_CFH_CONTROL_ERROR
	ReasonParameterCount mqi.Reason = 3006 // MQRCCF_CFH_PARM_COUNT_ERROR
	ReasonCommand        mqi.Reason = 3007 // MQRCCF_CFH_COMMAND_ERROR
	ReasonIntegerLength  mqi.Reason = 3009 // MQRCCF_CFIN_LENGTH_ERROR
	ReasonStringLength   mqi.Reason = 3011 // MQRCCF_CFST_STRING_LENGTH_ERR
	ReasonStructure      mqi.Reason = 3013 // MQRCCF_STRUCTURE_TYPE_ERROR
	ReasonIntegerParam   mqi.Reason = 3014 // MQRCCF_CFIN_PARM_ID_ERROR
	ReasonMessageLength  mqi.Reason = 3016 // MQRCCF_MSG_LENGTH_ERROR
	ReasonTooFew         mqi.Reason = 3019 // MQRCCF_PARM_COUNT_TOO_SMALL
	ReasonEscapeType     mqi.Reason = 3054 // MQRCCF_ESCAPE_TYPE_ERROR
)

// Decode decodes a message. encoding is the MQMD.Encoding of the MQ message that carried it. Any error is an
// *mqi.Error with the reason code for a command server's reply. Even after an error, the result holds as much
// of the header as was read.
func Decode(b []byte, encoding int32) (*Message, error) {
	m := &Message{}
	return m, m.Decode(b, encoding)
}

// Decode is like the function Decode but reuses the memory of m.Params, for callers that read many messages.
func (m *Message) Decode(b []byte, encoding int32) error {
	r := reader{b: b, bigEndian: encoding&integerMask == integerBigEndian}
	*m = Message{Params: m.Params[:0]}
	if len(b) < headerLength {
		return fault(ReasonMessageLength, "%d bytes are too few for an MQCFH", len(b))
	}
	var h [headerLength / 4]int32
	for i := range h {
		h[i] = r.long()
	}
	m.Type = h[0]
	m.Command = h[3]
	m.Sequence = h[4]
	m.Last = h[5] == 1
	m.CompCode, m.Reason = mqi.CompCode(h[6]), mqi.Reason(h[7])
	switch {
	case h[1] != headerLength:
		return fault(ReasonHeaderLength, "the MQCFH has a length of %d bytes, not %d", h[1], headerLength)
	case h[2] < 1 || h[2] > 3:
		return fault(ReasonHeaderVersion, "the MQCFH has version %d; 1 to 3 are known", h[2])
	case h[8] < 0 || int(h[8]) > len(r.b)/parameterHeadLength:
		return fault(ReasonParameterCount, "%d parameters do not fit in %d bytes", h[8], len(b))
	}
	var err error
	if m.Params, err = r.params(m.Params, int(h[8]), 0); err == nil && len(r.b) > 0 {
		err = fault(ReasonMessageLength, "%d bytes follow the last parameter", len(r.b))
	}
	return err
}

func fault(reason mqi.Reason, format string, args ...any) *mqi.Error {
	return mqi.Errorf("PCF", "", reason, format, args...)
}

// reader reads MQLONGs. Its callers check the length first.
type reader struct {
	b         []byte
	bigEndian bool
}

func (r *reader) long() int32 {
	v := binary.LittleEndian.Uint32(r.b)
	r.b = r.b[4:]
	if r.bigEndian {
		v = mathbits.ReverseBytes32(v)
	}
	return int32(v)
}

func (r *reader) long64() int64 {
	low, high := r.long(), r.long()
	if r.bigEndian {
		low, high = high, low
	}
	return int64(high)<<32 | int64(uint32(low))
}

func (r *reader) params(out []Param, count, depth int) ([]Param, error) {
	if out == nil || cap(out) < count {
		out = make([]Param, 0, count)
	}
	for range count {
		if len(r.b) < parameterHeadLength {
			return out, fault(ReasonParameterCount, "the message ends before parameter %d of %d", len(out)+1, count)
		}
		out = out[:len(out)+1]
		p := &out[len(out)-1]
		*p = Param{Type: r.long(), Text: p.Text} // decode reuses the previous string if the text is the same
		if err := r.param(p, depth); err != nil {
			return out[:len(out)-1], err
		}
	}
	return out, nil
}

// param reads the rest of a parameter after its type.
func (r *reader) param(p *Param, depth int) error {
	length := int(r.long())
	if length < parameterHeadLength || length > len(r.b)+parameterHeadLength {
		return fault(ReasonStructure, "a parameter of type %d has a length of %d bytes", p.Type, length)
	}
	body := reader{b: r.b[:length-parameterHeadLength], bigEndian: r.bigEndian}
	r.b = r.b[length-parameterHeadLength:]
	members, err := p.decode(&body)
	if err != nil {
		return err
	}
	if p.Type == TypeGroup {
		if depth == maxGroupDepth || members < 0 || members > len(r.b)/parameterHeadLength {
			return fault(ReasonParameterCount, "group %d of %d parameters at depth %d", p.ID, members, depth+1)
		}
		if p.Group, err = r.params(nil, members, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// minLength is the minimum length of a parameter's body, after its type and length, by type.
var minLength = [...]int{
	TypeInteger: 8, TypeString: 12, TypeIntegerList: 8, TypeStringList: 16, TypeByteString: 8, TypeIntegerFilter: 12,
	TypeStringFilter: 16, TypeByteFilter: 12, TypeGroup: 8, TypeInteger64: 16, TypeInteger64List: 8,
}

// decode reads the body of one parameter. For an unknown type it reads only the ID. For a group it returns the
// number of parameters that follow.
func (p *Param) decode(r *reader) (members int, err error) {
	previous, least := p.Text, 0
	p.Text = ""
	if p.Type >= 0 && int(p.Type) < len(minLength) {
		least = minLength[p.Type]
	}
	if len(r.b) < least {
		return 0, fault(ReasonStructure, "a parameter of type %d ends after %d bytes", p.Type, len(r.b)+parameterHeadLength)
	}
	if len(r.b) < 4 {
		return 0, nil
	}
	p.ID = r.long()
	if least == 0 {
		return 0, nil
	}
	switch p.Type {
	case TypeInteger:
		p.Int = int64(r.long())
	case TypeInteger64:
		r.long()
		p.Int = r.long64()
	case TypeIntegerList, TypeInteger64List:
		return 0, p.integers(r)
	case TypeString:
		r.long() // skip the CCSID; see reader.text
		p.Text, err = r.text(int(r.long()), previous)
	case TypeStringList:
		return 0, p.strings(r)
	case TypeByteString:
		p.Bytes, err = r.bytes(int(r.long()))
	case TypeIntegerFilter:
		p.Operator, p.Int = r.long(), int64(r.long())
	case TypeStringFilter:
		p.Operator = r.long()
		r.long() // skip the CCSID; see reader.text
		p.Text, err = r.text(int(r.long()), previous)
	case TypeByteFilter:
		p.Operator = r.long()
		p.Bytes, err = r.bytes(int(r.long()))
	case TypeGroup:
		members = int(r.long())
	}
	return members, err
}

func (p *Param) integers(r *reader) error {
	count, size := int(r.long()), 4
	if p.Type == TypeInteger64List {
		size = 8
	}
	if count < 0 || count > len(r.b)/size {
		return fault(ReasonIntegerLength, "parameter %d: a list of %d integers in %d bytes", p.ID, count, len(r.b))
	}
	p.Ints = make([]int64, count)
	for i := range p.Ints {
		if size == 4 {
			p.Ints[i] = int64(r.long())
			continue
		}
		p.Ints[i] = r.long64()
	}
	return nil
}

func (p *Param) strings(r *reader) error {
	r.long() // skip the CCSID; see reader.text
	count := int(r.long())
	width := int(r.long())
	if width == 0 {
		count = 0 // treat a list of zero-length names as empty
	}
	if count < 0 || width < 0 || count > len(r.b)/max(width, 1) {
		return fault(ReasonStringLength, "parameter %d: a list of %d strings of %d bytes in %d bytes", p.ID, count, width, len(r.b))
	}
	p.Texts = make([]string, count)
	for i := range p.Texts {
		p.Texts[i], _ = r.text(width, "") // the length was checked
	}
	return nil
}

func (r *reader) bytes(n int) ([]byte, error) {
	if n < 0 || n > len(r.b) {
		return nil, fault(ReasonStringLength, "a string of %d bytes in %d bytes", n, len(r.b))
	}
	v := r.b[:n:n]
	r.b = r.b[n:]
	return v, nil
}

// text reads a string and removes its padding. It converts nothing: a client gets its replies with
// MQGMO_CONVERT, and the engine refuses a value that is not UTF-8.
func (r *reader) text(n int, previous string) (string, error) {
	b, err := r.bytes(n)
	if err != nil {
		return "", err
	}
	if end := bytes.IndexByte(b, 0); end >= 0 {
		b = b[:end] // the bytes after a NUL are undefined
	}
	for bytes.HasSuffix(b, []byte("        ")) { // names are padded to 48 bytes
		b = b[:len(b)-8]
	}
	b = bytes.TrimRight(b, " ")
	if string(b) == previous {
		return previous, nil
	}
	return string(b), nil
}

// String summarizes the message for logs and tests.
func (m *Message) String() string {
	return fmt.Sprintf("PCF type %d, command %d, message %d, completion code %d, reason %d, %d parameters",
		m.Type, m.Command, m.Sequence, m.CompCode, int32(m.Reason), len(m.Params))
}
