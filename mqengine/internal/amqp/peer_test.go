package amqp_test

import (
	"encoding/binary"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
)

// peer is a client that writes its own frames, for transactions and for the mistakes that go-amqp does not make.
type peer struct {
	t           *testing.T
	conn        net.Conn
	channel     uint16
	handles     uint32
	deliveries  uint32
	coordinator *uint32

	mu     sync.Mutex
	frames []codec.Frame // received and not yet taken
}

const wideWindow = 1 << 30

var (
	accepted = codec.Composite(codec.TypeAccepted)
	released = codec.Composite(codec.TypeReleased)
	failed   = codec.Composite(codec.TypeModified, codec.Bool(true))
	yes, no  = codec.Bool(true), codec.Bool(false)
)

// greeted returns a peer that has exchanged the protocol headers.
func (m *member) greeted() *peer {
	p := &peer{t: m.t, conn: m.dial()}
	must(io.WriteString(p.conn, codec.HeaderAMQP))
	must(io.ReadFull(p.conn, make([]byte, codec.HeaderSize)))
	return p
}

// peer returns a peer with a session.
func (m *member) peer() *peer {
	p := m.greeted()
	go p.listen()
	p.send(codec.TypeOpen, codec.String("peer"))
	p.begin(0, wideWindow)
	return p
}

func (p *peer) listen() {
	for {
		b := make([]byte, 4)
		if _, err := io.ReadFull(p.conn, b); err != nil {
			return
		}
		b = append(b, make([]byte, binary.BigEndian.Uint32(b)-4)...)
		if _, err := io.ReadFull(p.conn, b[4:]); err != nil {
			return
		}
		f, fault := codec.ParseFrame(b, codec.LayerAMQP)
		if fault == nil && f.Body != nil {
			_, fault = f.Performative()
		}
		if fault != nil {
			p.t.Errorf("the listener has sent a malformed frame: %v", fault)
		}
		p.mu.Lock()
		p.frames = append(p.frames, f)
		p.mu.Unlock()
	}
}

func (p *peer) frame(body codec.Value, payload []byte) {
	p.conn.Write(codec.Frame{Channel: p.channel, Body: body, Payload: payload}.Append(nil))
}

func (p *peer) send(d codec.Descriptor, fields ...codec.Value) {
	p.frame(codec.Composite(d, fields...), nil)
}

// all takes the frames of one type that have arrived.
func (p *peer) all(d codec.Descriptor) (taken []codec.Frame) {
	settle()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.frames = slices.DeleteFunc(p.frames, func(f codec.Frame) bool {
		if f.Body.Descriptor() == d {
			taken = append(taken, f)
		}
		return f.Body.Descriptor() == d
	})
	return taken
}

func (p *peer) last(d codec.Descriptor) codec.Value {
	p.t.Helper()
	frames := p.all(d)
	if len(frames) == 0 {
		p.t.Fatalf("no frame of the type %#x has arrived", d)
	}
	return frames[len(frames)-1].Body
}

// wantError checks the last frame of a type.
func (p *peer) wantError(d codec.Descriptor, condition codec.Condition) {
	p.t.Helper()
	if got := string(p.last(d)); !strings.Contains(got, string(condition)) {
		p.t.Fatalf("got %q, want %s", got, condition)
	}
}

func (p *peer) begin(channel uint16, window uint32) {
	p.channel, p.handles, p.coordinator = channel, 0, nil
	p.send(codec.TypeBegin, nil, codec.Uint(0), codec.Uint(window), codec.Uint(wideWindow))
}

func (p *peer) attach(source, target codec.Value) uint32 {
	p.send(codec.TypeAttach, codec.String("link"), codec.Uint(p.handles), codec.Bool(source != nil), nil, nil, source, target)
	p.handles++
	return p.handles - 1
}

func (p *peer) sender(queue string) uint32 {
	return p.attach(nil, codec.Composite(codec.TypeTarget, codec.String(queue)))
}

// reader attaches a link with the credit of Qpid JMS.
func (p *peer) reader(queue string) uint32 {
	handle := p.attach(codec.Composite(codec.TypeSource, codec.String(queue)), nil)
	p.grant(handle, 0, 1000, no)
	return handle
}

func (p *peer) grant(handle, seen, credit uint32, drain codec.Value) {
	p.send(codec.TypeFlow, nil, codec.Uint(wideWindow), codec.Uint(0), codec.Uint(wideWindow),
		codec.Uint(handle), codec.Uint(seen), codec.Uint(credit), nil, drain)
}

func (p *peer) transfer(handle uint32, state, more codec.Value, payload []byte) {
	p.frame(codec.Composite(codec.TypeTransfer, codec.Uint(handle), codec.Uint(p.deliveries), codec.Binary(nil), nil, no, more, nil, state), payload)
	if !more.Bool() {
		p.deliveries++
	}
}

func (p *peer) put(handle uint32, transaction codec.Value, text string) {
	p.transfer(handle, within(transaction, nil), no, codec.Describe(codec.TypeValue, codec.String(text)))
}

func within(transaction, outcome codec.Value) codec.Value {
	if transaction == nil {
		return outcome
	}
	return codec.Composite(codec.TypeTransactionalState, transaction, outcome)
}

func (p *peer) answer(id uint32, state codec.Value) {
	p.send(codec.TypeDisposition, yes, codec.Uint(id), nil, yes, state)
}

func (p *peer) control(body codec.Value) {
	if p.coordinator == nil {
		p.coordinator = new(p.attach(nil, codec.Composite(codec.TypeCoordinator)))
	}
	p.transfer(*p.coordinator, nil, no, codec.Describe(codec.TypeValue, body))
}

func (p *peer) outcome() codec.Value {
	return p.last(codec.TypeDisposition).Fields().Skip(4).Next()
}

func (p *peer) declare() codec.Value {
	p.control(codec.Composite(codec.TypeDeclare))
	return p.outcome().Fields().Next()
}

func (p *peer) commit(id codec.Value)   { p.control(codec.Composite(codec.TypeDischarge, id)) }
func (p *peer) rollBack(id codec.Value) { p.control(codec.Composite(codec.TypeDischarge, id, yes)) }

// bodyOf returns the body of a message that fits into one frame.
func bodyOf(f codec.Frame) string {
	var section codec.Value
	for rest := f.Payload; len(rest) > 0; {
		section, rest, _ = codec.Next(rest)
	}
	_, body := section.Described()
	return body.Text()
}

// gets checks the bodies of the deliveries since its last call.
func (p *peer) gets(want string) {
	p.t.Helper()
	var got []string
	for _, f := range p.all(codec.TypeTransfer) {
		got = append(got, bodyOf(f))
	}
	if strings.Join(got, " ") != want {
		p.t.Fatalf("the reader got %q, want %q", got, want)
	}
}
