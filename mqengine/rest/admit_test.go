package rest

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/situationd/situationd/internal/util/caller/callertest"
	"github.com/situationd/situationd/mqengine/transport/tlstest"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// serve returns the address of a server, whose callers seem to be on another host if isRemote is set.
func serve(t *testing.T, opt Options, isRemote bool) string {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	address := l.Addr().String()
	if isRemote {
		l = callertest.ForOtherHosts(l)
	}
	var server sync.WaitGroup
	server.Go(func() { check(New(opt).Serve(t.Context(), l)) })
	t.Cleanup(server.Wait)
	return address
}

// whoAmI returns the status and the body of GET /login.
func whoAmI(t *testing.T, transport *http.Transport, base string) string {
	t.Cleanup(transport.CloseIdleConnections)
	resp := must((&http.Client{Transport: transport}).Get(base + "/ibmmq/rest/v3/login"))
	defer resp.Body.Close()
	return fmt.Sprint(resp.StatusCode, " ", string(must(io.ReadAll(resp.Body))))
}

func usersText(passwords ...string) string {
	text := "basic_auth_users:\n"
	for _, pair := range passwords {
		name, password, _ := strings.Cut(pair, ":")
		text += fmt.Sprintf("  %s: %s\n", name, must(bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)))
	}
	return text
}

// webIn writes a web configuration beside a certificate, and returns the function that replaces its text.
func webIn(dir, text string) (web *Web, write func(string)) {
	check(must(tlstest.NewAuthority("ca")).Issue(dir, pkix.Name{CommonName: "deploy"}, time.Now().Add(time.Hour)))
	file := filepath.Join(dir, "web.yaml")
	write = func(text string) { check(os.WriteFile(file, []byte(text), 0o600)) }
	write(text)
	return must(ReadWeb(file)), write
}

const serverTLS = "tls_server_config: {cert_file: cert.pem, key_file: key.pem%s}\n"

func TestAdmit_OtherHostNeedsTLSAndALogin(t *testing.T) {
	t.Parallel()
	qm := startManager(t)
	plain, _ := webIn(t.TempDir(), usersText("amy:a"))
	secure, _ := webIn(t.TempDir(), usersText("amy:a")+fmt.Sprintf(serverTLS, ", client_auth_type: VerifyClientCertIfGiven, client_ca_file: ca.pem"))
	for i, c := range []struct {
		opt          Options
		prefix, want string
	}{
		{Options{}, "http://", "403"},
		{Options{TLSOff: true}, "http://", "403"},
		{Options{Web: plain}, "http://amy:a@", "tls: off"},
		{Options{Web: plain, TLSOff: true}, "http://amy:a@", "200"},
		{Options{Web: plain, TLSOff: true}, "http://", "401"},
		{Options{Web: secure}, "https://amy:a@", "200"},
		{Options{Web: secure}, "https://", "401"},
		{Options{Web: secure, Refusal: "shared file"}, "https://amy:a@", "shared file"},
	} {
		c.opt.QueueManager = qm
		transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
		if got := whoAmI(t, transport, c.prefix+serve(t, c.opt, true)); !strings.Contains(got, c.want) {
			t.Errorf("%d: %s, want %s", i, got, c.want)
		}
	}
}

func TestAdmit_OtherUserNeedsALogin(t *testing.T) {
	t.Parallel()
	transport := &http.Transport{DialContext: callertest.DialerOf(t, callertest.Nobody).DialContext}
	qm := startManager(t)
	if got := whoAmI(t, transport, "http://"+serve(t, Options{QueueManager: qm, Socket: qm.Socket()}, false)); !strings.Contains(got, "may not open qm.sock") {
		t.Errorf("without a login: %s", got)
	}
	if got := whoAmI(t, transport, "http://admin:secret@"+serve(t, Options{QueueManager: qm, Web: users(t)}, false)); !strings.HasPrefix(got, "200") {
		t.Errorf("with a login: %s", got)
	}
}

func TestAdmit_UncheckedUserMayTryAgain(t *testing.T) {
	transport := &http.Transport{DialContext: callertest.UncheckableDialer(t).DialContext}
	if got := whoAmI(t, transport, "http://"+serve(t, Options{QueueManager: startManager(t)}, false)); !strings.HasPrefix(got, "503") {
		t.Error(got)
	}
}

func TestLogin_EndsWithItsPassword(t *testing.T) {
	t.Parallel()
	kept := usersText("cy:c")
	others := func(passwords ...string) string {
		return strings.TrimPrefix(usersText(passwords...), "basic_auth_users:\n")
	}
	web, write := webIn(t.TempDir(), kept+others("amy:old", "bob:b"))
	c := newClient(t, web)
	cookies := map[string]string{}
	logIn := func(name, password string) answer {
		return c.do("POST", "v2/login", fmt.Sprintf(`{"username": %q, "password": %q}`, name, password), "Content-Type", "application/json")
	}
	for name, password := range map[string]string{"amy": "old", "bob": "b", "cy": "c"} {
		cookies[name], _, _ = strings.Cut(logIn(name, password).Header.Get("Set-Cookie"), ";")
	}
	admits := func(name, password string, byPassword, byCookie bool) {
		t.Helper()
		basic := strings.HasPrefix(whoAmI(t, &http.Transport{}, strings.Replace(c.server.URL, "//", "//"+name+":"+password+"@", 1)), "200")
		login := logIn(name, password).StatusCode == http.StatusNoContent
		cookie := c.do("GET", "v2/login", "", "Cookie", cookies[name]).StatusCode == http.StatusOK
		if basic != byPassword || login != byPassword || cookie != byCookie {
			t.Errorf("%s:%s: password %v, new login %v, cookie %v", name, password, basic, login, cookie)
		}
	}
	admits("amy", "old", true, true)
	write(kept + others("amy:new"))
	admits("amy", "old", false, false)
	admits("amy", "new", true, false)
	admits("bob", "b", false, false)
	write("[damaged")
	admits("cy", "c", true, true)
	write("basic_auth_users: {}\n")
	admits("cy", "c", false, false)
}

func TestLogin_CertificateEndsOnAnOpenConnection(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	trusting := func(ca string) string {
		return fmt.Sprintf(serverTLS, ", client_auth_type: RequireAndVerifyClientCert, client_ca_file: "+ca)
	}
	web, write := webIn(dir, trusting("ca.pem"))
	webIn(filepath.Join(dir, "other"), trusting("ca.pem"))
	pair := must(tls.LoadX509KeyPair(filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")))
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{pair}}}
	base := "https://" + serve(t, Options{QueueManager: startManager(t), Web: web}, false)
	for _, step := range [][2]string{{"ca.pem", "200"}, {"other/ca.pem", "401"}, {"ca.pem", "200"}, {"ca.pem, client_allowed_sans: [x]", "401"}} {
		write(trusting(step[0]))
		if got := whoAmI(t, transport, base); !strings.HasPrefix(got, step[1]) {
			t.Errorf("with %s: %s", step[0], got)
		}
	}
}
