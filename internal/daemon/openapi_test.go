package daemon

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/situationd/situationd/internal/datadir"
)

// apiDoc holds the parts of the OpenAPI document that the test reads.
type apiDoc struct {
	Paths map[string]map[string]struct {
		Parameters []struct {
			Name, In string
			Required bool
		}
		Responses map[string]struct {
			Content map[string]struct{ Schema json.RawMessage }
		}
	}
}

// The responses of a running daemon match the schemas in its OpenAPI document.
func TestOpenAPI_DescribesRealAnswers(t *testing.T) {
	t.Parallel()
	w := newFixture(t, hostedFile, idleRules)
	w.write("qm2.mqsc", "DEFINE QLOCAL(Q) DESCR('text')\nDEFINE QLOCAL(C) CLUSTER(C1)\nALTER QMGR REPOS(C1)\nDEFINE CHANNEL(TO.QM2) CHLTYPE(CLUSRCVR) CONNAME('127.0.0.1(1)') CLUSTER(C1)\n")
	d := w.start(Options{})
	w.eventually("put DISABLED done", func() bool { return contains(w.results(d.Daemon), "put DISABLED done") })
	client := &http.Client{Transport: &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", datadir.SocketPath(d.dir))
	}}}
	defer client.CloseIdleConnections()
	do := func(method, path, body string) (int, []byte) {
		req, err := http.NewRequest(method, "http://daemon"+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		answer, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		text, err := io.ReadAll(answer.Body)
		if err != nil {
			t.Fatal(err)
		}
		return answer.StatusCode, text
	}
	_, text := do("GET", "/api/v1/openapi.json", "")
	var doc apiDoc
	if err := json.Unmarshal(text, &doc); err != nil {
		t.Fatal(err)
	}
	whole, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("http://daemon/openapi.json", whole); err != nil {
		t.Fatal(err)
	}
	check := func(method, path, route string, code int, answer []byte) {
		pointer := "http://daemon/openapi.json#/paths/" + strings.ReplaceAll(route, "/", "~1") + "/" + strings.ToLower(method) + "/responses/200/content/application~1json/schema"
		schema, err := compiler.Compile(pointer)
		if err != nil {
			t.Fatalf("%s %s: %v", method, path, err)
		}
		value, err := jsonschema.UnmarshalJSON(bytes.NewReader(answer))
		if err == nil {
			err = schema.Validate(value)
		}
		if code != http.StatusOK || err != nil {
			t.Errorf("%s %s: %d, %v\n%.300s", method, path, code, err, answer)
		}
	}
	for _, c := range []struct{ route, path, body string }{
		{"/api/v1/hold", "", `{"queue":"C","for":"1h"}`}, {"/api/v1/release", "", `{"queue":"C"}`}, {"/api/v1/revert", "", `{"queue":"Q","reason":"test"}`},
	} {
		code, answer := do("POST", c.route, c.body)
		check("POST", c.route, c.route, code, answer)
	}
	values := strings.NewReplacer("{queue}", "Q", "{name}", w.situation(d.Daemon), "{qmgr}", "QM2", "{item}", "Q", "{id}", "0a")
	checked := 0
	for route, methods := range doc.Paths {
		get, ok := methods["get"]
		if !ok || get.Responses["200"].Content["application/json"].Schema == nil || route == "/api/v1/redistribute/run" || route == "/api/v1/openapi.json" {
			continue // a move needs a cluster, and the document has no schema for itself
		}
		path, query := values.Replace(route), []string{}
		for _, p := range get.Parameters {
			if p.In == "query" && (p.Required || p.Name == "queue") {
				query = append(query, p.Name+"="+values.Replace("{"+p.Name+"}"))
			}
		}
		path += "?" + strings.Join(query, "&")
		code, answer := do("GET", path, "")
		check("GET", path, route, code, answer)
		checked++
	}
	if checked < 12 {
		t.Errorf("only %d routes were checked", checked)
	}
}

// situation returns the name of a situation that has an item.
func (w *fixture) situation(d *Daemon) string {
	w.t.Helper()
	for _, it := range d.runner.Snapshot().Items {
		return it.Key.Situation
	}
	w.t.Fatal("no situation has an item")
	return ""
}
