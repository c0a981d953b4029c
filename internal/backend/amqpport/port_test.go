package amqpport

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509/pkix"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/Azure/go-amqp"
	"github.com/hashicorp/go-hclog"
	"golang.org/x/crypto/bcrypt"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/transport/tlstest"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// site is a queue manager with an AMQP port, and a folder with its files.
type site struct {
	t    *testing.T
	dir  string
	port *Port
}

func newSite(t *testing.T, file string) *site {
	t.Helper()
	s := &site{t: t, dir: t.TempDir()}
	for _, name := range []string{"server", "amy", "bob"} {
		s.issue(name, name)
	}
	s.write(file)
	s.port = must(Listen(t.Context(), s.settings("127.0.0.1:0")))
	check(mqengine.Create(t.Context(), mqengine.CreateOptions{Data: s.dir, Name: "QM1"}))
	qm := must(mqengine.Start(t.Context(), mqengine.Options{Name: "QM1", Folder: must(mqengine.Folder(s.dir, "QM1")), Listen: mqengine.NoListener}))
	s.port.Start(t.Context(), qm, hclog.NewNullLogger())
	t.Cleanup(func() {
		s.port.Close()
		check(qm.Stop(context.WithoutCancel(t.Context())))
	})
	return s
}

func (s *site) settings(address string) config.AMQP {
	return config.AMQP{Address: address, UsersFile: filepath.Join(s.dir, "amqp.yaml")}
}

// issue writes a certificate with a CA of its own.
func (s *site) issue(folder, name string) {
	check(must(tlstest.NewAuthority(name+" CA")).Issue(filepath.Join(s.dir, folder), pkix.Name{CommonName: name}, time.Now().Add(time.Hour)))
}

func (s *site) write(file string) { check(os.WriteFile(s.settings("").UsersFile, []byte(file), 0o600)) }

func user(name, password string) string {
	return fmt.Sprintf("basic_auth_users: {%s: %s}\n", name, must(bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)))
}

func withTLS(more string) string {
	return "tls_server_config: {cert_file: server/cert.pem, key_file: server/key.pem, " + more + "}\n"
}

func trusting(client string) string {
	return "client_auth_type: VerifyClientCertIfGiven, client_ca_file: " + client + "/ca.pem"
}

// clientTLS skips the verification, because the test's certificates name no host.
func clientTLS() *tls.Config {
	return &tls.Config{InsecureSkipVerify: true, ClientSessionCache: tls.NewLRUClientSessionCache(1)}
}

func byPassword(name, password string) *amqp.ConnOptions {
	return &amqp.ConnOptions{SASLType: amqp.SASLTypePlain(name, password), TLSConfig: clientTLS()}
}

func (s *site) byCertificate(name string) *amqp.ConnOptions {
	c := clientTLS()
	c.Certificates = []tls.Certificate{must(tls.LoadX509KeyPair(filepath.Join(s.dir, name, "cert.pem"), filepath.Join(s.dir, name, "key.pem")))}
	return &amqp.ConnOptions{SASLType: amqp.SASLTypeExternal(""), TLSConfig: c}
}

func (s *site) logIn(client *amqp.ConnOptions) error {
	conn, err := amqp.Dial(s.t.Context(), s.port.URL(), client)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // the session has shown the result
	_, err = conn.NewSession(s.t.Context(), nil)
	return err
}

func (s *site) admits(clients ...*amqp.ConnOptions) {
	s.t.Helper()
	for i, client := range clients {
		if err := s.logIn(client); err != nil {
			s.t.Errorf("client %d is refused: %v", i, err)
		}
	}
}

// refuses also tries two clients without a login.
func (s *site) refuses(clients ...*amqp.ConnOptions) {
	s.t.Helper()
	clients = append(clients, &amqp.ConnOptions{TLSConfig: clientTLS()}, &amqp.ConnOptions{SASLType: amqp.SASLTypeAnonymous(), TLSConfig: clientTLS()})
	for i, client := range clients {
		if s.logIn(client) == nil {
			s.t.Errorf("client %d is admitted", i)
		}
	}
}

