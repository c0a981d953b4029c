package amqp

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/mqengine/internal/amqp/codec"
	"github.com/situationd/situationd/mqengine/internal/amqp/protocol"
)

// loginTimeout limits the time from the accept to the end of the client's login.
const loginTimeout = 10 * time.Second

// The mechanisms and the outcomes of SASL.
const (
	external  = "EXTERNAL"
	plain     = "PLAIN"
	anonymous = "ANONYMOUS"

	outcomeOK      = 0
	outcomeRefused = 1
)

// serveConnection takes a client through TLS, its login and its open, and then serves it. From its login on, the
// connection counts in the quota and has the idle timeout, because Qpid JMS holds its open back until its first use.
func (s *Server) serveConnection(ctx context.Context, n *newcomer, raw net.Conn) {
	stopServerWatch := context.AfterFunc(ctx, func() { raw.Close() })
	defer stopServerWatch()
	stopLoginWatch := context.AfterFunc(n.ctx, func() { raw.Close() })
	defer stopLoginWatch()
	from := caller.OfConn(raw)
	l := login{socket: newSocket(raw), checkPassword: s.CheckPassword}
	var refusal error // it reaches the client after its open, because SASL carries no text
	if s.TLS == nil && !s.TLSOff && from.IsOtherHost() {
		refusal = errors.New("another host needs TLS and a login; add tls_server_config to the port's file of users; " + caller.TLSOffHint)
		l.checkPassword = nil
		l.hidesPassword = true
	}
	err := l.run(n.ctx, s.TLS)
	if err == nil && refusal == nil && s.CheckPassword == nil && l.user == "" {
		refusal = s.checkAnonymous(from)
	}
	if errors.Is(refusal, caller.ErrUnchecked) { // a refusal would end the client's retries
		s.refuse(l.socket, refusal)
		return
	}
	hasLoggedIn := err == nil && refusal == nil && l.isSufficient()
	isCounted := hasLoggedIn && s.Quota.Connections.Take(1)
	if isCounted {
		defer s.Quota.Connections.Give(1)
		stopLoginWatch()
		n.leave()
		l.socket.patience = s.IdleTimeout
	}
	if err == nil {
		err = l.exchangeHeaders()
	}
	machine := protocol.New(protocol.Config{QMgr: s.QMgr, IdleTimeout: s.IdleTimeout, RoundTrip: l.roundTrip, Quota: s.Quota})
	if err == nil {
		err = s.open(l.socket, machine, isCounted, refusal)
	}
	if err == nil {
		stopServerWatch() // the client sends its last frames first
		s.serveLogin(ctx, &l, machine)
		return
	}
	if refusal != nil && l.hasSpoken {
		err = refusal
	}
	if !hasLoggedIn && errors.Is(n.ctx.Err(), context.DeadlineExceeded) {
		err = fmt.Errorf("its login took more than %v", loginTimeout)
	}
	s.refuse(l.socket, err)
}

func (s *Server) checkAnonymous(from caller.Caller) error {
	if from.IsOtherHost() {
		return errors.New("another host needs a login; give the port a file of users")
	}
	return from.CheckUser(s.Socket)
}

// serveLogin serves a client until its connection ends, or its login is revoked.
func (s *Server) serveLogin(ctx context.Context, l *login, machine *protocol.Conn) {
	if s.IsRevoked != nil && l.user != "" {
		var stop func()
		ctx, stop = caller.UntilRevoked(ctx, func(ctx context.Context) bool { return s.IsRevoked(ctx, l.user, l.password, l.certified) })
		defer stop()
	}
	newClient(s, l.socket, machine, l.user).serve(ctx)
}

func (s *Server) refuse(socket *socket, err error) {
	if !isHangUp(err) { // as by a load balancer's probe
		reason := printable(err.Error(), maxLogText)
		s.Logf(logLogin, "An AMQP client at %s was refused: %s.", socket.host(), reason)
		s.Refused("host " + socket.host() + ", " + reason)
	}
	defer socket.closeSoon().Stop()
	socket.endWriting()
	socket.discardInput()
}

func isHangUp(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, context.Canceled)
}

// open passes the client's first frame to the machine, or sends the reason why not.
func (s *Server) open(socket *socket, machine *protocol.Conn, isCounted bool, refusal error) (err error) {
	var first codec.Frame
	for first.Body == nil && err == nil {
		first, err = socket.readFrame(codec.LayerAMQP)
	}
	switch {
	case refusal != nil:
		err = codec.Errorf(codec.Unauthorized, "%v", refusal)
	case !isCounted: // Qpid JMS reports this only after its own open
		err = codec.Errorf(codec.LimitExceeded, "too many connections: the listener may have %d", s.Quota.Connections.Limit)
	case errors.Is(err, os.ErrDeadlineExceeded):
		err = codec.Errorf(codec.LimitExceeded, "the client has sent no open for %v after its login; with Qpid JMS, set jms.awaitClientID=false", s.IdleTimeout)
	case err == nil:
		machine.Receive(first)
		return nil
	}
	if fault, ok := errors.AsType[*codec.Error](err); ok {
		machine.Fail(fault)
		machine.Step(time.Now())
		_ = socket.write(machine.Output(nil)) // the fault is the better error
	}
	return err
}

