package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/snapshot"
	"github.com/situationd/situationd/internal/e2e/testdir"
)

// A running daemon responds to the requests in requests.txt as the last release did. Its OpenAPI document,
// REST responses, webhooks and alerts still have the keys in http.txt.
func TestReleased_HTTP(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	d := startReleasedDaemon(t)
	var today []string
	for _, line := range recordedLines(t, "requests.txt") {
		today = append(today, d.check(line)...)
	}
	snapshot.Check(t, filepath.Join(snapshots, "http.txt"), slices.Concat(today, d.openAPIKeys(), d.postedKeys()))
}

// releasedDaemon is a daemon process that runs with the files in the folder "served" of usersPrograms.
type releasedDaemon struct {
	t      *testing.T
	socket *http.Client
	rest   string // address of the REST API
	ended  chan struct{}
	posts  sync.Map // the first body that the daemon posted, by path
}

func startReleasedDaemon(t *testing.T) *releasedDaemon {
	t.Helper()
	dir := testdir.Short(t)
	port, err := freePort()
	if err != nil {
		t.Fatal(err)
	}
	d := &releasedDaemon{t: t, rest: fmt.Sprintf("127.0.0.1:%d", port), ended: make(chan struct{})}
	d.socket = &http.Client{Timeout: waitLimit, Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(dir, "daemon", "QM1", "daemon.sock"))
		},
	}}
	d.socket.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil {
			d.posts.LoadOrStore(r.URL.Path, body)
		}
	}))
	t.Cleanup(receiver.Close)
	d.install(filepath.Join(usersPrograms, "served"), dir, receiver.URL)
	d.spawn(dir)
	d.await("the daemon has lowered ORDERS", func() bool {
		page, err := fetch(d.socket, "http://daemon/api/v1/actions")
		return err == nil && strings.Contains(string(page), `"done"`)
	})
	return d
}

// install copies the daemon's files, and fills in the addresses.
func (d *releasedDaemon) install(from, to, receiver string) {
	port, err := freePort()
	if err != nil {
		d.t.Fatal(err)
	}
	files, err := os.ReadDir(from)
	if err != nil {
		d.t.Fatal(err)
	}
	addresses := strings.NewReplacer("@REST@", d.rest, "@RECEIVER@", receiver, "@HTTP@", fmt.Sprintf("127.0.0.1:%d", port))
	for _, file := range files {
		text := addresses.Replace(d.read(filepath.Join(from, file.Name())))
		if err := os.WriteFile(filepath.Join(to, file.Name()), []byte(text), 0o600); err != nil {
			d.t.Fatal(err)
		}
	}
	issueCertificate(d.t, to) // the routes of protect need TLS
}

func (d *releasedDaemon) read(name string) string {
	text, err := os.ReadFile(name)
	if err != nil {
		d.t.Fatal(err)
	}
	return string(text)
}

func (d *releasedDaemon) spawn(dir string) {
	cmd := exec.Command("situationd", "run", "--config", filepath.Join(dir, "situationd.yaml"), "--data", dir)
	cmd.Stderr = d.t.Output()
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		d.t.Fatal(err)
	}
	go func() {
		_ = cmd.Wait() // it is killed
		close(d.ended)
	}()
	d.t.Cleanup(func() {
		_ = cmd.Process.Kill() // it may have exited already
		<-d.ended
	})
}

func (d *releasedDaemon) await(what string, condition func() bool) {
	d.t.Helper()
	for begin := time.Now(); !condition(); proctest.Backoff(begin) {
		select {
		case <-d.ended:
			d.t.Fatalf("the daemon ended before %s", what)
		default:
		}
		if time.Since(begin) > waitLimit {
			d.t.Fatalf("timed out after %v waiting for: %s", waitLimit, what)
		}
	}
}

