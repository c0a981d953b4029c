package amqp_test

import (
	"bytes"
	"io"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
)

func TestBadInput_WrongHeaderGetsOurs(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		for _, header := range []string{"GET / HTTP/1.1\r\n", "AMQP\x00\x00\x09\x01", "AMQP\x02\x01\x00\x00"} {
			conn := m.dial()
			must(io.WriteString(conn, header))
			if got := string(must(io.ReadAll(conn))); got != codec.HeaderAMQP {
				t.Errorf("%q got %q", header, got)
			}
		}
	})
}

func nested(depth int) (v codec.Value) {
	for range depth {
		v = codec.Map(nil, v)
	}
	return v
}

func TestBadInput_GetsItsErrorAndLosesNothing(t *testing.T) {
	raw := func(b string) func(*peer) { return func(p *peer) { io.WriteString(p.conn, b) } }
	message := func(b []byte) func(*peer) { return func(p *peer) { p.transfer(p.sender("OUT"), nil, no, b) } }
	for name, c := range map[string]struct {
		mistake   func(*peer)
		frame     codec.Descriptor
		condition codec.Condition
	}{
		"huge frame":     {raw("\xff\xff\xff\xff\x02\x00\x00\x00"), codec.TypeClose, codec.FramingError},
		"tiny frame":     {raw("\x00\x00\x00\x04\x02\x00\x00\x00"), codec.TypeClose, codec.FramingError},
		"wrong offset":   {raw("\x00\x00\x00\x08\x09\x00\x00\x00"), codec.TypeClose, codec.FramingError},
		"unknown type":   {raw("\x00\x00\x00\x09\x02\x00\x00\x00\x01"), codec.TypeClose, codec.DecodeError},
		"missing field":  {func(p *peer) { p.send(codec.TypeDetach) }, codec.TypeClose, codec.DecodeError},
		"wrong field":    {func(p *peer) { p.send(codec.TypeDetach, yes) }, codec.TypeClose, codec.DecodeError},
		"deep frame":     {func(p *peer) { p.send(codec.TypeEnd, nested(100)) }, codec.TypeClose, codec.DecodeError},
		"second open":    {func(p *peer) { p.send(codec.TypeOpen, codec.String("")) }, codec.TypeClose, codec.IllegalState},
		"high channel":   {func(p *peer) { p.begin(256, 1) }, codec.TypeClose, codec.FramingError},
		"high handle":    {func(p *peer) { p.handles = 256; p.sender("OUT") }, codec.TypeClose, codec.FramingError},
		"handle in use":  {func(p *peer) { p.handles = 0; p.sender("OUT") }, codec.TypeEnd, codec.HandleInUse},
		"unknown handle": {func(p *peer) { p.put(9, nil, "") }, codec.TypeEnd, codec.UnattachedHandle},
		"reader sends":   {func(p *peer) { p.put(0, nil, "") }, codec.TypeDetach, codec.NotAllowed},
		"no transaction": {func(p *peer) { p.answer(0, within(codec.Binary(nil), accepted)) }, codec.TypeDetach, codec.UnknownTransaction},
		"deep message":   {message(codec.Describe(codec.TypeValue, nested(100))), codec.TypeDisposition, codec.DecodeError},
		"two values":     {message(bytes.Repeat(codec.Describe(codec.TypeValue, nil), 2)), codec.TypeDisposition, codec.DecodeError},
		"XA":             {func(p *peer) { p.control(codec.Composite(codec.TypeDeclare, yes)) }, codec.TypeDisposition, codec.Unsupported},
		"topic": {func(p *peer) {
			p.attach(nil, codec.Composite(codec.TypeTarget, codec.String("OUT"), nil, nil, nil, nil, nil, codec.Symbols("topic")))
		}, codec.TypeDetach, codec.Unsupported},
		"long message": {func(p *peer) {
			link := p.sender("OUT")
			for range 80 {
				p.transfer(link, nil, yes, make([]byte, 60_000))
			}
			p.transfer(link, nil, no, nil)
		}, codec.TypeDisposition, codec.MessageSizeExceeded},
		"many transactions": {func(p *peer) {
			for range 65 {
				p.control(codec.Composite(codec.TypeDeclare))
			}
		}, codec.TypeDisposition, codec.LimitExceeded},
		"many links": {func(p *peer) {
			for channel := range uint16(4) {
				p.begin(channel+1, 1)
				for range 256 {
					p.sender("")
				}
			}
		}, codec.TypeEnd, codec.LimitExceeded},
	} {
		t.Run(name, func(t *testing.T) {
			onMember(t, func(t *testing.T, m *member) {
				m.fill("IN", 1)
				p := m.peer()
				p.reader("IN")
				p.gets("0")
				c.mistake(p)
				p.wantError(c.frame, c.condition)
				p.conn.Close()
				m.holds("IN", "0!")
				m.holds("OUT", "")
			})
		})
	}
}

