//go:build integration

package mailtest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net"
	"net/http"
	"net/mail"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/examples"
	"github.com/situationd/situationd/internal/e2e/proctest"
)

// alertmanager is a real one with the shipped file, and its SMTP server.
type alertmanager struct {
	t     *testing.T
	url   string
	mails chan []byte
}

// startAlertmanager shortens the times of the routes. The replacements, pairs of old and new text, take precedence.
func startAlertmanager(t *testing.T, replacements ...string) *alertmanager {
	t.Helper()
	return startProgram(t, debians, replacements...)
}

const debians = "prometheus-alertmanager"

func startProgram(t *testing.T, program string, replacements ...string) *alertmanager {
	t.Helper()
	return startWithFile(t, program, examples.AlertmanagerRoutes, replacements...)
}

func startWithFile(t *testing.T, program, file string, replacements ...string) *alertmanager {
	t.Helper()
	smtp, web := listen(t), listen(t)
	am := &alertmanager{t: t, url: "http://" + web.Addr().String(), mails: make(chan []byte, 100)}
	go am.serveSMTP(smtp)
	config := strings.NewReplacer(append(replacements,
		"mail.example.com:587", smtp.Addr().String(),
		"group_wait: 10s", "group_wait: 2s", "group_interval: 1m", "group_interval: 2s",
		"\nroute:", "\nglobal: {smtp_require_tls: false}\nroute:\n  group_wait: 2s",
	)...).Replace(file)
	cmd := exec.Command(program, "--config.file=am.yml", "--storage.path=.", "--web.listen-address="+web.Addr().String(), "--cluster.listen-address=")
	cmd.Dir = t.TempDir()
	must(t, os.WriteFile(filepath.Join(cmd.Dir, "am.yml"), []byte(config), 0o600))
	must(t, web.Close())
	proctest.Spawn(t, cmd)
	proctest.WaitFor(t, "Alertmanager", func() (bool, error) { return am.tryPost([]alert{}) == nil, nil })
	return am
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

func (am *alertmanager) serveSMTP(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		am.receive(textproto.NewConn(conn))
	}
}

// receive serves one connection. A failed write shows at the next read.
func (am *alertmanager) receive(conn *textproto.Conn) {
	defer conn.Close()
	_ = conn.PrintfLine("220 ready")
	for {
		command, err := conn.ReadLine()
		if err != nil || command == "QUIT" {
			_ = conn.PrintfLine("221 bye")
			return
		}
		if command == "DATA" {
			_ = conn.PrintfLine("354 go on")
			data, _ := conn.ReadDotBytes()
			am.mails <- data
		}
		_ = conn.PrintfLine("250 ok")
	}
}

func (am *alertmanager) tryPost(alerts []alert) error {
	body, err := json.Marshal(alerts)
	if err != nil {
		return err
	}
	answer, err := http.Post(am.url+"/api/v2/alerts", "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("post alerts: %s", answer.Status)
	}
	return nil
}

func (am *alertmanager) post(alerts ...alert) {
	am.t.Helper()
	must(am.t, am.tryPost(alerts))
}

// next waits for a mail, and returns its recipient, and its subject and text.
func (am *alertmanager) next() (to, text string) {
	am.t.Helper()
	select {
	case data := <-am.mails:
		return decode(am.t, data)
	case <-time.After(proctest.Timeout):
		am.t.Fatal("no mail arrives")
		return "", ""
	}
}

func (am *alertmanager) expect(to, text string) {
	am.t.Helper()
	if gotTo, got := am.next(); gotTo != to || got != text {
		am.t.Fatalf("%s got:\n%s\n\nwant for %s:\n%s", gotTo, got, to, text)
	}
}

// decode fails unless the mail has only plain text.
func decode(t *testing.T, data []byte) (to, text string) {
	t.Helper()
	message, err := mail.ReadMessage(bytes.NewReader(data))
	must(t, err)
	subject, err := new(mime.WordDecoder).DecodeHeader(message.Header.Get("Subject"))
	must(t, err)
	_, params, err := mime.ParseMediaType(message.Header.Get("Content-Type"))
	must(t, err)
	parts := multipart.NewReader(message.Body, params["boundary"])
	part, err := parts.NextPart()
	must(t, err)
	body, err := io.ReadAll(part)
	must(t, err)
	if _, err := parts.NextPart(); !errors.Is(err, io.EOF) || !strings.HasPrefix(part.Header.Get("Content-Type"), "text/plain") {
		t.Fatalf("the mail %q is not plain text", subject)
	}
	return message.Header.Get("To"), "Subject: " + subject + "\n\n" + strings.TrimRight(string(body), "\n")
}