// check sends the request in a line "STATUS METHOD PATH [BODY]" and checks the status. For the REST API, which
// has no OpenAPI document, it also returns the keys and MQ headers of the response.
func (d *releasedDaemon) check(line string) []string {
	words := append(strings.SplitN(line, " ", 4), "")
	status, method, path, body := words[0], words[1], words[2], words[3]
	client, host, isREST := d.socket, "daemon", strings.HasPrefix(path, "/ibmmq/")
	if isREST {
		client, host = &http.Client{Timeout: waitLimit}, d.rest
	}
	request, err := http.NewRequestWithContext(d.t.Context(), method, "http://"+host+path, strings.NewReader(body))
	if err != nil {
		d.t.Fatal(err)
	}
	request.Header.Set("ibm-mq-rest-csrf-token", "x")
	switch {
	case strings.HasPrefix(body, "{"):
		request.Header.Set("Content-Type", "application/json")
	case isREST:
		request.Header.Set("Content-Type", "text/plain;charset=utf-8")
	default:
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	answer, err := client.Do(request)
	if err != nil {
		d.t.Fatalf("%s: %v", line, err)
	}
	defer answer.Body.Close()
	var text []byte
	if !strings.HasPrefix(answer.Header.Get("Content-Type"), "text/event-stream") {
		if text, err = io.ReadAll(answer.Body); err != nil {
			d.t.Fatalf("%s: %v", line, err)
		}
	}
	if strconv.Itoa(answer.StatusCode) != status {
		d.t.Errorf("%s: the status is %d: %.300s", line, answer.StatusCode, text)
	}
	if !isREST {
		return nil
	}
	route, _, _ := strings.Cut(strings.TrimPrefix(path, "/ibmmq/rest"), "?")
	prefix := "rest " + method + " " + route + " "
	lines := keysInJSON(prefix, text)
	for name := range answer.Header {
		if name = strings.ToLower(name); strings.HasPrefix(name, "ibm-mq-") {
			lines = append(lines, prefix+"header "+name)
		}
	}
	return lines
}

// openAPIKeys lists the routes of the OpenAPI document with their parameters, status codes and keys.
func (d *releasedDaemon) openAPIKeys() []string {
	text, err := fetch(d.socket, "http://daemon/api/v1/openapi.json")
	if err != nil {
		d.t.Fatal(err)
	}
	var root any
	if err := json.Unmarshal(text, &root); err != nil {
		d.t.Fatalf("openapi.json: %v", err)
	}
	var lines []string
	keys := func(prefix string, part any) {
		walkSchema(root, jsonAt(part, "content", "application/json", "schema"), "", nil, func(path string, node map[string]any) {
			kinds, ok := node["type"].([]any)
			if !ok {
				kinds = []any{node["type"]}
			}
			for _, kind := range kinds {
				if kind != nil && kind != "null" && kind != "object" && kind != "array" {
					lines = append(lines, fmt.Sprintf("%s %s %s", prefix, path, kind))
				}
			}
		})
	}
	for path := range jsonObject(root, "paths") {
		for method, operation := range jsonObject(root, "paths", path) {
			route := strings.ToUpper(method) + " " + path
			parameters, _ := jsonAt(operation, "parameters").([]any)
			for _, p := range parameters {
				lines = append(lines, fmt.Sprintf("%s parameter %s", route, jsonAt(p, "name")))
			}
			for code := range jsonObject(operation, "responses") {
				lines = append(lines, route+" status "+code)
			}
			keys(route+" request", jsonAt(operation, "requestBody"))
			keys(route+" answer", jsonAt(operation, "responses", "200"))
		}
	}
	return lines
}

// postedKeys lists the keys of the daemon's first webhook and first alert.
func (d *releasedDaemon) postedKeys() []string {
	var lines []string
	for kind, path := range map[string]string{"webhook": "/hook", "alert": "/api/v2/alerts"} {
		d.await("the first "+kind+" has arrived", func() bool {
			stored, _ := d.posts.Load(path)
			body, ok := stored.([]byte)
			lines = append(lines, keysInJSON(kind+" ", body)...)
			return ok
		})
	}
	return lines
}

// keysInJSON lists the paths of a document's values with their types. It returns nil if text is not JSON.
func keysInJSON(prefix string, text []byte) (lines []string) {
	var walk func(path string, value any)
	walk = func(path string, value any) {
		switch value := value.(type) {
		case map[string]any:
			for key, inner := range value {
				walk(path+"."+key, inner)
			}
		case []any:
			for _, inner := range value {
				walk(path+"[]", inner)
			}
		case float64:
			lines = append(lines, path+" number")
		case string, bool:
			lines = append(lines, fmt.Sprintf("%s %T", path, value))
		}
	}
	var document any
	if json.Unmarshal(text, &document) == nil {
		walk(prefix, document)
	}
	return lines
}