func TestBadInput_ClientThatDoesNotReadIsThrottled(t *testing.T) {
	onMember(t, func(t *testing.T, m *member) {
		p := m.greeted()
		p.send(codec.TypeOpen, codec.String("deaf"))
		p.begin(0, 1)
		echo := codec.Frame{Body: codec.Composite(codec.TypeFlow, nil, codec.Uint(1), codec.Uint(0), codec.Uint(1), nil, nil, nil, nil, nil, yes)}
		p.conn.SetWriteDeadline(time.Now().Add(time.Second))
		if n, _ := p.conn.Write(bytes.Repeat(echo.Append(nil), 100_000)); n > 3<<20 {
			t.Errorf("the listener has taken %d bytes", n)
		}
		check(m.app(nil).send("IN", durable("others go on")))
	})
}

func TestBadInput_ListenerHasLimits(t *testing.T) {
	slowtest.Mark(t)
	onMember(t, func(t *testing.T, m *member) {
		for range 2100 {
			m.dial() // silent sockets lock no client out
		}
		var last *peer
		for range 4096 {
			last = m.peer()
			last.sender("")
		}
		settle()
		last.begin(1, 1)
		last.sender("")
		last.wantError(codec.TypeDetach, codec.LimitExceeded)
		m.peer().wantError(codec.TypeClose, codec.LimitExceeded)
		m.fill("IN", 1) // local programs still connect
		last.conn.Close()
		pass(2 * time.Second)
		m.app(nil).take("IN")
	})
}

func TestBadInput_UnfinishedMessagesHaveABudget(t *testing.T) {
	slowtest.Mark(t)
	onMember(t, func(t *testing.T, m *member) {
		p, piece := m.peer(), make([]byte, 60_000)
		var link uint32
		for range 68 {
			link = p.sender("OUT")
			for range 66 {
				p.transfer(link, nil, yes, piece)
			}
		}
		p.transfer(link, nil, no, nil)
		p.wantError(codec.TypeDisposition, codec.LimitExceeded)
		m.app(nil).sendEveryKind("IN")
	})
}

// FuzzFrames checks that no frames break the listener, or leave anything open behind them.
func FuzzFrames(f *testing.F) {
	tx := codec.Binary([]byte{1, 1})
	one := codec.Uint(1)
	transfer := func(handle uint32, state, body codec.Value) codec.Frame {
		return codec.Frame{
			Body:    codec.Composite(codec.TypeTransfer, codec.Uint(handle), one, tx, nil, no, no, nil, state),
			Payload: codec.Describe(codec.TypeValue, body),
		}
	}
	var all []byte
	for _, frame := range []codec.Frame{
		{Body: codec.Composite(codec.TypeDisposition, yes, codec.Uint(0), one, no, within(tx, accepted))},
		transfer(1, within(tx, nil), codec.String("text")),
		{Body: codec.Composite(codec.TypeFlow, one, one, one, one, codec.Uint(2), one, one, nil, yes, yes)},
		transfer(0, nil, codec.Composite(codec.TypeDischarge, tx, no)),
		{Body: codec.Composite(codec.TypeAttach, codec.String(""), codec.Uint(3), yes, codec.Ubyte(1), nil, codec.Composite(codec.TypeSource, codec.String("IN"), nil, nil, nil, no))},
		{Body: codec.Composite(codec.TypeDetach, codec.Uint(2), yes)},
		{Body: codec.Composite(codec.TypeEnd)},
		{Body: codec.Composite(codec.TypeBegin, nil, one, one, one)},
	} {
		all = frame.Append(all)
		f.Add(frame.Append(nil), bytes.Clone(all))
	}
	f.Fuzz(func(t *testing.T, first, second []byte) {
		onMember(t, func(t *testing.T, m *member) {
			m.fill("IN", 3)
			p := m.peer()
			p.declare()
			p.sender("OUT")
			p.reader("IN")
			for _, b := range [][]byte{first, second} {
				settle()
				p.conn.Write(b)
			}
			p.conn.Close()
			m.shows("QSTATUS(IN)", "IPPROCS(0) UNCOM(NO)")
			m.shows("QSTATUS(OUT)", "OPPROCS(0) UNCOM(NO)")
		})
	})
}
