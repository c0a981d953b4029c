package channel

import (
	"errors"
	"fmt"
	"slices"

	"github.com/situationd/situationd/mqengine/internal/wire"
)

const (
	// ProtocolVersion is the version of the frames that this package writes. A hello has the same layout in all
	// versions, because its sender does not know the other end's version yet.
	ProtocolVersion = 5
	// diskFullVersion is the first that has FrameDiskFull.
	diskFullVersion = 5
	// oldestVersion is that of the last release.
	oldestVersion = 4
)

// CheckVersion refuses a partner whose frames this package cannot read.
func CheckVersion(version int) error {
	if version < oldestVersion {
		return fmt.Errorf("version %d of the channel protocol is too old; restart the queue manager that runs a release before 0.12.0 with a current one", version)
	}
	return nil
}

// Limits restrict the input of DecodeFrame, so that a frame never costs more memory than its
// own bytes.
type Limits struct {
	MaxFrame    int // bytes of a frame
	MaxMessages int // messages of a batch
	MaxHeader   int // bytes of a message's header
	MaxMsgL     int // bytes of a body
}

// DefaultLimits returns limits that are large enough for any channel definition.
func DefaultLimits() Limits {
	return Limits{MaxFrame: 128 << 20, MaxMessages: 9999, MaxHeader: 1 << 20, MaxMsgL: 100 << 20}
}

const maxText = 4096 // maximum length of a name or reason

// ErrFrame means that the input is not a valid frame.
var ErrFrame = errors.New("channel: malformed frame")

// AppendFrame appends the encoded frame to dst. body resolves a body reference to its bytes.
func AppendFrame(dst []byte, f *Frame, body func(BodyRef) []byte) []byte {
	dst = append(dst, byte(f.Kind))
	switch f.Kind {
	case FrameHello, FrameAccept:
		dst = wire.AppendUint(dst, uint64(f.Version))
		dst = wire.AppendString(dst, f.Channel)
		dst = wire.AppendString(dst, f.Type)
		dst = wire.AppendString(dst, f.QMgr)
		dst = wire.AppendString(dst, f.QMID)
		dst = wire.AppendUint(dst, f.Seq)
		dst = wire.AppendUint(dst, uint64(f.HBInt))
		dst = wire.AppendUint(dst, uint64(f.MaxMsgL))
		dst = wire.AppendBool(dst, f.Reset)
		dst = wire.AppendBool(dst, f.Ping)
		if f.Kind == FrameAccept {
			dst = wire.AppendUint(dst, uint64(f.BatchSz))
			dst = appendFates(dst, f.Fates)
		}
	case FrameRefuse, FrameClose, FrameQuiesce:
		dst = wire.AppendInt(dst, int64(f.Code))
		dst = wire.AppendString(dst, f.Reason)
	case FrameConfirm:
		dst = wire.AppendUint(dst, f.Batch)
		dst = wire.AppendUint(dst, f.Seq)
		if len(f.Fates) > 0 {
			dst = appendFates(dst, f.Fates)
		}
	case FrameQuery:
		dst = wire.AppendString(dst, f.Name)
	case FrameAnswer:
		dst = wire.AppendBytes(dst, f.Command)
	case FrameBatch:
		dst = slices.Grow(dst, batchRoom(f))
		dst = wire.AppendUint(dst, f.Batch)
		dst = wire.AppendUint(dst, uint64(len(f.Messages)))
		for i := range f.Messages {
			m := &f.Messages[i]
			dst = wire.AppendUint(dst, m.Seq)
			dst = wire.AppendBool(dst, m.Persistent)
			dst = wire.AppendBytes(dst, m.Header)
			dst = wire.AppendBytes(dst, body(m.Body))
		}
	default: // the other frames have no payload
	}
	return dst
}

// batchRoom returns an upper bound for the size of an encoded batch, so that its bodies are copied only once.
func batchRoom(f *Frame) int {
	const numbers = 24 // allowance for the varints of the batch, and of each message
	room := numbers
	for i := range f.Messages {
		room += numbers + len(f.Messages[i].Header) + f.Messages[i].Body.Len
	}
	return room
}