func TestPasswords(t *testing.T) {
	t.Parallel()
	s := newSite(t, user("amy", "old"))
	s.admits(byPassword("amy", "old"))
	amy := byPassword("amy", "new")
	s.refuses(amy, byPassword("bob", "old"))
	for _, withoutUsers := range []string{"", "basic_auth_users:\n", "basic_auth_users: {}\n", "# amy has left\n"} {
		s.write(user("amy", "new"))
		s.refuses(byPassword("amy", "old"))
		s.write("[damaged")
		s.admits(amy)
		s.write(withoutUsers)
		s.refuses(amy)
		s.write("[damaged")
		s.refuses(amy)
	}
}

func TestRemovedUserIsDisconnected(t *testing.T) {
	t.Parallel()
	s := newSite(t, user("amy", "secret"))
	conn := must(amqp.Dial(t.Context(), s.port.URL(), byPassword("amy", "secret")))
	s.write(user("bob", "secret"))
	select {
	case <-conn.Done():
	case <-time.After(time.Minute):
		t.Error("the client is still connected")
	}
	_ = conn.Close() // the server has closed it
}

func TestCertificates(t *testing.T) {
	t.Parallel()
	users := user("cy", "secret")
	s := newSite(t, withTLS(trusting("amy"))+users)
	amy, bob, cy := s.byCertificate("amy"), s.byCertificate("bob"), byPassword("cy", "secret")
	s.admits(amy, cy)
	s.refuses(bob)

	s.write(withTLS(trusting("amy")+", client_allowed_sans: [other]") + users)
	s.refuses(amy) // although she tries to resume her session
	s.admits(byPassword("cy", "secret"))

	s.write(withTLS("client_auth_type: RequestClientCert") + users)
	s.refuses(amy, bob)

	s.write(withTLS(trusting("bob")))
	s.admits(bob)
	s.refuses(amy, cy)

	s.write(withTLS(""))
	s.refuses(amy, bob, cy)
}

func TestRenewalAndALPN(t *testing.T) {
	t.Parallel()
	s := newSite(t, withTLS("")+user("amy", "secret"))
	s.issue("server", "renewed")
	client := clientTLS()
	client.NextProtos = []string{"amqp", "h2", "http/1.1"}
	conn := must(tls.Dial("tcp", strings.TrimPrefix(s.port.URL(), "amqps://"), client))
	defer func() { check(conn.Close()) }()
	state := conn.ConnectionState()
	if name := state.PeerCertificates[0].Subject.CommonName; name != "renewed" || state.NegotiatedProtocol != "" {
		t.Errorf("the port has the certificate %q and the protocol %q", name, state.NegotiatedProtocol)
	}
}

func TestFileLog_WarnsOnceOfEachProblem(t *testing.T) {
	t.Parallel()
	s := &site{t: t, dir: t.TempDir()}
	s.issue("server", "server")
	users := user("amy", "secret")
	s.write(users)
	var out bytes.Buffer
	log := fileLog{file: must(webconfig.Open(s.settings(":5672").Users(""))), logger: hclog.New(&hclog.LoggerOptions{Output: &out})}
	for _, step := range []struct{ file, want string }{
		{users, "has no TLS, so it refuses other hosts"},
		{"[damaged", "stay in force"},
		{users + withTLS("client_auth_type: VerifyClientCertIfGiven"), "any certificate of a public CA"},
		{"", "refuses new clients"},
		{users + withTLS(""), "still unencrypted"},
	} {
		out.Reset()
		s.write(step.file)
		log.update()
		log.update()
		if strings.Count(out.String(), step.want) != 1 {
			t.Errorf("want %q once, got:\n%s", step.want, &out)
		}
	}
}
