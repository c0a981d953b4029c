package codec

import "encoding/binary"

// The protocol headers of AMQP 1.0 and of its login.
const (
	HeaderAMQP = "AMQP\x00\x01\x00\x00"
	HeaderSASL = "AMQP\x03\x01\x00\x00"
)

const (
	// HeaderSize is the length of a protocol header, and of a frame's header.
	HeaderSize = 8
	// MinFrameSize is the size that every peer must accept.
	MinFrameSize = 512
	// offsetUnit is the unit in which a frame states where its body starts.
	offsetUnit = 4
)

// Layer is the type of a frame.
type Layer uint8

// The layers.
const (
	LayerAMQP Layer = iota
	LayerSASL
)

// Frame is one frame. A heartbeat has no Body.
type Frame struct {
	Layer   Layer
	Channel uint16
	Body    Value
	Payload []byte
}

// FrameSize returns the size of the frame that starts with header, which has HeaderSize bytes.
func FrameSize(header []byte, limit int) (int, *Error) {
	size := int64(binary.BigEndian.Uint32(header))
	if size < HeaderSize || size > int64(limit) {
		return 0, Errorf(FramingError, "a frame has %d bytes, but must have %d to %d", size, HeaderSize, limit)
	}
	return int(size), nil
}

// ParseFrame parses a frame of the length that FrameSize has returned. The result refers to b.
func ParseFrame(b []byte, want Layer) (f Frame, err *Error) {
	offset := int(b[4]) * offsetUnit
	f = Frame{Layer: Layer(b[5]), Channel: binary.BigEndian.Uint16(b[6:])}
	switch {
	case offset < HeaderSize || offset > len(b):
		return f, Errorf(FramingError, "the body of a frame of %d bytes cannot start at byte %d", len(b), offset)
	case f.Layer != want:
		return f, Errorf(FramingError, "a frame has the type %d instead of %d", f.Layer, want)
	case offset < len(b):
		f.Body, f.Payload, err = Next(b[offset:])
	}
	return f, err
}

// Size returns the length of the encoded frame.
func (f Frame) Size() int { return HeaderSize + len(f.Body) + len(f.Payload) }

// Append appends the encoded frame to b.
func (f Frame) Append(b []byte) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(f.Size()))
	b = append(b, HeaderSize/offsetUnit, byte(f.Layer))
	b = binary.BigEndian.AppendUint16(b, f.Channel)
	b = append(b, f.Body...)
	return append(b, f.Payload...)
}
