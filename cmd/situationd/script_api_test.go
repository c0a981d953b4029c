package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/situationd/situationd/internal/config/datadir"
)

// describedAPI checks the answers of a daemon against its own OpenAPI document.
type describedAPI struct {
	ts       *testscript.TestScript
	client   *http.Client
	compiler *jsonschema.Compiler
	Paths    map[string]map[string]struct {
		Parameters []struct {
			Name, In string
			Required bool
		}
		Responses map[string]struct{ Content map[string]any }
	}
}

// callAPI has three forms:
//
//	api QMGR CODE METHOD PATH [BODY]   sends one request, and prints the answer
//	api QMGR read NAME=VALUE...        reads every JSON route whose parameters are among these
//	api QMGR covered                   fails if a JSON route has not answered with 200 yet
func callAPI(ts *testscript.TestScript, _ bool, args []string) {
	a := newDescribedAPI(ts, args[0])
	defer a.client.CloseIdleConnections()
	switch args[1] {
	case "read":
		values, err := url.ParseQuery(strings.Join(args[2:], "&"))
		ts.Check(err)
		a.readAll(values)
	case "covered":
		for _, route := range slices.Sorted(maps.Keys(a.Paths)) {
			for method := range a.Paths[route] {
				if a.isJSON(method, route) && !strings.Contains(ts.Getenv("ANSWERED"), method+route+" ") {
					ts.Fatalf("no request checks %s %s", method, route)
				}
			}
		}
	default:
		route, _, _ := strings.Cut(args[3], "?")
		for template := range a.Paths {
			if start, _, hasName := strings.Cut(template, "{"); hasName && strings.HasPrefix(route, start) {
				route = template
			}
		}
		_, err := ts.Stdout().Write(a.check(args[1], args[2], route, args[3], strings.Join(args[4:], " ")))
		ts.Check(err)
	}
}

func newDescribedAPI(ts *testscript.TestScript, qmgr string) *describedAPI {
	socket := datadir.SocketPath(filepath.Join(ts.Getenv("SITUATIOND_DATA"), "daemon", qmgr))
	a := &describedAPI{ts: ts, compiler: jsonschema.NewCompiler(), client: &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", socket)
		},
	}}}
	text, err := fetch(a.client, "http://daemon/api/v1/openapi.json")
	ts.Check(err)
	ts.Check(json.Unmarshal(text, a))
	var doc map[string]any
	ts.Check(json.Unmarshal(text, &doc))
	for _, schema := range doc["components"].(map[string]any)["schemas"].(map[string]any) {
		schema.(map[string]any)["additionalProperties"] = false // the document must have every key
	}
	a.compiler.AssertFormat()
	ts.Check(a.compiler.AddResource("http://daemon/openapi.json", doc))
	return a
}

func (a *describedAPI) isJSON(method, route string) bool {
	return a.Paths[route][method].Responses["200"].Content["application/json"] != nil
}

func (a *describedAPI) readAll(values url.Values) {
	for _, route := range slices.Sorted(maps.Keys(a.Paths)) {
		path, query, isReadable := route, url.Values{}, a.isJSON("get", route)
		for _, p := range a.Paths[route]["get"].Parameters {
			isReadable = isReadable && (values.Has(p.Name) || !p.Required)
			if p.In == "path" {
				path = strings.Replace(path, "{"+p.Name+"}", values.Get(p.Name), 1)
			} else if p.Required {
				query.Set(p.Name, values.Get(p.Name))
			}
		}
		if isReadable {
			a.check("200", http.MethodGet, route, path+"?"+query.Encode(), "")
		}
	}
}

var localTime = regexp.MustCompile(`"[^"]*":\[?"\d{4}-\d\d-\d\dT[\d:.]+[-+]\d\d:\d\d"`)

// check sends a request, and validates its answer. The body of a request that succeeds must be valid too.
func (a *describedAPI) check(code, method, route, path, body string) []byte {
	request, err := http.NewRequest(method, "http://daemon"+path, strings.NewReader(body))
	a.ts.Check(err)
	response, err := a.client.Do(request)
	a.ts.Check(err)
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	a.ts.Check(err)
	method = strings.ToLower(method)
	const content = "/content/application~1json/schema"
	operation := "paths/" + strings.ReplaceAll(route, "/", "~1") + "/" + method
	_, isDescribed := a.Paths[route][method]
	switch kind := response.Header.Get("Content-Type"); {
	case strconv.Itoa(response.StatusCode) != code || kind != "application/json":
		err = fmt.Errorf("got %s as %s, want %s as JSON", response.Status, kind, code)
	case localTime.Match(answer):
		err = fmt.Errorf("%s is not in UTC", localTime.Find(answer))
	case isDescribed:
		err = a.validate(operation+"/responses/"+code+content, answer)
	default:
		err = a.validate("components/schemas/Error", answer)
	}
	if err == nil && code == "200" && body != "" {
		err = a.validate(operation+"/requestBody"+content, []byte(body))
	}
	if err != nil {
		a.ts.Fatalf("%s %s %s: %v\n%.1000s", method, path, body, err, answer)
	}
	if code == "200" {
		a.ts.Setenv("ANSWERED", a.ts.Getenv("ANSWERED")+method+route+" ")
	}
	return answer
}

func (a *describedAPI) validate(pointer string, text []byte) error {
	schema, err := a.compiler.Compile("http://daemon/openapi.json#/" + pointer)
	if err != nil {
		return err
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return err
	}
	return schema.Validate(value)
}
