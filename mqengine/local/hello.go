package local

import (
	"fmt"

	"github.com/situationd/situationd/mqengine/internal/wire"
	"github.com/situationd/situationd/mqengine/mqi"
)

// ProtocolVersion is the version of the local protocol that this build implements; see PROTOCOL.md. It is
// raised for any change that an older side cannot read.
const ProtocolVersion = 2

// Bounds of the local protocol. Both sides check them.
const (
	// MaxFrame holds the longest message that MQ allows (100 MB) with its descriptor and properties.
	MaxFrame = 100<<20 + 1<<20
	// MaxFirstFrame is the maximum size of a hello, which contains only names and numbers.
	MaxFirstFrame = 32 << 10
	// MaxOutstanding is how many calls of one connection may wait for their answer.
	MaxOutstanding = 256
	// MaxUnread is how many bytes of answers may wait for a client that does not read them.
	MaxUnread = 128 << 20
	// MaxCommand is the maximum length of an MQSC command, as in runmqsc.
	MaxCommand = 32 << 10
	// MaxName bounds APPLTAG, the owner's token and every other name of a hello.
	MaxName = 256
)

// Kind is the kind of a frame.
type Kind byte

// Frames from the client. All except hello carry a tag. All except hello and cancel get exactly one reply,
// which has the same tag.
const (
	KindHello Kind = iota + 1
	KindOpen
	KindClose
	KindPut
	KindGet
	KindCommit
	KindBack
	KindCancel
	KindCommand
	KindMove
	KindInstances
	KindSample
	KindWatch
	KindDisconnect
	KindEnd // endmqm: end the queue manager
	KindExplain
	KindTransfer
	KindCollect
	KindReaders
)

// Frames from the server.
const (
	KindWelcome Kind = iota + 64
	KindRefuse
	KindReply
	KindChange
)

// Hello is the first frame of a client.
type Hello struct {
	Features Feature
	Version  int
	QMgr     string // requested queue manager; blank for any
	Tag      string // APPLTAG
	Owner    string // SITUATIOND_OWNER
	// Principal is api.Appl.Principal. It is sent only if it is set.
	Principal string
}

// principalMark precedes the principal in a hello.
const principalMark = 'P'

// Welcome answers a hello.
type Welcome struct {
	Features Feature
	Version  int
	QMgr     string
	QMID     string
}

// Refusal answers a hello that is not accepted; the connection then closes.
type Refusal struct {
	Reason mqi.Reason
	Text   string
}

// Encode returns the hello as a frame.
func (h *Hello) Encode() []byte {
	b := []byte{byte(KindHello)}
	b = wire.AppendUint(b, uint64(h.Version))
	b = wire.AppendString(b, h.QMgr)
	b = wire.AppendString(b, h.Tag)
	b = wire.AppendString(b, h.Owner)
	b = wire.AppendUint(b, uint64(h.Features))
	if h.Principal != "" {
		b = wire.AppendString(append(b, principalMark), h.Principal)
	}
	return b
}

// DecodeHello reads the first frame of a client.
func DecodeHello(frame []byte) (Hello, error) {
	r := wire.NewReader(frame)
	if k := Kind(r.Byte()); k != KindHello {
		return Hello{}, fmt.Errorf("the first frame is of kind %d, not a hello", k)
	}
	h := Hello{Version: int(r.Uint() & 0xffff), QMgr: r.String(), Tag: r.String(), Owner: r.String()}
	if r.Err() == nil && r.Len() > 0 {
		h.Features = Feature(r.Uint()) & AllFeatures
	}
	if r.Err() == nil && r.Len() > 0 && r.Byte() == principalMark {
		h.Principal = r.String()
	}
	if err := r.Err(); err != nil {
		return Hello{}, fmt.Errorf("hello: %w", err)
	}
	// Trailing bytes are allowed, because later versions append their fields.
	if len(h.QMgr) > MaxName || len(h.Tag) > MaxName || len(h.Owner) > MaxName || len(h.Principal) > MaxName {
		return Hello{}, fmt.Errorf("hello: a name is longer than %d bytes", MaxName)
	}
	return h, nil
}

// Encode returns the welcome as a frame.
func (w *Welcome) Encode() []byte {
	b := []byte{byte(KindWelcome)}
	b = wire.AppendUint(b, uint64(w.Version))
	b = wire.AppendString(b, w.QMgr)
	b = wire.AppendString(b, w.QMID)
	return wire.AppendUint(b, uint64(w.Features))
}

// Encode returns the refusal as a frame.
func (f *Refusal) Encode() []byte {
	b := []byte{byte(KindRefuse)}
	b = wire.AppendInt(b, int64(f.Reason))
	return wire.AppendString(b, f.Text)
}

// DecodeWelcome decodes the server's answer to a hello. It returns a refusal as an *mqi.Error.
func DecodeWelcome(frame []byte) (Welcome, error) {
	r := wire.NewReader(frame)
	switch k := Kind(r.Byte()); k {
	case KindWelcome:
		w := Welcome{Version: int(r.Uint() & 0xffff), QMgr: r.String(), QMID: r.String()}
		if r.Err() == nil && r.Len() > 0 {
			w.Features = Feature(r.Uint()) & AllFeatures
		}
		if err := r.Err(); err != nil {
			return Welcome{}, fmt.Errorf("welcome: %w", err)
		}
		return w, nil
	case KindRefuse:
		f := Refusal{Reason: mqi.Reason(r.Int32()), Text: r.String()}
		if err := r.Err(); err != nil {
			return Welcome{}, fmt.Errorf("refusal: %w", err)
		}
		return Welcome{}, &mqi.Error{CompCode: mqi.MQCC_FAILED, Reason: f.Reason, Op: "MQCONN", Detail: f.Text}
	default:
		return Welcome{}, fmt.Errorf("the answer to hello is of kind %d", k)
	}
}