// login is the start of a connection, up to the header of AMQP.
type login struct {
	socket        *socket
	checkPassword func(ctx context.Context, user, password string) bool // nil if no login is needed
	// user is a name that a certificate or a password has proved. A name that nothing checks is no login.
	user      string
	password  string               // of user, unless a certificate has proved the name
	certified *tls.ConnectionState // the handshake that has proved user, or nil
	// hidesPassword is set for a client that will be refused, and must not send its password in clear text.
	hidesPassword bool
	hasSpoken     bool          // the client has sent a header, unlike a load balancer's probe
	roundTrip     time.Duration // of the last exchange
}

func (l *login) isSufficient() bool { return l.user != "" || l.checkPassword == nil }

// run takes the client through TLS and SASL, if it uses those.
func (l *login) run(ctx context.Context, config *tls.Config) error {
	if config != nil {
		if err := l.startTLS(config); err != nil {
			return fmt.Errorf("TLS: %w", err)
		}
	}
	header, err := l.socket.in.Peek(codec.HeaderSize)
	l.hasSpoken = err == nil
	if err != nil || string(header) != codec.HeaderSASL {
		return err
	}
	_, _ = l.socket.in.Discard(codec.HeaderSize) // the bytes are there
	return l.authenticate(ctx)
}

func (l *login) exchangeHeaders() error {
	header, err := l.socket.readHeader()
	if err != nil {
		return fmt.Errorf("it sent no AMQP header: %w", err)
	}
	// A client with a wrong header gets the one that it should have sent.
	want := codec.HeaderAMQP
	if !l.isSufficient() {
		want = codec.HeaderSASL
	}
	switch err := l.socket.write([]byte(want)); {
	case header != codec.HeaderAMQP:
		return fmt.Errorf("it began with %q, which is not AMQP 1.0; check its protocol and its use of TLS", header)
	case !l.isSufficient():
		return errors.New("it has no login; give it a user and a password, or a certificate")
	default:
		return err
	}
}

func (l *login) startTLS(config *tls.Config) error {
	conn := tls.Server(l.socket.raw, config)
	if err := conn.Handshake(); err != nil {
		return err
	}
	l.socket.conn = conn
	if state := conn.ConnectionState(); len(state.VerifiedChains) > 0 {
		l.user = caller.CertificateUser(state.VerifiedChains[0][0])
		l.certified = &state
	}
	return nil
}

func (l *login) mechanisms() []string {
	switch {
	case l.hidesPassword:
		return []string{anonymous}
	case l.user != "":
		return []string{external, plain, anonymous}
	case l.isSufficient():
		return []string{anonymous, plain}
	}
	return []string{plain}
}

func (l *login) authenticate(ctx context.Context) error {
	if err := l.socket.write([]byte(codec.HeaderSASL)); err != nil {
		return err
	}
	offered := l.mechanisms()
	init, err := l.exchange(codec.Composite(codec.TypeSASLMechanisms, codec.Symbols(offered...)), codec.TypeSASLInit)
	if err != nil {
		return err
	}
	switch mechanism := init.Next().Text(); {
	case !slices.Contains(offered, mechanism):
		err = fmt.Errorf("it chose the mechanism %.30q; use %s", mechanism, strings.Join(offered, " or "))
	case mechanism == plain:
		err = l.checkPlain(ctx, init.Next().Text())
	}
	if ctx.Err() != nil { // the password may be unchecked, and a refusal would end the client's retries
		return ctx.Err()
	}
	if err != nil {
		_ = l.send(codec.Composite(codec.TypeSASLOutcome, codec.Ubyte(outcomeRefused))) // err is the better error
		return err
	}
	return l.send(codec.Composite(codec.TypeSASLOutcome, codec.Ubyte(outcomeOK)))
}

// checkPlain checks the response of RFC 4616: whom to act as, the user and the password.
func (l *login) checkPlain(ctx context.Context, response string) error {
	if response == "" {
		answer, err := l.exchange(codec.Composite(codec.TypeSASLChallenge, codec.Binary(nil)), codec.TypeSASLResponse)
		if err != nil {
			return err
		}
		response = answer.Next().Text()
	}
	actsAs, rest, _ := strings.Cut(response, "\x00")
	user, password, isComplete := strings.Cut(rest, "\x00")
	switch {
	case !isComplete:
		return errors.New("its PLAIN login is malformed")
	case l.checkPassword == nil:
		return nil
	case actsAs != "" && actsAs != user:
		return fmt.Errorf("the user %.64q cannot act as %.64q", user, actsAs)
	case !l.checkPassword(ctx, user, password):
		return fmt.Errorf("the user %.64q is unknown, or the password is wrong", user)
	}
	l.user, l.password = user, password
	l.certified = nil
	return nil
}

func (l *login) send(body codec.Value) error {
	return l.socket.write(codec.Frame{Layer: codec.LayerSASL, Body: body}.Append(nil))
}

// exchange sends a frame, and reads the client's answer.
func (l *login) exchange(body codec.Value, want codec.Descriptor) (*codec.Fields, error) {
	if err := l.send(body); err != nil {
		return nil, err
	}
	sentAt := time.Now()
	f, err := l.socket.readFrame(codec.LayerSASL)
	l.roundTrip = time.Since(sentAt)
	if err != nil {
		return nil, err
	}
	if f.Body.Descriptor() != want {
		return nil, errors.New("it sent an unexpected frame during its login")
	}
	return f.Body.Fields(), nil
}