// DecodeFrame decodes one frame that takes up all of b. It calls newBody for each body, but only after the
// whole frame is known to be valid. The bytes passed to newBody alias b; headers are copied.
func DecodeFrame(b []byte, lim Limits, newBody func([]byte) BodyRef) (*Frame, error) {
	if len(b) > lim.MaxFrame {
		return nil, fmt.Errorf("%w: %d bytes, %d are allowed", ErrFrame, len(b), lim.MaxFrame)
	}
	r := wire.NewReader(b)
	f := &Frame{Kind: FrameKind(r.Byte())}
	var bodies [][]byte
	var err error
	switch f.Kind {
	case FrameHello, FrameAccept:
		err = decodeHello(r, f)
	case FrameRefuse, FrameClose, FrameQuiesce:
		f.Code = int(r.Int32())
		f.Reason, err = text(r, "reason")
	case FrameConfirm:
		f.Batch, f.Seq = r.Uint(), r.Uint()
		if r.Err() == nil && r.Len() > 0 {
			f.Fates = readFates(r)
			if len(f.Fates) == 0 {
				err = errors.New("an empty list of fates")
			}
		}
	case FrameQuery:
		f.Name, err = text(r, "name")
	case FrameAnswer:
		f.Command = slices.Clone(r.Bytes())
	case FrameBatch:
		bodies, err = decodeBatch(r, f, lim)
	case FrameHeartbeat, FrameHeartbeatAck, FrameDiskFull:
	default:
		err = fmt.Errorf("kind %d", f.Kind)
	}
	if err == nil {
		err = r.Done()
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFrame, err)
	}
	for i, body := range bodies {
		f.Messages[i].Body = newBody(body)
	}
	return f, nil
}

func decodeHello(r *wire.Reader, f *Frame) (err error) {
	f.Version = int(uint32(r.Uint()))
	for _, t := range []struct {
		to   *string
		what string
	}{{&f.Channel, "channel"}, {&f.Type, "type"}, {&f.QMgr, "queue manager"}, {&f.QMID, "QMID"}} {
		if *t.to, err = text(r, t.what); err != nil {
			return err
		}
	}
	f.Seq = r.Uint()
	f.HBInt, f.MaxMsgL = int(uint32(r.Uint())), int(uint32(r.Uint()))
	f.Reset, f.Ping = r.Bool(), r.Bool()
	switch {
	case f.Kind != FrameAccept:
	case f.Version < oldestVersion:
		r.Rest() // the sender refuses the version, which explains more than an error of the layout
	default:
		f.BatchSz = int(uint32(r.Uint()))
		f.Fates = readFates(r)
	}
	return nil
}

func text(r *wire.Reader, what string) (string, error) {
	b := r.Bytes()
	if len(b) > maxText {
		return "", fmt.Errorf("%s of %d bytes", what, len(b))
	}
	return string(b), nil
}

// minMessageSize is the minimum size of an encoded message.
const minMessageSize = 4

func decodeBatch(r *wire.Reader, f *Frame, lim Limits) ([][]byte, error) {
	f.Batch = r.Uint()
	n := r.Count(minMessageSize)
	if n > lim.MaxMessages {
		return nil, fmt.Errorf("%d messages, %d are allowed", n, lim.MaxMessages)
	}
	if n == 0 {
		return nil, r.Err()
	}
	f.Messages = make([]Message, n)
	bodies := make([][]byte, n)
	for i := range f.Messages {
		m := &f.Messages[i]
		m.Seq, m.Persistent = r.Uint(), r.Bool()
		header := r.Bytes()
		bodies[i] = r.Bytes()
		if r.Err() != nil {
			return nil, r.Err()
		}
		if len(header) > lim.MaxHeader || len(bodies[i]) > lim.MaxMsgL {
			return nil, fmt.Errorf("message of %d and %d bytes, %d and %d are allowed", len(header), len(bodies[i]), lim.MaxHeader, lim.MaxMsgL)
		}
		m.Header = append([]byte(nil), header...)
	}
	return bodies, nil
}
